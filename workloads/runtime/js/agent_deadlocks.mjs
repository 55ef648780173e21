// Finds agents that wait for each other's answers, by edge chasing (K. M. Chandy, J. Misra and L. M. Haas, "Distributed deadlock
// detection", 1983). If an ask arrives at an agent that is itself waiting for answers, a probe follows those asks. A probe that
// returns to the first asker has found a cycle.
//
// Several probes may find the same cycle. They all choose the same ask to reject: the one at the end of the longest chain of asks.
// This ask is still waiting in a mailbox, because a running handler would have made the chain longer.
import {Frame, defer} from "./agent_channel.mjs";

/**
 * @typedef {import("./agent_message.mjs").Message} Message
 * @typedef {{asker: number, agent: number, id: number, uniqueId: string, depth: number}} Edge an ask that a probe has followed
 * @typedef {{name: string, first: Edge, victim: Edge}} Probe
 */

/** @param {Edge} one @param {Edge} other */
const deeper = (one, other) => ((one.depth - other.depth || one.asker - other.asker || one.id - other.id) >= 0 ? one : other);

export class DeadlockDetector {
  #host;
  /** @type {[Message, Probe | null][]} */
  #steps = [];
  /** The names of the probes that have passed each running message. @type {WeakMap<Message, Set<string>>} */
  #visits = new WeakMap();
  #probeCount = 0;

  /** @param {import("./agent_host.mjs").AgentHost} host */
  constructor(host) { this.#host = host; }

  /**
   * Continues a probe along an ask, or starts one. The step is deferred, because a handler that is about to return isn't waiting.
   * @param {Message | undefined} message @param {Probe | null} probe
   */
  follow(message, probe = null) {
    if (message === undefined || this.#steps.push([message, probe]) > 1) return;
    defer(() => {
      for (const [next, itsProbe] of this.#steps) this.#step(next, itsProbe);
      this.#steps = [];
    });
  }

  /** Rejects the ask that a probe has chosen, unless it has been settled meanwhile. @param {Edge} victim */
  breakCycle({asker, agent, id, uniqueId}) {
    const message = this.#host.peerOf(asker).asks.get(id);
    if (message?.uniqueId !== uniqueId || message.queue === null) return;
    this.#host.reject(message, new Error(`agent ${asker} asks agent ${agent}, which waits for its answer`));
  }

  /** @param {Message} message @param {Probe | null} earlier */
  #step(message, earlier) {
    const {agent, id, ask: {asker, depth}} = message, turn = this.#host.agents.get(agent)?.current;
    if (message.isSettled || !turn?.awaited) return;
    const edge = {asker, agent, id, uniqueId: message.uniqueId, depth};
    const probe = earlier === null ? {name: `${this.#host.local.name}-${++this.#probeCount}`, first: edge, victim: edge}
      : {...earlier, victim: deeper(earlier.victim, edge)};
    const asks = [...turn.awaited].filter(({isAsk}) => isAsk);
    if (agent === probe.first.asker) {
      const first = asks.find((request) => request.id === probe.first.id);
      if (first === undefined) return;
      this.#send(probe.victim.agent, 0, {kind: "breakCycle", victim: probe.victim});
      // The first ask may be part of a second cycle, which this probe has skipped.
      if (probe.victim.uniqueId !== probe.first.uniqueId) this.#send(first.agent, first.id, {kind: "probe", probe: null});
      return;
    }
    if (!this.#visits.has(turn)) this.#visits.set(turn, new Set());
    const visits = this.#visits.get(turn);
    if (visits.has(probe.name)) return;
    visits.add(probe.name);
    for (const request of asks) this.#send(request.agent, request.id, {kind: "probe", probe});
  }

  /** @param {number} agent @param {number} id @param {object} command */
  #send(agent, id, command) { this.#host.outbox.channelOf(agent).write(Frame.control, agent, id, command, null); }
}
