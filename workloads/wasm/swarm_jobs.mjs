// The work of a swarm, without the runtime that carries its messages: workloads/scalability/task_routes.h for JavaScript. Our agents
// and XState's actors both use this code.
//
// Each agent owns one job, which performs that agent's share of the tasks. The owner does the first half of a task, a partner does
// the second, and the result goes back along the same route. A message only carries the job's number, and the job's state is in
// shared memory. Its arrays are in the owner's WebAssembly memory, so they're copied if the partner is on another thread.
/// <reference types="node" />
import {performance} from "node:perf_hooks";  // The global of this name is a getter.

import {TaskRunner, halfLength, mix, mixed} from "./swarm_task.mjs";

/**
 * @typedef {{pattern: string, task: string, agents: number}} SwarmShape
 * @typedef {{tasks: number, checksum: bigint}} Outcome
 * @typedef {import("./swarm_task.mjs").Half} Half
 * @typedef {ReturnType<typeof sharedMemory>} SharedMemory
 */

export const patterns = ["star", "ring", "mesh", "hierarchy"];
/** The number of medium tasks in a task of each size. A light task only updates a checksum. @type {Record<string, number>} */
const partCounts = {light: 0, medium: 1, heavy: 20};
/** The number of tasks in one operation, as natively. @type {Record<string, number>} */
export const tasksPerOperation = {light: 10_000, medium: 1000, heavy: 100};
export const finished = -1;

const groupSize = 5, keptLatencies = 16384;
// A job has 128 bytes. These are the indexes of its fields, as 32-bit numbers and as 64-bit numbers.
const ints = {task: 0, step: 1, hops: 2, done: 3, latencyCount: 4, tasks: 5, route: 6, length: 32};
const words = {result: 8, checksum: 9, startMs: 10, length: 16};

/** @param {SwarmShape} shape */
export function sharedMemory({task, agents}) {
  const floats = (/** @type {number} */ count) => new Float32Array(new SharedArrayBuffer(4 * count));
  return {
    jobs: new SharedArrayBuffer(8 * words.length * agents), latencies: floats(agents * Math.ceil(keptLatencies / agents)),
    similarities: floats(agents * partCounts[task]), halves: floats(agents * partCounts[task] * halfLength),
  };
}

/** One thread's view of the jobs. Only the agent that has a job's message may advance that job. */
export class SwarmJobs {
  #shape;
  #shared;
  #parts;
  #ints;
  #words;
  #times;
  /** @type {TaskRunner} */
  #runner;
  /** The arrays of this thread's jobs. @type {Half[][]} */
  #jobArrays = [];
  /** Data for or from another thread passes through these arrays, one medium task at a time, so they stay in the cache. */
  #transit;
  /** Whether each agent lives on this thread. */
  isLocal;

  /** @param {SwarmShape} shape @param {SharedMemory} shared @param {import("../runtime/js/index.js").Arrays | null} arrays is needed to perform tasks that aren't light */
  constructor(shape, shared, arrays = null) {
    this.#shape = shape;
    this.#shared = shared;
    this.#parts = partCounts[shape.task];
    this.#ints = new Int32Array(shared.jobs);
    this.#words = new BigUint64Array(shared.jobs);
    this.#times = new Float64Array(shared.jobs);
    this.#runner = /** @type {TaskRunner} */ (arrays && new TaskRunner(arrays));
    this.#transit = this.#runner?.allocateHalf();
    this.isLocal = new Uint8Array(shape.agents);
  }

  /** Prepares a run of the tasks 0 to tasks - 1. To start it, send each job to its owner, which has the same number. @param {number} tasks */
  reset(tasks) {
    for (let job = 0, at = 0; job < this.#shape.agents; ++job, at += ints.length) {
      this.#ints[at + ints.task] = job;
      this.#ints[at + ints.tasks] = tasks;
      this.#ints[at + ints.step] = this.#ints[at + ints.done] = 0;
      this.#words[job * words.length + words.checksum] = 0n;
    }
  }

  /**
   * Does an agent's part of a job, and returns the agent to send it to, or `finished`.
   * @param {number} job @param {number} agent @param {Float32Array} [half] the result of the first half, if it came in the message
   */
  advance(job, agent, half) {
    const state = this.#ints, at = job * ints.length, step = state[at + ints.step], hops = state[at + ints.hops];
    if (agent !== (step === 0 ? job : this.#holder(at))) return finished;
    if (step === 0 || step === 2 * hops) {
      const nowMs = performance.now();
      if (step > 0) this.#finishTask(job, nowMs);
      if (state[at + ints.task] >= state[at + ints.tasks]) return finished;
      this.#times[job * words.length + words.startMs] = nowMs;
      const partner = this.#planRoute(job);
      state[at + ints.step] = 0;
      this.#doFirstHalf(job, !this.isLocal[partner]);
    } else if (step === hops) {
      this.#doSecondHalf(job, !this.isLocal[job], half);
    }
    ++state[at + ints.step];
    return this.#holder(at);
  }

  /** Returns a copy of the result of a medium job's first half, if its next agent is the partner. @param {number} job */
  halfForPartner(job) {
    const at = job * ints.length;
    return this.#ints[at + ints.step] === this.#ints[at + ints.hops] ? this.#arraysOf(job)[0].whole.read() : undefined;
  }

  /** Returns the result of the last run. It's wrong if any message went to the wrong agent. @returns {Outcome} */
  outcome() {
    let tasks = 0, checksum = 0n;
    for (let job = 0; job < this.#shape.agents; ++job) {
      tasks += this.#ints[job * ints.length + ints.done];
      checksum += this.#words[job * words.length + words.checksum];
    }
    return {tasks, checksum: BigInt.asUintN(64, checksum)};
  }

  /** Performs the same tasks in the same memory, without routes or messages. @param {number} tasks */
  runSerially(tasks) {
    this.reset(tasks);
    for (let task = 0; task < tasks; ++task) {
      const job = task % this.#shape.agents;
      this.#ints[job * ints.length + ints.task] = task;
      this.#doFirstHalf(job, false);
      this.#doSecondHalf(job, false);
      this.#count(job);
    }
    return this.outcome();
  }

  /** Returns the nanoseconds from the start of each recent task until its owner had the result. */
  latenciesNs() {
    const {latencies} = this.#shared, each = latencies.length / this.#shape.agents;
    return latencies.filter((_, i) => i % each < this.#ints[Math.floor(i / each) * ints.length + ints.latencyCount]);
  }

  forgetLatencies() {
    for (let job = 0; job < this.#shape.agents; ++job) this.#ints[job * ints.length + ints.latencyCount] = 0;
  }

  /** @param {number} at */
  #holder(at) {
    const state = this.#ints, step = state[at + ints.step];
    return state[at + ints.route + Math.min(step, 2 * state[at + ints.hops] - step)];
  }

  /** Stores the agents that the job's task visits, and returns the last one. @param {number} owner */
  #planRoute(owner) {
    const {pattern, agents} = this.#shape, state = this.#ints, at = owner * ints.length, route = at + ints.route;
    const skipped = pattern === "ring" ? 0 : Math.floor(mixed(state[at + ints.task])[1] * (agents - 1) / 2 ** 32);
    const partner = (owner + 1 + skipped) % agents;
    let hops = 0;
    state[route] = owner;
    const stops = pattern === "star" ? 1 : pattern === "hierarchy" ? 2 : 0;
    for (let stop = 0; stop < stops; ++stop) {
      const member = stop === 0 ? owner : partner, hub = pattern === "star" ? 0 : member - member % groupSize;
      if (hub !== state[route + hops] && hub !== partner) state[route + ++hops] = hub;
    }
    state[route + ++hops] = partner;
    state[at + ints.hops] = hops;
    return partner;
  }

  /** @param {number} job @param {boolean} isRemote whether the partner is on another thread */
  #doFirstHalf(job, isRemote) {
    const task = this.#ints[job * ints.length + ints.task], result = job * words.length + words.result, parts = this.#parts;
    this.#ints[2 * result] = task;
    this.#ints[2 * result + 1] = 0;
    mix(this.#words, result);
    for (let i = 0; i < parts; ++i) {
      const arrays = isRemote ? this.#transit : this.#arraysOf(job)[i];
      this.#shared.similarities[job * parts + i] = this.#runner.doFirstHalf(task * parts + i, arrays);
      if (isRemote) arrays.whole.read(this.#sharedHalf(job * parts + i));
    }
  }

  /** @param {number} job @param {boolean} isRemote whether the owner is on another thread @param {Float32Array} [half] */
  #doSecondHalf(job, isRemote, half) {
    const task = this.#ints[job * ints.length + ints.task], result = job * words.length + words.result, parts = this.#parts;
    mix(this.#words, result);
    for (let i = 0; i < parts; ++i) {
      const copy = half ?? (isRemote ? this.#sharedHalf(job * parts + i) : null);
      if (copy !== null) this.#transit.whole.write(copy);
      this.#runner.doSecondHalf(task * parts + i, copy === null ? this.#arraysOf(job)[i] : this.#transit, this.#shared.similarities[job * parts + i], this.#words, result);
    }
  }

  /** @param {number} job */
  #count(job) {
    ++this.#ints[job * ints.length + ints.done];
    this.#words[job * words.length + words.checksum] += this.#words[job * words.length + words.result];
  }

  /** @param {number} job @param {number} nowMs */
  #finishTask(job, nowMs) {
    const {latencies} = this.#shared, {agents} = this.#shape, each = latencies.length / agents, at = job * ints.length;
    latencies[job * each + this.#ints[at + ints.latencyCount]++ % each] = 1e6 * (nowMs - this.#times[job * words.length + words.startMs]);
    this.#count(job);
    this.#ints[at + ints.task] += agents;
  }

  /** @param {number} index */
  #sharedHalf(index) { return this.#shared.halves.subarray(index * halfLength, (index + 1) * halfLength); }

  /** @param {number} job */
  #arraysOf(job) { return this.#jobArrays[job] ??= Array.from({length: this.#parts}, this.#runner.allocateHalf); }
}

/** Returns "", or how a run's outcome differs from the serial one. @param {Outcome} got @param {Outcome} expected */
export function outcomeProblem(got, expected) {
  if (got.tasks !== expected.tasks) return `only ${got.tasks} of ${expected.tasks} tasks were finished`;
  return got.checksum === expected.checksum ? "" : "the checksum differs from that of a serial run";
}
