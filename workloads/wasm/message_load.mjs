// Runs in a process of its own, and prints as JSON the latency of messages from agents on one worker to an agent on another. It counts from
// the time at which a message was due, so a late timer counts, too.
//   node message_load.mjs FOLDER VARIANT AGENTS RATE
import {createAgents} from "#swarmperf";
import {startClocks} from "./paced_load.mjs";

const [count, rate] = process.argv.slice(4).map(Number), seconds = 0.4, messages = rate * seconds;
const agents = await createAgents({script: new URL("load_agents.mjs", import.meta.url), workers: 2});
const reader = await agents.spawn("statusReader", null, {worker: 1});
const senders = await Promise.all(Array.from({length: count}, () => agents.spawn("statusSender", reader, {worker: 0})));

async function run() {
  await Promise.all(senders.map((sender) => agents.ask(sender, {count: messages, rate})));
  return agents.ask(reader, "figures");
}

await run();  // V8 compiles meanwhile.
const readClocks = startClocks(), {intact, ...latencies} = await run(), clocks = readClocks();
await agents.close();
console.log(JSON.stringify({...clocks, ...latencies, problem: intact === count * messages ? "" : `${intact} of ${count * messages} messages arrived intact`}));
