// Finds the message that has killed a worker. On the new worker, the agents' starts and the repeated asks are suspects, and run
// one at a time. The main thread is notified before each one begins, so if the worker dies again, only that one is rejected.
// Other threads' new messages wait behind the suspects, which keeps them in order.
import {LinkedQueue} from "./linked_queue.mjs";

/** @typedef {import("./agent_message.mjs").Message} Message */

/** @param {Message} message */
const isSuspect = ({sender, ask}) => sender === null || (ask !== null && ask.isRepeated);

export class Recovery {
  #host;
  /** @type {Record<"starts" | "fromAgents" | "fromMain", LinkedQueue<Message>>} */
  #held = {starts: new LinkedQueue(), fromAgents: new LinkedQueue(), fromMain: new LinkedQueue()};
  /** The suspects that have been released, and aren't settled yet. @type {Set<Message>} */
  #released = new Set();
  /** Those of them that have begun, oldest first. @type {Message[]} */
  #running = [];
  isActive = false;

  /** @param {import("./agent_host.mjs").AgentHost} host */
  constructor(host) { this.#host = host; }

  /** Keeps a message back until it's its turn. Call advance() afterwards. @param {Message} message */
  hold(message) {
    const {starts, fromAgents, fromMain} = this.#held;
    (message.sender === null ? starts : message.sender === this.#host.main ? fromMain : fromAgents).push(message);
    this.isActive = true;
  }

  /** Releases as many messages as possible. */
  advance() {
    const {starts, fromAgents, fromMain} = this.#held;
    while (this.isActive) {
      const isFree = this.#released.size === 0;
      const next = isFree ? starts.first ?? fromAgents.first ?? fromMain.first : fromAgents.first;
      if (next === null && isFree) this.isActive = false;
      if (next === null || !(isFree || this.#isBlocked())) return;
      this.release(next);
    }
  }

  /** Releases a message that is being held, even out of turn. @param {Message} message */
  release(message) {
    message.queue.remove(message);
    if (isSuspect(message)) this.#released.add(message);
    this.#host.deliver(message);
  }

  /** @param {Message} message is about to run */
  begin(message) {
    if (!this.isActive || !this.#released.has(message)) return;
    this.#running.push(message);
    this.#announce();
  }

  /** @param {Message} message has been settled */
  end(message) {
    if (!this.isActive || !this.#released.delete(message)) return;
    this.#running = this.#running.filter((other) => other !== message);
    this.#announce();
    // The next suspect must not begin in the middle of the caller's work.
    queueMicrotask(() => this.advance());
  }

  /** Returns whether all released suspects may be waiting for another worker, whose agents may in turn wait for a held message. */
  #isBlocked() {
    const host = this.#host;
    return [...this.#released].every(({agent}) => host.agents.get(agent)?.current?.awaited?.size > 0)
      && [...host.outbox.requests.values()].some(({agent}) => host.peerOf(agent) !== host.local);
  }

  #announce() {
    const suspect = this.#running[this.#running.length - 1];
    this.#host.main.channel.control({kind: "suspect", suspect: suspect ? {agent: suspect.agent, sender: suspect.sender?.name ?? null, id: suspect.id} : null});
  }
}
