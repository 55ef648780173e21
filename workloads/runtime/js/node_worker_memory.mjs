// Measures and collects a worker's memory under Node, for agent_memory.mjs.
import {getHeapStatistics, setFlagsFromString} from "node:v8";
import {runInNewContext} from "node:vm";

/** @typedef {(options?: {type: "minor"}) => void} Collector */

/** @type {Collector | undefined} */
let collector;

/** The flag would give every later worker a global `gc`, so it's turned off again. Another worker may do that too early, hence the loop. */
function exposedCollector() {
  /** @type {Collector | undefined} */
  let found = runInNewContext("globalThis.gc");
  while (found === undefined) {
    setFlagsFromString("--expose-gc");
    found = runInNewContext("globalThis.gc");
    setFlagsFromString("--no-expose-gc");
  }
  return found;
}

/** @type {import("./agent_memory.mjs").WorkerMemory} */
export const nodeWorkerMemory = {
  read() {
    const {used_heap_size: heap, external_memory: external} = getHeapStatistics();
    return heap + external;
  },
  collect(type) {
    collector ??= exposedCollector();
    // Newer versions of V8 take any argument without a type, even undefined, as a request for a minor collection.
    if (type === "major") collector();
    else collector({type});
    collector({type: "minor"});  // V8 frees dead buffers in the background, and only a further collection waits for that.
  },
  cpuMs() {
    const {user, system} = process.threadCpuUsage();
    return (user + system) / 1000;
  },
  offer: (measure) => void Object.defineProperty(globalThis, Symbol.for("swarmperf.memory"), {value: measure}),
  exit: () => process.exit(1),
};
