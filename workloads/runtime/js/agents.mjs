// Agents that run user code on worker threads. They work the same way under Node and in browsers.
//
// A script exports a factory function for each kind of agent. The factory is called when an agent starts, and returns the
// agent's message handler (index.d.ts documents both).
import {minMemoryLimit} from "./agent_memory.mjs";
import {Team} from "./agent_team.mjs";
import {maxTimerMs} from "./agent_timers.mjs";
import {assertOptions, isWhole} from "./arrays.mjs";

/**
 * @typedef {import("./entry.mjs").Platform} Platform
 * @typedef {import("./agent_outbox.mjs").Options} Options
 */

const maxWorkers = 64;
const optionNames = ["script", "worker", "workers", "turnLimit", "handlerTimeout", "cleanupTimeout", "mailboxCapacity", "maxRestarts", "memoryLimit",
  "onMemoryPressure", "onError"];

/** @param {any} plan @param {boolean} measuresMemory */
function validatedMemoryOptions({memoryLimit = Infinity, onMemoryPressure = null}, measuresMemory) {
  if (typeof memoryLimit !== "number" || !(memoryLimit >= minMemoryLimit)) {
    throw new RangeError(`memoryLimit: ${String(memoryLimit)}; want a number of bytes from ${minMemoryLimit / 1e6}e6 up, or Infinity`);
  }
  if (memoryLimit !== Infinity && !measuresMemory) throw new RangeError("memoryLimit: a browser can't measure a worker's memory; leave this option out there");
  if (onMemoryPressure !== null && typeof onMemoryPressure !== "function") throw new TypeError("onMemoryPressure: want a function");
  return {memoryLimit, onMemoryPressure};
}

/** @param {any} plan @param {Platform} platform */
function validatedOptions(plan = {}, {cores, base, measuresMemory}) {
  assertOptions(plan, optionNames, "plan");
  const {script = null, worker = null, workers, turnLimit = 60_000, handlerTimeout = Infinity, mailboxCapacity = null, maxRestarts = null, onError = null} = plan;
  const {cleanupTimeout = 2000} = plan;
  if ((script === null) === (worker === null)) throw new TypeError("createAgents: want either script, the address of a module, or worker, a function that starts one");
  if (worker !== null && typeof worker !== "function") throw new TypeError("worker: want a function that returns a new Worker");
  if (script !== null && typeof script !== "string" && !(script instanceof URL)) throw new TypeError("script: want a URL or a string");
  const size = workers ?? Math.min(maxWorkers, cores());
  if (!(Number.isInteger(size) && size >= 1 && size <= maxWorkers)) throw new RangeError(`workers: ${size}; want 1 to ${maxWorkers}`);
  if (!(turnLimit > 0)) throw new RangeError(`turnLimit: ${turnLimit}; want milliseconds, or Infinity`);
  if (!(handlerTimeout > 0)) throw new RangeError(`handlerTimeout: ${handlerTimeout}; want milliseconds, or Infinity`);
  if (typeof cleanupTimeout !== "number" || !(cleanupTimeout >= 0)) throw new RangeError(`cleanupTimeout: ${String(cleanupTimeout)}; want milliseconds from 0 up`);
  if (![null, Infinity].includes(mailboxCapacity) && !isWhole(mailboxCapacity, Infinity)) {
    throw new RangeError(`mailboxCapacity: ${mailboxCapacity}; want a number of messages from 1 up, or Infinity`);
  }
  if (![null, Infinity].includes(maxRestarts) && !isWhole(maxRestarts, Infinity, 0)) {
    throw new RangeError(`maxRestarts: ${maxRestarts}; want a whole number from 0 up, or Infinity`);
  }
  if (onError !== null && typeof onError !== "function") throw new TypeError("onError: want a function that takes an error");
  return {
    script: script === null ? null : new URL(String(script), base()).href, worker, size, turnLimit, mailboxCapacity, maxRestarts, onError,
    handlerTimeout: handlerTimeout > maxTimerMs ? Infinity : handlerTimeout, cleanupTimeout: Math.min(maxTimerMs, cleanupTimeout),
    ...validatedMemoryOptions(plan, measuresMemory),
  };
}

/** @param {any} options @param {number} workers @returns {import("./index.js").SpawnOptions} */
function validatedPlace(options, workers) {
  // `kinds.map(spawn)` passes an array as the third argument, which isn't meant as options.
  if (options === undefined || Array.isArray(options)) return {};
  assertOptions(options, ["worker", "near"], "options");
  const {worker, near} = options;
  if (worker !== undefined && near !== undefined) throw new TypeError("options: want either worker or near");
  if (worker !== undefined && !isWhole(worker, workers - 1, 0)) throw new RangeError(`worker: ${worker}; want 0 to ${workers - 1}`);
  return {worker, near};
}

/** Returns the milliseconds for which close() lets the agents work, or undefined for the default. @param {any} options */
function drainMsOf(options) {
  // Programs pass close() as a callback, for example to process.on("SIGINT"), so only a plain object counts as options.
  if (options?.constructor !== Object) return undefined;
  assertOptions(options, ["drain"], "options");
  const {drain} = options;
  if (typeof drain === "boolean") return drain ? Infinity : 0;
  if (drain !== undefined && !(typeof drain === "number" && drain >= 0)) throw new RangeError(`drain: ${String(drain)}; want milliseconds from 0 up, true or false`);
  return drain;
}

const finalizer = new FinalizationRegistry((/** @type {Team} */ team) => team.closeWhenIdle());

class Agents {
  #team;

  /** Resolves when every worker has loaded the script. @param {Platform} platform @param {import("./agent_team.mjs").TeamOptions} plan */
  static async start(platform, plan) {
    const team = new Team(platform, plan);
    try {
      await team.ready();
    } catch (problem) {
      team.close(0);
      throw problem;
    }
    return new Agents(team);
  }

  /** @param {Team} team */
  constructor(team) {
    this.#team = team;
    finalizer.register(this, team, this);
  }

  get workers() { return this.#team.size; }
  get restarts() { return this.#team.restarts; }

  /** @param {string} kind @param {unknown} [data] @param {unknown} [options] */
  async spawn(kind, data, options) {
    if (typeof kind !== "string") throw new TypeError("kind: want the name of a function that the script exports");
    return this.#team.spawn(kind, data, validatedPlace(options, this.workers));
  }

  /**
   * This isn't an async function, which would create a second promise for each ask.
   * @param {number} agent @param {unknown} [message] @param {Options} [options]
   */
  ask(agent, message, options) {
    try {
      return this.#team.outboxFor(agent).ask(agent, message, options);
    } catch (problem) {
      return Promise.reject(problem);
    }
  }

  /** @param {number} agent @param {unknown} [message] @param {Options} [options] */
  send(agent, message, options) { return this.#team.outboxFor(agent).send(agent, message, options); }

  /** @param {number} agent @param {unknown} [message] @param {Options} [options] */
  async sendWhenRoom(agent, message, options) { await this.#team.outboxFor(agent).sendWhenRoom(agent, message, options); }

  /** @param {number} agent */
  retire(agent) { return this.#team.retire(agent); }

  stats() { return this.#team.stats(); }

  /** @param {any} [options] */
  async close(options) {
    const drainMs = drainMsOf(options);
    finalizer.unregister(this);
    await this.#team.close(drainMs);
  }

  [Symbol.asyncDispose ?? Symbol.for("Symbol.asyncDispose")]() { return this.close(); }
}

/** @param {unknown} _ @param {Platform} platform @param {unknown} plan */
export const createAgents = (_, platform, plan) => Agents.start(platform, validatedOptions(plan, platform));
