// One agent on its worker: its mailbox, its handler, and the `self` that its code sees. The mailbox outlives a failure of the
// agent. The main thread, which has the saved state, decides whether the agent starts again (agent_team.mjs).
import {encodeError, namedError} from "./agent_errors.mjs";
import {Yield} from "./agent_scheduler.mjs";
import {LinkedQueue} from "./linked_queue.mjs";

/**
 * @typedef {import("./agent_message.mjs").Message} Message
 * @typedef {import("./agent_host.mjs").AgentHost} AgentHost
 */

/** The second argument of an agent's factory (Self in index.d.ts). Its methods are closures, so that they can be destructured. */
class Self {
  #runner;
  #host;
  #start;

  /** @param {AgentRunner} runner @param {AgentHost} host @param {Message} start */
  constructor(runner, host, start) {
    [this.#runner, this.#host, this.#start] = [runner, host, start];
    const {agent} = start;
    // A failed instance may still have timers or a waiting handler. It must not act in the name of its successor.
    const isReplaced = () => runner.start !== start;
    /** @type {(method: "ask" | "sendWhenRoom") => (to: number, message: unknown, options?: object) => Promise<any>} */
    const waiting = (method) => (to, message, options) => {
      if (isReplaced()) return Promise.reject(new Error(`this instance of agent ${agent} has failed, and can't send any more messages`));
      const promise = host.outbox[method](to, message, options, runner.current);
      host.recovery.advance();
      return promise;
    };
    this.agent = agent;
    this.saved = start.value.saved;
    this.save = (/** @type {unknown} */ value) => { if (!isReplaced()) host.main.channel.control({kind: "saved", agent, value}); };
    /** @type {(to: number, message: unknown, options?: object) => boolean} */
    this.send = (to, message, options) => !isReplaced() && host.outbox.send(to, message, options);
    this.sendWhenRoom = waiting("sendWhenRoom");
    this.ask = waiting("ask");
  }

  get #message() { return (this.#runner.start === this.#start && this.#runner.current) || this.#start; }

  get messageId() { return this.#message.uniqueId; }

  get signal() {
    // A handler that computes without a pause can't receive a cancellation, but it can poll this getter.
    const message = this.#message, reason = message.isSettled ? null : message.expiry();
    if (reason !== null) this.#host.cancel(message, reason);
    return message.signal;
  }
}

export class AgentRunner {
  /** Whether the agent is in the scheduler's queue. */
  isReady = false;
  /** @type {AgentRunner | null} */
  nextReady = null;
  /** @type {LinkedQueue<Message>} */
  mailbox = new LinkedQueue();
  /** The start of the agent's current instance, or null after a failure. @type {Message | null} */
  start = null;
  /** The message or start that is running. @type {Message | null} */
  current = null;
  isRemoved = false;
  /** @type {((message: unknown) => any) | null} */
  #handler = null;
  #host;
  /** Whether the current instance has got past a message. */
  #hasProgressed = false;

  /** @param {AgentHost} host */
  constructor(host) { this.#host = host; }

  get isIdle() { return this.#handler !== null && this.current === null && this.mailbox.first === null; }

  /** Calls the agent's factory. @param {Message} start @param {Record<string, any>} kinds the script's exports */
  async create(start, kinds) {
    const host = this.#host, {agent, value: {name, data}} = start;
    this.current = start;
    host.recovery.begin(start);
    try {
      if (typeof kinds[name] !== "function") throw new RangeError(`kind: "${name}"; the script exports ${Object.keys(kinds).join(", ") || "nothing"}`);
      const handler = await kinds[name](data, new Self(this, host, start));
      if (typeof handler !== "function") throw new TypeError(`${name}() returned no function that answers messages`);
      if (this.current !== start) return;
      this.#handler = handler;
      host.main.channel.control({kind: "started", agent});
      host.settle(start);
      this.#endTurn();
    } catch (problem) {
      if (this.current === start) this.#fail("start", problem);
    } finally {
      start.value = null;
    }
  }

  /** @param {Message} message */
  enqueue(message) {
    this.mailbox.push(message);
    if (this.current === null && this.#handler !== null) this.#host.scheduler.schedule(this);
  }

  /** Handles the next message, and returns a value of Yield. */
  runTurn() {
    const host = this.#host, message = this.mailbox.first, handler = this.#handler;
    if (message === null || handler === null) return Yield.nothing;
    this.current = message;
    if (message.room === null) return this.#runOther(message, handler);
    // Messages between neighbours are the most frequent, and V8 compiles this short path into one piece.
    this.mailbox.remove(message);
    host.outbox.freeRoom(message.room, 1);
    try {
      const result = handler(message.value);
      if (typeof result?.then === "function") return this.#await(message, result);
    } catch (problem) {
      this.#onThrow(message, problem);
      return Yield.microtasks;
    }
    this.#hasProgressed = true;
    this.#endTurn();
    host.recycle(message);
    return Yield.nothing;
  }

  /** @param {Message} message @param {(message: unknown) => any} handler */
  #runOther(message, handler) {
    const host = this.#host;
    host.dequeue(message);
    if (message.expiry() !== null) {
      host.settle(message);
      this.#endTurn();
      return Yield.nothing;
    }
    host.recovery.begin(message);
    let result;
    try {
      result = handler(message.value);
      if (typeof result?.then === "function") return this.#await(message, result);
    } catch (problem) {
      this.#onThrow(message, problem);
      return Yield.microtasks;
    }
    this.#onReturn(message, result);
    return message.sender === host.local ? Yield.microtasks : Yield.nothing;
  }

  /** Ends the current instance. Its running message is rejected, and its signals abort. @param {Error} reason */
  stop(reason) {
    const {current, start} = this;
    this.current = this.#handler = null;
    for (const message of [current, start]) {
      if (message === null) continue;
      this.#host.reject(message, reason);
      message.abort(reason);
    }
  }

  /** @param {Message} message @param {PromiseLike<unknown>} result */
  #await(message, result) {
    const {handlerTimeout, local} = this.#host;
    const timer = handlerTimeout === Infinity ? undefined : setTimeout(() => {
      if (this.current !== message) return;
      this.#fail("handlerTimeout", namedError("TimeoutError", `agent ${message.agent} didn't finish a message within ${handlerTimeout} ms (handlerTimeout)`));
    }, handlerTimeout);
    Promise.resolve(result).then((value) => {
      clearTimeout(timer);
      if (this.current === message) this.#onReturn(message, value);
    }, (problem) => {
      clearTimeout(timer);
      if (this.current === message) this.#onThrow(message, problem);
    });
    // An answer that is only a few microtasks away should leave the thread before a neighbour begins a long turn.
    return message.ask !== null && message.sender !== local ? Yield.eventLoop : Yield.microtasks;
  }

  /** @param {Message} message @param {unknown} value */
  #onReturn(message, value) {
    if (message.ask !== null) this.#host.answer(message, value);
    this.#hasProgressed = true;
    this.#endTurn();
  }

  /** @param {Message} message @param {any} problem */
  #onThrow(message, problem) {
    if (message.ask === null) return this.#fail("handler", problem);
    if (!message.isSettled) {
      this.#host.reject(message, problem);
    } else if (![problem, problem?.cause].includes(message.signal.reason)) {
      this.#host.report("cancelledHandler", message.agent, problem);
    }
    this.#endTurn();
  }

  #endTurn() {
    this.current = null;
    if (this.mailbox.first !== null) this.#host.scheduler.schedule(this);
  }

  /** @param {"start" | "handler" | "handlerTimeout"} source @param {any} problem */
  #fail(source, problem) {
    const {start} = this;
    this.#host.main.channel.control({kind: "failed", agent: start.agent, source, error: encodeError(problem), hasProgressed: this.#hasProgressed});
    this.#hasProgressed = false;
    this.stop(problem);
    this.start = null;
  }
}
