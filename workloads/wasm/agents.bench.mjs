// The grid of swarms on the npm package's createAgents(): agents by task by pattern, on one worker and on all. It mirrors
// workloads/scalability/agent_swarm.native.bench.cpp. One more cell puts each task's data into its message.
import {startSwarm} from "./agent_swarm.mjs";
import {outcomeProblem, patterns, tasksPerOperation} from "./swarm_jobs.mjs";

/** @typedef {Parameters<typeof startSwarm>[1]} Shape */

// V8 compiles on the agents' threads, and has finished after about 5,000 medium tasks.
const warmUpOperations = {light: 3, medium: 5, heavy: 3};
const minLatencies = {light: 10_000, medium: 10_000, heavy: 300};
const overheadTurns = 9;

/** @param {Float32Array | Float64Array} values @param {number} share */
const percentile = (values, share) => values.sort()[Math.ceil(share * values.length) - 1];

/** @param {Shape} shape */
const hasOverhead = ({pattern, task, workers, copiesData}) => pattern === "ring" && task === "medium" && workers === 1 && !copiesData;

/** Returns the share of the swarm's time that a loop over the same tasks saves. @param {Awaited<ReturnType<typeof startSwarm>>} swarm @param {number} tasks */
async function overheadOf(swarm, tasks) {
  const ratios = new Float64Array(overheadTurns);
  for (let turn = -2; turn < overheadTurns; ++turn) {  // The first two turns warm the loop up.
    const startMs = performance.now();
    await swarm.runSerially(tasks);
    const middleMs = performance.now();
    await swarm.run(tasks);
    if (turn >= 0) ratios[turn] = (middleMs - startMs) / (performance.now() - middleMs);
  }
  return 1 - percentile(ratios, 0.5);
}

/** @param {{folder: URL, variant: string}} context @param {Shape} shape */
async function make(context, shape) {
  const swarm = await startSwarm(context, shape), {jobs} = swarm, tasks = tasksPerOperation[shape.task];
  await swarm.run(tasks);
  const coldP99Ns = percentile(jobs.latenciesNs(), 0.99);
  const expected = await swarm.runSerially(tasks);
  for (let i = 1; i < warmUpOperations[shape.task]; ++i) await swarm.run(tasks);
  jobs.forgetLatencies();
  return {
    /** @param {number} operations */
    async run(operations) {
      for (let i = 0; i < operations; ++i) await swarm.run(tasks);
      return operations;
    },
    check: () => outcomeProblem(jobs.outcome(), expected),
    itemsPerOp: tasks,
    metrics: {
      async latency_p99_ns() {
        for (let count = jobs.latenciesNs().length; count < minLatencies[shape.task]; count += tasks) await swarm.run(tasks);
        return percentile(jobs.latenciesNs(), 0.99);
      },
      cold_latency_p99_ns: () => coldP99Ns,
      ...(hasOverhead(shape) && {overhead: () => overheadOf(swarm, tasks)}),
    },
    close: swarm.close,
  };
}

/** Light tasks show the cost of messages, and targets use the medium ring. @param {Shape} shape */
const isGated = (shape) => (hasOverhead(shape) ? [5, 50].includes(shape.agents)
  : shape.agents === 50 && shape.workers === 1 && (shape.copiesData || (shape.pattern === "mesh" && shape.task === "light")));

/** @param {Shape} shape */
const cell = (shape) => ({
  name: `scalability/agents/pattern=${shape.pattern}/task=${shape.task}/agents=${shape.agents}/workers=${shape.workers ?? "all"}${shape.copiesData ? "/data=copied" : ""}`,
  version: 3, tags: isGated(shape) ? [] : ["grid"], clock: "wall", threads: "multi",
  metrics: [
    ...["latency_p99_ns", "cold_latency_p99_ns"].map((name) => ({name, unit: "ns", kind: "time", tail: true})),
    ...(hasOverhead(shape) ? [{name: "overhead", unit: "1", kind: "share", least_change: 0.05}] : []),
  ],
  make: (/** @type {any} */ context) => make(context, shape),
});

export default [
  ...patterns.flatMap((pattern) => Object.keys(tasksPerOperation).flatMap((task) =>
    [1, 5, 10, 20, 50].flatMap((agents) => [1, undefined].map((workers) => cell({pattern, task, agents, workers}))))),
  cell({pattern: "ring", task: "medium", agents: 50, workers: 1, copiesData: true}),
];
