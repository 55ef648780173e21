// The agents of the benchmarks of createAgents().
import {configure, createArrays, createNetwork} from "#swarmperf";
import {nodeWorkerMemory} from "../runtime/js/node_worker_memory.mjs";
import {sendOrThrow} from "./checked_send.mjs";
import {SwarmJobs, finished} from "./swarm_jobs.mjs";

/**
 * @typedef {{variant: any}} ModuleSettings
 * @typedef {import("../runtime/js/index.js").Self<any>} Self
 * @typedef {object} Member
 * @property {number} index
 * @property {ModuleSettings} settings
 * @property {import("./swarm_jobs.mjs").SwarmShape & {copiesData?: boolean}} shape
 * @property {import("./swarm_jobs.mjs").SharedMemory} shared
 * @property {Int32Array} addresses the agents' numbers, by index
 * @property {Int32Array} running the number of unfinished jobs
 */

/** Returns the settings that make the package load the variant that the suite measures. @param {{variant: string}} context @returns {ModuleSettings} */
export const settingsOf = ({variant}) => ({variant});

// The agents of a thread share these, and with them one instance of the modules.
/** @type {Promise<SwarmJobs> | undefined} */
let loadingJobs;
/** @type {Promise<import("../runtime/js/index.js").Network> | undefined} */
let loadingNetwork;

/** @param {Member} data */
async function loadJobs({settings, shape, shared}) {
  configure(settings);
  return new SwarmJobs(shape, shared, shape.task === "light" ? null : await createArrays());
}

/** A member of the grid's swarm. @param {Member} data @param {Self} self */
export async function member(data, self) {
  const {index, addresses, running, shape: {copiesData}} = data, jobs = await (loadingJobs ??= loadJobs(data));
  jobs.isLocal[index] = 1;
  /** @param {number} job @param {Float32Array} [half] */
  function advance(job, half) {
    const next = jobs.advance(job, index, half);
    if (next !== finished) sendOrThrow(self, addresses[next], copiesData ? {job, half: jobs.halfForPartner(job)} : job);
    else if (Atomics.sub(running, 0, 1) === 1) Atomics.notify(running, 0);
  }
  return (/** @type {any} */ message) => {
    if (typeof message === "number") return advance(message);
    return "serialTasks" in message ? jobs.runSerially(message.serialTasks) : advance(message.job, message.half);
  };
}

export const imageLength = 784;
/** Returns the network that the native benchmarks' agents share. @param {ModuleSettings} settings */
export function loadClassifier(settings) {
  configure(settings);
  return createNetwork({widths: [imageLength, 256, 128, 10], batchMax: 1, seed: 7});
}

/** Classifies an image. It throws on "throw", and ends its worker on "exit". @param {ModuleSettings} settings */
export async function classifier(settings) {
  const network = await (loadingNetwork ??= loadClassifier(settings));
  return (/** @type {Float32Array | string} */ message) => {
    if (typeof message !== "string") return network.predict(message);
    if (message === "exit") process.exit(1);
    throw new Error("a planned failure");
  };
}

/** Waits like an agent that calls a language model. */
export const waiter = () => (/** @type {number} */ ms) => new Promise((resolve) => { setTimeout(resolve, ms, ms); });

export const echo = () => (/** @type {unknown} */ message) => message;

export const incrementer = () => (/** @type {number} */ number) => number + 1;

/** Answers with the live bytes of its worker. */
export const leakProbe = () => () => {
  nodeWorkerMemory.collect("major");
  return nodeWorkerMemory.read();
};

/** Exchanges ten messages with a partner, or else returns the memory of its worker (agents_memory.mjs). @param {unknown} _ @param {Self} self */
export function memoryProbe(_, self) {
  const kept = [];
  return async (/** @type {{partner?: number, keepBytes?: number, collects?: boolean}} */ {partner, keepBytes, collects}) => {
    if (partner !== undefined) {
      for (let i = 0; i < 9; ++i) sendOrThrow(self, partner, i);
      if (keepBytes > 0) kept.push(new Uint8Array(keepBytes).fill(1));
      return self.ask(partner, 9);
    }
    if (collects) globalThis.gc();
    const {heapUsed, external, arrayBuffers} = process.memoryUsage();
    // V8 counts WebAssembly's memory as external, but Node doesn't count it as a buffer.
    return {liveBytes: heapUsed + external, linearBytes: external - arrayBuffers};
  };
}
