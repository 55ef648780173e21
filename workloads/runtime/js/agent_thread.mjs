// The main thread's handle on one worker thread, from its start to its death. A restarted worker gets a new one.
import {Channel, readBatch, sharedCounter} from "./agent_channel.mjs";
import {decodeError} from "./agent_errors.mjs";

const minStartTimeoutMs = 60_000;  // A worker gets at least this long to load its script.

/**
 * @typedef {{post: (message: unknown, transfer?: any[]) => void, stop: () => unknown}} WorkerHandle
 * @typedef {(onMessage: (message: any) => void, onExit: (reason: Error) => void) => WorkerHandle} StartWorker
 * @typedef {object} ThreadListener
 * @property {import("./agent_channel.mjs").FrameHandler} onFrame
 * @property {() => void} onReady
 * @property {(error: Error) => void} onLoadError
 * @property {(reason: Error) => void} onDeath
 * @property {(call: import("./shared_steps.mjs").StepsCall) => Promise<unknown>} onStepsCall
 */

export class WorkerThread {
  /** The channel keeps its frames until the worker has loaded the script. */
  channel = new Channel();
  isReady = false;
  /** The start or ask to blame if the worker dies now (agent_recovery.mjs). @type {{agent: number, sender: string | null, id: number} | null} */
  suspect = null;
  #worker;
  #listener;
  #removals = sharedCounter();
  #isStopped = false;
  #silentChecks = 0;
  /** @type {((activity: number | null) => void)[]} */
  #statusCallbacks = [];

  /**
   * @param {StartWorker} startWorker @param {string | null} script @param {import("./agent_host.mjs").HostOptions} options
   * @param {ThreadListener} listener
   */
  constructor(startWorker, script, options, listener) {
    this.name = options.name;
    this.#listener = listener;
    this.#worker = startWorker((message) => {
      if (this.#isStopped) return;
      this.#silentChecks = 0;
      if (readBatch(message, listener.onFrame)) return;
      if (message?.kind === "hello") this.#worker.post({kind: "begin", script, options: {...options, removals: this.#removals}});
      if (message?.kind === "failed to begin") listener.onLoadError(decodeError(message.error));
      if (message?.kind === "steps") listener.onStepsCall(message).then((reply) => this.#worker.post(reply));
      if (message?.kind === "ready") {
        this.isReady = true;
        this.channel.connect(this.#worker.post);
        listener.onReady();
      }
    }, (reason) => { if (!this.#isStopped) listener.onDeath(reason); });
  }

  /**
   * A worker that doesn't answer pings has hung, or has exited silently, as it does in a browser when it runs out of memory. This
   * counts checks instead of reading a clock, so that a pause of the main thread or of the machine isn't blamed on the worker.
   * @param {number} intervalMs the time between two calls @param {number} turnLimit
   */
  checkForHang(intervalMs, turnLimit) {
    const limit = this.isReady ? turnLimit : Math.max(minStartTimeoutMs, turnLimit);
    if (this.#silentChecks === 0) this.#worker.post({kind: "ping"});
    if (this.#silentChecks++ * intervalMs >= limit) this.#listener.onDeath(new Error(`it did not react for ${limit} ms (turnLimit)`));
  }

  /** @param {{agent: number, error: import("./agent_errors.mjs").EncodedError | null, isLost: boolean}} command */
  removeAgent(command) {
    if (this.#removals !== null) Atomics.add(this.#removals, 0, 1);
    this.channel.control({kind: "remove", ...command});
  }

  /** Resolves to the number of messages that the worker has sent and received, or to null if it's busy. @returns {Promise<number | null>} */
  status() {
    this.channel.control({kind: "status"});
    return new Promise((resolve) => { this.#statusCallbacks.push(resolve); });
  }

  /** @param {number | null} activity */
  onStatus(activity) { this.#statusCallbacks.shift()?.(activity); }

  async stop() {
    this.#isStopped = true;
    this.channel.close();
    while (this.#statusCallbacks.length > 0) this.onStatus(null);
    await this.#worker.stop();
  }
}
