// The main thread's record of the agents. It keeps each agent's data and saved state, starts a failed agent again, and gives up
// on one that fails too often.
import {Frame, workerIndexOf} from "./agent_channel.mjs";
import {decodeError, encodeError, retiredError, withoutLargeFields} from "./agent_errors.mjs";
import {RestartPolicy} from "./agent_restart_policy.mjs";
import {timers} from "./agent_timers.mjs";
import {StoppedAgents, stoppedError} from "./agent_undeliverable.mjs";
import {copyOf} from "./message_copy.mjs";

/**
 * @typedef {(error: Error, context: import("./index.js").ErrorContext) => void} Report
 * @typedef {{resolve: (agent: number) => void, reject: (error: Error) => void}} Spawn
 * @typedef {object} AgentRecord
 * @property {import("./agent_host.mjs").Start} start
 * @property {Spawn | null} spawn is null once the agent has started
 * @property {RestartPolicy | null} policy is null until the agent has failed
 * @property {boolean} isPausing whether the agent waits for its restart
 * @property {number} restarts after its own failures
 */

const failureDescriptions = {start: "threw while it was starting again", handler: "threw on a sent message", handlerTimeout: "didn't finish a message in time"};

export class Supervisor {
  /** @type {Map<number, AgentRecord>} */
  #records = new Map();
  #stoppedAgents = new StoppedAgents();
  /** For each worker, its agents and the number that its next agent gets. @type {{agents: Map<number, AgentRecord>, nextAgent: number}[]} */
  #workers;
  #threads;
  #outbox;
  #maxRestarts;
  #report;
  pendingSpawns = 0;

  /**
   * @param {import("./agent_thread.mjs").WorkerThread[]} threads is kept up to date by the caller
   * @param {import("./agent_outbox.mjs").Outbox} outbox @param {{size: number, maxRestarts: number | null}} options @param {Report} report
   */
  constructor(threads, outbox, {size, maxRestarts}, report) {
    this.#workers = Array.from({length: size}, (_, index) => ({agents: new Map(), nextAgent: index + 1}));
    this.#threads = threads;
    this.#outbox = outbox;
    this.#maxRestarts = maxRestarts;
    this.#report = report;
  }

  /** @param {string} name @param {unknown} data @param {number} index the worker's @returns {Promise<number>} */
  spawn(name, data, index = this.#emptiestWorker()) {
    return new Promise((resolve, reject) => {
      const worker = this.#workers[index], agent = worker.nextAgent, start = {agent, name, data: copyOf(data), saved: undefined, savedIn: null};
      const record = {start, spawn: {resolve, reject}, policy: null, isPausing: false, restarts: 0};
      worker.nextAgent += this.#workers.length;
      worker.agents.set(agent, record);
      this.#records.set(agent, record);
      ++this.pendingSpawns;
      this.#start(record);
    });
  }

  /** @param {number} index */
  hasAgentsOn(index) { return this.#workers[index].agents.size > 0; }

  /** Throws unless the agent can receive messages. @param {number} agent */
  assertExists(agent) {
    if (!this.#records.has(agent)) throw this.#stoppedAgents.errorFor(agent);
  }

  /** @param {number} agent */
  retire(agent) {
    const record = this.#records.get(agent);
    if (record) this.#remove(record, null);
    return record !== undefined;
  }

  /** @param {number} agent */
  onStarted(agent) {
    const record = this.#records.get(agent);
    if (record) this.#takeSpawn(record)?.resolve(agent);
  }

  /** @param {number} agent @param {unknown} value @param {import("./agent_host.mjs").AskId | null} savedIn the ask that the agent is handling */
  onSaved(agent, value, savedIn) {
    const start = this.#records.get(agent)?.start;
    if (start === undefined) return;
    start.saved = value;
    start.savedIn = savedIn ?? start.savedIn;
  }

  /** @param {number} agent has answered the ask in which it saved last */
  onAnswered(agent) {
    const start = this.#records.get(agent)?.start;
    if (start) start.savedIn = null;
  }

  /** @param {number} agent @param {keyof typeof failureDescriptions} source @param {Error} error @param {boolean} hasProgressed since its last start */
  onFailed(agent, source, error, hasProgressed) {
    const record = this.#records.get(agent), failure = `agent ${agent} ${failureDescriptions[source]}`;
    if (record?.spawn) return this.#remove(record, error);
    if (record === undefined) return this.#report(error, {source, agent, description: `${failure}, and has been retired since`});
    const policy = record.policy ??= new RestartPolicy(this.#maxRestarts);
    if (!policy.allowsRestart()) {
      const reason = this.#maxRestarts === null ? "it keeps failing; to restart it for ever, set maxRestarts to Infinity"
        : `maxRestarts allows only ${this.#maxRestarts} restarts a minute`;
      this.#report(error, {source, agent, description: `${failure}, and has been stopped, because ${reason}`});
      return this.#giveUp(record, error);
    }
    this.#report(error, {source, agent, description: `${failure}, and is restarted from its saved state`});
    ++record.restarts;
    const pauseMs = policy.nextPauseMs(hasProgressed);
    if (pauseMs === 0) return this.#start(record);
    record.isPausing = true;
    timers.sleep(pauseMs).then(() => { if (record.isPausing) this.#start(record); });
  }

  /** Stops an agent whose start has killed its worker twice. @param {number} agent @param {Error} error */
  blame(agent, error) {
    const record = this.#records.get(agent);
    if (record?.spawn === null) {
      this.#report(error, {source: "start", agent, description: `agent ${agent} killed its worker while it was starting again, and has been stopped`});
    }
    if (record) this.#giveUp(record, error);
  }

  /** Stops all agents of a worker. @param {number} index @param {Error} error */
  stopAgentsOn(index, error) {
    for (const record of [...this.#workers[index].agents.values()]) this.#giveUp(record, error);
  }

  /** Returns what a new worker needs to recreate its agents. @param {number} index */
  stateOf(index) {
    const records = [...this.#workers[index].agents.values()];
    for (const record of records) record.isPausing = false;
    return {starts: records.map(({start}) => start), stoppedAgents: this.#stoppedAgents.encode()};
  }

  /** @param {(import("./agent_thread.mjs").ThreadStats | null)[]} workers @returns {import("./index.js").AgentStats[]} */
  stats(workers) {
    return [...this.#records.values()].map(({start: {agent, name}, restarts}) => {
      const worker = workerIndexOf(agent, workers.length), mailboxes = workers[worker]?.mailboxes;
      return {agent, kind: name, worker, mailbox: mailboxes ? (mailboxes.get(agent) ?? 0) + this.#outbox.countWaiting(agent) : null, restarts};
    });
  }

  /** @param {Error} reason */
  close(reason) {
    for (const record of this.#records.values()) {
      record.isPausing = false;
      this.#takeSpawn(record)?.reject(reason);
    }
    this.#records.clear();
    for (const {agents} of this.#workers) agents.clear();
  }

  /** Returns the first of the workers with the fewest agents. One that's down is only chosen if all are. */
  #emptiestWorker() {
    const loads = this.#workers.map(({agents}, index) => (this.#threads[index].isDown ? Infinity : agents.size));
    return loads.indexOf(Math.min(...loads));
  }

  /** @param {AgentRecord} record */
  #start(record) {
    record.isPausing = false;
    this.#outbox.channelOf(record.start.agent).write(Frame.control, record.start.agent, 0, {kind: "start", ...record.start}, null);
  }

  /** @param {AgentRecord} record */
  #takeSpawn(record) {
    const {spawn} = record;
    record.spawn = null;
    if (spawn !== null) --this.pendingSpawns;
    return spawn;
  }

  /** @param {AgentRecord} record @param {Error} cause */
  #giveUp(record, cause) {
    if (record.spawn !== null) return this.#remove(record, cause);
    const {agent} = record.start, kept = stoppedError(agent, {cause: decodeError(withoutLargeFields(encodeError(cause)))});
    const command = {kind: "stopped", agent, error: encodeError(kept)};
    this.#stoppedAgents.add(agent, kept);
    // Senders hear of it before the agent's mailbox is emptied, which would give them room.
    for (const {channel} of this.#threads) channel.control(command);
    this.#remove(record, stoppedError(agent, {cause}));
  }

  /** @param {AgentRecord} record @param {Error | null} error is null if the agent is retired */
  #remove(record, error) {
    const {agent} = record.start, reason = error ?? retiredError(agent), index = workerIndexOf(agent, this.#workers.length);
    record.isPausing = false;
    this.#records.delete(agent);
    this.#workers[index].agents.delete(agent);
    this.#takeSpawn(record)?.reject(reason);
    this.#outbox.reject([...this.#outbox.requests.values()].filter((request) => request.agent === agent), reason);
    this.#threads[index].removeAgent(agent, error && encodeError(error));
  }
}
