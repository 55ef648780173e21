// Runs in a process of its own for memory/gc, and prints its figures as JSON. Agents keep histories of 100 MB in all, and each is asked 100 times
// a second. With objects, the load goes on beyond SECONDS until each worker has had a full collection, but at most for 15 s.
//   node gc_load.mjs FOLDER VARIANT AGENTS objects|arrays|nothing SECONDS [MEMORY_LIMIT: of all workers together]
import {availableParallelism} from "node:os";
import {setTimeout as sleep} from "node:timers/promises";
import {isDeepStrictEqual} from "node:util";

import {createAgents} from "#swarmperf";
import {spawnProbes, sum} from "./each_worker.mjs";
import {entriesPerAsk, entryOf} from "./history_agent.mjs";
import {agentRate, paced, percentile, startClocks} from "./paced_load.mjs";

const [count, kept, seconds] = [Number(process.argv[4]), process.argv[5], Number(process.argv[6])];
const historyBytes = 100e6, warmUpAsks = 5000, maxSeconds = 15;

// On many cores, a worker's share of the limit would be less than an empty worker needs.
const minWorkerBytes = 50e6, memoryLimit = Math.max(minWorkerBytes, Number(process.argv[7] ?? Infinity) / availableParallelism());
const agents = await createAgents({script: new URL("history_agent.mjs", import.meta.url), memoryLimit});
const askRecorders = await spawnProbes(agents, "collectionRecorder");
const members = await Promise.all(Array.from({length: count}, () => agents.spawn("chatter", {kept, bytes: historyBytes / count})));
const asked = members.map(() => 0);
let problem = "";

/** Returns the latency in milliseconds. @param {number} index */
async function ask(index) {
  const member = index % count, want = entriesPerAsk * ++asked[member], askedMs = performance.now();
  const got = await agents.ask(members[member], index);
  if (got !== want) problem ||= `an agent has added ${got} entries, not ${want}`;
  return performance.now() - askedMs;
}

for (let i = 0; i < warmUpAsks; i += 10) await Promise.all(Array.from({length: 10}, (_, k) => ask(i + k)));
await askRecorders("begin");
const asksPerSecond = count * agentRate, latenciesMs = new Float64Array(asksPerSecond * maxSeconds), readClocks = startClocks(), startMs = performance.now();
// Fewer agents would take minutes to fill the heap.
const needsFullCollection = kept === "objects" && count >= 50, rounds = [];
let hasFullCollections = false, measuredAsks = 0;
for (let second = 0; second < seconds || (needsFullCollection && !hasFullCollections && second < maxSeconds); ++second) {
  const first = second * asksPerSecond;
  rounds.push(paced(asksPerSecond, asksPerSecond, async (index) => { latenciesMs[first + index] = await ask(first + index); }, startMs + 1000 * second));
  await sleep(startMs + 1000 * (second + 1) - performance.now());
  // The next second doesn't wait for this answer, which a collection may delay.
  rounds.push(askRecorders("count").then((counts) => { hasFullCollections = !counts.slice(0, count).includes(0); }));
  measuredAsks = first + asksPerSecond;
}
await Promise.all(rounds);
const clocks = readClocks();
/** @type {{pausesMs: number[], fullCollections: number, reservedBytes: number[], liveBytes: number}[]} */
const workers = (await askRecorders("end")).slice(0, count);  // Any others have no agent.
const pausesMs = workers.flatMap((worker) => worker.pausesMs), liveBytes = sum(workers.map((worker) => worker.liveBytes));
if (needsFullCollection && !hasFullCollections) problem ||= `a worker had no full collection in ${maxSeconds} s`;
const longestPauseNs = Math.max(1, 1e6 * Math.max(...pausesMs));  // A time has to be positive, also if there was no collection.

for (const member of members) {
  const {number, entry} = await agents.ask(member, "oldest");
  if (!isDeepStrictEqual(entry, entryOf(number))) problem ||= `entry ${number} has become ${JSON.stringify(entry)}`;
}
if (kept !== "nothing" && liveBytes < historyBytes) problem ||= `the agents keep only ${liveBytes} bytes`;
await agents.close();

console.log(JSON.stringify({
  ...clocks, problem, latency_p99_ns: 1e6 * percentile(latenciesMs.subarray(0, measuredAsks), 0.99), pause_max_ns: longestPauseNs,
  full_collections: sum(workers.map((worker) => worker.fullCollections)), gc_share: 1e6 * sum(pausesMs) / clocks.load_ns / workers.length,
  heap_bytes: sum(workers.map(({reservedBytes}) => Math.max(...reservedBytes))), live_bytes: liveBytes,
  live_share: liveBytes / sum(workers.map(({reservedBytes}) => sum(reservedBytes) / reservedBytes.length)),
}));
