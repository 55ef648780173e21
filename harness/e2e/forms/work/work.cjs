// The work of the JavaScript projects. Their tests copy this file into each of them.
const factor = Number(require("node:fs").readFileSync(require("node:path").join(__dirname, "work.txt"), "utf8"));
const {imul} = Math;  // In a context of node:vm, each use of a global name is slow.

// The result is kept, so that V8 can't remove the loop.
function spin(steps) {
  let total = 0;
  for (let step = 0; step < steps; ++step) total = (imul(total ^ (total >> 7), 31) + step) & 0xffffff;
  return (exports.last = total);
}

exports.factor = factor;
exports.work = (size = 1) => spin(30000 * size * factor);
exports.prepare = () => void spin(120000);
exports.sleep = (ms) => new Promise((end) => setTimeout(end, ms * factor));
