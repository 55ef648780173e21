// Runs in a process of its own, and prints as JSON the share of requests that are answered. Each worker has 50 agents and gets 200
// requests, and its `memoryLimit` has room for the tables of fewer than ten.
import {createAgents} from "#swarmperf";
import {tableBytes} from "./load_agents.mjs";
import {startClocks} from "./paced_load.mjs";

let warnings = 0;
const agents = await createAgents({
  script: new URL("load_agents.mjs", import.meta.url), memoryLimit: 10 * tableBytes, onMemoryPressure: () => ++warnings,
});
const agentCount = 50 * agents.workers, requests = 200 * agents.workers;
const members = await Promise.all(Array.from({length: agentCount}, (_, index) => agents.spawn("tableKeeper", index)));
const readClocks = startClocks();
const answers = await Promise.all(Array.from({length: requests}, (_, i) => agents.ask(members[i % agentCount], i).catch(() => null)));
const clocks = readClocks(), right = answers.filter((answer, i) => answer === i % agentCount % 256 + i).length;
await agents.close();
const problem = warnings === 0 ? "memory wasn't short" : right < requests ? `${right} of ${requests} answers were right` : "";
console.log(JSON.stringify({...clocks, answered: right / requests, problem}));
