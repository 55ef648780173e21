// One direction of the connection between two threads. postMessage() costs microseconds whatever it carries, so frames are
// collected into batches. The first frame of each turn of the event loop leaves at once, so that the receiver can start while
// the sender goes on computing. The others leave together at the end of that turn, or earlier if agent_peers.mjs finds that
// the receiver needs them. A worker with a backlog batches all of them.
import {timers} from "./agent_timers.mjs";
import {PackedTree, packTree, unpackTree} from "./message_tree.mjs";
import {hasRestoredBuffers, mayHaveViews, prepareViews, restoreBuffers} from "./message_views.mjs";

/** A frame has five values: its type, an agent, a message's id, a value and extra data. */
export const Frame = {
  send: 1,  // The extra data are the message's bytes, or null if they aren't counted.
  ask: 2,  // The extra data are AskOptions, or as for `send`.
  answer: 3,
  failure: 4,  // An ask has failed. The value is an EncodedError.
  cancel: 5,  // The value is the reason, as an EncodedError.
  room: 6,  // The value is the number of messages that have left the agent's mailbox, or a worker's freed bytes (agent_room.mjs).
  control: 7,  // The value is an object with a `kind`, for everything that is rare.
  expired: 8,  // The receiver has found that an ask's deadline has passed.
  fallback: 9,  // The value is a frame that replaces the next batch if that can't be read.
  saved: 10,  // The value is an agent's state. If it's handling another thread's ask, the id is that ask's, and the extra data name its sender.
  counter: 11,  // The value is the memory in which the receiver counts what it frees, or null once that's no longer needed.
  buffers: 12,  // The value lists the batch's views that were Buffers.
  tree: 13,  // The value is that of the next frame, as packTree() returns it.
};

/**
 * @typedef {[type: number, agent: number, id: number, value: any, extra: any]} FrameValues
 * @typedef {(...frame: FrameValues) => void} FrameHandler
 * @typedef {(batch: unknown[], transfer: Transferable[]) => boolean | void} Post returns false if the receiver has died
 * @typedef {(type: number, agent: number, id: number, value: number) => boolean} WriteNumber delivers a frame without a batch, if it can
 * @typedef {Pick<Channel, "send" | "write" | "writeNow" | "control" | "shareCounter" | "free" | "flush" | "lastMessageId" | "postedCount">} ChannelLike
 * @typedef {{key: number, memory: Int32Array, unreported: number}} FreedCount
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
      else if (batch[i] === Frame.buffers) restoreBuffers(batch[i + 3]);
      else if (batch[i] === Frame.tree) batch[i + frameLength + 3] = unpackTree(batch[i + 3]);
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
  /** The objects that each sent message of the batch moves, by its id. @type {Map<number, Transferable[]>} */
  #transferOf = new Map();
  /** The counts of the room that the other thread's messages have given back. @type {Map<number, FreedCount>} */
  #counts = new Map();
  /** Those that have changed since the last batch. @type {FreedCount[]} */
  #changedCounts = [];
  #isUsed = false;
  #isCollecting = false;
  /** Whether the batch has a send or an ask. */
  hasMessages = false;
  lastMessageId = 0;
  /** The number of calls of send(). */
  postedCount = 0;

  /** @param {Post} post @param {WriteNumber | null} writeNumber */
  constructor(post, writeNumber = null) {
    this.#post = post;
    this.#writeNumber = writeNumber;
  }

  /** Discards all further frames, and returns the sent messages that haven't left. */
  close() {
    /** @type {{agent: number, position: number, value: unknown, transfer: Transferable[] | null, bytes: number}[]} */
    const unsent = [];
    const batch = this.#batch;
    for (let i = 1; i < batch.length; i += frameLength) {
      const [type, agent, position, plainValue, bytes] = batch.slice(i, i + frameLength);
      const value = batch[i - frameLength] === Frame.tree ? batch[i - frameLength + 3] : plainValue;
      if (type === Frame.send) unsent.push({agent, position, value, transfer: this.#transferOf.get(position) ?? null, bytes: bytes ?? 0});
    }
    [this.#batch, this.#transfer, this.#post] = [[batchMarker], [], () => {}];
    return unsent;
  }

  /** Queues a frame. The value must be a copy that nobody changes, or a PackedTree. @type {FrameHandler} */
  write(type, agent, id, value, extra) {
    this.#push(type, agent, id, value, extra);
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

  /** @param {import("./agent_room.mjs").Room} room @param {number} id @param {unknown} value @param {Transferable[] | null} transfer @param {number} bytes */
  send({agent}, id, value, transfer, bytes) {
    ++this.postedCount;
    if (transfer !== null) {
      this.transfer(transfer);
      this.#transferOf.set(id, transfer);
    } else if (typeof value === "number" && this.#bypasses(Frame.send, agent, id, value)) {
      return void (this.lastMessageId = id);
    }
    this.write(Frame.send, agent, id, value, bytes || null);
  }

  /** Gives the other thread the memory in which it counts freed room, or takes that back. @param {number} key @param {Int32Array | null} memory */
  shareCounter(key, memory) {
    this.#batch.push(Frame.counter, key, 0, memory, null);
    this.#markUsed();
  }

  /** Handles the other thread's call of shareCounter(). @param {number} key @param {Int32Array | null} memory */
  onCounter(key, memory) {
    if (memory === null) this.#counts.delete(key);
    else this.#counts.set(key, {key, memory, unreported: 0});
  }

  /**
   * Posts a frame at once, after the queued ones. Throws if the value can't be copied. A value that's nested too deeply for the
   * receiver's stack would take its whole batch with it, so a frame that has a fallback travels alone.
   * @param {number} type @param {number} agent @param {number} id @param {unknown} value @param {FrameValues | null} fallback @param {unknown} extra
   */
  writeNow(type, agent, id, value, fallback, extra = null) {
    const tree = fallback === null ? null : packTree(value);  // A packed tree is never too deep.
    if (fallback !== null && tree === null) this.writeNow(Frame.fallback, 0, 0, fallback, null);
    const start = this.#batch.length;
    this.#push(type, agent, id, tree ?? value, extra);
    try {
      this.flush(hasRestoredBuffers || (tree === null && mayHaveViews(value)));
    } catch (problem) {
      this.#batch.splice(start, (tree === null ? 1 : 2) * frameLength);
      this.#markUsed();
      throw problem;
    }
  }

  /** @param {{kind: string} & Record<string, unknown>} command @param {object | null} fallback replaces the command if that can't be read */
  control(command, fallback = null) { this.writeNow(Frame.control, 0, 0, command, fallback && [Frame.control, 0, 0, fallback, null]); }

  /** Marks objects of the next frame to be moved instead of copied. @param {Transferable[]} objects */
  transfer(objects) { this.#transfer.push(...objects); }

  /** Gives room back to the other thread: a place in an agent's mailbox, or bytes. @param {number} key @param {number} amount */
  free(key, amount) {
    const count = /** @type {FreedCount} */ (this.#counts.get(key));
    count.memory[0] += amount;
    if (count.unreported === 0) this.#changedCounts.push(count);
    count.unreported += amount;
    this.#markUsed();
  }

  /** @param {boolean} preparesViews whether the batch may have a slice or a Buffer */
  flush(preparesViews = hasRestoredBuffers) {
    for (let count; (count = this.#changedCounts.pop()); count.unreported = 0) {
      if (!this.#bypasses(Frame.room, count.key, 0, count.unreported)) this.#batch.push(Frame.room, count.key, 0, count.unreported, null);
    }
    this.hasMessages = false;
    if (this.#batch.length === 1 || this.#post(preparesViews ? this.#preparedBatch() : this.#batch, this.#transfer) === false) return;
    // postMessage() has copied the batch, so its array is used again. Unlike setting the length, pop() keeps the array's capacity.
    while (this.#batch.length > 1) this.#batch.pop();
    if (this.#transfer.length > 0) [this.#transfer, this.#transferOf] = [[], new Map()];
  }

  /** @type {FrameHandler} */
  #push(type, agent, id, value, extra) {
    if (value instanceof PackedTree) this.#batch.push(Frame.tree, 0, 0, value, null, type, agent, id, null, extra);
    else this.#batch.push(type, agent, id, value, extra);
  }

  #preparedBatch() {
    const prepared = prepareViews(this.#batch, this.#transfer);
    return prepared === null ? this.#batch : [batchMarker, Frame.buffers, 0, 0, prepared.buffers, null, ...prepared.value.slice(1)];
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
