// A worker's connection to one other worker: a port for batches, and under Node a ring in shared memory for numbers.
import {BatchReader, Channel} from "./agent_channel.mjs";
import {Peer} from "./agent_message.mjs";
import {NumberRing} from "./agent_number_ring.mjs";
import {timers} from "./agent_timers.mjs";
import {WorkerFlags} from "./agent_worker_flags.mjs";

/**
 * @typedef {{index: number, name: string, port: MessagePort, flags: Int32Array}} PeerAddress
 * @typedef {object} Inbox
 * @property {(() => void) | null} readWaiting reads the batches that have arrived, if the platform can do so without the event loop
 * @property {(done: () => void) => void} close reads everything that the sender posted before it died, and then closes the port
 */

/** A busy receiver gets a batch after this many turns at the latest. */
const maxWaitedTurns = 16;

export class Link {
  #host;
  #port;
  #flags;
  #inbox;
  #handle;
  /** The rings are created by their writers, when they're first needed. @type {NumberRing | null} */
  #outRing = null;
  /** @type {NumberRing | null} */
  #inRing = null;
  #postedCount = 0;
  #readCount = 0;
  #waitedTurns = 0;

  /** @param {import("./agent_host.mjs").AgentHost} host @param {PeerAddress} address */
  constructor(host, {index, name, port, flags}) {
    this.#host = host;
    this.#port = port;
    this.#flags = new WorkerFlags(flags);
    this.index = index;
    this.channel = new Channel((batch, transfer) => this.#post(batch, transfer), (type, agent, id, value) => this.#writeNumber(type, agent, id, value));
    this.peer = new Peer(name, this.channel);
    this.#handle = host.receive.bind(host, this.peer);
    const reader = new BatchReader(this.#handle);
    const readInOrder = (/** @type {() => void} */ readMessage) => {
      this.#readRing();
      readMessage();
      ++this.#readCount;
      this.#readRing();
    };
    this.#inbox = host.platform.openInbox(port, (message) => readInOrder(() => {
      if (message === null) timers.defer(() => host.scheduler.isAwake || host.peers.sleep());  // The ring may bring no work.
      else if (!reader.read(message)) this.#inRing = new NumberRing(/** @type {SharedArrayBuffer} */ (message));
    }), () => readInOrder(() => {
      if (!reader.readFallback()) host.platform.crash(new Error("a message from another worker cannot be read"));
    }));
  }

  get canPoll() { return this.#inbox.readWaiting !== null; }

  /** Posts the collected messages if the receiver has nothing to do, or if they have waited for long. */
  flushIfDue() {
    if (!this.channel.hasMessages || (++this.#waitedTurns < maxWaitedTurns && !this.#flags.isIdle)) return;
    this.#waitedTurns = 0;
    this.channel.flush();
  }

  /** Reads what has arrived. @param {boolean} hasBatches is false if only the ring has news */
  poll(hasBatches) {
    if (hasBatches) this.#inbox.readWaiting?.();
    this.#readRing();
  }

  /**
   * Closes the link to a worker that has died. What it had posted is still valid, and is read first. Otherwise, messages would be
   * lost, and asks that it had answered would run again.
   * @param {() => void} done
   */
  close(done) {
    this.#flags.markDead();
    this.#inbox.close(() => {
      this.#readRing();
      done();
    });
  }

  disconnect() {
    this.#inRing = null;
    this.#port.close();
  }

  #readRing() {
    this.#inRing?.read(this.#readCount, this.#handle);
    this.#host.ordering.resume();
  }

  /** @param {unknown} message a batch, the memory of a new ring, or null to wake the receiver @param {Transferable[]} transfer */
  #post(message, transfer = []) {
    const host = this.#host;
    // The batch is kept for the receiver's successor. A browser lets a terminated worker run on for a while, which must stay silent.
    if (this.#flags.hasDied || host.flags.hasDied) return false;
    this.#port.postMessage(message, transfer);
    ++this.#postedCount;
    this.#flags.markPosted(host.peers.index, true);
    return host.peers.hasPosted = true;
  }

  /** @param {number} type @param {number} agent @param {number} id @param {number} value */
  #writeNumber(type, agent, id, value) {
    const flags = this.#flags, {peers} = this.#host;
    if (!this.canPoll || flags.hasDied) return false;
    if (this.#outRing === null) this.#post((this.#outRing = new NumberRing()).memory);
    if (!this.#outRing.write(this.#postedCount, type, agent, id, value)) return false;
    flags.markPosted(peers.index, false);
    if (flags.takeSleep()) this.#post(null);
    return peers.hasPosted = true;
  }
}
