// A sender's record of an ask that waits for its answer, or of a message that waits for room (agent_outbox.mjs).

const ignore = () => {};

export class Request {
  /** @type {Request | null} */
  previous = null;
  /** @type {Request | null} */
  next = null;
  /** @type {import("./linked_queue.mjs").LinkedQueue<Request> | null} */
  queue = null;
  /** @type {Transferable[] | null} */
  transfer = null;
  /** @type {AbortSignal | null} */
  signal = null;
  /** @type {(() => void) | null} */
  stopTimer = null;
  timeout = Infinity;
  deadline = Infinity;
  /** The estimated size, or 0 without a `memoryLimit`. */
  bytes = 0;
  /** Whether the receiver has a preview for this ask, which waits with its sender. */
  hasPreview = false;
  /** Whether a worker has died with this ask. */
  isRepeated = false;
  /** Whether this is a message for which send() has returned true, so that no caller would hear of its loss. */
  isAccepted = false;
  /** @type {(value: unknown) => void} */
  resolve = ignore;
  /** @type {(reason: unknown) => void} */
  reject = ignore;

  /**
   * @param {boolean} isAsk @param {number} id @param {import("./agent_room.mjs").Room} room @param {unknown} value
   * @param {number} sender the sending agent, or 0 @param {import("./agent_message.mjs").Message | null} parent the message that it's handling
   */
  constructor(isAsk, id, room, value, sender, parent) {
    this.isAsk = isAsk;
    this.id = id;
    /** Orders the request among the ids of the messages that have been posted. It changes when an ask that has waited leaves. */
    this.position = id;
    this.room = room;
    this.agent = room.agent;
    this.value = value;
    this.sender = sender;
    this.parent = parent;
  }
}
