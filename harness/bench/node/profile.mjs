// Samples the batches with V8's profiler if swarmperf asks for that (harness/profile/stack_sampler.h).
import {appendFileSync} from "node:fs";
import {fileURLToPath} from "node:url";
import {setFlagsFromString} from "node:v8";

import {originalPlace} from "./source_maps.mjs";

/** @typedef {import("node:inspector").Profiler.ProfileNode} ProfileNode */

const file = process.env.SWARMPERF_STACKS ?? "";
// V8 inlines small functions into their callers, which would then be charged for their time.
// Since Node 24, it does that in any WebAssembly module. It crashes if only the second of these flags is set.
if (file && parseInt(process.versions.node) >= 24) setFlagsFromString("--no-wasm-inlining-call-indirect --no-wasm-inlining");
const intervalMicroseconds = 500;
const hostFolder = new URL(".", import.meta.url).href;

export const isProfiling = file !== "";

/**
 * Returns the function, file and line of a node, or nothing if it belongs to the engine or to this host.
 * @param {ProfileNode} node
 * @param {number} runningLine V8 only knows this for the innermost function.
 * @returns {[string, string, number][]}
 */
function frameOf({callFrame: {functionName, url, lineNumber}}, runningLine = 0) {
  if (url.startsWith("wasm:")) return [[functionName, url, 0]];
  if (!url.startsWith("file:") || url.startsWith(hostFolder)) return [];
  return [[functionName || "an anonymous function", ...originalPlace(fileURLToPath(url), runningLine, lineNumber + 1)]];
}

/** @param {ProfileNode[]} nodes */
function writeStacks(nodes) {
  const parents = new Map(nodes.flatMap((node) => (node.children ?? []).map((child) => [child, node])));
  let lines = "";
  for (const node of nodes) {
    if (!node.hitCount) continue;
    const callers = [];
    for (let caller = parents.get(node.id); caller; caller = parents.get(caller.id)) callers.push(...frameOf(caller));
    const known = node.positionTicks ?? [], others = node.hitCount - known.reduce((sum, {ticks}) => sum + ticks, 0);
    for (const {line, ticks} of others > 0 ? [...known, {line: 0, ticks: others}] : known) {
      lines += JSON.stringify({seconds: ticks * intervalMicroseconds / 1e6, count: ticks, frames: [...frameOf(node, line), ...callers]}) + "\n";
    }
  }
  appendFileSync(file, lines);
}

/** Returns a function that stops the profiler. */
export async function startProfile() {
  if (!isProfiling) return () => {};
  const session = new (await import("node:inspector")).Session();
  session.connect();
  session.post("Profiler.enable");
  session.post("Profiler.setSamplingInterval", {interval: intervalMicroseconds});
  session.post("Profiler.start");
  return () => {
    session.post("Profiler.stop", (error, result) => {
      if (!error) writeStacks(result.profile.nodes);
    });
    session.disconnect();
  };
}
