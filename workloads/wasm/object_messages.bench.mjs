// An ask and its answer between the main thread and an agent, each with an array of objects. With impl=post_message, a bare worker answers.
import {Worker} from "node:worker_threads";
import {isDeepStrictEqual} from "node:util";

import {createAgents} from "#swarmperf";
import {script} from "./agent_swarm.mjs";

const bytesOfRow = 64;

async function startAgent() {
  const agents = await createAgents({script, workers: 1}), echo = await agents.spawn("echo");
  return {ask: (/** @type {unknown} */ message) => agents.ask(echo, message), close: () => agents.close()};
}

async function startBareWorker() {
  const worker = new Worker('const {parentPort} = require("node:worker_threads"); parentPort.on("message", (message) => parentPort.postMessage(message));', {eval: true});
  const ask = (/** @type {unknown} */ message) => new Promise((resolve) => { worker.once("message", resolve).postMessage(message); });
  return {ask, close: () => worker.terminate()};
}

/** @param {number} bytes @param {typeof startAgent | typeof startBareWorker} start */
async function make(bytes, start) {
  const rows = Array.from({length: bytes / bytesOfRow}, (_, id) => ({id, role: "user", text: `message ${id} of this talk`, values: [id, id / 2]}));
  const {ask, close} = await start();
  let answer = await ask(rows);
  return {
    /** @param {number} operations */
    async run(operations) {
      for (let i = 0; i < operations; ++i) answer = await ask(rows);
      return operations;
    },
    check: () => (isDeepStrictEqual(answer, rows) ? "" : "the answer differs from the question"),
    close,
  };
}

export default [1024, 16384, 1048576].flatMap((bytes) => {
  const declared = {name: `scalability/object_message/bytes=${bytes}`, clock: "wall", threads: "multi"};
  return [{...declared, make: () => make(bytes, startAgent)}, {...declared, impl: "post_message", make: () => make(bytes, startBareWorker)}];
});
