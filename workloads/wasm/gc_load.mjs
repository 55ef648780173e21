// Runs in a process of its own for memory/gc, and prints its figures as JSON. Agents on one worker keep histories of 100 MB in all, and each
// is asked 100 times a second.
//   node gc_load.mjs FOLDER VARIANT AGENTS objects|arrays|nothing SECONDS
import {isDeepStrictEqual} from "node:util";

import {createAgents} from "#swarmperf";
import {entriesPerAsk, entryOf} from "./history_agent.mjs";
import {agentRate, paced, percentile, startClocks} from "./paced_load.mjs";

const [count, kept, seconds] = [Number(process.argv[4]), process.argv[5], Number(process.argv[6])];
const historyBytes = 100e6, warmUpAsks = 5000;

const agents = await createAgents({script: new URL("history_agent.mjs", import.meta.url), workers: 1});
const recorder = await agents.spawn("collectionRecorder");
const members = await Promise.all(Array.from({length: count}, () => agents.spawn("chatter", {kept, bytes: historyBytes / count})));
const asked = members.map(() => 0);
let problem = "";

/** Returns the latency in milliseconds. @param {number} index */
async function ask(index) {
  const member = index % count, want = entriesPerAsk * ++asked[member], startMs = performance.now();
  const got = await agents.ask(members[member], index);
  if (got !== want) problem ||= `an agent has added ${got} entries, not ${want}`;
  return performance.now() - startMs;
}

for (let i = 0; i < warmUpAsks; i += 10) await Promise.all(Array.from({length: 10}, (_, k) => ask(i + k)));
await agents.ask(recorder, "begin");
const latenciesMs = new Float64Array(count * agentRate * seconds), readClocks = startClocks();
await paced(latenciesMs.length, count * agentRate, async (index) => { latenciesMs[index] = await ask(index); });
const clocks = readClocks();
/** @type {{pausesMs: number[], reservedBytes: number[], liveBytes: number}} */
const {pausesMs, reservedBytes, liveBytes} = await agents.ask(recorder, "end");
const longestPauseNs = Math.max(1, 1e6 * Math.max(...pausesMs));  // A time has to be positive, also if there was no collection.

for (const member of members) {
  const {number, entry} = await agents.ask(member, "oldest");
  if (!isDeepStrictEqual(entry, entryOf(number))) problem ||= `entry ${number} has become ${JSON.stringify(entry)}`;
}
if (kept !== "nothing" && liveBytes < historyBytes) problem ||= `the agents keep only ${liveBytes} bytes`;
await agents.close();

const sum = (/** @type {number[]} */ values) => values.reduce((total, value) => total + value, 0);
console.log(JSON.stringify({
  ...clocks, problem, latency_p99_ns: 1e6 * percentile(latenciesMs, 0.99), pause_max_ns: longestPauseNs,
  gc_share: 1e6 * sum(pausesMs) / clocks.load_ns, heap_bytes: Math.max(...reservedBytes), live_bytes: liveBytes,
  live_share: liveBytes * reservedBytes.length / sum(reservedBytes),
}));
