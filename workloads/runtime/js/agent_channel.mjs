// One direction of the connection between two threads. postMessage() costs microseconds whatever it carries, so frames are
// collected into batches. The first frame of each turn of the event loop leaves at once, so that the receiver can start while
// the sender goes on computing. The others leave together at the end of that turn, or earlier if agent_peers.mjs finds that
// the receiver needs them. A worker with a backlog batches all of them.
import {timers} from "./agent_timers.mjs";

/** A frame has five values: its type, an agent, a message's id, a value and extra data. */
export const Frame = {
  send: 1,  // The extra data are the objects that the message transfers, or null.
  ask: 2,  // The extra data are AskOptions, or null.
  answer: 3,
  failure: 4,  // An ask has failed. The value is an EncodedError.
  cancel: 5,  // The value is the reason, as an EncodedError.
  room: 6,  // The value is the number of messages that have left the agent's mailbox.
  control: 7,  // The value is an object with a `kind`, for everything that is rare.
  expired: 8,  // The receiver has found that an ask's deadline has passed.
  fallback: 9,  // The value is a frame that replaces the next batch if that can't be read.
  saved: 10,  // The value is an agent's state. If it's handling another thread's ask, the id is that ask's, and the extra data name its sender.
};

/**
 * @typedef {[type: number, agent: number, id: number, value: any, extra: any]} FrameValues
 * @typedef {(...frame: FrameValues) => void} FrameHandler
 * @typedef {(batch: unknown[], transfer: Transferable[]) => boolean | void} Post returns false if the receiver has died
 * @typedef {(type: number, agent: number, id: number, value: number) => boolean} WriteNumber delivers a frame without a batch, if it can
 * @typedef {Pick<Channel, "send" | "write" | "writeNow" | "control" | "transfer" | "freeRoom" | "flush" | "lastMessageId">} ChannelLike
 */

const frameLength = 5, maxBatchLength = 256 * frameLength;
const batchMarker = "swarmperf";  // A program that starts the workers itself may post its own messages, too.

/** @type {Channel[]} */
const usedChannels = [];
let hasBacklog = false, isEndOfTurnDeferred = false;

/** Calls `work`, and batches even the first frames that it writes. @param {() => void} work */
export function batchAllFrames(work) {
  hasBacklog = true;
  try {
    work();
  } finally {
    hasBacklog = false;
  }
}

/** Posts the messages that this thread's channels have collected. */
export function flushMessages() {
  for (const channel of usedChannels) if (channel.hasMessages) channel.flush();
}

/** Posts everything that this thread's channels have collected, and lets their next frames leave at once. */
export function flushChannels() {
  for (let channel; (channel = usedChannels.pop());) channel.endTurn();
}

function endTurn() {
  isEndOfTurnDeferred = false;
  flushChannels();
}

/** Returns the index of the worker that an agent lives on. The agent's number encodes it. @param {number} agent @param {number} workers */
export const workerIndexOf = (agent, workers) => (agent - 1) % workers;

/** Returns zeros that other threads can read without a message. In a page without shared memory, each thread gets a copy. @param {number} length */
export const sharedInts = (length) => new Int32Array(new (typeof SharedArrayBuffer === "function" ? SharedArrayBuffer : ArrayBuffer)(4 * length));

/** The receiving end of a Channel. */
export class BatchReader {
  #handle;
  /** @type {FrameValues | null} */
  #fallback = null;

  /** @param {FrameHandler} handle */
  constructor(handle) { this.#handle = handle; }

  /** Handles each frame of a batch. Returns false if `batch` is some other message. @param {any} batch */
  read(batch) {
    if (batch?.[0] !== batchMarker) return false;
    this.#fallback = null;
    for (let i = 1; i < batch.length; i += frameLength) {
      if (batch[i] === Frame.fallback) this.#fallback = batch[i + 3];
      else this.#handle(batch[i], batch[i + 1], batch[i + 2], batch[i + 3], batch[i + 4]);
    }
    return true;
  }

  /** Handles the replacement of a batch that can't be read. Returns false if its sender has named none. */
  readFallback() {
    const frame = this.#fallback;
    this.#fallback = null;
    if (frame !== null) this.#handle(...frame);
    return frame !== null;
  }
}

export class Channel {
  #post;
  #writeNumber;
  /** @type {any[]} */
  #batch = [batchMarker];
  /** @type {Transferable[]} */
  #transfer = [];
  /** The number of messages that have left each agent's mailbox since the last batch. @type {Map<number, number>} */
  #freed = new Map();
  #isUsed = false;
  #isCollecting = false;
  /** Whether the batch has a send or an ask. */
  hasMessages = false;
  lastMessageId = 0;

  /** @param {Post} post @param {WriteNumber | null} writeNumber */
  constructor(post, writeNumber = null) {
    this.#post = post;
    this.#writeNumber = writeNumber;
  }

  /** Discards all further frames, and returns the sent messages that haven't left. */
  close() {
    /** @type {{agent: number, position: number, value: unknown, transfer: Transferable[] | null}[]} */
    const unsent = [];
    const batch = this.#batch;
    for (let i = 1; i < batch.length; i += frameLength) {
      if (batch[i] === Frame.send) unsent.push({agent: batch[i + 1], position: batch[i + 2], value: batch[i + 3], transfer: batch[i + 4]});
    }
    [this.#batch, this.#transfer, this.#post] = [[batchMarker], [], () => {}];
    return unsent;
  }

  /** Queues a frame. The value must be a copy that nobody changes. @type {FrameHandler} */
  write(type, agent, id, value, extra) {
    this.#batch.push(type, agent, id, value, extra);
    if (type === Frame.send || type === Frame.ask) {
      if (id > this.lastMessageId) this.lastMessageId = id;
      this.hasMessages = true;
    }
    const waits = (this.#isCollecting || hasBacklog) && this.#batch.length < maxBatchLength;
    this.#isCollecting = true;
    this.#markUsed();
    if (!waits) this.flush();
  }

  /** Queues a frame that's in no hurry, and wakes nobody up for it. @param {{kind: string} & Record<string, unknown>} command */
  controlLater(command) {
    this.#batch.push(Frame.control, 0, 0, command, null);
    this.#markUsed();
  }

  /** @param {import("./agent_outbox.mjs").Room} room @param {number} id @param {unknown} value */
  send({agent}, id, value) {
    if (typeof value === "number" && this.#bypasses(Frame.send, agent, id, value)) this.lastMessageId = id;
    else this.write(Frame.send, agent, id, value, null);
  }

  /**
   * Posts a frame at once, after the queued ones. Throws if the value can't be copied. A value that's nested too deeply for the
   * receiver's stack would take its whole batch with it, so a frame that has a fallback travels alone.
   * @param {number} type @param {number} agent @param {number} id @param {unknown} value @param {FrameValues | null} fallback @param {unknown} extra
   */
  writeNow(type, agent, id, value, fallback, extra = null) {
    if (fallback !== null) this.writeNow(Frame.fallback, 0, 0, fallback, null);
    const start = this.#batch.length;
    this.#batch.push(type, agent, id, value, extra);
    try {
      this.flush();
    } catch (problem) {
      this.#batch.splice(start, frameLength);
      this.#markUsed();
      throw problem;
    }
  }

  /** @param {{kind: string} & Record<string, unknown>} command @param {object | null} fallback replaces the command if that can't be read */
  control(command, fallback = null) { this.writeNow(Frame.control, 0, 0, command, fallback && [Frame.control, 0, 0, fallback, null]); }

  /** Marks objects of the next frame to be moved instead of copied. @param {Transferable[]} objects */
  transfer(objects) { this.#transfer.push(...objects); }

  /** Lets the other thread know that one of its messages has left an agent's mailbox. @param {number} agent */
  freeRoom(agent) {
    this.#freed.set(agent, (this.#freed.get(agent) ?? 0) + 1);
    this.#markUsed();
  }

  flush() {
    if (this.#freed.size > 0) {
      for (const [agent, count] of this.#freed) if (!this.#bypasses(Frame.room, agent, 0, count)) this.#batch.push(Frame.room, agent, 0, count, null);
      this.#freed.clear();
    }
    this.hasMessages = false;
    if (this.#batch.length === 1 || this.#post(this.#batch, this.#transfer) === false) return;
    // postMessage() has copied the batch, so its array is used again. Unlike setting the length, pop() keeps the array's capacity.
    while (this.#batch.length > 1) this.#batch.pop();
    this.#transfer.length = 0;
  }

  endTurn() {
    this.#isUsed = this.#isCollecting = false;
    this.flush();
  }

  /** A frame may only bypass the batch if it overtakes nothing. @type {WriteNumber} */
  #bypasses(type, agent, id, value) { return this.#batch.length === 1 && this.#writeNumber !== null && this.#writeNumber(type, agent, id, value); }

  #markUsed() {
    if (this.#isUsed) return;
    this.#isUsed = true;
    usedChannels.push(this);
    if (!isEndOfTurnDeferred) timers.defer(endTurn);
    isEndOfTurnDeferred = true;
  }
}
