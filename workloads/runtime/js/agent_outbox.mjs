// The sending side of a thread: send(), sendWhenRoom() and ask(), for the main thread and for the agents of a worker alike.
//
// Threads may have no memory in common, so each one counts its own messages in every mailbox, and the receiver reports when they
// have left it. A copy of each ask is kept until it's answered, so that it can be repeated if the receiver's worker dies.
import {Frame, defer, sharedCounter, workerIndexOf} from "./agent_channel.mjs";
import {decodeError, encodeError, namedError, unknownAgentError} from "./agent_errors.mjs";
import {assertOptions} from "./arrays.mjs";
import {LinkedQueue} from "./linked_queue.mjs";
import {copyOf} from "./message_copy.mjs";

/**
 * @typedef {import("./agent_channel.mjs").ChannelLike} ChannelLike
 * @typedef {import("./agent_message.mjs").Message} Message
 * @typedef {{timeout?: number, signal?: AbortSignal, transfer?: Transferable[]}} Options
 * @typedef {{requests: Set<Request>, flag: Int32Array | null, listener: () => void}} Subscription the requests that share a signal
 */

export const maxTimerMs = 2 ** 31 - 1;  // A longer timer would fire immediately.
const defaultCapacity = 1024;
const minRoomsToSweep = 1024;

/** @param {Options} options @param {string[]} known */
function validate(options, known) {
  assertOptions(options, known, "options");
  const {timeout = Infinity, signal, transfer = []} = options;
  if (!(timeout > 0)) throw new RangeError(`timeout: ${timeout}; want milliseconds`);
  if (!Array.isArray(transfer)) throw new TypeError("transfer: want an array of the buffers to move, such as [values.buffer]");
  if (signal !== undefined && typeof signal?.addEventListener !== "function") throw new TypeError("signal: want an AbortSignal");
  if (signal?.aborted) throw signal.reason;
}

/** Returns a copy of a message, and the transferred objects within that copy. @param {unknown} value @param {Transferable[]} [transfer] */
const snapshot = (value, transfer) => (transfer ? structuredClone({value, transfer}, {transfer}) : {value: copyOf(value), transfer: null});

/** An ask that waits for its answer, or a message that waits for room. */
export class Request {
  previous = null;
  next = null;
  /** @type {LinkedQueue<Request> | null} */
  queue = null;
  /** @type {Transferable[] | null} */
  transfer = null;
  /** @type {AbortSignal | null} */
  signal = null;
  /** @type {any} */
  timer = null;
  deadline = Infinity;
  /** @type {(value: unknown) => void} */
  resolve = null;
  /** @type {(reason: unknown) => void} */
  reject = null;

  /**
   * @param {boolean} isAsk @param {number} id @param {number} agent @param {unknown} value
   * @param {Message | null} parent the message that the sending agent is handling
   */
  constructor(isAsk, id, agent, value, parent) {
    this.isAsk = isAsk;
    this.id = id;
    this.agent = agent;
    this.value = value;
    this.parent = parent;
  }
}

/** This thread's part of one agent's mailbox. */
export class Room {
  used = 0;
  /** The messages that wait for room, once there have been any. @type {LinkedQueue<Request> | null} */
  waiting = null;
  /** Caches the agent, if it lives on this thread. @type {import("./agent_runner.mjs").AgentRunner | null} */
  runner = null;

  /** @param {number} agent @param {number} worker the index of its worker */
  constructor(agent, worker) {
    this.agent = agent;
    this.worker = worker;
  }
}

export class Outbox {
  #channels;
  #capacity;
  #limitsAsks;
  #onEmpty;
  /** @type {Map<number, Room>} */
  #rooms = new Map();
  #roomsToSweep = minRoomsToSweep;
  /** @type {Map<AbortSignal, Subscription>} */
  #subscriptions = new Map();
  /** @type {Map<number, Request>} */
  requests = new Map();
  nextId = 1;

  /**
   * @param {ChannelLike[]} channels one for each worker; the caller replaces the channel of a worker that has died
   * @param {number | null} capacity is null for the default, which doesn't limit asks
   * @param {() => void} onEmpty is called when the last request has been settled
   */
  constructor(channels, capacity, onEmpty = () => {}) {
    this.#channels = channels;
    this.#capacity = capacity ?? defaultCapacity;
    this.#limitsAsks = capacity !== null;
    this.#onEmpty = onEmpty;
  }

  /** Whether every ask has been settled, and every message has left its mailbox. */
  get isIdle() { return this.requests.size === 0 && [...this.#rooms.values()].every(({used}) => used === 0); }

  /** @param {number} agent */
  channelOf(agent) { return this.#channels[workerIndexOf(agent, this.#channels.length)]; }

  /** @param {number} agent @param {unknown} value @param {Options} [options] */
  send(agent, value, options) {
    if (options !== undefined) return this.#sendWithOptions(agent, value, options);
    const room = this.#roomOf(agent);
    if (room.used >= this.#capacity) return false;
    this.#post(room, copyOf(value), null);
    return true;
  }

  /** @param {number} agent @param {unknown} value @param {Options} options */
  #sendWithOptions(agent, value, options) {
    validate(options, ["transfer"]);
    const room = this.#roomOf(agent);
    if (room.used >= this.#capacity) return false;
    const copy = snapshot(value, options.transfer);
    this.#post(room, copy.value, copy.transfer);
    return true;
  }

  /** @param {number} agent @param {unknown} value @param {Options} options @param {Message | null} parent @returns {Promise<void>} */
  sendWhenRoom(agent, value, options = {}, parent = null) {
    return new Promise((resolve, reject) => {
      validate(options, ["timeout", "signal", "transfer"]);
      const copy = snapshot(value, options.transfer), room = this.#roomOf(agent);
      if (room.used < this.#capacity) return resolve(this.#post(room, copy.value, copy.transfer));
      const request = new Request(false, this.nextId++, agent, copy.value, parent);
      request.transfer = copy.transfer;
      (room.waiting ??= new LinkedQueue()).push(request);
      this.#track(request, options, resolve, reject);
    });
  }

  /** @param {number} agent @param {unknown} value @param {Options} [options] @param {Message | null} parent @returns {Promise<any>} */
  ask(agent, value, options, parent = null) {
    return new Promise((resolve, reject) => {
      if (options !== undefined) validate(options, ["timeout", "signal"]);
      if (this.#roomOf(agent).used >= this.#capacity && this.#limitsAsks) {
        const error = namedError("MailboxFullError", `the mailbox of agent ${agent} is full; wait for earlier answers, or raise mailboxCapacity (${this.#capacity})`);
        return defer(() => reject(error));  // Otherwise, a loop that retries at once would keep the mailbox from ever emptying.
      }
      const request = new Request(true, this.nextId++, agent, copyOf(value), parent);
      this.#track(request, options, resolve, reject);
      this.#postAsk(request, false);
      if (this.requests.size === 1) this.channelOf(agent).flush();  // A lone ask has nothing to be batched with.
    });
  }

  /** Handles a frame of the type `answer`, `failure` or `room`. @param {number} type @param {number} agent @param {number} id @param {any} value */
  receive(type, agent, id, value) {
    if (type === Frame.room) return this.freeRoom(this.#rooms.get(agent), value);
    const request = this.requests.get(id);
    if (request === undefined) return;  // It has timed out or been cancelled.
    this.#untrack(request);
    if (type === Frame.answer) request.resolve(value);
    else request.reject(decodeError(value));
  }

  /** @param {Room} room @param {number} count */
  freeRoom(room, count) {
    room.used -= count;
    if (room.waiting !== null) this.#fill(room);
  }

  /** @param {Room} room */
  #fill(room) {
    while (room.waiting.first !== null && room.used < this.#capacity) {
      const request = room.waiting.first;
      this.#untrack(request);
      this.#post(room, request.value, request.transfer);
      request.resolve(undefined);
    }
  }

  /** Rejects the selected requests, without notifying their receivers. @param {(request: Request) => boolean} isSelected @param {Error} reason */
  reject(isSelected, reason) {
    for (const request of [...this.requests.values()].filter(isSelected)) {
      this.#untrack(request);
      request.reject(reason);
    }
  }

  /** Repeats the unanswered asks to a worker that has been restarted, and whose mailboxes are therefore empty. @param {number} index */
  repeatAsks(index) {
    const rooms = [...this.#rooms.values()].filter(({worker}) => worker === index);
    for (const room of rooms) room.used = 0;
    for (const request of this.requests.values()) {
      if (request.isAsk && workerIndexOf(request.agent, this.#channels.length) === index) this.#postAsk(request, true);
    }
    for (const room of rooms) this.freeRoom(room, 0);
  }

  /** @param {number} agent */
  #roomOf(agent) { return this.#rooms.get(agent) ?? this.#addRoom(agent); }

  /** @param {number} agent */
  #addRoom(agent) {
    if (!(Number.isSafeInteger(agent) && agent >= 1)) throw unknownAgentError(agent);
    // A worker isn't notified when an agent elsewhere is retired, so unused entries are removed from time to time.
    if (this.#rooms.size >= this.#roomsToSweep) {
      for (const [other, {used, waiting}] of this.#rooms) if (used === 0 && !waiting?.first) this.#rooms.delete(other);
      this.#roomsToSweep = minRoomsToSweep + 2 * this.#rooms.size;
    }
    const room = new Room(agent, workerIndexOf(agent, this.#channels.length));
    this.#rooms.set(agent, room);
    return room;
  }

  /** @param {Room} room @param {unknown} copy @param {Transferable[] | null} transfer */
  #post(room, copy, transfer) {
    const channel = this.#channels[room.worker];
    ++room.used;
    if (transfer !== null) channel.transfer(transfer);
    channel.send(room, this.nextId++, copy);
  }

  /** @param {Request} request @param {boolean} isRepeated */
  #postAsk({agent, id, value, deadline, signal, parent}, isRepeated) {
    if (this.#limitsAsks) ++this.#roomOf(agent).used;
    const isPlain = deadline === Infinity && signal === null && parent === null && !isRepeated;
    this.channelOf(agent).write(Frame.ask, agent, id, value, isPlain ? null : {
      deadline, cancelled: this.#subscriptions.get(signal)?.flag ?? null, asker: parent?.agent ?? 0, depth: (parent?.ask?.depth ?? 0) + 1, isRepeated,
    });
  }

  /** @param {Request} request @param {Options | undefined} options @param {Request["resolve"]} resolve @param {Request["reject"]} reject */
  #track(request, options, resolve, reject) {
    request.resolve = resolve;
    request.reject = reject;
    this.requests.set(request.id, request);
    if (request.parent !== null) (request.parent.awaited ??= new Set()).add(request);
    if (options?.signal !== undefined) this.#subscribe(request, options.signal);
    if (options?.timeout <= maxTimerMs) this.#setDeadline(request, Number(options.timeout));
  }

  /** @param {Request} request */
  #untrack(request) {
    this.requests.delete(request.id);
    request.queue?.remove(request);
    request.parent?.awaited.delete(request);
    if (request.timer !== null) clearTimeout(request.timer);
    if (request.signal !== null) this.#unsubscribe(request);
    if (this.requests.size === 0) this.#onEmpty();
  }

  /** The receiver checks the deadline itself, because it may be too busy to read a cancellation. @param {Request} request @param {number} timeout */
  #setDeadline(request, timeout) {
    request.deadline = Date.now() + timeout;
    const expire = () => {
      // A timer can fire a millisecond early, when the receiver would still begin the message.
      const earlyMs = request.deadline - Date.now();
      if (earlyMs > 0 && earlyMs <= 2) request.timer = setTimeout(cancel, earlyMs + 1);
      else cancel();
    };
    const cancel = () => this.#cancel(request, namedError("TimeoutError", `no ${request.isAsk ? "answer" : "room in the mailbox"} within ${timeout} ms`));
    request.timer = setTimeout(expire, timeout);
  }

  /** Requests share one listener, because Node warns about a signal with more than ten. @param {Request} request @param {AbortSignal} signal */
  #subscribe(request, signal) {
    if (!this.#subscriptions.has(signal)) {
      const requests = new Set(), flag = sharedCounter();
      const listener = () => {
        if (flag !== null) Atomics.store(flag, 0, 1);
        // Messages that wait for room go first, or they would get the room of the cancelled asks.
        for (const each of [...requests].sort((a, b) => a.isAsk - b.isAsk)) this.#cancel(each, signal.reason);
      };
      signal.addEventListener("abort", listener);
      this.#subscriptions.set(signal, {requests, flag, listener});
    }
    request.signal = signal;
    this.#subscriptions.get(signal).requests.add(request);
  }

  /** @param {Request} request */
  #unsubscribe(request) {
    const {requests, listener} = this.#subscriptions.get(request.signal);
    requests.delete(request);
    if (requests.size > 0) return;
    request.signal.removeEventListener("abort", listener);
    this.#subscriptions.delete(request.signal);
  }

  /** @param {Request} request @param {unknown} reason */
  #cancel(request, reason) {
    if (!this.requests.has(request.id)) return;
    this.#untrack(request);
    request.reject(reason);
    if (request.isAsk) this.channelOf(request.agent).writeNow(Frame.cancel, request.agent, request.id, encodeError(reason), null);
  }
}
