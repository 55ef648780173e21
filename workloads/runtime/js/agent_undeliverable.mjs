// Keeps track of agents that are gone, and of the sent messages that are dropped because of that.
import {encodeError, unknownAgentError} from "./agent_errors.mjs";
import {timers} from "./agent_timers.mjs";

const maxStoppedAgents = 1024, maxReasons = 8, reportIntervalMs = 1000;

/** @param {number} agent @param {ErrorOptions} [options] */
export const stoppedError = (agent, options) => new Error(`agent ${agent} could not be started again`, options);

/** The latest agents that have failed for good. Only a few keep their reasons, because errors can be large. */
export class StoppedAgents {
  /** @type {Set<number>} */
  agents = new Set();
  /** @type {Map<number, Error>} */
  reasons = new Map();

  /** @param {number} agent @param {Error | null} reason */
  add(agent, reason) {
    this.agents.add(agent);
    if (reason !== null) this.reasons.set(agent, reason);
    const [oldestAgent] = this.agents, [oldestReason] = this.reasons.keys();
    if (this.agents.size > maxStoppedAgents) this.agents.delete(oldestAgent);
    if (this.reasons.size > maxReasons) this.reasons.delete(oldestReason);
  }

  /** Returns the error for a message to an agent that doesn't exist. @param {number} agent */
  errorFor(agent) { return this.reasons.get(agent) ?? (this.agents.has(agent) ? stoppedError(agent) : unknownAgentError(agent)); }

  /** Returns the agents and their encoded reasons, for a new worker. */
  encode() { return [...this.agents].map((agent) => [agent, this.reasons.has(agent) ? encodeError(this.reasons.get(agent)) : null]); }
}

/** Counts a worker's dropped messages, so that a stream of them doesn't cause a stream of reports. */
export class DropCounter {
  #toMain;
  /** @type {Map<number, {reason: unknown, dropped: number}>} */
  #unreported = new Map();
  #isWaiting = false;

  /** @param {(command: {kind: string, error: import("./agent_errors.mjs").EncodedError} & Record<string, unknown>) => void} toMain */
  constructor(toMain) { this.#toMain = toMain; }

  /** @param {number} agent @param {unknown} reason */
  add(agent, reason) {
    this.#unreported.set(agent, {reason, dropped: 1 + (this.#unreported.get(agent)?.dropped ?? 0)});
    if (this.#isWaiting) return;
    this.#isWaiting = true;
    timers.sleep(reportIntervalMs).then(() => {
      this.#isWaiting = false;
      this.report();
    });
  }

  report() {
    for (const [agent, {reason, dropped}] of this.#unreported) this.#toMain({kind: "report", source: "undeliverable", agent, dropped, error: encodeError(reason)});
    this.#unreported.clear();
  }
}
