// Asking, spawning and recovery with createAgents(). Spawning and recovery do the work of the native benchmarks of the same name.
// One more recovery has agents that wait. The light asks use one worker, like the pool that they're compared with.
import {createAgents} from "#swarmperf";
import {script} from "./agent_swarm.mjs";
import {sendOrThrow} from "./checked_send.mjs";
import {prepareClassifiers, repeated} from "./classifiers.mjs";
import {callers, lightAsks} from "./light_asks.mjs";

/** @typedef {{folder: URL, variant: string}} Context */

const requestCount = 200;

/** In one operation, the agents start, answer their first question, and are retired. @param {Context} context @param {number} count */
async function spawning(context, count) {
  const {agents, spawn, classify, check, close} = await prepareClassifiers(context, count);
  const run = repeated(() => Promise.all(Array.from({length: count}, async (_, i) => {
    const agent = await spawn();
    await classify(agent, i);
    agents.retire(agent);
  })));
  return {run, check, close, itemsPerOp: count};
}

/**
 * In one operation, every fifth agent throws, or their worker exits, and 200 questions are answered.
 * @param {Context} context @param {number} count @param {"throw" | "exit"} fault
 */
async function recovery(context, count, fault) {
  const {agents, tally, spawn, classify, check, close} = await prepareClassifiers(context, count);
  const members = await Promise.all(Array.from({length: count}, spawn));
  const failing = fault === "exit" ? [members[0]] : members.filter((_, i) => i % 5 === 0);
  let operations = 0, longestNs = 0;
  const run = repeated(async () => {
    const startMs = performance.now();
    for (const agent of failing) sendOrThrow(agents, agent, fault);
    await Promise.all(Array.from({length: requestCount}, (_, i) => classify(members[i % count], i % count)));
    longestNs = Math.max(longestNs, 1e6 * (performance.now() - startMs));
    ++operations;
  });
  return {
    run, close, isWarm: fault === "exit",  // Each operation starts a new worker.
    itemsPerOp: requestCount, metrics: {recovery_ns: () => longestNs},
    check: () => (tally.failures === operations * failing.length ? check() : `${tally.failures} failures were reported, not ${operations * failing.length}`),
  };
}

const waitingAgents = 25, modelCallMs = 400;

/**
 * In one operation, a worker exits while 25 of its agents wait for a slow call, and all their asks are answered. The metric is the time
 * from the crash until an idle neighbour has answered.
 * @param {Context} context
 */
async function recoveryWhileWaiting(context) {
  const {agents, tally, spawnOnFirstWorker, classify, check, close} = await prepareClassifiers(context, 1);
  const waiters = await Promise.all(Array.from({length: waitingAgents}, () => spawnOnFirstWorker("waiter")));
  const [crasher, neighbour] = [await spawnOnFirstWorker(), await spawnOnFirstWorker()];
  let operations = 0, longestNs = 0;
  const run = repeated(async () => {
    const calls = Promise.all(waiters.map((agent) => agents.ask(agent, modelCallMs)));
    await classify(neighbour, 0);  // The calls have begun by now.
    const startMs = performance.now();
    sendOrThrow(agents, crasher, "exit");
    await classify(neighbour, 0);
    longestNs = Math.max(longestNs, 1e6 * (performance.now() - startMs));
    tally.wrong += (await calls).filter((answer) => answer !== modelCallMs).length;
    ++operations;
  });
  return {
    run, close, isWarm: true, itemsPerOp: waitingAgents, metrics: {recovery_ns: () => longestNs},
    check: () => (agents.restarts === operations ? check() : `the worker was restarted ${agents.restarts} times, not ${operations}`),
  };
}

const threaded = {version: 2, clock: "wall", threads: "multi"};
const recoveryMetrics = [{name: "recovery_ns", unit: "ns", kind: "time", tail: true}];

export default [
  lightAsks(async () => {
    const agents = await createAgents({script, workers: 1});
    const members = await Promise.all(Array.from({length: callers}, () => agents.spawn("incrementer"))), probe = await agents.spawn("leakProbe");
    return {ask: (caller, number) => agents.ask(members[caller], number), close: () => agents.close(), workerBytes: () => agents.ask(probe)};
  }),
  ...[1, 10, 50].map((count) => ({
    name: `scalability/spawn/createAgents/agents=${count}`, ...threaded, tags: count === 50 ? [] : ["two-cores"],
    make: (/** @type {Context} */ context) => spawning(context, count),
  })),
  ...[10, 50].map((count) => ({
    name: `scalability/recovery/createAgents/agents=${count}`, ...threaded, tags: ["two-cores"], metrics: recoveryMetrics,
    make: (/** @type {Context} */ context) => recovery(context, count, "throw"),
  })),
  {
    name: "scalability/recovery/createAgents/worker/agents=50", ...threaded, tags: ["two-cores"], metrics: recoveryMetrics,
    make: (/** @type {Context} */ context) => recovery(context, 50, "exit"),
  },
  {
    name: `scalability/recovery/createAgents/waiting/agents=${waitingAgents}`, ...threaded, tags: ["two-cores"], metrics: recoveryMetrics,
    make: recoveryWhileWaiting,
  },
];
