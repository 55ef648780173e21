// Agents that run user code on worker threads. They work the same way under Node and in browsers.
//
// A script exports a factory function for each kind of agent. The factory is called when an agent starts, and returns the
// agent's message handler (index.d.ts documents both).
import {Team} from "./agent_team.mjs";
import {assertOptions} from "./arrays.mjs";

const maxWorkers = 64;

/** @param {any} plan */
function validatedOptions(plan = {}, {cores, base}) {
  assertOptions(plan, ["script", "worker", "workers", "turnLimit"], "plan");
  const {script = null, worker = null, workers, turnLimit = 60_000} = plan;
  if ((script === null) === (worker === null)) throw new TypeError("createAgents: want either script, the address of a module, or worker, a function that starts one");
  if (worker !== null && typeof worker !== "function") throw new TypeError("worker: want a function that returns a new Worker");
  if (script !== null && typeof script !== "string" && !(script instanceof URL)) throw new TypeError("script: want a URL or a string");
  const size = workers ?? Math.min(maxWorkers, cores());
  if (!(Number.isInteger(size) && size >= 1 && size <= maxWorkers)) throw new RangeError(`workers: ${size}; want 1 to ${maxWorkers}`);
  if (!(turnLimit > 0)) throw new RangeError(`turnLimit: ${turnLimit}; want milliseconds, or Infinity`);
  return {script: script === null ? null : new URL(String(script), base()).href, worker, size, turnLimit};
}

const finalizer = new FinalizationRegistry((team) => team.close());

class Agents {
  #team;

  // Resolves when every worker has loaded the script.
  static async start(platform, plan) {
    const team = new Team(platform.startWorker, plan);
    try {
      await team.ready();
    } catch (problem) {
      team.close();
      throw problem;
    }
    return new Agents(team);
  }

  constructor(team) {
    this.#team = team;
    finalizer.register(this, team, this);
  }

  get workers() { return this.#team.size; }
  get restarts() { return this.#team.restarts; }

  async spawn(kind, data) {
    if (typeof kind !== "string") throw new TypeError("kind: want the name of a function that the script exports");
    return this.#team.spawn(kind, data);
  }

  /** @param {any} options */
  async ask(agent, message, options = {}) {
    assertOptions(options, ["timeout"], "options");
    const {timeout = Infinity} = options;
    if (!(timeout > 0)) throw new RangeError(`timeout: ${timeout}; want milliseconds`);
    return this.#team.ask(agent, message, timeout);
  }

  retire(agent) { return this.#team.retire(agent); }

  // Stops the workers, and rejects all pending requests.
  async close() {
    finalizer.unregister(this);
    await this.#team.close();
  }

  [Symbol.asyncDispose ?? Symbol.for("Symbol.asyncDispose")]() { return this.close(); }
}

export const createAgents = (_, platform, plan) => Agents.start(platform, validatedOptions(plan, platform));
