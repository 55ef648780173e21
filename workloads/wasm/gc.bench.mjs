// V8's garbage collector under stress: 1, 10 or 50 agents keep histories of 100 MB in all, as objects or in typed arrays, or keep nothing.
// Each run is a Node of its own (gc_load.mjs), because this suite's flags turn off the collector's helper threads.
import {waysToKeep} from "./history_agent.mjs";
import {scriptedLoad} from "./scripted_load.mjs";

const metrics = [
  {name: "latency_p99_ns", unit: "ns", kind: "time", tail: true, primary: true},
  {name: "pause_max_ns", unit: "ns", kind: "time", tail: true},
  {name: "full_collections", unit: "1", least_change: 100},  // It shows what the pauses include; the run's length decides it, so it isn't judged.
  {name: "gc_share", unit: "1", kind: "share"},
  {name: "heap_bytes", unit: "B", kind: "bytes"},
  {name: "live_bytes", unit: "B", kind: "bytes"},
  {name: "live_share", unit: "1", kind: "share", better: "more"},
];

// A single agent takes longer to be asked often enough for a 99th percentile.
/** @param {number} agents @param {string} kept @param {number} [limitMb] */
const cell = (agents, kept, limitMb) => scriptedLoad({
  name: `memory/gc/agents=${agents}/kept=${kept}${limitMb ? `/memoryLimit=${limitMb}MB` : ""}`, version: 2, tags: agents === 50 ? [] : ["grid"], metrics,
  script: "gc_load.mjs", argv: [agents, kept, agents === 1 ? 10 : 2, 1e6 * (limitMb ?? Infinity)],
});

export default [...[1, 10, 50].flatMap((agents) => waysToKeep.map((kept) => cell(agents, kept))), cell(50, "objects", 200)];
