// Runs in a process of its own, and prints as JSON how many of 200 requests 50 agents answer, if `memoryLimit` has room for the tables of fewer than ten.
import {createAgents} from "#swarmperf";
import {tableBytes} from "./load_agents.mjs";
import {startClocks} from "./paced_load.mjs";

const agentCount = 50, requests = 200;
let warnings = 0;
const agents = await createAgents({
  script: new URL("load_agents.mjs", import.meta.url), workers: 1, memoryLimit: 10 * tableBytes, onMemoryPressure: () => ++warnings,
});
const members = await Promise.all(Array.from({length: agentCount}, (_, index) => agents.spawn("tableKeeper", index)));
const readClocks = startClocks();
const answers = await Promise.all(Array.from({length: requests}, (_, i) => agents.ask(members[i % agentCount], i).catch(() => null)));
const clocks = readClocks(), right = answers.filter((answer, i) => answer === i % agentCount + i).length;
await agents.close();
const problem = warnings === 0 ? "memory wasn't short" : right < requests ? `${right} of ${requests} answers were right` : "";
console.log(JSON.stringify({...clocks, answered: right / requests, problem}));
