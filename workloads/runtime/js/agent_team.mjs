// Manages the worker threads behind agents.mjs. It connects every worker with every other one, so that messages between agents
// never pass through this thread.
//
// A worker that dies is restarted, and each of its agents is recreated from its data and saved state. Every thread then repeats
// its unanswered asks to that worker. An agent may therefore get an ask twice, but the sender gets one answer. Sent messages
// aren't repeated.
import {SuspectTracker} from "./agent_blame.mjs";
import {Frame, workerIndexOf} from "./agent_channel.mjs";
import {droppedAtClose} from "./agent_close_count.mjs";
import {closedError, decodeError, encodeError, killedWorkerError} from "./agent_errors.mjs";
import {memoryLimitError} from "./agent_memory.mjs";
import {Outbox} from "./agent_outbox.mjs";
import {WorkerRestartPolicy, maxPauseMs} from "./agent_restart_policy.mjs";
import {Supervisor} from "./agent_supervisor.mjs";
import {LoadError, WorkerThread} from "./agent_thread.mjs";
import {maxTimerMs, timers} from "./agent_timers.mjs";
import {DropCounter} from "./agent_undeliverable.mjs";
import {SharedSteps} from "./shared_steps.mjs";

const firstPollMs = 10, maxPollMs = 50, maxHangCheckMs = 15_000;
/** New agents avoid a worker that pauses for this long. */
const longPauseMs = 1000;
/** With the default `cleanupTimeout`, this fits into the ten seconds that Docker allows after SIGTERM. */
const defaultDrainMs = 5000;

/**
 * @typedef {import("./index.js").ErrorContext} ErrorContext
 * @typedef {object} TeamOptions
 * @property {string | null} script
 * @property {(() => unknown) | null} worker
 * @property {number} size
 * @property {number} turnLimit
 * @property {number} [handlerTimeout]
 * @property {number} [cleanupTimeout]
 * @property {number} [memoryLimit]
 * @property {import("./index.js").AgentsPlan["onMemoryPressure"] | null} [onMemoryPressure]
 * @property {number | null} [mailboxCapacity]
 * @property {number | null} [maxRestarts]
 * @property {import("./agent_supervisor.mjs").Report | null} [onError]
 */

/** @type {Record<string, (agent: number, dropped: number, error: Error) => string>} */
const reportDescriptions = {
  unhandledRejection: () => "a promise in an agent was rejected, and nothing handled that; is an `await` missing?",
  cancelledHandler: (agent) => `agent ${agent} threw on an ask that had been cancelled or had timed out`,
  undeliverable: (agent, dropped, {name}) =>
    `messages to agent ${agent} are dropped, because ${name === "MemoryLimitError" ? "they're too large" : "it doesn't exist"}: ${dropped} since the last report`,
  cleanup: () => "an agent failed while it was cleaning up after close()",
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
  #hasStarted = false;
  /** @type {{resolve: (value?: unknown) => void, reject: (error: Error) => void} | undefined} */
  #readyCallbacks;
  /** The error for new calls, once they are refused. @type {Error | null} */
  #closeReason = null;
  /** @type {Promise<unknown> | null} */
  #stopped = null;
  #hasUnlimitedDrain = false;
  /** Whether the agents were found idle after new messages had been refused. */
  #isDrained = false;
  /** Ends a drain that another close() cuts short. */
  #onStop = () => {};
  #stopBegun = new Promise((resolve) => { this.#onStop = () => resolve(null); });
  /** The number of restarts of each worker. @type {number[]} */
  #restarts;

  /** @param {import("./entry.mjs").Platform} platform @param {TeamOptions} options */
  constructor(platform, options) {
    Object.assign(timers, platform.timers);
    this.#platform = platform;
    this.#options = {handlerTimeout: Infinity, cleanupTimeout: 0, memoryLimit: Infinity, mailboxCapacity: null, maxRestarts: null, onError: null, ...options};
    const {size, mailboxCapacity, maxRestarts, memoryLimit} = this.#options;
    this.#restarts = Array(size).fill(0);
    this.#outbox = new Outbox(this.#channels, {index: -1, size, mailboxCapacity, memoryLimit}, new DropCounter((report) => this.#onReport(report)));
    this.#supervisor = new Supervisor(this.#threads, this.#outbox, {size, maxRestarts}, (...report) => this.#report(...report));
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

  /**
   * Refuses new messages, gives the agents time to finish their work, and stops the workers.
   * @param {number} drainMs By default, a drain that has no limit ends now, because that's how a program gives up on it.
   */
  async close(drainMs = this.#hasUnlimitedDrain ? 0 : defaultDrainMs) {
    const reason = this.#closeReason ??= closedError();
    this.#hasUnlimitedDrain ||= drainMs === Infinity;
    if (drainMs > 0) {
      const deadlines = drainMs > maxTimerMs ? [] : [timers.sleep(drainMs)];
      const drained = this.#keepAliveUntilIdle(true).then(() => { this.#isDrained ||= this.#stopped === null; });
      await Promise.race([drained, this.#stopBegun, ...deadlines]);
    }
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
    // If messages wait for a worker that's down, their senders aren't idle. A drain also waits for its agents to start again.
    /** @type {(thread: WorkerThread, index: number) => Promise<number | null> | number} */
    const statusOf = (thread, index) => (thread.isDown && !(isDraining && this.#supervisor.hasAgentsOn(index)) ? 0 : thread.status(isDraining));
    for (let previous = null, pauseMs = isDraining ? 0 : firstPollMs; ; pauseMs = Math.min(maxPollMs, 2 * pauseMs + 1)) {
      if (previous === null && pauseMs > 0) await timers.sleep(pauseMs);
      if (this.#stopped !== null) return this.#activity;
      const counts = isMainIdle() ? await Promise.all(this.#threads.map(statusOf)) : [null];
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
  #resetPolicy(index) { this.#policies[index] = new WorkerRestartPolicy(this.#options.maxRestarts); }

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
        if (type === Frame.control && value.kind === "report") this.#onReport(value);
        else if (this.#stopped !== null) return;
        else if (type === Frame.control) this.#onCommand(index, value);
        else if (type === Frame.saved) this.#supervisor.onSaved(agent, value, id === 0 ? null : {sender, id});
        else this.#outbox.receive(type, agent, id, value);
      },
      onReady: () => {
        this.#hasStarted ||= this.#threads.every(({isReady}) => isReady);
        if (this.#hasStarted) this.#readyCallbacks?.resolve();
      },
      onDeath: (reason) => this.#onDeath(index, reason instanceof Error ? reason : decodeError(encodeError(reason))),
      onStepsCall: (call) => this.#steps.handle(thread, call),
    });
  }

  /** Once the agents are being closed, only their cleaning up and their dropped messages are of interest. @param {any} report */
  #onReport({source, agent, dropped, error: encoded}) {
    if (this.#stopped !== null && source !== "cleanup" && source !== "undeliverable") return;
    const error = decodeError(encoded);
    this.#report(error, {source, agent, description: reportDescriptions[source](agent, dropped, error), ...(dropped && {dropped})});
  }

  /** @param {number} index @param {any} command */
  #onCommand(index, command) {
    const {agent, source, error, memory} = command, thread = this.#threads[index], {memoryLimit: limit, onMemoryPressure} = this.#options;
    switch (command.kind) {
      case "answered": return this.#supervisor.onAnswered(agent);
      case "started": return this.#supervisor.onStarted(agent);
      case "failed": return this.#supervisor.onFailed(agent, source, decodeError(error), command.hasProgressed);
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
    this.#steps.releaseAll(dead);
    if (!dead.isReady) return this.#onFailedStart(index, reason);
    const {culprit, next} = dead.suspects.judge(dead.exitState, dead.fatalTag), pauseMs = this.#policies[index].onDeath(dead.exitState);
    const hadAgents = this.#supervisor.hasAgentsOn(index);
    dead.stop();
    if (pauseMs === null) {
      this.#giveUpOn(index, reason, "a worker died more often than maxRestarts allows");
    } else {
      ++this.#restarts[index];
      this.#reportWorker(reason, "a worker died, and is restarted with its agents; the sent messages in their mailboxes are lost");
      if (culprit?.sender === null) this.#supervisor.blame(culprit.agent, killedWorkerError(reason, culprit));
    }
    this.#reconnect(index, next, {reason, culprit, isAbandoned: false});
    // If a worker without agents keeps dying, the script itself kills it, and a pause gives its cause time to go away.
    this.#restartThread(index, pauseMs ?? (hadAgents ? 0 : maxPauseMs));
  }

  /** @param {number} index @param {Error} cause */
  #onFailedStart(index, cause) {
    const reason = cause instanceof LoadError ? cause : new Error(`a worker cannot start: ${cause.message}`, {cause}), thread = this.#threads[index];
    if (!this.#hasStarted) return void this.#stop(reason);
    const pauseMs = this.#policies[index].onFailedLoad(!thread.isDown), hasAgents = this.#supervisor.hasAgentsOn(index);
    if (hasAgents && pauseMs !== null) {
      this.#reportWorker(reason, "a worker could not load the agents' script, and tries again after a pause; messages to its agents wait");
    } else {
      thread.stop();
      if (hasAgents) this.#giveUpOn(index, reason, "a worker failed to load the agents' script more often than maxRestarts allows");
      this.#reconnect(index, new SuspectTracker(), {reason, culprit: null, isAbandoned: true});
    }
    this.#threads[index].markDown();
    this.#restartThread(index, pauseMs ?? maxPauseMs);
  }

  /** @param {number} index @param {Error} reason @param {string} problem */
  #giveUpOn(index, reason, problem) {
    const outcome = this.#supervisor.hasAgentsOn(index) ? "its agents have been stopped, and their messages are lost" : "it pauses";
    this.#supervisor.stopAgentsOn(index, reason);
    this.#reportWorker(reason, `${problem}, so ${outcome}`);
    this.#resetPolicy(index);
  }

  /**
   * Replaces a dead worker's thread, and makes every sender repeat its asks.
   * @param {number} index @param {SuspectTracker} suspects @param {{reason: Error, culprit: import("./agent_blame.mjs").Culprit | null, isAbandoned: boolean}} death
   */
  #reconnect(index, suspects, {reason, culprit, isAbandoned}) {
    this.#replaceThread(index, suspects);
    this.#restore(index, (other) => {
      const {port1, port2} = new MessageChannel(), address = this.#addressOf(index, port2);
      this.#channels[other].transfer([port2]);
      this.#channels[other].control({kind: "reconnect", address, error: {...encodeError(reason), fields: []}, culprit, isAbandoned});
      return port1;
    });
    this.#outbox.repeatAsks(index, [], ({id}) => (culprit?.sender === this.#name && culprit.id === id ? killedWorkerError(reason, culprit) : null));
    this.#onActivity();
  }

  /** @param {number} index @param {number} pauseMs */
  async #restartThread(index, pauseMs) {
    if (pauseMs >= longPauseMs) this.#threads[index].markDown();
    if (pauseMs > 0) await timers.sleep(pauseMs);
    try {
      this.#startThread(index);
    } catch (problem) {
      this.#onFailedStart(index, decodeError(encodeError(problem)));
    }
  }

  /** @param {Error} reason */
  #stop(reason) {
    if (this.#stopped !== null) return this.#stopped;
    this.#closeReason = reason;
    this.#holdProgram();
    const closedWorkers = this.#threads.map((thread, index) => this.#closeWorker(thread, index));
    const {routes, held} = this.#outbox.close(reason, this.#threads.map(({name}) => name));
    const main = {name: this.#name, counts: {unfinished: held, routes, received: new Map()}, mayBeBusy: false};
    this.#stopped = Promise.all(closedWorkers).then((workers) => {
      const loss = droppedAtClose(main, workers), description = "the agents were closed before they had handled all sent messages";
      if (loss !== null) this.#report(loss.error, {source: "close", agent: undefined, description, dropped: loss.dropped});
    }).finally(() => this.#keepAlive.port1.close());
    this.#onStop();
    this.#readyCallbacks?.reject(reason);
    this.#supervisor.close(reason);
    return this.#stopped;
  }

  /** @param {WorkerThread} thread @param {number} index @returns {Promise<import("./agent_close_count.mjs").ThreadAtClose>} */
  async #closeWorker(thread, index) {
    const mayBeBusy = !this.#isDrained && thread.isReady && this.#supervisor.hasAgentsOn(index);
    await thread.close(this.#options.cleanupTimeout);
    await this.#steps.releaseAll(thread);
    return {name: thread.name, counts: thread.counts, mayBeBusy};
  }
}
