// The Node entry point of "swarmperf".
import {readFile} from "node:fs/promises";
import {availableParallelism, cpus} from "node:os";
import {pathToFileURL} from "node:url";
import {setFlagsFromString} from "node:v8";
import {Worker} from "node:worker_threads";

import {entry} from "./entry.mjs";
import {watchMemory} from "./node_memory_watchdog.mjs";
import {nodeTimers} from "./node_timers.mjs";

/** @type {import("./entry.mjs").Platform["compile"]} */
async function compile(url, _, name) {
  let bytes;
  try {
    bytes = await readFile(url);
  } catch (problem) {
    throw new Error(`swarmperf cannot read ${name}.wasm: ${/** @type {Error} */ (problem).message}; install the package again`, {cause: problem});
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

const killTimeoutMs = 1000;  // A thread that's stuck in a system call doesn't exit, but it runs no more JavaScript either.

function newWorker() {
  // V8 would let the young generation grow to several times this size, and most of it holds nothing alive.
  const options = {workerData: "swarmperf agents", resourceLimits: {maxYoungGenerationSizeMb: 12}};
  // A worker inherits --input-type, which Node refuses for a file. Dropping the option would mean dropping the others, too.
  if (!`${process.execArgv} ${process.env.NODE_OPTIONS}`.match(/--input[-_]type/)) return new Worker(new URL("./node_worker.mjs", import.meta.url), options);
  return new Worker(`import(${JSON.stringify(new URL("./node_worker.mjs", import.meta.url))})`, {...options, eval: true});
}

/** @type {import("./agent_thread.mjs").StartWorker} */
function startWorker(createWorker, {onMessage, onUnreadable, onExit}) {
  const worker = createWorker ? /** @type {Worker} */ (createWorker()) : newWorker();
  worker.on("message", onMessage).on("messageerror", onUnreadable);
  // The error event may arrive before the last messages, but the exit event comes after them.
  /** @type {unknown} */
  let reason = null;
  worker.on("error", (problem) => { reason = reason ?? problem; });
  worker.once("exit", (code) => onExit(reason || new Error(`it ended with code ${code}`)));
  worker.unref();  // lets a program exit even if it doesn't call close()
  return {
    post: (message, transfer) => worker.postMessage(message, transfer),
    stop: () => worker.terminate(),
    watchMemory: (flags, watch) => watchMemory(worker, flags, watch),
    kill(error) {
      reason = reason ?? error;
      worker.terminate();
      nodeTimers.sleep(killTimeoutMs).then(() => nodeTimers.defer(() => onExit(reason)));
    },
  };
}

export const {createNetwork, loadNetwork, createArrays, createLedger, loadLedger, createHashes, createSwarm, createAgents, createMultiplier,
  preload, configure, support} = entry({
  compile, startWorker, allowRelaxed, timers: nodeTimers, measuresMemory: true,
  matmulTeam: () => import("./matmul_team.mjs"),
  openSteps: async (path) => (await import("./node_models.mjs")).openSteps(path),
  sha256: (message) => new Uint8Array(process.getBuiltinModule("node:crypto").hash("sha256", message, "buffer")),
  cores: () => (availableParallelism ? availableParallelism() : cpus().length),
  base: () => pathToFileURL(`${process.cwd()}/`),
  threads: () => "",
});
