// Finds agents that wait for each other's answers, by edge chasing (K. M. Chandy, J. Misra and L. M. Haas, "Distributed deadlock
// detection", 1983). If an ask arrives at an agent that is itself waiting for answers, a probe follows those asks. A probe that
// returns to the first asker has found a cycle.
//
// A cycle is harmless if one of its handlers doesn't wait for its ask. So further probes only follow asks that are certain to be
// awaited (agent_await_check.mjs). If none of them returns, but the cycle lasts, it counts as a deadlock after all.
//
// Several probes may find the same cycle. They all choose the same ask to reject: the one at the end of the longest chain of asks.
// This ask is still waiting in a mailbox, because a running handler would have made the chain longer.
import {isAwaited} from "./agent_await_check.mjs";
import {Frame} from "./agent_channel.mjs";
import {timers} from "./agent_timers.mjs";

/**
 * @typedef {import("./agent_message.mjs").Message} Message
 * @typedef {import("./agent_request.mjs").Request} Request
 * @typedef {{asker: number, agent: number, id: number, key: string, depth: number}} Edge an ask that a probe has followed
 * @typedef {{name: string, goal: "find" | "prove" | "break", first: Edge | null, victim: Edge | null}} Probe
 */

const maxUnprovenMs = 10_000, maxPauseMs = 1000;

/** @param {Edge} one @param {Edge} other */
const deeper = (one, other) => ((one.depth - other.depth || one.asker - other.asker || one.id - other.id) >= 0 ? one : other);

export class DeadlockDetector {
  #host;
  /** @type {[Message, Probe][]} */
  #steps = [];
  /** The names of the probes that have passed each running message. @type {WeakMap<Message, Set<string>>} */
  #visits = new WeakMap();
  /** The asks whose cycles are being examined. @type {WeakSet<Request>} */
  #examined = new WeakSet();
  #probeCount = 0;

  /** @param {import("./agent_host.mjs").AgentHost} host */
  constructor(host) { this.#host = host; }

  /**
   * Continues a probe along an ask, or starts one. The step is deferred, because a handler that is about to return isn't waiting.
   * @param {Message | undefined} message @param {Probe} probe
   */
  follow(message, probe = this.#newProbe("find")) {
    if (message === undefined || this.#steps.push([message, probe]) > 1) return;
    timers.defer(() => {
      for (const [next, itsProbe] of this.#steps) this.#step(next, itsProbe);
      this.#steps = [];
    });
  }

  /** Rejects the ask that a probe has chosen, unless it has been settled meanwhile. @param {Edge} victim */
  breakCycle({asker, agent, id, key}) {
    const message = this.#host.peers.of(asker).asks.get(id);
    if (message?.key !== key || message.queue === null) return;
    this.#host.reject(message, new Error(`agent ${asker} asks agent ${agent}, which waits for its answer`));
  }

  /** @param {Probe["goal"]} goal @returns {Probe} */
  #newProbe(goal) { return {name: `${this.#host.local.name}-${++this.#probeCount}`, goal, first: null, victim: null}; }

  /** @param {Message} message @param {Probe} earlier */
  #step(message, earlier) {
    const {agent, id, ask, key} = message, turn = this.#host.agents.get(agent)?.current;
    if (message.isSettled || ask === null || !turn?.awaited) return;
    const edge = {asker: ask.asker, agent, id, key, depth: ask.depth};
    const first = earlier.first ?? edge, victim = deeper(earlier.victim ?? edge, edge), asks = [...turn.awaited].filter(({isAsk}) => isAsk);
    if (agent === first.asker) {
      const request = asks.find((candidate) => candidate.id === first.id);
      if (request === undefined) return;
      if (earlier.goal === "find") return void this.#examine(request);
      this.#send(victim.agent, 0, {kind: "breakCycle", victim});
      // The first ask may be part of a second cycle, which this probe has skipped.
      this.#examined.delete(request);
      if (victim.key !== first.key) this.#forward(request, this.#newProbe("find"));
      return;
    }
    const visits = this.#visits.get(turn) ?? new Set();
    if (visits.has(earlier.name)) return;
    this.#visits.set(turn, visits.add(earlier.name));
    for (const request of asks) this.#forward(request, {...earlier, first, victim});
  }

  /** Tries to prove a deadlock again and again, because a handler may only begin to wait later. @param {Request} request is part of a cycle */
  async #examine(request) {
    if (this.#examined.has(request)) return;
    this.#examined.add(request);
    for (let waitedMs = 0; this.#examined.has(request) && this.#isPending(request);) {
      this.#forward(request, this.#newProbe(waitedMs < maxUnprovenMs ? "prove" : "break"));
      if (waitedMs >= maxUnprovenMs) return void this.#examined.delete(request);
      const pauseMs = Math.min(maxPauseMs, waitedMs + 10);
      await timers.sleep(pauseMs);
      waitedMs += pauseMs;
    }
  }

  /** Returns whether an ask is unanswered, and the message during which it was made is still running. @param {Request} request */
  #isPending({id, sender, parent}) { return this.#host.outbox.requests.has(id) && this.#host.agents.get(sender)?.current === parent; }

  /** @param {Request} request @param {Probe} probe */
  async #forward(request, probe) {
    if (probe.goal !== "prove" || await isAwaited(request)) this.#send(request.agent, request.id, {kind: "probe", probe});
  }

  /** @param {number} agent @param {number} id @param {object} command */
  #send(agent, id, command) { this.#host.outbox.channelOf(agent).write(Frame.control, agent, id, command, null); }
}
