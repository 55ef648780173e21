// Keeps one order between different senders. Suppose that an agent sends a message to another worker, and then answers the main
// thread. The main thread's next message travels on another channel, and could overtake the agent's. So the answer names the last
// message that may still be on its way, and that message's worker reads nothing more from the main thread until it has arrived.
import {Frame} from "./agent_channel.mjs";
import {timers} from "./agent_timers.mjs";

/** @typedef {import("./agent_message.mjs").Peer} Peer */

const lostMessageMs = 1000;

export class Ordering {
  #host;
  /** Returns whether the main thread's frames may go on. It's null unless they're held. @type {(() => boolean) | null} */
  #condition = null;
  /** @type {{peer: Peer, id: number} | null} */
  #awaited = null;
  /** @type {import("./agent_channel.mjs").FrameValues[]} */
  #frames = [];

  /** @param {import("./agent_host.mjs").AgentHost} host */
  constructor(host) { this.#host = host; }

  /** Runs before an answer to the main thread. @param {Peer[]} workers */
  announceMessages(workers) {
    for (const peer of workers) {
      const id = peer.channel.lastMessageId;
      if (id <= peer.lastConfirmedId) continue;
      peer.lastConfirmedId = id;
      this.#host.toMain.controlLater({kind: "sent", to: peer.name, id});
    }
  }

  /** Holds the main thread's further frames, unless the message has arrived already. @param {Peer} peer @param {number} id */
  waitFor(peer, id) {
    const awaited = this.#awaited = {peer, id};
    this.holdUntil(() => peer.lastReceivedId >= awaited.id);
  }

  /** Holds the main thread's further frames until resume() finds the condition true. @param {() => boolean} condition */
  holdUntil(condition) {
    if (!condition()) this.#condition = condition;
  }

  /** Handles a frame of the main thread, now or later. @type {import("./agent_channel.mjs").FrameHandler} */
  receiveFromMain = (type, agent, id, value, extra) => {
    if (this.#condition === null) return this.#host.receive(this.#host.main, type, agent, id, value, extra);
    this.#frames.push([type, agent, id, value, extra]);
    const awaited = this.#awaited;
    if (type !== Frame.control || value.kind !== "reconnect" || awaited === null) return;
    // A browser may discard the last messages of a worker that it terminates.
    timers.sleep(lostMessageMs).then(() => {
      awaited.id = 0;
      this.resume();
    });
  };

  /** Drops the frames that are held. */
  discard() { this.#frames = []; }

  /** Runs after each batch from another worker. */
  resume() {
    if (!this.#condition?.()) return;
    this.#condition = null;
    for (const frame of this.#frames.splice(0)) this.receiveFromMain(...frame);
  }
}
