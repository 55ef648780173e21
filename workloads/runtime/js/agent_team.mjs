// Manages the worker threads behind agents.mjs. It connects every worker with every other one, so that messages between agents
// never pass through this thread.
//
// A worker that dies is restarted, and each of its agents is recreated from its data and saved state. Every thread then repeats
// its unanswered asks to that worker. An agent may therefore get an ask twice, but the sender gets one answer. Sent messages
// aren't repeated.
import {SuspectTracker} from "./agent_blame.mjs";
import {Frame, workerIndexOf} from "./agent_channel.mjs";
import {decodeError, encodeError, killedWorkerError} from "./agent_errors.mjs";
import {memoryLimitError} from "./agent_memory.mjs";
import {Outbox} from "./agent_outbox.mjs";
import {WorkerRestartPolicy} from "./agent_restart_policy.mjs";
import {Supervisor} from "./agent_supervisor.mjs";
import {WorkerThread} from "./agent_thread.mjs";
import {timers} from "./agent_timers.mjs";
import {SharedSteps} from "./shared_steps.mjs";

const defaultMaxRestarts = 3;
const firstPollMs = 10, maxPollMs = 50, maxHangCheckMs = 15_000;

/**
 * @typedef {import("./index.js").ErrorContext} ErrorContext
 * @typedef {object} TeamOptions
 * @property {string | null} script
 * @property {(() => unknown) | null} worker
 * @property {number} size
 * @property {number} turnLimit
 * @property {number} [handlerTimeout]
 * @property {number} [memoryLimit]
 * @property {import("./index.js").AgentsPlan["onMemoryPressure"] | null} [onMemoryPressure]
 * @property {number | null} [mailboxCapacity]
 * @property {number | null} [maxRestarts]
 * @property {import("./agent_supervisor.mjs").Report | null} [onError]
 */

/** @type {Record<string, (agent: number, dropped: number) => string>} */
const reportDescriptions = {
  unhandledRejection: () => "a promise in an agent was rejected, and nothing handled that; is an `await` missing?",
  cancelledHandler: (agent) => `agent ${agent} threw on an ask that had been cancelled or had timed out`,
  undeliverable: (agent, dropped) => `messages to agent ${agent} are dropped, because it doesn't exist: ${dropped} since the last report`,
  memoryPressure: (agent) => `agent ${agent} threw in the function that it had passed to self.onMemoryPressure()`,
  save: (agent) => `agent ${agent} saved a state that cannot be read, so a restart would give it the one before`,
};

export class Team {
  #platform;
  #options;
  /** Makes the ids of messages differ from those of other teams and other runs of the program. */
  #name = Array.from({length: 2}, () => Math.random().toString(36).slice(2, 10)).join("");
  /** @type {WorkerThread[]} */
  #threads = [];
  #threadCount = 0;
  /** @type {import("./agent_channel.mjs").Channel[]} */
  #channels = [];
  /** @type {WorkerRestartPolicy[]} */
  #policies = [];
  #outbox;
  #supervisor;
  #steps;
  /** Under Node, this port keeps the program alive while there is work. @type {{port1: MessagePort & {ref?: () => void, unref?: () => void}}} */
  #keepAlive = new MessageChannel();
  #holds = 0;
  #idleWaits = 0;
  /** Counts the calls and notices that show that there may be new work. */
  #activity = 0;
  #ready;
  /** @type {{resolve: (value?: unknown) => void, reject: (error: Error) => void} | undefined} */
  #readyCallbacks;
  /** The error for new calls, once they are refused. @type {Error | null} */
  #closeReason = null;
  /** @type {Promise<unknown> | null} */
  #stopped = null;
  /** The number of restarts of each worker. @type {number[]} */
  #restarts;

  /** @param {import("./entry.mjs").Platform} platform @param {TeamOptions} options */
  constructor(platform, options) {
    Object.assign(timers, platform.timers);
    this.#platform = platform;
    this.#options = {handlerTimeout: Infinity, memoryLimit: Infinity, mailboxCapacity: null, maxRestarts: null, onError: null, ...options};
    const {size, mailboxCapacity, maxRestarts} = this.#options;
    this.#restarts = Array(size).fill(0);
    this.#outbox = new Outbox(this.#channels, mailboxCapacity);
    this.#supervisor = new Supervisor(this.#threads, this.#outbox, {size, maxRestarts: maxRestarts ?? defaultMaxRestarts}, (...report) => this.#report(...report));
    this.#steps = new SharedSteps(platform.openSteps);
    this.#ready = new Promise((resolve, reject) => { this.#readyCallbacks = {resolve, reject}; });
    this.#ready.catch(() => {});  // ready() still sees the error.
    for (let index = 0; index < size; ++index) {
      this.#resetPolicy(index);
      this.#replaceThread(index, new SuspectTracker());
    }
    const pairs = this.#threads.map((_, index) => Array.from({length: index}, () => new MessageChannel()));
    for (const index of this.#threads.keys()) this.#restore(index, (other) => (other < index ? pairs[index][other].port1 : pairs[other][index].port2));
    try {
      for (const index of this.#threads.keys()) this.#startThread(index);
    } catch (problem) {
      this.#stop(/** @type {Error} */ (problem));
      throw problem;
    }
    this.#checkForHangs();
    this.#onActivity();
  }

  get size() { return this.#threads.length; }
  get restarts() { return this.#restarts.reduce((sum, count) => sum + count); }

  /** Resolves when every worker has loaded the script. */
  ready() { return this.#ready; }

  /** @param {string} kind @param {unknown} data @param {import("./index.js").SpawnOptions} place */
  spawn(kind, data, {worker, near} = {}) {
    this.#assertOpen();
    if (near !== undefined) this.#supervisor.assertExists(near);
    this.#onActivity();
    return this.#supervisor.spawn(kind, data, near === undefined ? worker : workerIndexOf(near, this.size));
  }

  /** Returns the outbox for a message to an agent. Throws unless the agent can receive it. @param {number} agent */
  outboxFor(agent) {
    this.#assertOpen();
    this.#supervisor.assertExists(agent);
    this.#onActivity();
    return this.#outbox;
  }

  /** @param {number} agent */
  retire(agent) {
    if (this.#stopped !== null) this.#assertOpen();
    return this.#supervisor.retire(agent);
  }

  /** @returns {Promise<import("./index.js").AgentsStats>} */
  async stats() {
    if (this.#stopped !== null) this.#assertOpen();
    this.#holdProgram();
    const replies = await Promise.all(this.#threads.map((thread) => thread.stats()));
    this.#releaseProgram();
    return {workers: replies.map((reply, index) => ({memory: reply?.memory ?? null, restarts: this.#restarts[index]})), agents: this.#supervisor.stats(replies)};
  }

  /** Stops the workers. With `drain`, it only refuses new messages until the agents have finished their work. */
  async close(drain = false) {
    const reason = this.#closeReason ??= new Error("these agents are closed");
    if (drain) await this.#keepAliveUntilIdle(true);
    await this.#stop(reason);
  }

  /** Closes agents that the program can no longer reach, but lets them finish their work. */
  async closeWhenIdle() {
    await this.#untilIdle(true);
    await this.close();
  }

  #assertOpen() {
    if (this.#closeReason !== null) throw new Error(this.#closeReason.message, {cause: this.#closeReason.cause});
  }

  /** No answer shows when the work that a message causes has ended, so the program stays alive until all agents are idle. */
  #onActivity() {
    ++this.#activity;
    if (this.#idleWaits === 0) this.#keepAliveUntilIdle(false);
  }

  /** @param {boolean} isDraining */
  async #keepAliveUntilIdle(isDraining) {
    ++this.#idleWaits;
    this.#holdProgram();
    while (await this.#untilIdle(isDraining) !== this.#activity);
    --this.#idleWaits;
    this.#releaseProgram();
  }

  #holdProgram() { if (this.#holds++ === 0) this.#keepAlive.port1.ref?.(); }
  #releaseProgram() { if (--this.#holds === 0) this.#keepAlive.port1.unref?.(); }

  /**
   * The workers reply at different moments, and a message may pass between them meanwhile. No work is left only if two polls in a
   * row find every thread idle, with the same counts of messages. Resolves to the value of #activity at that time.
   * @param {boolean} isDraining whether to wait even for handlers whose asks have been cancelled
   */
  async #untilIdle(isDraining) {
    const isMainIdle = () => this.#supervisor.pendingSpawns === 0 && this.#outbox.isIdle;
    for (let previous = null, pauseMs = isDraining ? 0 : firstPollMs; ; pauseMs = Math.min(maxPollMs, 2 * pauseMs + 1)) {
      if (previous === null && pauseMs > 0) await timers.sleep(pauseMs);
      if (this.#stopped !== null) return this.#activity;
      const counts = isMainIdle() ? await Promise.all(this.#threads.map((thread) => thread.status(isDraining))) : [null];
      const current = !counts.includes(null) && isMainIdle() ? [...counts, this.#activity].join() : null;
      if (current !== null && current === previous) return this.#activity;
      previous = previous === null ? current : null;
    }
  }

  async #checkForHangs() {
    const {turnLimit} = this.#options, intervalMs = Math.min(maxHangCheckMs, Math.max(10, turnLimit / 4));
    while (turnLimit !== Infinity) {
      await timers.sleep(intervalMs);
      if (this.#stopped !== null) return;
      for (const thread of this.#threads) thread.checkForHang(intervalMs, turnLimit);
    }
  }

  /** @type {import("./agent_supervisor.mjs").Report} */
  #report(error, context) {
    const {onError} = this.#options;
    // The callback may throw or call back, so it runs after the current step.
    Promise.resolve().then(() => (onError ? onError(error, context) : console.error(`swarmperf: ${context.description}\n`, error)));
  }

  /** @param {Error} error @param {string} description */
  #reportWorker(error, description) { this.#report(error, {source: "worker", agent: undefined, description}); }

  /** @param {number} index */
  #resetPolicy(index) {
    const {maxRestarts} = this.#options;
    this.#policies[index] = new WorkerRestartPolicy(maxRestarts ?? defaultMaxRestarts, maxRestarts !== null);
  }

  /** @param {number} index @param {SuspectTracker} suspects */
  #replaceThread(index, suspects) {
    this.#threads[index] = new WorkerThread(`${this.#name}-${this.#threadCount++}`, suspects);
    this.#channels[index] = this.#threads[index].channel;
  }

  /** @param {number} index @param {MessagePort} port @returns {import("./agent_link.mjs").PeerAddress} */
  #addressOf(index, port) { return {index, port, name: this.#threads[index].name, flags: this.#threads[index].flags.memory}; }

  /** Posts a worker's first frame, with its agents and its connections. @param {number} index @param {(other: number) => MessagePort} portTo */
  #restore(index, portTo) {
    const {channel, suspects} = this.#threads[index];
    const peers = [...this.#threads.keys()].filter((other) => other !== index).map((other) => this.#addressOf(other, portTo(other)));
    channel.transfer(peers.map(({port}) => port));
    channel.control({kind: "restore", peers, isolation: suspects.isolation, ...this.#supervisor.stateOf(index)});
  }

  /** @param {number} index */
  #startThread(index) {
    const {script, worker, size, mailboxCapacity, handlerTimeout, memoryLimit} = this.#options, thread = this.#threads[index];
    const options = {index, size, name: thread.name, mainName: this.#name, mailboxCapacity, handlerTimeout, memoryLimit};
    thread.start((events) => this.#platform.startWorker(worker, events), script, options, {
      onFrame: (type, agent, id, value, sender) => {
        if (type === Frame.control) this.#onCommand(index, value);
        else if (type === Frame.saved) this.#supervisor.onSaved(agent, value, id === 0 ? null : {sender, id});
        else this.#outbox.receive(type, agent, id, value);
      },
      onReady: () => { if (this.#threads.every(({isReady}) => isReady)) this.#readyCallbacks?.resolve(); },
      onLoadError: (error) => this.#fail(new Error(`the agents' script cannot be loaded: ${error.message}`, {cause: error})),
      onDeath: (reason) => this.#onDeath(index, reason instanceof Error ? reason : decodeError(encodeError(reason))),
      onStepsCall: (call) => this.#steps.handle(thread, call),
    });
  }

  /** @param {number} index @param {any} command */
  #onCommand(index, command) {
    const {agent, source, error, dropped, memory} = command, thread = this.#threads[index], {memoryLimit: limit, onMemoryPressure} = this.#options;
    switch (command.kind) {
      case "answered": return this.#supervisor.onAnswered(agent);
      case "started": return this.#supervisor.onStarted(agent);
      case "failed": return this.#supervisor.onFailed(agent, source, decodeError(error), command.hasProgressed);
      case "report": return this.#report(decodeError(error), {source, agent, description: reportDescriptions[source](agent, dropped), ...(dropped && {dropped})});
      case "sent": return this.#threads.find(({name}) => name === command.to)?.channel.write(Frame.control, 0, command.id, {kind: "waitFor", index}, null);
      case "suspect": return thread.suspects.update(command.suspect);
      case "status": return thread.onStatus(command.activity);
      case "stats": return thread.onStats(command);
      case "memoryPressure": return void Promise.resolve().then(() => onMemoryPressure?.({worker: index, memory, limit}));
      case "memoryExceeded": return void (thread.exitReason = memoryLimitError(memory, limit));
      case "active": return this.#onActivity();
      case "exit": thread.exitState = command.state;
    }
  }

  /** @param {number} index @param {Error} reason */
  #onDeath(index, reason) {
    const dead = this.#threads[index];
    if (!dead.isReady) return this.#fail(new Error(`a worker cannot start: ${reason.message}`, {cause: reason}));
    const {culprit, next} = dead.suspects.judge(dead.exitState), pauseMs = this.#policies[index].onDeath(dead.exitState);
    dead.stop();
    this.#steps.releaseAll(dead);
    const blamed = culprit?.sender === this.#name && this.#outbox.requests.get(culprit.id);
    if (blamed) this.#outbox.reject([blamed], killedWorkerError(reason));
    if (pauseMs === null) {
      // If the worker has no agents, the script itself keeps killing it.
      if (this.#supervisor.stopAgentsOn(index, reason) === 0) return this.#fail(new Error(`a worker keeps dying: ${reason.message}`, {cause: reason}));
      this.#reportWorker(reason, "a worker died more often than maxRestarts allows, so its agents have been stopped, and their messages are lost");
      this.#resetPolicy(index);
    } else {
      ++this.#restarts[index];
      this.#reportWorker(reason, "a worker died, and is restarted with its agents; the sent messages in their mailboxes are lost");
      if (culprit?.sender === null) this.#supervisor.blame(culprit.agent, killedWorkerError(reason));
    }
    this.#replaceThread(index, next);
    this.#restore(index, (other) => {
      const {port1, port2} = new MessageChannel();
      this.#channels[other].transfer([port2]);
      this.#channels[other].control({kind: "reconnect", address: this.#addressOf(index, port2), error: {...encodeError(reason), fields: []}, culprit});
      return port1;
    });
    this.#outbox.repeatAsks(index, []);
    this.#onActivity();
    this.#restartThread(index, pauseMs ?? 0);
  }

  /** @param {number} index @param {number} pauseMs */
  async #restartThread(index, pauseMs) {
    if (pauseMs > 0) await timers.sleep(pauseMs);
    try {
      this.#startThread(index);
    } catch (problem) {
      this.#fail(new Error(`a worker cannot start: ${encodeError(problem).message}`, {cause: problem}));
    }
  }

  /** @param {Error} reason */
  #fail(reason) {
    if (this.#threads.every(({isReady}) => isReady) || this.#threadCount > this.size) this.#reportWorker(reason, "all agents have been stopped");
    this.#stop(reason);
  }

  /** @param {Error} reason */
  #stop(reason) {
    if (this.#stopped !== null) return this.#stopped;
    this.#closeReason = reason;
    this.#stopped = Promise.all(this.#threads.flatMap((thread) => [thread.stop(), this.#steps.releaseAll(thread)]));
    this.#keepAlive.port1.close();
    this.#readyCallbacks?.reject(reason);
    this.#supervisor.close(reason);
    this.#outbox.reject([...this.#outbox.requests.values()], reason);
    return this.#stopped;
  }
}
