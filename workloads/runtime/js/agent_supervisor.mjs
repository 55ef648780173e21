// The main thread's record of the agents. It keeps each agent's data and saved state, starts a failed agent again, and gives up
// on one that fails too often. The rules are those of the C++ runtime (workloads/runtime/agents/agent_slot.cpp).
import {Frame, workerIndexOf} from "./agent_channel.mjs";
import {encodeError, retiredError, unknownAgentError} from "./agent_errors.mjs";
import {copyOf} from "./message_copy.mjs";

const restartWindowMs = 60_000;
const firstPauseMs = 10, maxPauseMs = 5000;

/**
 * @typedef {(error: Error, source: string, agent: number | undefined, description: string) => void} Report
 * @typedef {object} AgentRecord
 * @property {import("./agent_host.mjs").Start} start
 * @property {{resolve: (agent: number) => void, reject: (error: Error) => void} | null} spawn is null once the agent has started
 * @property {number[]} failures the times of its recent failures
 * @property {number} nextPauseMs
 * @property {any} timer is set during the pause before a restart
 */

/** @type {Record<string, string>} */
const failureDescriptions = {start: "threw while it was starting again", handler: "threw on a sent message", handlerTimeout: "didn't finish a message in time"};

export class Supervisor {
  /** @type {Map<number, AgentRecord>} */
  #records = new Map();
  /** The reason why each agent has failed for good. @type {Map<number, Error>} */
  #lostAgents = new Map();
  /** For each worker, the number of its agents and the number that its next agent gets. */
  #workers;
  #threads;
  #outbox;
  #maxRestarts;
  #report;
  pendingSpawns = 0;

  /**
   * @param {import("./agent_thread.mjs").WorkerThread[]} threads is kept up to date by the caller
   * @param {import("./agent_outbox.mjs").Outbox} outbox @param {{size: number, maxRestarts: number}} options @param {Report} report
   */
  constructor(threads, outbox, {size, maxRestarts}, report) {
    this.#workers = Array.from({length: size}, (_, index) => ({agents: new Set(), nextAgent: index + 1}));
    [this.#threads, this.#outbox, this.#maxRestarts, this.#report] = [threads, outbox, maxRestarts, report];
  }

  /** @param {string} name @param {unknown} data @returns {Promise<number>} */
  spawn(name, data) {
    const worker = this.#workers.reduce((best, one) => (one.agents.size < best.agents.size ? one : best));
    const agent = worker.nextAgent, start = {agent, name, data: copyOf(data), saved: undefined};
    worker.nextAgent += this.#workers.length;
    worker.agents.add(agent);
    ++this.pendingSpawns;
    return new Promise((resolve, reject) => {
      this.#records.set(agent, {start, spawn: {resolve, reject}, failures: [], nextPauseMs: 0, timer: null});
      this.#start(agent);
    });
  }

  /** Throws unless the agent can receive messages. @param {number} agent */
  assertExists(agent) {
    if (!this.#records.has(agent)) throw this.#lostAgents.get(agent) ?? unknownAgentError(agent);
  }

  /** @param {number} agent */
  retire(agent) {
    if (!this.#records.has(agent)) return false;
    this.#remove(agent, null, false);
    return true;
  }

  /** @param {number} agent */
  onStarted(agent) {
    const record = this.#records.get(agent);
    if (record) this.#takeSpawn(record)?.resolve(agent);
  }

  /** @param {number} agent @param {unknown} value */
  onSaved(agent, value) {
    if (this.#records.has(agent)) this.#records.get(agent).start.saved = value;
  }

  /** @param {number} agent @param {string} source @param {Error} error @param {boolean} hasProgressed since its last start */
  onFailed(agent, source, error, hasProgressed) {
    const record = this.#records.get(agent), now = performance.now();
    if (record?.spawn) return this.#remove(agent, error, false);
    const failure = `agent ${agent} ${failureDescriptions[source]}`;
    if (record === undefined) return this.#report(error, source, agent, `${failure}, and has been retired since`);
    record.failures = [...record.failures.filter((time) => now - time < restartWindowMs), now];
    if (record.failures.length > this.#maxRestarts) {
      return this.#giveUp(agent, error, source, `${failure}, and has been stopped, because maxRestarts allows only ${this.#maxRestarts} restarts a minute`);
    }
    this.#report(error, source, agent, `${failure}, and is restarted from its saved state`);
    // Pauses keep a short outage from using up the restarts. They don't count towards the minute.
    const pauseMs = hasProgressed ? 0 : record.nextPauseMs;
    record.nextPauseMs = Math.min(maxPauseMs, Math.max(firstPauseMs, 2 * pauseMs));
    if (pauseMs === 0) return this.#start(agent);
    record.failures = record.failures.map((time) => time + pauseMs);
    record.timer = setTimeout(() => this.#start(agent), pauseMs);
    record.timer.unref?.();
  }

  /**
   * Recreates the agents of a worker that has been restarted.
   * @param {number} index @param {{agent: number, error: Error} | null} culprit the agent whose start has killed the worker
   */
  restore(index, culprit) {
    const {agents} = this.#workers[index];
    if (agents.has(culprit?.agent)) {
      const {agent, error} = culprit;
      if (this.#records.get(agent).spawn !== null) this.#remove(agent, error, false);
      else this.#giveUp(agent, error, "start", `agent ${agent} killed its worker while it was starting again, and has been stopped`);
    }
    const records = [...agents].map((agent) => this.#records.get(agent));
    for (const {timer} of records) clearTimeout(timer);
    this.#threads[index].channel.control({
      kind: "restore", starts: records.map(({start}) => start),
      lostAgents: new Map([...this.#lostAgents].map(([agent, error]) => [agent, encodeError(error)])),
    });
  }

  /** @param {Error} reason */
  close(reason) {
    for (const record of this.#records.values()) {
      clearTimeout(record.timer);
      this.#takeSpawn(record)?.reject(reason);
    }
    this.#records.clear();
  }

  /** @param {number} agent */
  #start(agent) { this.#outbox.channelOf(agent).write(Frame.control, agent, 0, {kind: "start", ...this.#records.get(agent).start}, null); }

  /** @param {AgentRecord} record */
  #takeSpawn(record) {
    const {spawn} = record;
    record.spawn = null;
    if (spawn !== null) --this.pendingSpawns;
    return spawn;
  }

  /** @param {number} agent @param {Error} cause @param {string} source @param {string} description */
  #giveUp(agent, cause, source, description) {
    this.#report(cause, source, agent, description);
    const error = new Error(`agent ${agent} could not be started again`, {cause});
    this.#lostAgents.set(agent, error);
    this.#remove(agent, error, true);
  }

  /** @param {number} agent @param {Error | null} error is null if the agent is retired @param {boolean} isLost */
  #remove(agent, error, isLost) {
    const record = this.#records.get(agent), reason = error ?? retiredError(agent), index = workerIndexOf(agent, this.#workers.length);
    clearTimeout(record.timer);
    this.#records.delete(agent);
    this.#workers[index].agents.delete(agent);
    this.#takeSpawn(record)?.reject(reason);
    this.#outbox.reject((request) => request.agent === agent, reason);
    this.#threads[index].removeAgent({agent, error: error && encodeError(error), isLost});
  }
}
