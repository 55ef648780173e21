// Runs in a process of its own, and prints the figures of scalability/soak as JSON. Each of 50 agents is asked 100 times a second, and
// 20 a second fail. Both figures of availability count from the time at which a question was due: `available` wants all 50 answers
// within 5 ms, and `answered_in_time` each right answer within the 500 ms that a recovery may take.
//   node soak_load.mjs FOLDER VARIANT [SECONDS]      An empty VARIANT is the one that the package chooses.
import {support} from "#swarmperf";
import {sendOrThrow} from "./checked_send.mjs";
import {prepareClassifiers} from "./classifiers.mjs";
import {agentRate, paced, startClocks} from "./paced_load.mjs";

const agentCount = 50, turnDeadlineMs = 5, recoveryDeadlineMs = 500;
const warmUpTurns = 400;  // V8 is still compiling after 50.
const turns = Math.round(agentRate * Number(process.argv[4] ?? 1.5));
const context = {folder: new URL(process.argv[2]), variant: process.argv[3] || support().variant};
const {agents, tally, spawn, classify, check, close} = await prepareClassifiers(context, agentCount);
const members = await Promise.all(Array.from({length: agentCount}, spawn));
let failing = 0, served = 0, answeredInTime = 0, answering = agentCount;

/** @param {number} turn @param {number} dueMs */
async function runTurn(turn, dueMs) {
  if (turn % 5 === 0) sendOrThrow(agents, members[(failing += 7) % agentCount], "throw");
  let answered = 0;
  const countAnswer = (/** @type {boolean} */ isRight) => {
    if (!isRight) return;
    ++answered;
    if (performance.now() - dueMs <= recoveryDeadlineMs) ++answeredInTime;
  };
  await Promise.allSettled(members.map((member, i) => classify(member, i).then(countAnswer)));
  answering = Math.min(answering, answered);
  if (performance.now() - dueMs <= turnDeadlineMs) served += answered;
}

for (let turn = 0; turn < warmUpTurns; ++turn) await runTurn(turn, -Infinity);
const readClocks = startClocks();
await paced(turns, agentRate, runTurn);
const clocks = readClocks(), asked = turns * agentCount;
await close();
console.log(JSON.stringify({
  ...clocks, available: served / asked, answered_in_time: answeredInTime / asked, processor: clocks.cpu_ns / clocks.load_ns, answering,
  resident_bytes: 1024 * process.resourceUsage().maxRSS,
  problem: tally.failures === 0 ? "no agent failed" : check() || (answering < agentCount ? `only ${answering} agents answered` : ""),
}));
