// The grid of swarms on the npm package's createAgents(): agents by task by pattern, on one worker and on all. It mirrors
// workloads/scalability/agent_swarm.native.bench.cpp. One more cell puts each task's data into its message.
import {startSwarm} from "./agent_swarm.mjs";
import {percentile} from "./paced_load.mjs";
import {outcomeProblem, patterns, tasksPerOperation} from "./swarm_jobs.mjs";

/** @typedef {Parameters<typeof startSwarm>[1]} Shape */

// V8 compiles on the agents' threads, and has finished after about 5,000 medium tasks.
const warmUpOperations = {light: 3, medium: 5, heavy: 3};
const minLatencies = {light: 10_000, medium: 10_000, heavy: 300};
const overheadTurns = 9, burst = {tasks: 200, turns: 75, warmUpTurns: 0};
const steadyLoad = (/** @type {Shape} */ {task}) => ({tasks: 4 * tasksPerOperation[task], turns: 7, warmUpTurns: 7});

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

/** @param {Shape} shape */
const hasEfficiency = ({pattern, task, workers, agents}) => pattern === "ring" && task === "medium" && workers === undefined && agents === 20;

/** @param {Shape} shape */
const isBusyMesh = ({pattern, task, workers, agents}) => pattern === "mesh" && task !== "light" && workers === undefined && agents === 50;

/** @param {Shape} shape */
const efficienciesOf = (shape) =>
  (hasEfficiency(shape) ? ["efficiency_from_rest", "efficiency_steady"] : isBusyMesh(shape) ? ["efficiency_steady", "efficiency_of_loops"] : []);

/**
 * Returns the efficiency of as many independent loops as there are workers, which is the most that this host allows.
 * @param {{folder: URL, variant: string}} context @param {Shape} shape @param {number} workers
 */
async function efficiencyOfLoops(context, shape, workers) {
  const loops = await Promise.all(Array.from({length: workers}, () => startSwarm(context, {...shape, workers: 1})));
  const {tasks, turns} = steadyLoad(shape), ratios = new Float64Array(turns);
  for (let turn = -2; turn < turns; ++turn) {  // The first two turns warm the loops up.
    const startMs = performance.now();
    await loops[0].runSerially(tasks);
    const middleMs = performance.now();
    await Promise.all(loops.map((loop) => loop.runSerially(tasks)));
    if (turn >= 0) ratios[turn] = (middleMs - startMs) / (performance.now() - middleMs);
  }
  await Promise.all(loops.map((loop) => loop.close()));
  return percentile(ratios, 0.5);
}

/**
 * Returns the efficiency per core for this many tasks. The workers have to wake up for them, which only matters in a short burst.
 * @param {{folder: URL, variant: string}} context @param {Shape} shape @param {Awaited<ReturnType<typeof startSwarm>>} swarm
 * @param {{tasks: number, turns: number, warmUpTurns: number}} load V8 compiles the path between workers late, so a steady load needs a warm-up
 */
async function efficiency(context, shape, swarm, {tasks, turns, warmUpTurns}) {
  const single = await startSwarm(context, {...shape, workers: 1}), ratios = new Float64Array(turns);
  for (let i = 0; i < 2 * warmUpOperations.medium; ++i) await single.run(tasksPerOperation[shape.task]);
  for (let turn = -warmUpTurns; turn < turns; ++turn) {
    const startMs = performance.now();
    await single.run(tasks);
    const middleMs = performance.now();
    await swarm.run(tasks);
    if (turn >= 0) ratios[turn] = (middleMs - startMs) / (performance.now() - middleMs);
  }
  await single.close();
  return percentile(ratios, 0.5) / Math.min(swarm.workers, shape.agents);
}

/** @param {{folder: URL, variant: string}} context @param {Shape} shape */
async function make(context, shape) {
  const swarm = await startSwarm(context, shape), {jobs} = swarm, tasks = tasksPerOperation[shape.task];
  await swarm.run(tasks);
  const coldP99Ns = percentile(jobs.latenciesNs(), 0.99);
  const expected = await swarm.runSerially(tasks);
  for (let i = 1; i < warmUpOperations[shape.task]; ++i) await swarm.run(tasks);
  jobs.forgetLatencies();
  // The suite reads all metrics at once, but the swarm can only do one run at a time.
  let previous = Promise.resolve(0);
  const inTurn = (/** @type {() => Promise<number>} */ measure) => (previous = previous.then(measure));
  return {
    /** @param {number} operations */
    async run(operations) {
      for (let i = 0; i < operations; ++i) await swarm.run(tasks);
      return operations;
    },
    check: () => outcomeProblem(jobs.outcome(), expected),
    itemsPerOp: tasks,
    metrics: {
      latency_p99_ns: () => inTurn(async () => {
        for (let count = jobs.latenciesNs().length; count < minLatencies[shape.task]; count += tasks) await swarm.run(tasks);
        return percentile(jobs.latenciesNs(), 0.99);
      }),
      cold_latency_p99_ns: () => coldP99Ns,
      ...(hasOverhead(shape) && {overhead: () => inTurn(() => overheadOf(swarm, tasks))}),
      ...Object.fromEntries(efficienciesOf(shape).map((name) => [name, () => inTurn(() => (name === "efficiency_of_loops"
        ? efficiencyOfLoops(context, shape, swarm.workers)
        : efficiency(context, shape, swarm, name === "efficiency_steady" ? steadyLoad(shape) : burst)))])),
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
    ...efficienciesOf(shape).map((name) => ({name, unit: "1", kind: "share", better: "more"})),
  ],
  make: (/** @type {any} */ context) => make(context, shape),
});

export default [
  ...patterns.flatMap((pattern) => Object.keys(tasksPerOperation).flatMap((task) =>
    [1, 5, 10, 20, 50].flatMap((agents) => [1, undefined].map((workers) => cell({pattern, task, agents, workers}))))),
  cell({pattern: "ring", task: "medium", agents: 50, workers: 1, copiesData: true}),
];
