// The ring of agents with medium tasks, on the npm package's createAgents(). These agents share no memory, so each message is copied.
// Neighbours that awaited each other would deadlock, so the main thread, which carries all messages anyway, passes each task on.
import {createAgents} from "../runtime/js/node.mjs";
import {member} from "./swarm_agent.mjs";

const tasks = 100, keptLatencies = 512;

/**
 * @param {{folder: URL, variant: string}} context
 * @param {number} count
 * @param {number | undefined} workers
 */
async function make({folder, variant}, count, workers) {
  const settings = {folder: new URL("modules/", folder).href, variant};
  const perform = await member(settings);
  const expected = Array.from({length: tasks}, (_, number) => perform(perform(number)));
  const swarm = await createAgents({script: new URL("swarm_agent.mjs", import.meta.url), workers});
  const agents = await Promise.all(Array.from({length: count}, () => swarm.spawn("member", settings)));
  /** @type {number[]} */
  const latencies = [];
  let finished = 0, wrong = 0;

  /** @type {(agent: number, owner: number) => Promise<void>} */
  const runJob = async (agent, owner) => {
    for (let number = owner; number < tasks; number += count) {
      const start = performance.now();
      const result = await swarm.ask(agents[(owner + 1) % count], await swarm.ask(agent, number));
      latencies[finished++ % keptLatencies] = 1e6 * (performance.now() - start);
      if (result !== expected[number]) ++wrong;
    }
  };
  return {
    /** @param {number} operations */
    async run(operations) {
      for (let i = 0; i < operations; ++i) await Promise.all(agents.map(runJob));
      return operations;
    },
    check: () => (finished > 0 && wrong === 0 ? "" : `${wrong} of ${finished} results differ from those of a serial run`),
    itemsPerOp: tasks,
    metrics: {"latency_p99_ns": () => [...latencies].sort((a, b) => a - b)[Math.floor(0.99 * (latencies.length - 1))]},
    close: () => swarm.close(),
  };
}

export default [1, 5, 10, 20, 50].flatMap((count) => [1, undefined].map((workers) => ({
  name: `scalability/agents/pattern=ring/task=medium/agents=${count}/workers=${workers ?? "all"}`,
  tags: count === 50 && workers === 1 ? [] : ["grid"], clock: "wall", threads: "multi",
  metrics: [{name: "latency_p99_ns", unit: "ns", kind: "time", tail: true}],
  make: (/** @type {any} */ context) => make(context, count, workers),
})));
