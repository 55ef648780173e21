// Runs in a process of its own, and prints as JSON the latency of messages from agents on one worker to an agent on another. It counts from
// the time at which a message was due, so a late timer counts, too. As natively, the senders take turns at equal intervals.
//   node message_load.mjs FOLDER VARIANT AGENTS RATE
import {createAgents} from "#swarmperf";
import {sharedMs} from "./load_agents.mjs";
import {startClocks} from "./paced_load.mjs";

const [count, rate] = process.argv.slice(4).map(Number);
// In three seconds, a stall has to last 35 ms before it can push the 99th percentile beyond 5 ms.
const seconds = 3, warmUpSeconds = 1, messages = rate * seconds, leadMs = 10;
const agents = await createAgents({script: new URL("load_agents.mjs", import.meta.url), workers: 2});
const reader = await agents.spawn("statusReader", null, {worker: 1});
const senders = await Promise.all(Array.from({length: count}, () => agents.spawn("statusSender", reader, {worker: 0})));

/** @param {number} each the number of messages of each sender */
async function run(each) {
  const startMs = sharedMs() + leadMs, gapMs = 1000 / (count * rate);
  await Promise.all(senders.map((sender, i) => agents.ask(sender, {count: each, rate, startMs: startMs + i * gapMs})));
  return agents.ask(reader, "figures");
}

await run(rate * warmUpSeconds);  // V8 compiles meanwhile.
const readClocks = startClocks(), {intact, ...latencies} = await run(messages), clocks = readClocks();
await agents.close();
console.log(JSON.stringify({...clocks, ...latencies, problem: intact === count * messages ? "" : `${intact} of ${count * messages} messages arrived intact`}));
