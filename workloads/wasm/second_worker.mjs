// Prints the throughput of 50 agents in two blocks on two workers, relative to one. The two swarms take turns, so that a change in the machine's
// speed affects both. It needs two idle cores, and `scripts/build wasm`.
//   node workloads/wasm/second_worker.mjs
import {support} from "#swarmperf";
import {startSwarm} from "./agent_swarm.mjs";
import {outcomeProblem, tasksPerOperation} from "./swarm_jobs.mjs";

const context = {variant: support().variant};
const warmUpRounds = 10, rounds = 101;

/** @param {number[]} values @param {number} share */
const quantile = (values, share) => [...values].sort((a, b) => a - b)[Math.floor(share * values.length)].toFixed(2);

for (const [pattern, task] of [["ring", "light"], ["ring", "medium"], ["ring", "heavy"], ["mesh", "light"], ["mesh", "medium"]]) {
  const tasks = tasksPerOperation[task], swarms = await Promise.all([1, 2].map((workers) => startSwarm(context, {pattern, task, agents: 50, workers})));
  const expected = await swarms[0].runSerially(tasks), timesUs = swarms.map(() => /** @type {number[]} */ ([]));
  for (let round = -warmUpRounds; round < rounds; ++round) {
    for (const [i, swarm] of swarms.entries()) {
      await swarm.run(tasks);  // This brings the swarm's data back into the caches.
      const startMs = performance.now();
      await swarm.run(tasks);
      if (round >= 0) timesUs[i].push(1000 * (performance.now() - startMs) / tasks);
      const problem = outcomeProblem(swarm.jobs.outcome(), expected);
      if (problem !== "") throw new Error(`${pattern}, ${task} tasks: ${problem}`);
    }
  }
  const ratios = timesUs[0].map((time, round) => time / timesUs[1][round]);
  console.log(`${pattern}, ${task} tasks: ${quantile(ratios, 0.5)} (quartiles ${quantile(ratios, 0.25)} and ${quantile(ratios, 0.75)}); `
    + `${timesUs.map((times) => quantile(times, 0.5)).join(" and ")} µs a task`);
  await Promise.all(swarms.map((swarm) => swarm.close()));
}
