// A swarm as a program would write it: agents from createAgents(), which run the jobs of swarm_jobs.mjs. Neighbours talk the most, so the
// swarm uses spawn()'s option `worker` to ask for one block of agents on each worker, which is how the native runtime places them.
import {createAgents} from "#swarmperf";
import {sendOrThrow} from "./checked_send.mjs";
import {settingsOf} from "./swarm_agent.mjs";
import {SwarmJobs, sharedMemory} from "./swarm_jobs.mjs";

export const script = new URL("swarm_agent.mjs", import.meta.url);

/**
 * @param {{variant: string}} context
 * @param {import("./swarm_agent.mjs").Member["shape"] & {workers?: number}} shape
 */
export async function startSwarm(context, shape) {
  const shared = sharedMemory(shape), jobs = new SwarmJobs(shape, shared);
  const [addresses, running] = [shape.agents, 1].map((length) => new Int32Array(new SharedArrayBuffer(4 * length)));
  /** @type {Error | null} */
  let failure = null;
  const onError = (/** @type {Error} */ error) => {
    failure = error;
    Atomics.notify(running, 0);
  };
  const agents = await createAgents({script, workers: shape.workers, onError});
  const settings = settingsOf(context);
  addresses.set(await Promise.all(Array.from(addresses, (_, index) =>
    agents.spawn("member", {index, settings, shape, shared, addresses, running}, {worker: Math.floor(index * agents.workers / shape.agents)}))));
  return {
    jobs, workers: agents.workers,
    /** Performs the tasks 0 to tasks - 1. @param {number} tasks */
    async run(tasks) {
      jobs.reset(tasks);
      Atomics.store(running, 0, shape.agents);
      // The agent that finishes the last job notifies this thread.
      const ended = /** @type {any} */ (Atomics).waitAsync(running, 0, shape.agents).value;
      addresses.forEach((agent, job) => sendOrThrow(agents, agent, job));
      if (failure === null) await ended;
      if (failure !== null) throw failure;
    },
    /** Performs the same tasks in a loop, on the first agent's thread. @param {number} tasks */
    runSerially: (tasks) => agents.ask(addresses[0], {serialTasks: tasks}),
    close: () => agents.close(),
  };
}
