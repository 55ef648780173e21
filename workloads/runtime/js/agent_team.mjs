// Manages the worker threads behind agents.mjs. It connects every worker with every other one, so that messages between agents
// never pass through this thread.
//
// A worker that dies is restarted, and each of its agents is recreated from its data and saved state. Every thread then repeats
// its unanswered asks to that worker. An agent may therefore get an ask twice, but the sender gets one answer. Sent messages
// aren't repeated.
import {Frame} from "./agent_channel.mjs";
import {decodeError, encodeError, killedWorkerError} from "./agent_errors.mjs";
import {Outbox, maxTimerMs} from "./agent_outbox.mjs";
import {Supervisor} from "./agent_supervisor.mjs";
import {WorkerThread} from "./agent_thread.mjs";
import {SharedSteps} from "./shared_steps.mjs";

const maxFailedRestarts = 5;  // After so many deaths in a row without an answer, the script is to blame rather than a message.
const maxPollMs = 50;

/**
 * @typedef {object} TeamOptions
 * @property {string | null} script
 * @property {(() => unknown) | null} worker
 * @property {number} size
 * @property {number} turnLimit
 * @property {number} [handlerTimeout]
 * @property {number | null} [mailboxCapacity]
 * @property {number} [maxRestarts]
 * @property {((error: Error, context: {source: string, agent: number | undefined, description: string}) => void) | null} [onError]
 */

/** @type {Record<string, (agent: number) => string>} */
const reportDescriptions = {
  unhandledRejection: () => "a promise in an agent was rejected, and nothing handled that; is an `await` missing?",
  cancelledHandler: (agent) => `agent ${agent} threw on an ask that had been cancelled or had timed out`,
  undeliverable: (agent) => `messages to agent ${agent} are dropped, because it doesn't exist`,
};

/** Resolves after a pause that doesn't keep the program alive. @param {number} ms */
const pause = (ms) => new Promise((resolve) => { /** @type {any} */ (setTimeout(resolve, ms)).unref?.(); });

export class Team {
  #platform;
  #options;
  /** Makes the ids of messages differ from those of other teams and other runs of the program. */
  #name = Array.from({length: 2}, () => Math.random().toString(36).slice(2, 10)).join("");
  /** @type {WorkerThread[]} */
  #threads = [];
  /** @type {import("./agent_channel.mjs").Channel[]} */
  #channels = [];
  /** @type {number[]} */
  #failedRestarts = [];
  #outbox;
  #supervisor;
  #steps;
  /** Under Node, this timer also keeps the program alive while there is work. @type {any} */
  #watchdog;
  #idleWaits = 0;
  #ready;
  /** @type {{resolve: (value?: unknown) => void, reject: (error: Error) => void}} */
  #readyCallbacks;
  /** The error for new calls, once they are refused. @type {Error | null} */
  #closeReason = null;
  /** @type {Promise<unknown> | null} */
  #stopped = null;
  restarts = 0;

  /** @param {any} platform is defined by node.mjs or index.mjs @param {TeamOptions} options */
  constructor(platform, options) {
    this.#platform = platform;
    this.#options = {handlerTimeout: Infinity, mailboxCapacity: null, maxRestarts: 3, onError: null, ...options};
    const {size, turnLimit, mailboxCapacity, maxRestarts} = this.#options;
    this.#outbox = new Outbox(this.#channels, mailboxCapacity, () => this.#updateKeepAlive());
    this.#supervisor = new Supervisor(this.#threads, this.#outbox, {size, maxRestarts}, (...report) => this.#report(...report));
    this.#steps = new SharedSteps(platform.openSteps);
    this.#ready = new Promise((resolve, reject) => { this.#readyCallbacks = {resolve, reject}; });
    this.#ready.catch(() => {});  // ready() still sees the error.
    for (let index = 0; index < size; ++index) {
      this.#failedRestarts.push(0);
      this.#startThread(index);
      for (let other = 0; other < index; ++other) this.#connect(index, other);
    }
    const intervalMs = Math.min(maxTimerMs, Math.max(10, turnLimit / 4));
    this.#watchdog = setInterval(() => this.#threads.forEach((thread) => thread.checkForHang(intervalMs, turnLimit)), intervalMs);
  }

  get size() { return this.#threads.length; }

  /** Resolves when every worker has loaded the script. */
  ready() { return this.#ready; }

  /** @param {string} kind @param {unknown} data */
  spawn(kind, data) {
    this.#assertOpen();
    const spawned = this.#supervisor.spawn(kind, data);
    this.#updateKeepAlive();
    return spawned;
  }

  /** @param {number} agent @param {unknown} message @param {object} [options] */
  ask(agent, message, options) {
    this.#assertReachable(agent);
    const answer = this.#outbox.ask(agent, message, options);
    this.#updateKeepAlive();
    return answer;
  }

  /** @param {"send" | "sendWhenRoom"} method @param {number} agent @param {unknown} message @param {object} [options] */
  send(method, agent, message, options) {
    this.#assertReachable(agent);
    // No answer shows when the work that a message causes has ended, so the program stays alive until all agents are idle.
    if (this.#idleWaits === 0) this.#keepAliveUntilIdle(maxPollMs);
    return this.#outbox[method](agent, message, options);
  }

  /** @param {number} agent */
  retire(agent) {
    if (this.#stopped !== null) this.#assertOpen();
    return this.#supervisor.retire(agent);
  }

  /** Stops the workers. With `drain`, it only refuses new messages until the agents have finished their work. */
  async close(drain = false) {
    this.#closeReason ??= new Error("these agents are closed");
    if (drain) await this.#keepAliveUntilIdle(0);
    await this.#stop(this.#closeReason);
  }

  /** Closes agents that the program can no longer reach, but lets them finish their work. */
  async closeWhenIdle() {
    await this.#untilIdle(0);
    await this.close();
  }

  #assertOpen() {
    if (this.#closeReason !== null) throw new Error(this.#closeReason.message, {cause: this.#closeReason.cause});
  }

  /** @param {number} agent */
  #assertReachable(agent) {
    this.#assertOpen();
    this.#supervisor.assertExists(agent);
  }

  #updateKeepAlive() {
    const hasWork = this.#outbox.requests.size > 0 || this.#supervisor.pendingSpawns > 0 || this.#idleWaits > 0 || this.#threads.some(({isReady}) => !isReady);
    if (hasWork) this.#watchdog.ref?.();
    else this.#watchdog.unref?.();
  }

  /** @param {number} firstPauseMs */
  async #keepAliveUntilIdle(firstPauseMs) {
    ++this.#idleWaits;
    this.#updateKeepAlive();
    await this.#untilIdle(firstPauseMs);
    --this.#idleWaits;
    this.#updateKeepAlive();
  }

  /**
   * The workers reply at different moments, and a message may pass between them meanwhile. No work is left only if two polls in a
   * row find every thread idle, with the same counts of messages.
   * @param {number} firstPauseMs
   */
  async #untilIdle(firstPauseMs) {
    for (let previous = null, pauseMs = firstPauseMs; ; pauseMs = Math.min(maxPollMs, 2 * pauseMs + 1)) {
      if (previous === null && pauseMs > 0) await pause(pauseMs);
      if (this.#stopped !== null) return;
      const counts = await Promise.all(this.#threads.map((thread) => thread.status()));
      const isIdle = !counts.includes(null) && this.#supervisor.pendingSpawns === 0 && this.#outbox.isIdle;
      const current = isIdle ? [...counts, this.#outbox.nextId, this.restarts].join() : null;
      if (isIdle && current === previous) return;
      previous = previous === null ? current : null;
    }
  }

  /** @type {import("./agent_supervisor.mjs").Report} */
  #report(error, source, agent, description) {
    const {onError} = this.#options;
    // The callback may throw or call back, so it runs after the current step.
    queueMicrotask(() => (onError ? onError(error, {source, agent, description}) : console.error(`swarmperf: ${description}\n`, error)));
  }

  /** @param {number} index */
  #startThread(index) {
    const {script, worker, size, mailboxCapacity, handlerTimeout} = this.#options;
    const options = {index, size, name: `${this.#name}-${index}.${this.restarts}`, mainName: this.#name, mailboxCapacity, handlerTimeout};
    const thread = new WorkerThread((...listeners) => this.#platform.startWorker(worker, ...listeners), script, options, {
      onFrame: (type, agent, id, value) => {
        if (type === Frame.control) return this.#onCommand(index, value);
        if (type !== Frame.room) this.#failedRestarts[index] = 0;
        this.#outbox.receive(type, agent, id, value);
      },
      onReady: () => {
        if (this.#threads.every(({isReady}) => isReady)) this.#readyCallbacks.resolve();
        this.#updateKeepAlive();
      },
      onLoadError: (error) => this.#fail(new Error(`the agents' script cannot be loaded: ${error.message}`, {cause: error})),
      onDeath: (reason) => this.#onDeath(index, reason),
      onStepsCall: (call) => this.#steps.handle(thread, call),
    });
    this.#threads[index] = thread;
    this.#channels[index] = thread.channel;
  }

  /** Gives two workers the ends of a new channel. @param {number} one @param {number} other @param {object} [death] describes how `one` died */
  #connect(one, other, death) {
    const {port1, port2} = new MessageChannel();
    /** @type {(to: number, index: number, port: MessagePort) => void} */
    const give = (to, index, port) => {
      this.#channels[to].transfer([port]);
      this.#channels[to].control({kind: "connect", index, name: this.#threads[index].name, port, death});
    };
    give(one, other, port1);
    give(other, one, port2);
  }

  /** @param {number} index @param {any} command */
  #onCommand(index, {kind, agent, source, error, value, suspect, activity, hasProgressed}) {
    if (kind === "saved") return this.#supervisor.onSaved(agent, value);
    if (kind === "started") this.#failedRestarts[index] = 0;
    if (kind === "started") this.#supervisor.onStarted(agent);
    if (kind === "failed") this.#supervisor.onFailed(agent, source, decodeError(error), hasProgressed);
    if (kind === "report") this.#report(decodeError(error), source, agent, reportDescriptions[source](agent));
    if (kind === "sent") this.#threads.find(({name}) => name === value.to)?.channel.write(Frame.control, 0, value.id, {kind: "waitFor", index}, null);
    if (kind === "suspect") this.#threads[index].suspect = suspect;
    if (kind === "status") this.#threads[index].onStatus(activity);
    this.#updateKeepAlive();
  }

  /** @param {number} index @param {unknown} thrown */
  #onDeath(index, thrown) {
    if (this.#stopped !== null) return;
    const reason = thrown instanceof Error ? thrown : decodeError(encodeError(thrown));
    const dead = this.#threads[index], {suspect} = dead;
    if (!dead.isReady) return this.#fail(new Error(`a worker cannot start: ${reason.message}`, {cause: reason}));
    if (++this.#failedRestarts[index] > maxFailedRestarts) {
      return this.#fail(new Error(`a worker died ${this.#failedRestarts[index]} times without an answer: ${reason.message}`, {cause: reason}));
    }
    ++this.restarts;
    dead.stop();
    this.#steps.releaseAll(dead);
    this.#report(reason, "worker", undefined, "a worker died, and is restarted with its agents; the sent messages in their mailboxes are lost");
    try {
      this.#startThread(index);
    } catch (problem) {
      return this.#fail(new Error(`a worker cannot start: ${problem.message}`, {cause: problem}));
    }
    this.#supervisor.restore(index, suspect?.sender === null ? {agent: suspect.agent, error: killedWorkerError(reason)} : null);
    const death = {error: encodeError(reason), sender: suspect?.sender, id: suspect?.id};
    for (const other of this.#threads.keys()) if (other !== index) this.#connect(index, other, death);
    if (suspect?.sender === this.#name) this.#outbox.reject(({id}) => id === suspect.id, killedWorkerError(reason));
    this.#outbox.repeatAsks(index);
    this.#updateKeepAlive();
  }

  /** @param {Error} reason */
  #fail(reason) {
    if (this.restarts > 0) this.#report(reason, "worker", undefined, "all agents have been stopped");
    this.#stop(reason);
  }

  /** @param {Error} reason */
  #stop(reason) {
    if (this.#stopped !== null) return this.#stopped;
    this.#closeReason = reason;
    clearInterval(this.#watchdog);
    this.#stopped = Promise.all(this.#threads.flatMap((thread) => [thread.stop(), this.#steps.releaseAll(thread)]));
    this.#readyCallbacks.reject(reason);
    this.#supervisor.close(reason);
    this.#outbox.reject(() => true, reason);
    return this.#stopped;
  }
}
