// The sending side of a thread: send(), sendWhenRoom() and ask(), for the main thread and for the agents of a worker alike.
//
// Threads may have no memory in common, so each one counts its own messages in every mailbox, and the receiver reports when they
// have left it. A copy of each ask is kept until it's answered, so that it can be repeated if the receiver's worker dies.
import {Frame, sharedInts, workerIndexOf} from "./agent_channel.mjs";
import {decodeError, encodeError, namedError, unknownAgentError} from "./agent_errors.mjs";
import {maxTimerMs, startTimeout, timers} from "./agent_timers.mjs";
import {assertOptions} from "./arrays.mjs";
import {LinkedQueue} from "./linked_queue.mjs";
import {copyOf} from "./message_copy.mjs";

/**
 * @typedef {import("./agent_channel.mjs").ChannelLike} ChannelLike
 * @typedef {import("./agent_message.mjs").Message} Message
 * @typedef {{timeout?: number, signal?: AbortSignal, transfer?: Transferable[]}} Options
 * @typedef {{requests: Set<Request>, flag: Int32Array, listener: () => void}} Subscription the requests that share a signal
 */

const defaultCapacity = 1024;
const minRoomsToSweep = 1024, cachedRooms = 256;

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

const ignore = () => {};

// All asks share one executor for their promises, because a closure for each would add to the garbage.
/** @type {(value: unknown) => void} */
let newestResolve = ignore, newestReject = newestResolve;
/** @type {(resolve: (value: any) => void, reject: (reason: unknown) => void) => void} */
const keepCallbacks = (resolve, reject) => {
  newestResolve = resolve;
  newestReject = reject;
};

/** @param {Request} request */
const timeoutError = ({isAsk, timeout}) => namedError("TimeoutError", `no ${isAsk ? "answer" : "room in the mailbox"} within ${timeout} ms`);

/** An ask that waits for its answer, or a message that waits for room. */
export class Request {
  /** @type {Request | null} */
  previous = null;
  /** @type {Request | null} */
  next = null;
  /** @type {LinkedQueue<Request> | null} */
  queue = null;
  /** @type {Transferable[] | null} */
  transfer = null;
  /** @type {AbortSignal | null} */
  signal = null;
  /** @type {(() => void) | null} */
  stopTimer = null;
  timeout = Infinity;
  deadline = Infinity;
  /** @type {(value: unknown) => void} */
  resolve = ignore;
  /** @type {(reason: unknown) => void} */
  reject = ignore;

  /**
   * @param {boolean} isAsk @param {number} id @param {number} agent @param {unknown} value
   * @param {number} sender the sending agent, or 0 @param {Message | null} parent the message that it's handling
   */
  constructor(isAsk, id, agent, value, sender, parent) {
    this.isAsk = isAsk;
    this.id = id;
    /** Orders the request among the ids of the messages that have been posted. It changes when a parked ask goes on. */
    this.position = id;
    this.agent = agent;
    this.value = value;
    this.sender = sender;
    this.parent = parent;
  }
}

/** This thread's part of one agent's mailbox. */
export class Room {
  used = 0;
  /** The messages that wait for room, and the asks that are parked behind them. @type {LinkedQueue<Request> | null} */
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
  /** @type {Map<number, Room>} */
  #rooms = new Map();
  /** A lookup in the map would take a tenth of a light message's time. @type {(Room | null)[]} */
  #roomCache = Array.from({length: cachedRooms}, () => null);
  #roomsToSweep = minRoomsToSweep;
  /** @type {Map<AbortSignal, Subscription>} */
  #subscriptions = new Map();
  /** The sent messages that wait for room. @type {Set<Request>} */
  waiting = new Set();
  /** @type {Map<number, Request>} */
  requests = new Map();
  nextId = 1;

  /**
   * @param {ChannelLike[]} channels one for each worker; the caller replaces the channel of a worker that has died
   * @param {number | null} capacity is null for the default, which doesn't limit asks
   */
  constructor(channels, capacity) {
    this.#channels = channels;
    this.#capacity = capacity ?? defaultCapacity;
    this.#limitsAsks = capacity !== null;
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

  /** @param {number} agent @param {unknown} value @param {Options} options @param {Message | null} parent @returns {Promise<any>} */
  sendWhenRoom(agent, value, options = {}, sender = 0, parent = null) {
    return new Promise((resolve, reject) => {
      validate(options, ["timeout", "signal", "transfer"]);
      const copy = snapshot(value, options.transfer), room = this.#roomOf(agent);
      if (room.used < this.#capacity) return resolve(this.#post(room, copy.value, copy.transfer));
      const request = new Request(false, this.nextId++, agent, copy.value, sender, parent);
      request.transfer = copy.transfer;
      (room.waiting ??= new LinkedQueue()).push(request);
      this.waiting.add(request);
      this.#track(request, options, resolve, reject);
    });
  }

  /** @param {number} agent @param {unknown} value @param {Options} [options] @param {Message | null} parent @returns {Promise<any>} */
  ask(agent, value, options, sender = 0, parent = null) {
    const answer = new Promise(keepCallbacks), resolve = newestResolve, reject = newestReject;
    newestResolve = newestReject = ignore;
    try {
      if (options !== undefined) validate(options, ["timeout", "signal"]);
      const room = this.#roomOf(agent);
      if (room.used >= this.#capacity && this.#limitsAsks) return this.#refuseAsk(agent);
      const request = new Request(true, this.nextId++, agent, copyOf(value), sender, parent);
      // An ask must not overtake messages that wait for room. It leaves all the same, so that the receiver can find deadlocks.
      if (room.waiting?.first) room.waiting.push(request);
      this.#track(request, options, resolve, reject);
      this.#postAsk(request, false);
      if (this.requests.size === 1) this.channelOf(agent).flush();  // A lone ask has nothing to be batched with.
    } catch (problem) {
      reject(problem);
    }
    return answer;
  }

  /** This rejects later, or a loop that retries at once would keep the mailbox from ever emptying. @param {number} agent */
  #refuseAsk(agent) {
    const error = namedError("MailboxFullError", `the mailbox of agent ${agent} is full; wait for earlier answers, or raise mailboxCapacity (${this.#capacity})`);
    return new Promise((_, reject) => { timers.defer(() => reject(error)); });
  }

  /** Handles a frame of the type `answer`, `failure`, `expired` or `room`. @param {number} type @param {number} agent @param {number} id @param {any} value */
  receive(type, agent, id, value) {
    if (type === Frame.room) return this.freeRoom(this.#roomOf(agent), value);
    const request = this.requests.get(id);
    if (request === undefined) return;  // It has timed out or been cancelled.
    this.#untrack(request);
    if (type === Frame.answer) request.resolve(value);
    else request.reject(type === Frame.expired ? timeoutError(request) : decodeError(value));
  }

  /** @param {Room} room @param {number} count */
  freeRoom(room, count) {
    room.used -= count;
    if (room.waiting !== null) this.#fill(room, room.waiting);
  }

  /** @param {Room} room @param {LinkedQueue<Request>} waiting */
  #fill(room, waiting) {
    for (let request; (request = waiting.first) !== null && (request.isAsk || room.used < this.#capacity);) {
      waiting.remove(request);
      if (request.isAsk) {
        request.position = this.nextId++;
        this.#channels[room.worker].write(Frame.control, room.agent, request.id, {kind: "unpark"}, null);
      } else {
        this.#untrack(request);
        this.#post(room, request.value, request.transfer);
        request.resolve(undefined);
      }
    }
  }

  /** Rejects requests, without notifying their receivers. @param {Request[]} requests @param {unknown} reason */
  reject(requests, reason) {
    for (const request of requests) {
      this.#untrack(request);
      request.reject(reason);
    }
    // Asks may have been parked behind them.
    for (const {agent, isAsk} of requests) if (!isAsk) this.freeRoom(this.#roomOf(agent), 0);
  }

  /**
   * Repeats the unanswered asks to a worker that has been restarted, and whose mailboxes are therefore empty.
   * @param {number} index @param {ReturnType<import("./agent_channel.mjs").Channel["close"]>} unsent the messages that never left for the dead worker
   */
  repeatAsks(index, unsent) {
    const rooms = [...this.#rooms.values()].filter(({worker}) => worker === index), channel = this.#channels[index];
    const asks = [...this.requests.values()].filter(({isAsk, agent}) => isAsk && workerIndexOf(agent, this.#channels.length) === index);
    for (const room of rooms) room.used = 0;
    for (const item of [...asks, ...unsent].sort((a, b) => a.position - b.position)) {
      if (item instanceof Request) {
        this.#postAsk(item, true);
      } else {
        ++this.#roomOf(item.agent).used;
        this.#write(item.agent, item.position, item.value, item.transfer);
      }
    }
    channel.control({kind: "repeated"});
    for (const room of rooms) this.freeRoom(room, 0);
  }

  /** @param {number} agent */
  #roomOf(agent) {
    const slot = typeof agent === "number" ? agent & cachedRooms - 1 : 0, cached = this.#roomCache[slot];
    return cached !== null && cached.agent === agent ? cached : this.#roomCache[slot] = this.#rooms.get(agent) ?? this.#addRoom(agent);
  }

  /** @param {number} agent */
  #addRoom(agent) {
    if (!(Number.isSafeInteger(agent) && agent >= 1)) throw unknownAgentError(agent);
    // A worker isn't notified when an agent elsewhere is retired, so unused entries are removed from time to time.
    if (this.#rooms.size >= this.#roomsToSweep) {
      for (const [other, {used, waiting}] of this.#rooms) if (used === 0 && !waiting?.first) this.#rooms.delete(other);
      this.#roomCache.fill(null);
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
    if (transfer === null) channel.send(room, this.nextId++, copy);
    else this.#write(room.agent, this.nextId++, copy, transfer);
  }

  /** @param {number} agent @param {number} id @param {unknown} copy @param {Transferable[] | null} transfer */
  #write(agent, id, copy, transfer) {
    const channel = this.channelOf(agent);
    if (transfer !== null) channel.transfer(transfer);
    channel.write(Frame.send, agent, id, copy, transfer);
  }

  /** @param {Request} request @param {boolean} isRepeated */
  #postAsk({agent, id, value, deadline, signal, parent, queue}, isRepeated) {
    if (this.#limitsAsks) ++this.#roomOf(agent).used;
    const isPlain = deadline === Infinity && signal === null && parent === null && queue === null && !isRepeated;
    this.channelOf(agent).write(Frame.ask, agent, id, value, isPlain ? null : {
      deadline, cancelled: (signal && this.#subscriptions.get(signal)?.flag) ?? null, asker: parent?.agent ?? 0, depth: (parent?.ask?.depth ?? 0) + 1,
      isRepeated, isParked: queue !== null,
    });
  }

  /** @param {Request} request @param {Options | undefined} options @param {Request["resolve"]} resolve @param {Request["reject"]} reject */
  #track(request, options, resolve, reject) {
    request.resolve = resolve;
    request.reject = reject;
    this.requests.set(request.id, request);
    if (request.parent !== null) (request.parent.awaited ??= new Set()).add(request);
    if (options?.signal !== undefined) this.#subscribe(request, options.signal);
    if (options?.timeout !== undefined && options.timeout <= maxTimerMs) this.#setDeadline(request, Number(options.timeout));
  }

  /** @param {Request} request */
  #untrack(request) {
    this.requests.delete(request.id);
    if (!request.isAsk) this.waiting.delete(request);
    request.queue?.remove(request);
    request.parent?.awaited?.delete(request);
    request.stopTimer?.();
    if (request.signal !== null) this.#unsubscribe(request, request.signal);
  }

  /** The receiver checks the deadline itself, because it may be too busy to read a cancellation. @param {Request} request @param {number} timeout */
  #setDeadline(request, timeout) {
    request.timeout = timeout;
    request.deadline = timers.now() + timeout;
    const cancel = () => this.#cancel([request], timeoutError(request));
    request.stopTimer = startTimeout(timeout, () => {
      // A timer can fire a millisecond early, when the receiver would still begin the message.
      const earlyMs = request.deadline - timers.now();
      if (earlyMs > 0 && earlyMs <= 2) request.stopTimer = startTimeout(earlyMs + 1, cancel);
      else cancel();
    });
  }

  /** Requests share one listener, because Node warns about a signal with more than ten. @param {Request} request @param {AbortSignal} signal */
  #subscribe(request, signal) {
    if (!this.#subscriptions.has(signal)) {
      const requests = new Set(), flag = sharedInts(1);
      const listener = () => {
        Atomics.store(flag, 0, 1);
        this.#cancel([...requests], signal.reason);
      };
      signal.addEventListener("abort", listener);
      this.#subscriptions.set(signal, {requests, flag, listener});
    }
    request.signal = signal;
    this.#subscriptions.get(signal)?.requests.add(request);
  }

  /** @param {Request} request @param {AbortSignal} signal */
  #unsubscribe(request, signal) {
    const {requests, listener} = /** @type {Subscription} */ (this.#subscriptions.get(signal));
    requests.delete(request);
    if (requests.size > 0) return;
    signal.removeEventListener("abort", listener);
    this.#subscriptions.delete(signal);
  }

  /** All requests are withdrawn before a receiver hears of it, or one of them could get another's room. @param {Request[]} requests @param {unknown} reason */
  #cancel(requests, reason) {
    this.reject(requests, reason);
    for (const {isAsk, agent, id} of requests) if (isAsk) this.channelOf(agent).writeNow(Frame.cancel, agent, id, encodeError(reason), null);
  }
}
