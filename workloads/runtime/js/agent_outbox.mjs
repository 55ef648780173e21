// The sending side of a thread: send(), sendWhenRoom() and ask(), for the main thread and for the agents of a worker alike.
//
// Each thread counts its own messages in every mailbox (agent_room.mjs). What doesn't fit waits here, in one queue for each agent. A copy
// of each ask is kept until it's answered, so that it can be repeated if the receiver's worker dies.
import {Frame, sharedInts, workerIndexOf} from "./agent_channel.mjs";
import {decodeError, encodeError, namedError, unknownAgentError} from "./agent_errors.mjs";
import {Request} from "./agent_request.mjs";
import {ByteWindow, Room, bytesKeyOf, maxCountedBytes} from "./agent_room.mjs";
import {maxTimerMs, startTimeout, timers} from "./agent_timers.mjs";
import {assertOptions} from "./arrays.mjs";
import {copyForChannel, copyOf, copyWithTransfer} from "./message_copy.mjs";
import {estimateBytes} from "./message_size.mjs";
import {PackedTree, unpackTree} from "./message_tree.mjs";

/**
 * @typedef {import("./agent_channel.mjs").ChannelLike} ChannelLike
 * @typedef {import("./agent_message.mjs").Message} Message
 * @typedef {{timeout?: number, signal?: AbortSignal, transfer?: Transferable[]}} Options
 * @typedef {{requests: Set<Request>, flag: Int32Array, listener: () => void}} Subscription the requests that share a signal
 * @typedef {object} OutboxOptions
 * @property {number} index this worker's, or -1 on the main thread
 * @property {number} size the number of workers
 * @property {number | null} mailboxCapacity is null for the default, which doesn't limit asks
 * @property {number} memoryLimit
 */

const defaultCapacity = 1024;
const minRoomsToSweep = 1024, cachedRooms = 256;
/** The receiver's record of a message takes about this much. */
const envelopeBytes = 200;
const resolved = Promise.resolve();

/** @param {Options} options @param {string[]} known */
function validate(options, known) {
  assertOptions(options, known, "options");
  const {timeout = Infinity, signal, transfer = []} = options;
  if (!(timeout > 0)) throw new RangeError(`timeout: ${timeout}; want milliseconds`);
  if (!Array.isArray(transfer)) throw new TypeError("transfer: want an array of the buffers to move, such as [values.buffer]");
  if (signal !== undefined && typeof signal?.addEventListener !== "function") throw new TypeError("signal: want an AbortSignal");
  if (signal?.aborted) throw signal.reason;
}

/** @param {Room} room @param {unknown} value */
const copyFor = (room, value) => (room.isRemote ? copyForChannel(value) : copyOf(value));

/** Returns a copy of a message, and the transferred objects within that copy. @param {Room} room @param {unknown} value @param {Transferable[]} [transfer] */
const snapshot = (room, value, transfer) => (transfer ? copyWithTransfer(value, transfer) : {value: copyFor(room, value), transfer: null});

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

export class Outbox {
  #channels;
  #index;
  #capacity;
  #limitsAsks;
  #memoryLimit;
  #drops;
  /** There is one for each worker, but only with a `memoryLimit`. @type {ByteWindow[] | null} */
  #windows;
  /** @type {Map<number, Room>} */
  #rooms = new Map();
  /** A lookup in the map would take a tenth of a light message's time. @type {(Room | null)[]} */
  #roomCache = Array.from({length: cachedRooms}, () => null);
  #roomsToSweep = minRoomsToSweep;
  /** @type {Map<AbortSignal, Subscription>} */
  #subscriptions = new Map();
  #isTurnEndQueued = false;
  /** This number changes whenever the sender's code has returned or awaited something. */
  turn = 1;
  /** The sent messages that wait for room. @type {Set<Request>} */
  waiting = new Set();
  /** @type {Map<number, Request>} */
  requests = new Map();
  nextId = 1;

  /**
   * @param {ChannelLike[]} channels one for each worker; the caller replaces the channel of a worker that has died
   * @param {OutboxOptions} options @param {import("./agent_undeliverable.mjs").DropCounter} drops
   */
  constructor(channels, {index, size, mailboxCapacity, memoryLimit}, drops) {
    this.#channels = channels;
    this.#index = index;
    this.#capacity = mailboxCapacity ?? defaultCapacity;
    this.#limitsAsks = mailboxCapacity !== null;
    this.#memoryLimit = memoryLimit;
    this.#drops = drops;
    this.#windows = memoryLimit === Infinity ? null : Array.from({length: size}, (_, worker) => new ByteWindow(worker, worker !== index, memoryLimit, size));
  }

  /** Whether every ask has been settled, and every message has left its mailbox. */
  get isIdle() { return this.requests.size === 0 && [...this.#rooms.values()].every(({used}) => used === 0); }

  /** @param {number} agent */
  channelOf(agent) { return this.#channels[workerIndexOf(agent, this.#channels.length)]; }

  /** Returns the number of messages and asks for an agent that wait here. @param {number} agent */
  countWaiting(agent) { return this.#rooms.get(agent)?.waiting?.count() ?? 0; }

  /** @param {number} agent @param {unknown} value @param {Options} [options] */
  send(agent, value, options) {
    const room = this.#roomOf(agent);
    if (options !== undefined || this.#windows !== null || room.used >= this.#capacity) return this.#sendWithChecks(room, value, options);
    if (room.isRemote) {
      this.#post(room, copyForChannel(value), null, 0, this.nextId++);
      this.#pin(room, 0);
    } else {  // V8 only compiles a neighbour's message into one piece if its path is short.
      const copy = copyOf(value);
      ++room.used;
      this.#channels[room.worker].send(room, this.nextId++, copy, null, 0);
    }
    return true;
  }

  /** @param {Room} room @param {unknown} value @param {Options | undefined} options */
  #sendWithChecks(room, value, options) {
    if (options !== undefined) validate(options, ["transfer"]);
    if (this.#isFull(room)) return false;
    const bytes = this.#bytesOf(value, false, options?.transfer), isMain = this.#index < 0;
    if (bytes > this.#memoryLimit) {
      this.#drops.add(room.agent, this.#oversizeError(bytes));
      this.#drops.report();
      return true;
    }
    // An agent's message can't wait here: it would fill that agent's own worker, and be lost if that one died.
    if (!isMain && !this.#makeSpace(room, bytes)) return false;
    const copy = snapshot(room, value, options?.transfer);
    if (isMain && this.#mustWait(room, bytes)) {
      this.#hold(this.#acceptedMessage(room, this.nextId++, copy.value, copy.transfer, bytes));
    } else {
      this.#post(room, copy.value, copy.transfer, bytes, this.nextId++);
      if (room.isRemote) this.#pin(room, bytes);
    }
    return true;
  }

  /** @param {number} agent @param {unknown} value @param {Options} options @param {Message | null} parent @returns {Promise<any>} */
  sendWhenRoom(agent, value, options = {}, sender = 0, parent = null) {
    return new Promise((resolve, reject) => {
      validate(options, ["timeout", "signal", "transfer"]);
      const room = this.#roomOf(agent), bytes = this.#bytesOf(value, false, options.transfer);
      if (bytes > this.#memoryLimit) throw this.#oversizeError(bytes);
      const copy = snapshot(room, value, options.transfer);
      // This waits for a report instead of reading the shared count, so that a producer's loop gives the event loop a turn.
      if (room.used < this.#capacity && !this.#mustWait(room, bytes)) return resolve(this.#post(room, copy.value, copy.transfer, bytes, this.nextId++));
      const request = new Request(false, this.nextId++, room, copy.value, sender, parent);
      request.transfer = copy.transfer;
      request.bytes = bytes;
      this.#track(request, options, resolve, reject);
      this.#hold(request);
    });
  }

  /** @param {number} agent @param {unknown} value @param {Options} [options] @param {Message | null} parent @returns {Promise<any>} */
  ask(agent, value, options, sender = 0, parent = null) {
    const answer = new Promise(keepCallbacks), resolve = newestResolve, reject = newestReject;
    newestResolve = newestReject = ignore;
    try {
      if (options !== undefined) validate(options, ["timeout", "signal"]);
      const room = this.#roomOf(agent);
      if (this.#limitsAsks && this.#isFull(room)) return this.#refuseAsk(agent);
      const bytes = this.#bytesOf(value, true);
      if (bytes > this.#memoryLimit) throw this.#oversizeError(bytes);
      const request = new Request(true, this.nextId++, room, copyFor(room, value), sender, parent);
      request.bytes = bytes;
      this.#track(request, options, resolve, reject);
      if (this.#mustWait(room, bytes)) this.#hold(request);
      else this.#postAsk(request);
      if (this.requests.size === 1) this.#channels[room.worker].flush();  // A lone ask has nothing to be batched with.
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

  /** @param {number} bytes */
  #oversizeError(bytes) {
    const [size, limit] = [Math.ceil(bytes / 1e6), Math.floor(this.#memoryLimit / 1e6)];
    return namedError("MemoryLimitError", `the message takes ${size} MB, but memoryLimit allows ${limit} MB; send it in parts, or raise the limit`);
  }

  /** Handles a frame of the type `answer`, `failure`, `expired` or `room`. @param {number} type @param {number} agent @param {number} id @param {any} value */
  receive(type, agent, id, value) {
    if (type === Frame.room) return this.#onReport(agent, value);
    const request = this.requests.get(id);
    if (request === undefined) return;  // It has timed out or been cancelled.
    this.#untrack(request);
    if (type === Frame.answer) request.resolve(value);
    else request.reject(type === Frame.expired ? timeoutError(request) : decodeError(value));
    if (request.room.waiting !== null) this.#fill(request.room, false);
  }

  /** A neighbour's sent message has left its mailbox. @param {Room} room */
  freeLocalRoom(room) {
    --room.used;
    if (room.waiting !== null) this.#fill(room, false);
  }

  /** Rejects requests, without notifying their receivers. @param {Request[]} requests @param {unknown} reason */
  reject(requests, reason) {
    for (const request of requests) {
      this.#untrack(request);
      request.reject(reason);
    }
    for (const {room} of requests) this.#fill(room, false);  // Others may have waited behind them.
    if (requests.some(({isAsk}) => !isAsk)) this.#drops.report();
  }

  /**
   * Rejects all requests, and returns what agent_close_count.mjs needs to know about the sent messages.
   * @param {Error} reason @param {string[]} names the workers'
   */
  close(reason, names) {
    const routes = this.#channels.map(({postedCount}, index) => ({name: names[index], posted: postedCount, unread: 0}));
    ++this.turn;  // The messages that the current turn has pinned may have been read, too.
    for (const room of this.#rooms.values()) {
      room.refresh(this.turn);
      routes[room.worker].unread += Math.max(0, room.used - (this.#limitsAsks ? room.openAsks : 0));
    }
    const held = [...this.waiting].filter(({isAccepted}) => isAccepted);
    for (const request of held) this.#untrack(request);
    this.reject([...this.requests.values()], reason);
    this.#drops.report();
    return {routes, held: held.length};
  }

  /**
   * Repeats the unanswered asks to a worker that has been restarted, and whose mailboxes are therefore empty.
   * @param {number} index @param {ReturnType<import("./agent_channel.mjs").Channel["close"]>} unsent the messages that never left for the dead worker
   * @param {(request: Request) => Error | null} errorOf returns the error for a request that's rejected instead
   */
  repeatAsks(index, unsent, errorOf) {
    for (const request of this.requests.values()) {
      const error = request.room.worker === index ? errorOf(request) : null;
      if (error === null) continue;
      this.#untrack(request);
      request.reject(error);
    }
    const rooms = [...this.#rooms.values()].filter(({worker}) => worker === index);
    const asks = [...this.requests.values()].filter(({isAsk, room}) => isAsk && room.worker === index), waitingAsks = asks.filter(({queue}) => queue !== null);
    const messages = unsent.map(({agent, position, value, transfer, bytes}) => this.#acceptedMessage(this.#roomOf(agent), position, value, transfer, bytes));
    const departed = [...asks.filter(({queue}) => queue === null), ...messages].sort((a, b) => a.position - b.position);
    this.#windows?.[index].reset();
    for (const room of rooms) {
      room.reset();
      room.openAsks = 0;
    }
    /** The requests that the new worker has no memory for yet, by room. @type {Map<Room, Request[]>} */
    const delayed = new Map();
    for (const request of departed) {
      const {room, isAsk, bytes} = request;
      request.isRepeated = isAsk;
      request.hasPreview = false;
      if (!delayed.has(room) && this.#admits(room, bytes, !isAsk)) this.#depart(request);
      else if (!delayed.get(room)?.push(request)) delayed.set(room, [request]);
    }
    for (const request of [...delayed.values()].flat().reverse()) this.#hold(request, true);
    for (const request of waitingAsks) this.#postPreview(request);
    this.#channels[index].control({kind: "repeated"});
    for (const room of [...rooms, ...delayed.keys()]) this.#fill(room, false);
  }

  /** @param {number} agent */
  #roomOf(agent) {
    const slot = typeof agent === "number" ? agent & cachedRooms - 1 : 0, cached = this.#roomCache[slot];
    return cached !== null && cached.agent === agent ? cached : this.#roomCache[slot] = this.#rooms.get(agent) ?? this.#addRoom(agent);
  }

  /** @param {number} agent */
  #addRoom(agent) {
    if (!(Number.isSafeInteger(agent) && agent >= 1)) throw unknownAgentError(agent);
    if (this.#rooms.size >= this.#roomsToSweep) this.#sweepRooms();
    const worker = workerIndexOf(agent, this.#channels.length), room = new Room(agent, worker, worker !== this.#index);
    this.#rooms.set(agent, room);
    return room;
  }

  /** A worker isn't notified when an agent elsewhere is retired, so unused entries are removed from time to time. */
  #sweepRooms() {
    for (const [agent, room] of this.#rooms) {
      if (!room.isSettled || room.openAsks > 0 || room.waiting?.first) continue;
      this.#rooms.delete(agent);
      if (room.counter !== null) this.#channels[room.worker].shareCounter(agent, null);
    }
    this.#roomCache.fill(null);
    this.#roomsToSweep = minRoomsToSweep + 2 * this.#rooms.size;
  }

  /** Returns 0 for what needn't be counted. The capacity already limits sent numbers. @param {unknown} value @param {boolean} isAsk @param {Transferable[]} [transfer] */
  #bytesOf(value, isAsk, transfer) {
    return this.#windows === null || (typeof value === "number" && !isAsk) ? 0 : envelopeBytes + estimateBytes(value, transfer);
  }

  /** Returns whether a mailbox has `mailboxCapacity` messages, not just by the latest report. @param {Room} room */
  #isFull(room) {
    if (room.used + room.held < this.#capacity) return false;
    room.refresh(this.turn);
    this.#fill(room, false);
    return room.used + room.held >= this.#capacity;
  }

  /** @param {Room} room @param {number} bytes @param {boolean} cannotWait */
  #admits(room, bytes, cannotWait) { return bytes === 0 || /** @type {ByteWindow[]} */ (this.#windows)[room.worker].admits(room, bytes, cannotWait); }

  /** Nothing may overtake what waits for the same agent. @param {Room} room @param {number} bytes */
  #mustWait(room, bytes) { return (room.waiting !== null && room.waiting.first !== null) || !this.#admits(room, bytes, false); }

  /** Returns whether an agent's send() may post its message now. Those that wait ahead of it leave first. @param {Room} room @param {number} bytes */
  #makeSpace(room, bytes) {
    if (!this.#mustWait(room, bytes)) return true;
    room.refresh(this.turn);
    this.#windows?.[room.worker].refresh(this.turn);
    this.#fill(room, true);
    return !room.waiting?.first && this.#admits(room, bytes, true);
  }

  /** @param {number} key an agent, or the key of a worker's bytes @param {number} amount */
  #onReport(key, amount) {
    if (key < 0) {
      const window = /** @type {ByteWindow[]} */ (this.#windows)[bytesKeyOf(key)];
      window.onReport(amount);
      for (let room; (room = window.takeUnblocked()) !== null;) this.#fill(room, false);
    } else {
      const room = this.#roomOf(key);
      room.onReport(amount);
      if (room.waiting !== null) this.#fill(room, false);
    }
  }

  /** Returns a request for a message that send() has accepted. @param {Room} room @param {number} id @param {unknown} copy @param {Transferable[] | null} transfer @param {number} bytes */
  #acceptedMessage(room, id, copy, transfer, bytes) {
    const request = new Request(false, id, room, copy, 0, null);
    return Object.assign(request, {transfer, bytes, isAccepted: true, reject: (/** @type {unknown} */ reason) => this.#drops.add(room.agent, reason)});
  }

  /** Makes a request wait here. @param {Request} request @param {boolean} isFirst whether it goes ahead of those that wait already */
  #hold(request, isFirst = false) {
    const {room, isAsk} = request;
    if (isFirst) room.queue.unshift(request);
    else room.queue.push(request);
    if (!isAsk || this.#limitsAsks) ++room.held;
    if (isAsk) this.#postPreview(request);
    else this.waiting.add(request);
    this.requests.set(request.id, request);
    this.#windows?.[room.worker].block(room);
  }

  /** @param {Request} request */
  #unhold(request) {
    request.queue?.remove(request);
    if (!request.isAsk || this.#limitsAsks) --request.room.held;
  }

  /** Lets the requests that wait for an agent leave, as far as they fit. @param {Room} room @param {boolean} cannotWait */
  #fill(room, cannotWait) {
    for (let request; (request = room.waiting?.first);) {
      const {isAsk, bytes} = request;
      if ((!isAsk || this.#limitsAsks) && room.used >= this.#capacity) return;
      if (!this.#admits(room, bytes, cannotWait)) return this.#windows?.[room.worker].block(room);
      if (isAsk) this.#unhold(request);
      else this.#untrack(request);
      request.position = this.nextId++;
      this.#depart(request);
    }
  }

  /** @param {Request} request */
  #depart(request) {
    if (request.isAsk) return this.#postAsk(request);
    this.#post(request.room, request.value, request.transfer, request.bytes, request.position);
    request.resolve(undefined);
  }

  /** @param {Room} room @param {unknown} copy @param {Transferable[] | null} transfer @param {number} bytes @param {number} id */
  #post(room, copy, transfer, bytes, id) {
    const channel = this.#channels[room.worker];
    room.add(1, channel);
    channel.send(room, id, copy, transfer, bytes === 0 ? 0 : this.#takeBytes(room, bytes));
  }

  /** @param {Request} request */
  #postAsk(request) {
    const {room, agent, id, value} = request, channel = this.#channels[room.worker];
    const bytes = request.bytes === 0 ? 0 : this.#takeBytes(room, request.bytes);
    ++room.openAsks;
    if (this.#limitsAsks) room.add(1, channel);
    if (this.#limitsAsks && room.isRemote) this.#pin(room, 0);
    if (request.hasPreview) channel.write(Frame.control, agent, id, {kind: "unpark", agent, value: value instanceof PackedTree ? unpackTree(value) : value, bytes}, null);
    else channel.write(Frame.ask, agent, id, value, this.#askOptions(request, bytes, false));
  }

  /**
   * Sends a preview of an ask that waits here: the ask without its value. The receiver needs that to find deadlocks, and after a restart, to know
   * which asks will still come.
   * @param {Request} request
   */
  #postPreview(request) {
    request.hasPreview = request.parent !== null || request.isRepeated;
    if (request.hasPreview) this.#channels[request.room.worker].write(Frame.ask, request.agent, request.id, undefined, this.#askOptions(request, 0, true));
  }

  /** An object would slow a light ask down, so a plain one only gets its size. @param {Request} request @param {number} bytes @param {boolean} isParked */
  #askOptions({deadline, signal, parent, isRepeated}, bytes, isParked) {
    return deadline === Infinity && signal === null && parent === null && !isRepeated ? bytes || null : {
      deadline, cancelled: (signal && this.#subscriptions.get(signal)?.flag) ?? null, asker: parent?.agent ?? 0, depth: (parent?.ask?.depth ?? 0) + 1,
      isRepeated, isParked, bytes,
    };
  }

  /** Returns the bytes that have been counted. @param {Room} room @param {number} bytes */
  #takeBytes(room, bytes) {
    const counted = Math.min(bytes, maxCountedBytes);
    this.#windows?.[room.worker].add(counted, this.#channels[room.worker]);
    return counted;
  }

  /** Keeps a message to another thread counted until the sender's turn ends. @param {Room} room @param {number} bytes */
  #pin(room, bytes) {
    room.pin(1, this.turn);
    if (bytes !== 0) this.#windows?.[room.worker].pin(bytes, this.turn);
    if (this.#isTurnEndQueued) return;
    this.#isTurnEndQueued = true;
    resolved.then(this.#endTurn);
  }

  #endTurn = () => {
    this.#isTurnEndQueued = false;
    ++this.turn;
  };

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
    if (request.queue !== null) this.#unhold(request);
    else if (request.isAsk) --request.room.openAsks;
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
