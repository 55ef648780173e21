// The main thread's handle on one worker thread, from its start to its death. A restarted worker gets a new one, but a further attempt
// to load the script doesn't, so no message is lost meanwhile.
import {BatchReader, Channel} from "./agent_channel.mjs";
import {decodeError} from "./agent_errors.mjs";
import {memoryCheckMs, memoryLimitError, memoryStepShare} from "./agent_memory.mjs";
import {timers} from "./agent_timers.mjs";
import {WorkerFlags} from "./agent_worker_flags.mjs";

/** @typedef {{stepBytes: number, intervalMs: number}} MemoryWatch */
/** @typedef {import("./agent_memory.mjs").Excess} Excess */

const minStartTimeoutMs = 60_000;  // A worker gets at least this long to load its script.
const statsTimeoutMs = 1000;
const countsTimeoutMs = 1000;  // A worker whose agents don't clean up gets this long to end its turn, and to count its messages.

/**
 * @typedef {object} WorkerHandle
 * @property {(message: unknown, transfer?: any[]) => void} post
 * @property {(reason: Error) => void} kill ends the worker, and calls `onExit` once its last messages have arrived
 * @property {() => unknown} stop
 * @property {(flags: WorkerFlags, watch: MemoryWatch) => Promise<Excess | null>} [watchMemory] resolves if a long turn exceeds the limit
 * @typedef {{memory: number | null, mailboxes: Map<number, number>}} ThreadStats
 * @typedef {{onMessage: (message: any) => void, onUnreadable: () => void, onExit: (reason: unknown) => void}} WorkerEvents
 * @typedef {(createWorker: (() => unknown) | null, events: WorkerEvents) => WorkerHandle} StartWorker
 * @typedef {object} ThreadListener
 * @property {import("./agent_channel.mjs").FrameHandler} onFrame
 * @property {() => void} onReady
 * @property {(reason: unknown) => void} onDeath is also called if the script can't be loaded
 * @property {(call: import("./shared_steps.mjs").StepsCall) => Promise<unknown>} onStepsCall
 */

/** The agents' script has thrown while it was imported, or can't be found. */
export class LoadError extends Error {
  /** @param {Error} cause */
  constructor(cause) { super(`the agents' script cannot be loaded: ${cause.message}`, {cause}); }
}

export class WorkerThread {
  /**
   * Frames wait in this port until the worker has loaded the script. They can't wait on this thread, because Node refuses to
   * transfer the port to another worker once that one has died.
   */
  #ports = new MessageChannel();
  channel = new Channel((batch, transfer) => void this.#ports.port1.postMessage(batch, transfer));
  flags = new WorkerFlags();
  isReady = false;
  /** Whether the worker won't be ready soon, because its script has failed to load, or because it's pausing for long. */
  isDown = false;
  /** @type {import("./agent_blame.mjs").ExitState | null} */
  exitState = null;
  /** The reason for the worker's death, if the worker has announced it. @type {Error | null} */
  exitReason = null;
  /** The messages that the worker had left when it was closed. @type {import("./agent_close_count.mjs").MessageCounts | null} */
  counts = null;
  /** The tag that the watchdog has blamed. The worker may go on to other code before it ends. @type {number | null} */
  #blamedTag = null;
  /** @type {WorkerHandle | null} */
  #worker = null;
  #isStopped = false;
  /** This is set while the worker's agents clean up. @type {((lingers: boolean) => void) | null} */
  #onClosed = null;
  #onCounted = () => {};
  #silentChecks = 0;
  /** @type {((activity: number | null) => void)[]} */
  #statusCallbacks = [];
  /** @type {((stats: ThreadStats | null) => void)[]} */
  #statsCallbacks = [];

  /** @param {string} name @param {import("./agent_blame.mjs").SuspectTracker} suspects */
  constructor(name, suspects) {
    this.name = name;
    this.suspects = suspects;
  }

  /** The tag of the code that has killed the worker (agent_blame.mjs). */
  get fatalTag() { return this.#blamedTag ?? this.flags.activeTag; }

  /**
   * @param {(events: WorkerEvents) => WorkerHandle} startWorker @param {string | null} script
   * @param {import("./agent_host.mjs").HostOptions} options @param {ThreadListener} listener
   */
  start(startWorker, script, options, listener) {
    if (this.#isStopped) return;
    const reader = new BatchReader(listener.onFrame), port = this.#ports.port2;
    const isCurrent = () => !this.#isStopped && this.#worker === worker;
    const onExit = (/** @type {unknown} */ reason) => {
      if (this.#onClosed !== null) return this.#onClosed(false);
      if (!isCurrent()) return;
      if (!this.isReady) this.#worker = null;
      if (!this.isReady) worker.stop();
      listener.onDeath(this.exitReason ?? reason);
    };
    this.#silentChecks = 0;
    const worker = this.#worker = startWorker({
      onMessage: (message) => {
        if (!isCurrent()) return;
        this.#silentChecks = 0;
        if (reader.read(message)) return;
        if (message?.kind === "hello") worker.post({kind: "begin", script, options: {...options, flags: this.flags.memory}});
        if (message?.kind === "failed to begin") onExit(new LoadError(decodeError(message.error)));
        if (message?.kind === "counts") {
          this.counts = message.counts;
          this.#onCounted();
        }
        if (message?.kind === "closed") this.#onClosed?.(message.lingers);
        if (message?.kind === "steps") listener.onStepsCall(message).then((reply) => worker.post(reply));
        if (message?.kind === "ready") {
          [this.isReady, this.isDown] = [true, false];
          worker.post({kind: "connect", port}, [port]);
          listener.onReady();
        }
      },
      onUnreadable: () => { if (isCurrent() && !reader.readFallback()) worker.kill(new Error("it sent a message that cannot be read")); },
      onExit,
    });
    const limit = options.memoryLimit;
    if (limit !== Infinity) {
      worker.watchMemory?.(this.flags, {stepBytes: memoryStepShare * limit, intervalMs: memoryCheckMs}).then((excess) => {
        if (excess === null) return;
        if (this.isReady) this.#blamedTag = excess.tag;  // Otherwise, the next attempt to load the script would inherit it.
        worker.kill(memoryLimitError(excess.memory, limit));
      });
    }
  }

  /**
   * A worker that doesn't answer pings has hung, or has exited silently, as it does in a browser when it runs out of memory. This
   * counts checks instead of reading a clock, so that a pause of the main thread or of the machine isn't blamed on the worker.
   * @param {number} intervalMs the time between two calls @param {number} turnLimit
   */
  checkForHang(intervalMs, turnLimit) {
    if (this.#worker === null || this.#onClosed !== null) return;
    const limit = this.isReady ? turnLimit : Math.max(minStartTimeoutMs, turnLimit);
    if (this.#silentChecks === 0) this.#worker.post({kind: "ping"});
    if (this.#silentChecks++ * intervalMs >= limit) this.#worker.kill(new Error(`it did not react for ${limit} ms (turnLimit)`));
  }

  /** @param {number} agent @param {import("./agent_errors.mjs").EncodedError | null} error */
  removeAgent(agent, error) {
    this.flags.announceRemoval(agent);
    this.channel.control({kind: "remove", agent, error});
  }

  /**
   * Resolves to the number of messages that the worker has sent and received, or to null if it's busy.
   * @param {boolean} isDraining @returns {Promise<number | null>}
   */
  status(isDraining) {
    this.channel.control({kind: "status", isDraining});
    return new Promise((resolve) => { this.#statusCallbacks.push(resolve); });
  }

  markDown() {
    this.isDown = true;
    for (const callback of this.#statusCallbacks) callback(null);  // They stay in the list, because their replies may still come.
  }

  /** @param {number | null} activity */
  onStatus(activity) { this.#statusCallbacks.shift()?.(activity); }

  /** Resolves to null if the worker dies, or is too busy to answer: monitoring has to work then, too. @returns {Promise<ThreadStats | null>} */
  stats() {
    this.channel.control({kind: "stats"});
    return new Promise((resolve) => {
      this.#statsCallbacks.push(resolve);
      timers.sleep(statsTimeoutMs).then(() => resolve(null));
    });
  }

  /** @param {ThreadStats | null} stats */
  onStats(stats) { this.#statsCallbacks.shift()?.(stats); }

  /** Aborts the agents' signals, and gives them time to clean up before it stops the worker. @param {number} timeoutMs */
  async close(timeoutMs) {
    const worker = this.#worker;
    if (worker === null || !this.isReady || this.#isStopped) return this.stop();
    const cleansUp = timeoutMs > 0 && this.flags.mayUseSignals, timeout = timers.sleep(cleansUp ? timeoutMs : 0);
    const closed = new Promise((resolve) => { this.#onClosed = resolve; }), counted = new Promise((resolve) => { this.#onCounted = () => resolve(null); });
    this.flags.announceClosing();
    worker.post({kind: "close"});
    await Promise.race([counted, closed, timers.sleep(countsTimeoutMs)]);
    // A browser can't tell when the agents have finished, so their worker gets all of its time, but in the background.
    if (cleansUp && await Promise.race([closed, timeout]) === true) {
      this.#worker = null;
      timeout.then(() => worker.stop());
    }
    await this.stop();
  }

  async stop() {
    this.#isStopped = true;
    this.flags.markDead();
    this.channel.close();
    this.#ports.port1.close();
    while (this.#statusCallbacks.length > 0) this.onStatus(null);
    while (this.#statsCallbacks.length > 0) this.onStats(null);
    await this.#worker?.stop();
  }
}
