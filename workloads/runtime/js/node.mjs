// The Node entry point of "swarmperf".
import {readFile} from "node:fs/promises";
import {availableParallelism, cpus} from "node:os";
import {pathToFileURL} from "node:url";
import {setFlagsFromString} from "node:v8";
import {Worker} from "node:worker_threads";

import {entry} from "./entry.mjs";

async function compile(url, _, name) {
  let bytes;
  try {
    bytes = await readFile(url);
  } catch (problem) {
    throw new Error(`swarmperf cannot read ${name}.wasm: ${problem.message}; install the package again`, {cause: problem});
  }
  return WebAssembly.compile(bytes);
}

// Node 20 and 21 have relaxed SIMD behind a flag. Other runtimes that report these versions may not have the flag.
function allowRelaxed() {
  if (!/^2[01]\./.test(process.versions.node)) return;
  try {
    setFlagsFromString("--experimental-wasm-relaxed-simd");
  } catch {
    // Plain SIMD is used instead.
  }
}

function startWorker(createWorker, onMessage, onExit) {
  const worker = createWorker ? createWorker() : new Worker(new URL("./node_worker.mjs", import.meta.url), {workerData: "swarmperf agents"});
  worker.on("message", onMessage);
  // The error event may arrive before the last messages, but the exit event comes after them.
  let reason = null;
  worker.once("error", (problem) => { reason = problem; });
  worker.once("exit", (code) => onExit(reason || new Error(`it ended with code ${code}`)));
  worker.unref();  // lets a program exit even if it doesn't call close()
  return {post: (message, transfer) => worker.postMessage(message, transfer), stop: () => worker.terminate()};
}

export const {createNetwork, loadNetwork, createArrays, createLedger, createHashes, createSwarm, createAgents, createMultiplier, configure, support} = entry({
  compile, startWorker, allowRelaxed,
  matmulTeam: () => import("./matmul_team.mjs"),
  openSteps: async (path) => (await import("./node_models.mjs")).openSteps(path),
  cores: () => (availableParallelism ? availableParallelism() : cpus().length),
  base: () => pathToFileURL(`${process.cwd()}/`),
  threads: () => "",
});
