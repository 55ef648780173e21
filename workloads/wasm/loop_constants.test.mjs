// Chromium makes a vector constant anew wherever the module has it, while Node 20 moves it out of a loop. So a constant in the loop of
// sigmoid or tanh only slows browsers down, which no gated benchmark would show.
import assert from "node:assert/strict";
import {spawnSync} from "node:child_process";
import {test} from "node:test";
import {fileURLToPath} from "node:url";

/** Returns the text of each loop that has no other inside it. @param {string} text a module, as wasm-dis indents it */
const innermostLoops = (text) => [...text.matchAll(/^(?=( +)\(loop.*\n((?:\1 .*\n)*))/gm)].map(([, , body]) => body).filter((body) => !body.includes("(loop"));
const count = (text, instruction) => text.split(`(${instruction}`).length - 1;

const module = fileURLToPath(new URL("../../build/wasm/modules/neural.wasm", import.meta.url));
const {status, stdout} = spawnSync("wasm-dis", [module], {encoding: "utf8", maxBuffer: 2 ** 26});

test("the main loops of sigmoid and tanh make at most one constant", {skip: status !== 0 && "it needs wasm-dis and scripts/build wasm"}, () => {
  const loops = innermostLoops(stdout).filter((body) => count(body, "f32x4.div") >= 3);
  assert.equal(loops.length, 2);
  for (const body of loops) assert.ok(count(body, "v128.const") <= 1, `${count(body, "v128.const")} constants`);
});
