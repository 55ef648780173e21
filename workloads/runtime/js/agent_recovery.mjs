// Restarts the work of a worker that has died. The agents' starts and the repeated asks all run at once, but they're suspects:
// the main thread learns when each one begins and ends, so that it can blame one if the worker dies again (agent_blame.mjs). If
// several could be to blame, they're isolated on the next worker, which runs them one after the other.
//
// Every wait here concerns only one agent or has a time limit, so that a slow agent doesn't hold its neighbours up.
import {timers} from "./agent_timers.mjs";
import {unrelatedTag} from "./agent_worker_flags.mjs";
import {LinkedQueue} from "./linked_queue.mjs";

/**
 * @typedef {import("./agent_message.mjs").Message} Message
 * @typedef {import("./agent_message.mjs").Peer} Peer
 * @typedef {{keys: string[], limitMs: number}} Isolation names the suspects to isolate, and how long each may keep the next one waiting
 * @typedef {{enter: (tag: number) => void, leave: () => void, stop: () => void}} Tracer gives a tag to the running code, and to all that it starts
 * @typedef {(onSwitch: (from: number, to: number) => void) => Tracer} CreateTracer
 */

/** The starts get this long to themselves, so that a start that kills the worker isn't confused with an ask. */
const headStartMs = 50;

/** @param {Message} message */
const isSuspect = ({isStart, id, ask}) => (isStart ? id !== 0 : ask !== null && ask.isRepeated);

export class Recovery {
  #host;
  /** Other threads' messages that can't be delivered yet, by agent. @type {Map<number, LinkedQueue<Message>>} */
  #held = new Map();
  /** The starts that other messages wait for. @type {Set<Message>} */
  #starts = new Set();
  /** @type {Set<string>} */
  #isolated = new Set();
  #isolationLimitMs = 0;
  /** The isolated suspect whose turn it is. @type {Message | null} */
  #alone = null;
  /** The ask that each agent may have been handling when it last saved. @type {Map<number, {sender: Peer, id: number}>} */
  #interrupted = new Map();
  /** The suspects that have begun, and aren't settled yet. @type {Set<Message>} */
  #running = new Set();
  /** @type {WeakMap<Message, number>} */
  #tags = new WeakMap();
  #lastTag = 0;
  /** @type {Tracer | undefined} */
  #tracer;

  /** @param {import("./agent_host.mjs").AgentHost} host */
  constructor(host) { this.#host = host; }

  get isHolding() { return this.#held.size > 0; }

  /** @param {Message[]} starts @param {Isolation} isolation */
  restore(starts, {keys, limitMs}) {
    const host = this.#host;
    [this.#isolated, this.#isolationLimitMs] = [new Set(keys), limitMs];
    for (const {agent, value: {savedIn}} of starts) {
      const sender = savedIn && [host.main, ...host.peers.all].find(({name}) => name === savedIn.sender);
      if (!sender) continue;
      // An agent that only remembers its last messageId relies on getting that ask again before any other message.
      this.#interrupted.set(agent, {sender, id: savedIn.id});
      host.agents.get(agent)?.pause();
    }
    this.#starts = new Set(starts.filter(({key}) => !this.#isolated.has(key)));
    for (const start of starts) this.#hold(start);
    if (this.#starts.size > 0) timers.sleep(headStartMs).then(() => this.#endHeadStart());
    this.#advance();
  }

  /** Delivers another thread's message, now or when it's its turn. @param {Message} message */
  admit(message) {
    if (this.#starts.size === 0 && this.#held.size === 0 && !isSuspect(message)) return this.#host.deliver(message);
    const isFirst = !this.#held.get(message.agent)?.first;
    this.#hold(message);
    if (isFirst) this.#advanceAgent(message.agent);
  }

  /** A sender has repeated all its asks, or has died. An interrupted ask that hasn't come had been answered. @param {Peer} sender */
  onRepeated(sender) {
    for (const [agent, ask] of this.#interrupted) if (ask.sender === sender && !sender.asks.has(ask.id)) this.#resume(agent);
  }

  /** Hands the messages of an agent that was removed back to the host, which refuses them. @param {number} agent */
  forget(agent) {
    const queue = this.#held.get(agent);
    this.#held.delete(agent);
    this.#interrupted.delete(agent);
    for (let message; (message = queue?.first);) {
      queue.remove(message);
      if (!message.isStart) this.#host.deliver(message);
    }
  }

  /** Returns whether the message is traced. If it is, call leave() when its handler has returned. @param {Message} message is about to run */
  begin(message) {
    if (this.#running.size === 0 && !isSuspect(message)) return false;
    const host = this.#host, tracer = this.#tracer ??= host.platform.createTracer?.((from, to) => {
      host.budget?.onSwitch(from);
      host.flags.activeTag = to;
    });
    if (tracer !== undefined) this.#tags.set(message, isSuspect(message) ? ++this.#lastTag : this.#tagOfCause(message));
    if (isSuspect(message)) {
      if (this.#running.size === 0) host.budget?.onSwitch(unrelatedTag);  // No running suspect has caused what happened so far.
      this.#running.add(message);
      this.#announce(message, "executing");
    }
    tracer?.enter(this.#tags.get(message) ?? 0);
    return tracer !== undefined;
  }

  leave() { this.#tracer?.leave(); }

  /** A suspect on this worker can ask a neighbour, or make another worker send a message. @param {Message} message isn't a suspect */
  #tagOfCause({sender, id, ask}) {
    const {local, main, outbox} = this.#host, parent = sender === local && outbox.requests.get(id)?.parent;
    if (sender === main || (sender !== local && ask !== null)) return unrelatedTag;
    return (parent && this.#tags.get(parent)) || 0;
  }

  /** @param {Message} message has returned a promise */
  onWait(message) {
    if (this.#running.size > 0 && this.#running.has(message)) this.#announce(message, "waiting");
  }

  /** @param {Message} message has been settled */
  end(message) {
    if (this.#held.size === 0 && !isSuspect(message)) return;
    if (this.#running.delete(message)) {
      this.#announce(message, "done");
      if (this.#running.size === 0) timers.defer(() => this.#running.size === 0 && this.#tracer?.stop());
    }
    if (this.#isInterrupted(message)) this.#resume(message.agent);
    const isLastStart = this.#starts.delete(message) && this.#starts.size === 0, wasAlone = this.#alone === message;
    if (wasAlone) this.#alone = null;
    // The next suspect must not begin in the middle of the caller's work.
    if (this.#held.size > 0) Promise.resolve().then(() => (isLastStart || wasAlone ? this.#advance() : this.#advanceAgent(message.agent)));
  }

  /** @param {Message} message */
  #hold(message) {
    const queue = this.#held.get(message.agent) ?? new LinkedQueue();
    this.#held.set(message.agent, queue);
    queue.push(message);
  }

  #endHeadStart() {
    this.#starts.clear();
    this.#advance();
  }

  #advance() {
    for (const agent of this.#held.keys()) this.#advanceAgent(agent);
  }

  /** @param {number} agent */
  #advanceAgent(agent) {
    const queue = this.#held.get(agent);
    for (let message; (message = queue?.first);) {
      const isIsolated = this.#isolated.size > 0 && this.#isolated.has(message.key);
      if ((this.#starts.size > 0 && !this.#starts.has(message)) || (isIsolated && this.#alone !== null)) return;
      if (isIsolated) this.#isolate(message);
      queue.remove(message);
      this.#host.deliver(message);
      if (this.#isInterrupted(message)) this.#resume(agent, message);
    }
    this.#held.delete(agent);
  }

  /** @param {Message} message */
  async #isolate(message) {
    this.#alone = message;
    await timers.sleep(this.#isolationLimitMs);
    if (this.#alone !== message) return;
    this.#alone = null;
    this.#advance();
  }

  /** @param {Message} message */
  #isInterrupted({agent, sender, id}) {
    const ask = this.#interrupted.get(agent);
    return ask?.sender === sender && ask.id === id;
  }

  /** @param {number} agent @param {Message | null} first */
  #resume(agent, first = null) {
    this.#interrupted.delete(agent);
    this.#host.agents.get(agent)?.resume(first);
  }

  /** @param {Message} message @param {import("./agent_blame.mjs").Suspect["state"]} state */
  #announce(message, state) {
    const {key, agent, isStart, sender, id} = message, tag = this.#tags.get(message) ?? 0;
    this.#host.main.channel.control({kind: "suspect", suspect: {key, agent, sender: isStart ? null : sender.name, id, state, tag}});
  }
}
