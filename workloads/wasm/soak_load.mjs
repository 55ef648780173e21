// Runs in a process of its own, and prints the figures of scalability/soak as JSON. Each of 50 agents is asked 100 times a second, and
// 20 a second fail. An answer counts as available if it comes within 5 ms of the time at which its question was due.
//   node soak_load.mjs FOLDER VARIANT
import {sendOrThrow} from "./checked_send.mjs";
import {prepareClassifiers} from "./classifiers.mjs";
import {agentRate, paced, startClocks} from "./paced_load.mjs";

const agentCount = 50, warmUpTurns = 50, turns = 50, deadlineMs = 5;
const {agents, tally, spawn, classify, check, close} = await prepareClassifiers({folder: new URL(process.argv[2]), variant: process.argv[3]}, agentCount);
const members = await Promise.all(Array.from({length: agentCount}, spawn));
let failing = 0, served = 0, answering = agentCount;

/** @param {number} turn @param {number} dueMs */
async function runTurn(turn, dueMs) {
  if (turn % 5 === 0) sendOrThrow(agents, members[(failing += 7) % agentCount], "throw");
  const results = await Promise.allSettled(members.map(classify)), answered = results.filter(({status}) => status === "fulfilled").length;
  answering = Math.min(answering, answered);
  if (performance.now() - dueMs <= deadlineMs) served += answered;
}

for (let turn = 0; turn < warmUpTurns; ++turn) await runTurn(turn, -Infinity);
const readClocks = startClocks();
await paced(turns, agentRate, runTurn);
const clocks = readClocks();
await close();
console.log(JSON.stringify({
  ...clocks, available: served / (turns * agentCount), processor: clocks.cpu_ns / clocks.load_ns, answering, resident_bytes: 1024 * process.resourceUsage().maxRSS,
  problem: tally.failures === 0 ? "no agent failed" : answering < agentCount ? `only ${answering} agents answered` : check(),
}));
