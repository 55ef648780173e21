// One direction of the connection between two threads. postMessage() costs microseconds whatever it carries, so frames are
// collected into batches. The first frame of each turn of the event loop leaves at once, so that the receiver can start while
// the sender goes on computing. The others leave together at the end of that turn. A worker with a backlog batches all of them.

/** A frame has five values: its type, an agent, a message's id, a value and extra data. */
export const Frame = {
  send: 1,
  ask: 2,  // The extra data are AskOptions, or null.
  answer: 3,
  failure: 4,  // An ask has failed. The value is an EncodedError.
  cancel: 5,  // The value is the reason, as an EncodedError.
  room: 6,  // The value is the number of messages that have left the agent's mailbox.
  control: 7,  // The value is an object with a `kind`, for everything that is rare.
};

/**
 * @typedef {(type: number, agent: number, id: number, value: any, extra: any) => void} FrameHandler
 * @typedef {Pick<Channel, "send" | "write" | "writeNow" | "control" | "transfer" | "freeRoom" | "flush" | "close" | "lastMessageId">} ChannelLike
 */

const frameLength = 5, maxBatchLength = 256 * frameLength;
const batchMarker = "swarmperf";  // A program that starts the workers itself may post its own messages, too.

/** Returns a replacement for setImmediate(), which browsers lack. Their setTimeout() would wait for 4 ms. */
function messageLoop() {
  const {port1, port2} = new MessageChannel();
  /** @type {(() => void)[]} */
  const callbacks = [];
  port1.onmessage = () => callbacks.shift()();
  return (/** @type {() => void} */ callback) => {
    callbacks.push(callback);
    port2.postMessage(null);
  };
}

/** Calls a function after the event loop has had a turn. @type {(callback: () => void) => void} */
export const defer = globalThis.setImmediate ?? messageLoop();

/** @type {Channel[]} */
const usedChannels = [];
let hasBacklog = false;

/** Calls `work`, and batches even the first frames that it writes. @param {() => void} work */
export function batchAllFrames(work) {
  hasBacklog = true;
  try {
    work();
  } finally {
    hasBacklog = false;
  }
}

/** Posts the frames that this thread's channels have collected. */
export function flushChannels() {
  while (usedChannels.length > 0) usedChannels.pop().endTurn();
}

/** Passes each frame of a batch to `handle`. Returns false if `batch` is some other message. @param {any} batch @param {FrameHandler} handle */
export function readBatch(batch, handle) {
  if (batch?.[0] !== batchMarker) return false;
  for (let i = 1; i < batch.length; i += frameLength) handle(batch[i], batch[i + 1], batch[i + 2], batch[i + 3], batch[i + 4]);
  return true;
}

/** Returns the index of the worker that an agent lives on. The agent's number encodes it. @param {number} agent @param {number} workers */
export const workerIndexOf = (agent, workers) => (agent - 1) % workers;

/** Returns a counter that other threads can read without a message, or null in a page that has no shared memory. */
export const sharedCounter = () => (typeof SharedArrayBuffer === "function" ? new Int32Array(new SharedArrayBuffer(4)) : null);

export class Channel {
  /** @type {((batch: unknown[], transfer: Transferable[]) => void) | null} */
  #post = null;
  /** @type {unknown[]} */
  #batch = [batchMarker];
  /** @type {Transferable[]} */
  #transfer = [];
  /** The number of messages that have left each agent's mailbox since the last batch. @type {Map<number, number>} */
  #freed = new Map();
  #isUsed = false;
  #isCollecting = false;
  lastMessageId = 0;

  /** Frames are kept until this is called. @param {(batch: unknown[], transfer: Transferable[]) => void} post */
  connect(post) {
    this.#post = post;
    this.flush();
  }

  /** Discards all further frames. */
  close() { this.#post = () => {}; }

  /** Queues a frame. The value must be a copy that nobody changes. @type {FrameHandler} */
  write(type, agent, id, value, extra) {
    this.#batch.push(type, agent, id, value, extra);
    if (type === Frame.send || type === Frame.ask) this.lastMessageId = id;
    const waits = (this.#isCollecting || hasBacklog) && this.#batch.length < maxBatchLength;
    this.#isCollecting = true;
    this.#markUsed();
    if (!waits) this.flush();
  }

  /** @param {import("./agent_outbox.mjs").Room} room @param {number} id @param {unknown} value */
  send(room, id, value) { this.write(Frame.send, room.agent, id, value, null); }

  /** Posts a frame at once, after the queued ones. Throws if the value can't be copied. @type {FrameHandler} */
  writeNow(type, agent, id, value, extra) {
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

  /** @param {{kind: string} & Record<string, unknown>} command */
  control(command) { this.writeNow(Frame.control, 0, 0, command, null); }

  /** Marks objects of the next frame to be moved instead of copied. @param {Transferable[]} objects */
  transfer(objects) { this.#transfer.push(...objects); }

  /** Lets the other thread know that one of its messages has left an agent's mailbox. @param {number} agent */
  freeRoom(agent) {
    this.#freed.set(agent, (this.#freed.get(agent) ?? 0) + 1);
    this.#markUsed();
  }

  flush() {
    if (this.#post === null) return;
    if (this.#freed.size > 0) {
      for (const [agent, count] of this.#freed) this.#batch.push(Frame.room, agent, 0, count, null);
      this.#freed.clear();
    }
    if (this.#batch.length === 1) return;
    this.#post(this.#batch, this.#transfer);
    this.#batch = [batchMarker];
    this.#transfer.length = 0;
  }

  endTurn() {
    this.#isUsed = this.#isCollecting = false;
    this.flush();
  }

  #markUsed() {
    if (this.#isUsed) return;
    this.#isUsed = true;
    if (usedChannels.push(this) === 1) defer(flushChannels);
  }
}
