// A sender's account of what it has put into other threads' mailboxes: messages for each agent, and with a `memoryLimit`, bytes for
// each worker.
//
// A receiver reports freed room in its next batch, but news of that message's effects can arrive sooner, by another way. So it also
// keeps a count in shared memory, which the sender reads before it refuses a message.
import {sharedInts} from "./agent_channel.mjs";
import {LinkedQueue} from "./linked_queue.mjs";

/** All senders' backlogs for one worker take this share of its limit together. */
const backlogShare = 0.1;
/** Agents whose mailboxes are empty get more, so that a neighbour's backlog doesn't keep their messages waiting. */
const idleShare = 0.25;
/** An agent's send() can't wait, so it's only refused at this share. */
const sendShare = 0.5;
/** A message of this size always gets through to an empty mailbox, because stuck agents may be waiting for its effect. */
const smallMessageBytes = 2048;
/** This limit on shares and sizes keeps their sums within the 31 bits of a shared count. */
export const maxCountedBytes = 2 ** 29;

/** Returns the bytes that one thread may have in a worker's mailboxes before its messages wait. @param {number} memoryLimit @param {number} workers */
export const backlogBytesOf = (memoryLimit, workers) => Math.min(maxCountedBytes, backlogShare * memoryLimit / (workers + 1));

/** Returns the key under which a worker reports freed bytes. Agents' numbers, the other keys, are positive. @param {number} worker */
export const bytesKeyOf = (worker) => -1 - worker;

/** An amount that this thread has sent, and that the receiver hasn't given back yet. */
export class Usage {
  used = 0;
  /** The receiver's count of all that it has freed. It's null until the first message to another thread. @type {Int32Array | null} */
  counter = null;
  /** The total that has been subtracted from `used`, and the total that reports have named. */
  #subtracted = 0;
  #reported = 0;
  /** The sender's latest turn that added something, and the amount that it added. */
  #turn = 0;
  #addedInTurn = 0;

  /** @param {number} agent the key of the receiver's reports @param {number} worker its index @param {boolean} isRemote */
  constructor(agent, worker, isRemote) {
    this.agent = agent;
    this.worker = worker;
    this.isRemote = isRemote;
  }

  /** Whether nothing is in use, and no report is on its way. */
  get isSettled() { return this.used === 0 && this.#subtracted === this.#reported; }

  /** Call this before the message is written. @param {number} amount @param {import("./agent_channel.mjs").ChannelLike} channel */
  add(amount, channel) {
    this.used += amount;
    if (this.isRemote && this.counter === null) channel.shareCounter(this.agent, this.counter = sharedInts(1));
  }

  /** Keeps refresh() from freeing an amount during the turn that has added it. @param {number} amount @param {number} turn */
  pin(amount, turn) {
    this.#addedInTurn = (this.#turn === turn ? this.#addedInTurn : 0) + amount;
    this.#turn = turn;
  }

  /** @param {number} amount */
  onReport(amount) { this.#subtract((this.#reported = this.#reported + amount | 0) - this.#subtracted | 0); }

  /**
   * Reads the shared count. What the current turn has pinned stays in use, as it would for a neighbour on the same worker, so a loop of
   * send() gives the same results wherever its receiver runs.
   * @param {number} turn
   */
  refresh(turn) {
    if (this.counter === null) return;
    this.#subtract(Math.min(Atomics.load(this.counter, 0) - this.#subtracted | 0, this.used - (this.#turn === turn ? this.#addedInTurn : 0)));
  }

  /** Starts afresh, because the receiver's worker has died. */
  reset() {
    this.used = this.#subtracted = this.#reported = this.#addedInTurn = 0;
    this.counter = null;
  }

  /** @param {number} amount is negative if it's old news */
  #subtract(amount) {
    if (amount <= 0) return;
    this.used -= amount;
    this.#subtracted = this.#subtracted + amount | 0;
  }
}

/** This thread's part of one agent's mailbox. `used` counts messages. */
export class Room extends Usage {
  /** The messages and asks that wait with their sender. @type {LinkedQueue<import("./agent_request.mjs").Request> | null} */
  waiting = null;
  /** The number of those that will take room. */
  held = 0;
  /** The number of asks that have left, and aren't settled. */
  openAsks = 0;
  /** Caches the agent, if it lives on this thread. @type {import("./agent_runner.mjs").AgentRunner | null} */
  runner = null;

  get isEmpty() { return this.used === 0 && this.openAsks === 0; }
  get queue() { return this.waiting ??= new LinkedQueue(); }
}

/** This thread's part of a worker's memory. `used` counts the bytes of messages whose handlers haven't finished (agent_backlog.mjs). */
export class ByteWindow extends Usage {
  #backlogBytes;
  #idleBytes;
  #sendBytes;
  #idleSendBytes;
  /** The rooms whose first message waits for bytes, oldest first. @type {Set<Room>} */
  #blockedIdle = new Set();
  /** @type {Set<Room>} */
  #blockedBusy = new Set();

  /** @param {number} worker @param {boolean} isRemote @param {number} memoryLimit @param {number} workers */
  constructor(worker, isRemote, memoryLimit, workers) {
    super(bytesKeyOf(worker), worker, isRemote);
    this.#backlogBytes = backlogBytesOf(memoryLimit, workers);
    this.#idleBytes = Math.min(maxCountedBytes, idleShare * memoryLimit / (workers + 1));
    this.#idleSendBytes = Math.min(maxCountedBytes, sendShare * memoryLimit);
    this.#sendBytes = this.#idleSendBytes / workers;
  }

  /**
   * Returns whether a message may leave now. It may overshoot, or smaller messages could keep a large one waiting for ever.
   * @param {Room} room @param {number} bytes @param {boolean} cannotWait
   */
  admits(room, bytes, cannotWait) {
    if (!room.isEmpty) return this.used < (cannotWait ? this.#sendBytes : this.#backlogBytes);
    return bytes <= smallMessageBytes || this.used < (cannotWait ? this.#idleSendBytes : this.#idleBytes);
  }

  /** @param {Room} room */
  block(room) { (room.isEmpty ? this.#blockedIdle : this.#blockedBusy).add(room); }

  /** Returns a blocked room whose first message may now leave, or null. */
  takeUnblocked() {
    const isIdleNext = this.#blockedIdle.size > 0, rooms = isIdleNext ? this.#blockedIdle : this.#blockedBusy;
    if (rooms.size === 0 || this.used >= (isIdleNext ? this.#idleBytes : this.#backlogBytes)) return null;
    const [room] = rooms;
    rooms.delete(room);
    return room;
  }
}
