// A message on the worker that has received it. The start of an agent is represented as a message, too, because the agent's
// factory can ask other agents and kill its worker, just as a handler can.
import {timers} from "./agent_timers.mjs";

/**
 * @typedef {object} AskOptions
 * @property {number} deadline on the clock of agent_timers.mjs
 * @property {Int32Array | null} cancelled a flag in shared memory, which the sender sets when its signal aborts
 * @property {number} asker the agent whose handler waits for the answer, or 0
 * @property {number} depth the length of the chain of asks that ends with this one
 * @property {boolean} isRepeated whether the ask was unanswered when the receiver's worker died
 * @property {boolean} isParked whether this is only a preview for an ask that still waits with its sender
 * @property {number} bytes its estimated size, or 0 if that isn't counted
 */

/** @type {AskOptions} */
export const plainAsk = {deadline: Infinity, cancelled: null, asker: 0, depth: 0, isRepeated: false, isParked: false, bytes: 0};

/** A thread that sends messages to this one, or this thread itself. */
export class Peer {
  /** Its asks that haven't been settled, by id. @type {Map<number, Message>} */
  asks = new Map();
  /** The id of its newest message that has arrived here. */
  lastReceivedId = 0;
  /** The number of its sent messages that have arrived here. */
  receivedCount = 0;
  /** This thread's messages to it, up to this id, can no longer be overtaken (agent_ordering.mjs). */
  lastConfirmedId = 0;
  /** @type {import("./agent_backlog.mjs").Debt} */
  debt = {owedBytes: 0, finishedBytes: 0};

  /**
   * @param {string} name is unique, also among restarts of a worker and runs of the program
   * @param {import("./agent_channel.mjs").ChannelLike} channel
   */
  constructor(name, channel) {
    this.name = name;
    this.channel = channel;
  }
}

export class Message {
  /**
   * @param {Peer} sender @param {number} agent @param {number} id is 0 for a start, and -1 for a start after the worker's death
   * @param {any} value @param {AskOptions | null} ask
   */
  constructor(sender, agent, id, value, ask) {
    /** @type {Message | null} */
    this.previous = null;
    /** @type {Message | null} */
    this.next = null;
    /** The queue in which the message waits, until it begins. @type {import("./linked_queue.mjs").LinkedQueue<Message> | null} */
    this.queue = null;
    this.sender = sender;
    this.agent = agent;
    this.id = id;
    this.value = value;
    this.ask = ask;
    /** The room that a neighbour's sent message takes up. @type {import("./agent_room.mjs").Room | null} */
    this.room = null;
    /** With a `memoryLimit`, these are the message's size, and the account that has it until the handler has finished. */
    this.bytes = 0;
    /** @type {import("./agent_backlog.mjs").Debt | null} */
    this.debt = null;
    /** Whether the message has been answered, cancelled or dropped. Its handler may still be running. */
    this.isSettled = false;
    /** The handler's own asks, and its messages that wait for room. @type {Set<import("./agent_request.mjs").Request> | null} */
    this.awaited = null;
    /**
     * The controller is created on demand, because that takes longer than handling a light message.
     * @type {{controller: AbortController | null, isAborted: boolean, reason: unknown} | null}
     */
    this.cancellation = null;
  }

  get isStart() { return this.id <= 0; }

  /** Identifies the message on all threads, also if it's repeated. */
  get key() { return this.isStart ? `start-${this.agent}` : `${this.sender.name}-${this.id}`; }

  get signal() {
    const state = this.cancellation ??= {controller: null, isAborted: false, reason: undefined};
    state.controller ??= new AbortController();
    if (state.isAborted) state.controller.abort(state.reason);
    return state.controller.signal;
  }

  /** @param {unknown} reason */
  abort(reason) {
    if (this.cancellation?.isAborted) return;
    this.cancellation = {controller: this.cancellation?.controller ?? null, isAborted: true, reason};
    this.cancellation.controller?.abort(reason);
  }

  /** Returns why the sender has given up, which can be known before its cancellation arrives, or null. */
  expiry() {
    const {ask} = this;
    if (ask === null) return null;
    if (ask.cancelled !== null && Atomics.load(ask.cancelled, 0) !== 0) return new DOMException("the ask was cancelled", "AbortError");
    return ask.deadline !== Infinity && timers.now() >= ask.deadline ? new DOMException("the ask has timed out", "TimeoutError") : null;
  }
}
