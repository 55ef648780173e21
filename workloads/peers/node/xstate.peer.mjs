// XState's callback actors, which run the light swarm of workloads/wasm/swarm_jobs.mjs. They live on the main thread, and a message is
// a direct call if its receiver is idle. Unlike our agents, they neither copy messages, nor limit mailboxes, nor let timers run.
import {createRequire} from "node:module";

import {SwarmJobs, finished, outcomeProblem, patterns, sharedMemory, tasksPerOperation} from "../../wasm/swarm_jobs.mjs";

export const packages = ["xstate"];

const agents = 50, tasks = tasksPerOperation.light;

export async function load() {
  const {createActor, fromCallback} = await import(packages[0]);

  /** @param {string} pattern */
  function make(pattern) {
    const shape = {pattern, task: "light", agents}, jobs = new SwarmJobs(shape, sharedMemory(shape)), expected = jobs.runSerially(tasks);
    /** @type {any[]} */
    const actors = Array.from({length: agents}, (_, index) => createActor(fromCallback((/** @type {any} */ {receive}) => {
      receive((/** @type {{type: string, job: number}} */ event) => {
        const next = jobs.advance(event.job, index);
        if (next !== finished) actors[next].send(event);
      });
    })).start());
    /** @param {number} operations */
    function run(operations) {
      for (let i = 0; i < operations; ++i) {
        jobs.reset(tasks);
        actors.forEach((actor, job) => actor.send({type: "job", job}));
      }
      return operations;
    }
    run(3);
    return {run, check: () => outcomeProblem(jobs.outcome(), expected), itemsPerOp: tasks, close: () => actors.forEach((actor) => actor.stop())};
  }

  return {
    about: `xstate ${createRequire(import.meta.url)("xstate/package.json").version}, callback actors on the main thread`,
    benchmarks: patterns.map((pattern) => ({
      name: `scalability/agents/pattern=${pattern}/task=light/agents=${agents}/workers=1`, version: 3, clock: "wall", threads: "multi", make: () => make(pattern),
    })),
  };
}
