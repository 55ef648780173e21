// One agent on its worker: its mailbox, its handler, and the `self` that its code sees. The mailbox outlives a failure of the
// agent. The main thread, which has the saved state, decides whether the agent starts again (agent_supervisor.mjs).
import {awaitAgentCode} from "./agent_await_check.mjs";
import {closedError, encodeError, namedError, retiredError} from "./agent_errors.mjs";
import {Yield} from "./agent_scheduler.mjs";
import {startTimeout} from "./agent_timers.mjs";
import {LinkedQueue} from "./linked_queue.mjs";

/**
 * @typedef {import("./agent_message.mjs").Message} Message
 * @typedef {import("./agent_host.mjs").AgentHost} AgentHost
 * @typedef {(pressure: import("./index.js").MemoryPressure) => unknown} PressureListener
 */

/** `ids.map(self.ask)` passes an array as the third argument, which isn't meant as options. @param {unknown} options */
const optionsOf = (options) => (typeof options === "object" && options !== null && !Array.isArray(options) ? options : undefined);

/** The second argument of an agent's factory (Self in index.d.ts). Its methods are closures, so that they can be destructured. */
class Self {
  #runner;
  #host;
  #start;

  /** @param {AgentRunner} runner @param {AgentHost} host @param {Message} start */
  constructor(runner, host, start) {
    this.#runner = runner;
    this.#host = host;
    this.#start = start;
    const {agent} = start, {flags, outbox} = host;
    // An instance that has failed or been retired may still have timers or a waiting handler, which must not act any more.
    const isStopped = () => runner.start !== start || (flags.pendingRemovals > 0 && flags.isBeingRemoved(agent) && host.agents.has(agent));
    const refuse = () => Promise.reject(flags.isClosing ? closedError() : runner.start === start || runner.isRemoved ? retiredError(agent)
      : new Error(`this instance of agent ${agent} has failed, and can't send any more messages`));
    this.agent = agent;
    this.saved = start.value.saved;
    this.save = (/** @type {unknown} */ value) => { if (!isStopped()) host.save(runner, agent, value); };
    this.onMemoryPressure = (/** @type {PressureListener} */ listener) => {
      if (typeof listener !== "function") throw new TypeError("onMemoryPressure: want a function that drops data");
      if (!isStopped()) runner.pressureListener = listener;
    };
    /** @type {(to: number, message: unknown, options?: unknown) => boolean} */
    this.send = (to, message, options) => !isStopped() && outbox.send(to, message, optionsOf(options));
    /** @type {(to: number, message: unknown, options?: unknown) => Promise<void>} */
    this.sendWhenRoom = (to, message, options) => {
      if (isStopped()) return refuse();
      if (host.stoppedAgents.agents.has(to)) return Promise.reject(host.stoppedAgents.errorFor(to));
      return outbox.sendWhenRoom(to, message, optionsOf(options), agent, runner.current);
    };
    /** @type {(to: number, message: unknown, options?: unknown) => Promise<any>} */
    this.ask = (to, message, options) => (isStopped() ? refuse() : outbox.ask(to, message, optionsOf(options), agent, runner.current));
  }

  get #message() { return (this.#runner.start === this.#start && this.#runner.current) || this.#start; }

  get messageId() { return this.#message.isStart ? undefined : this.#message.key; }

  get signal() {
    // A handler that computes without a pause can't receive a cancellation, but it can poll this getter.
    const {flags} = this.#host, message = this.#message;
    flags.markSignalUse();
    if (flags.isClosing) message.abort(closedError());
    const reason = message.isSettled ? null : message.expiry();
    if (reason !== null) this.#host.expire(message, reason);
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
  /** The ask from another worker in which the agent has saved, until it's settled. @type {Message | null} */
  savedIn = null;
  /** Whether the current instance has got past a message. */
  hasProgressed = false;
  /** @type {PressureListener | null} */
  pressureListener = null;
  #isPaused = false;
  /** Stops the timer of `handlerTimeout`. @type {(() => void) | null} */
  #stopTimer = null;
  /** @type {((message: unknown) => any) | null} */
  #handler = null;
  #host;

  /** @param {AgentHost} host */
  constructor(host) { this.#host = host; }

  get isIdle() { return this.#handler !== null && this.current === null && this.mailbox.first === null; }

  /** Whether the agent has a message whose sender hasn't given up. */
  get hasOpenMessages() { return this.mailbox.first !== null || (this.current !== null && !this.current.isSettled && !this.current.isStart); }

  /** Whether anybody can be listening to the signal of the agent, or of its running message. */
  get hasSignalListeners() { return [this.start, this.current].some((message) => message?.cancellation?.controller); }

  /** Returns the number of sent messages that wait in the mailbox, or are being handled. */
  countUnfinished() {
    let count = this.current?.ask === null && !this.current.isStart ? 1 : 0;
    for (let message = this.mailbox.first; message !== null; message = message.next) if (message.ask === null) ++count;
    return count;
  }

  /** Calls the agent's factory. @param {Message} start @param {Record<string, any>} kinds the script's exports */
  create(start, kinds) {
    const host = this.#host, {agent, value: {name, data}} = start, self = new Self(this, host, start);
    const onProblem = (/** @type {unknown} */ problem) => { if (this.current === start) this.#fail("start", problem); };
    const onHandler = (/** @type {any} */ handler) => {
      if (typeof handler !== "function") return onProblem(new TypeError(`${name}() returned no function that answers messages`));
      if (this.current !== start) return;
      this.#handler = handler;
      host.tellMain({kind: "started", agent});
      host.settle(start);
      this.#endTurn();
    };
    this.current = start;
    start.value = null;
    host.platform.scope.run(() => {
      const isTraced = host.recovery.begin(start);
      try {
        if (typeof kinds[name] !== "function") throw new RangeError(`kind: "${name}"; the script exports ${Object.keys(kinds).join(", ") || "nothing"}`);
        awaitAgentCode(kinds[name](data, self), onHandler, onProblem);
        host.recovery.onWait(start);
      } catch (problem) {
        onProblem(problem);
      }
      if (isTraced) host.recovery.leave();
    });
  }

  /** Calls the agent's listener, and returns whether it has one. @param {import("./index.js").MemoryPressure} pressure */
  onMemoryPressure(pressure) {
    const host = this.#host, listener = this.pressureListener, agent = this.start?.agent;
    if (listener === null) return false;
    const call = async () => listener(pressure);
    host.platform.scope.run(() => void call().catch((problem) => host.tellMain({kind: "report", source: "memoryPressure", agent, error: encodeError(problem)})));
    return true;
  }

  /** Keeps the agent from handling messages until resume(). */
  pause() { this.#isPaused = true; }

  /** @param {Message | null} first the message to handle first */
  resume(first) {
    if (first?.queue === this.mailbox) {
      this.mailbox.remove(first);
      this.mailbox.unshift(first);
    }
    this.#isPaused = false;
    if (this.current === null) this.#endTurn();
  }

  /** @param {Message} message */
  enqueue(message) {
    this.mailbox.push(message);
    if (this.current === null && this.#handler !== null) this.#host.scheduler.schedule(this);
  }

  /** Handles the next message, and returns a value of Yield. */
  runTurn() {
    const host = this.#host, message = this.mailbox.first, handler = this.#handler;
    if (message === null || handler === null || this.#isPaused) return Yield.nothing;
    this.current = message;
    if (message.room === null) return this.#runOther(message, handler);
    // Messages between neighbours are the most frequent, and V8 compiles this short path into one piece.
    this.mailbox.remove(message);
    host.outbox.freeLocalRoom(message.room);
    try {
      const result = handler(message.value);
      if (typeof result?.then === "function") return this.#await(message, result);
    } catch (problem) {
      this.#onThrow(message, problem);
      return Yield.microtasks;
    }
    this.hasProgressed = true;
    this.#endTurn();
    host.recycle(message);
    return Yield.nothing;
  }

  /** @param {Message} message @param {(message: unknown) => any} handler */
  #runOther(message, handler) {
    const host = this.#host, expiry = message.expiry();
    // A large message counts as memory once it leaves the mailbox. Tracing begins first, so that this growth gets the message's tag.
    const isTraced = expiry === null && host.recovery.begin(message);
    host.dequeue(message);
    if (expiry !== null) {
      host.expire(message, expiry);
      this.#endTurn();
      return Yield.nothing;
    }
    let result;
    try {
      host.isExecuting = true;
      result = handler(message.value);
      host.isExecuting = false;
      if (typeof result?.then === "function") return this.#await(message, result);
    } catch (problem) {
      host.isExecuting = false;
      this.#onThrow(message, problem);
      return Yield.microtasks;
    } finally {
      if (isTraced) host.recovery.leave();
    }
    this.#onReturn(message, result);
    return message.sender === host.local ? Yield.microtasks : Yield.nothing;
  }

  /** Ends the current instance. Its running message and its messages that wait for room are rejected, and its signals abort. @param {unknown} reason */
  stop(reason) {
    const {current, start} = this, {outbox} = this.#host;
    this.#stopTimer?.();
    this.current = this.#handler = this.savedIn = this.pressureListener = this.#stopTimer = null;
    if (current !== null) this.#host.backlog.remove(current);
    for (const message of [current, start]) {
      if (message === null) continue;
      this.#host.reject(message, reason);
      message.abort(reason);
    }
    this.start = null;
    outbox.reject([...outbox.waiting].filter(({sender}) => sender === start?.agent), reason);
  }

  /** @param {Message} message @param {PromiseLike<unknown>} result */
  #await(message, result) {
    const {budget, handlerTimeout, local, recovery} = this.#host;
    message.value = undefined;  // Only the handler decides how long a large message stays in memory.
    const stopTimer = this.#stopTimer = handlerTimeout === Infinity ? null : startTimeout(handlerTimeout, () => {
      if (this.current !== message) return;
      this.#fail("handlerTimeout", namedError("TimeoutError", `agent ${message.agent} didn't finish a message within ${handlerTimeout} ms (handlerTimeout)`));
    });
    recovery.onWait(message);
    awaitAgentCode(result, (value) => {
      stopTimer?.();
      if (budget !== null) budget.hasHandlerRun = true;
      if (this.current === message) this.#onReturn(message, value);
    }, (problem) => {
      stopTimer?.();
      if (budget !== null) budget.hasHandlerRun = true;
      if (this.current === message) this.#onThrow(message, problem);
    });
    // An answer that is only a few microtasks away should leave the thread before a neighbour begins a long turn.
    return message.ask !== null && message.sender !== local ? Yield.eventLoop : Yield.microtasks;
  }

  /** @param {Message} message @param {unknown} value */
  #onReturn(message, value) {
    if (message.ask !== null) this.#host.answer(message, value);
    this.hasProgressed = true;
    this.#endTurn();
  }

  /** @param {Message} message @param {any} problem */
  #onThrow(message, problem) {
    if (message.ask === null) return this.#fail("handler", problem);
    if (!message.isSettled) {
      this.#host.reject(message, problem);
    } else if (![problem, problem?.cause].includes(message.signal.reason)) {
      this.#host.tellMain({kind: "report", source: "cancelledHandler", agent: message.agent, error: encodeError(problem)});
    }
    this.#endTurn();
  }

  #endTurn() {
    const {current} = this;
    if (current !== null && current.debt !== null) this.#host.backlog.remove(current);
    this.current = null;
    if (this.mailbox.first !== null) this.#host.scheduler.schedule(this);
  }

  /** @param {"start" | "handler" | "handlerTimeout"} source @param {any} problem */
  #fail(source, problem) {
    this.#host.tellMain({kind: "failed", agent: this.start?.agent, source, error: encodeError(problem), hasProgressed: this.hasProgressed});
    this.hasProgressed = false;
    this.stop(problem);
  }
}
