// Tests that the swarm under Node does the same work as the native one, and that its check notices a wrong route.
import assert from "node:assert/strict";
import {test} from "node:test";

import {skip} from "../runtime/js/fixture/package.mjs";
import {startSwarm} from "./agent_swarm.mjs";
import {SwarmJobs, finished, outcomeProblem, patterns, sharedMemory} from "./swarm_jobs.mjs";

const context = {variant: "simd"};

// workloads/scalability/task_routes.cpp gives these for 23 tasks, if it's compiled for WebAssembly with SIMD.
const checksums = {light: 10936472715275526611n, medium: 2371464885531982805n, heavy: 17891721929265528226n};
// Its route_of() gives these for 1000 tasks and 12 agents.
const messageCounts = {star: 3686, ring: 2000, mesh: 2000, hierarchy: 4362};

for (const shape of [
  {pattern: "mesh", task: "light", workers: 2}, {pattern: "hierarchy", task: "medium", workers: 2}, {pattern: "star", task: "heavy", workers: 2},
  {pattern: "ring", task: "medium", workers: 1}, {pattern: "ring", task: "medium", workers: 1, copiesData: true},
]) {
  test(`the checksum is that of the C++ code: ${JSON.stringify(shape)}`, {skip}, async (t) => {
    const swarm = await startSwarm(context, {...shape, agents: 12}), expected = {tasks: 23, checksum: checksums[shape.task]};
    t.after(swarm.close);
    await swarm.run(23);
    assert.deepEqual([swarm.jobs.outcome(), swarm.jobs.latenciesNs().length, await swarm.runSerially(23)], [expected, 23, expected]);
  });
}

function runByHand(pattern, redirect = (agent) => agent) {
  const shape = {pattern, task: "light", agents: 12}, jobs = new SwarmJobs(shape, sharedMemory(shape));
  let messages = 0;
  jobs.reset(1000);
  for (let job = 0; job < shape.agents; ++job) {
    for (let agent = jobs.advance(job, job); agent !== finished; agent = jobs.advance(job, redirect(agent))) ++messages;
  }
  return {messages, problem: outcomeProblem(jobs.outcome(), jobs.runSerially(1000))};
}

test("each pattern takes as many messages as in C++", () => {
  for (const pattern of patterns) assert.deepEqual(runByHand(pattern), {messages: messageCounts[pattern], problem: ""});
});

test("a message to the wrong agent is noticed", () => assert.match(runByHand("mesh", (agent) => (agent === 3 ? 4 : agent)).problem, /^only \d+ of 1000 tasks/));
