// Keeps one order between different senders. Suppose that an agent sends a message to another worker, and then answers the main
// thread. The main thread's next message travels on another channel, and could overtake the agent's. So the answer names the last
// message that may still be on its way, and that message's worker reads nothing more from the main thread until it has arrived.
import {Frame} from "./agent_channel.mjs";

/** @typedef {import("./agent_message.mjs").Peer} Peer */

export class Ordering {
  #host;
  /** The message that the main thread's frames wait for. @type {{peer: Peer, id: number} | null} */
  #awaited = null;
  /** @type {[type: number, agent: number, id: number, value: any, extra: any][]} */
  #frames = [];

  /** @param {import("./agent_host.mjs").AgentHost} host */
  constructor(host) { this.#host = host; }

  /** Runs before an answer to the main thread. @param {Peer[]} workers */
  announceMessages(workers) {
    for (const peer of workers) {
      const id = peer.channel.lastMessageId;
      if (id <= peer.lastConfirmedId) continue;
      peer.lastConfirmedId = id;
      peer.channel.flush();
      this.#host.main.channel.write(Frame.control, 0, 0, {kind: "sent", value: {to: peer.name, id}}, null);
    }
  }

  /** Holds the main thread's further frames, unless the message has arrived already. @param {Peer} peer @param {number} id */
  waitFor(peer, id) {
    if (peer.lastReceivedId < id) this.#awaited = {peer, id};
  }

  /** Handles a frame of the main thread, now or later. @type {import("./agent_channel.mjs").FrameHandler} */
  receiveFromMain = (type, agent, id, value, extra) => {
    if (this.#awaited === null) this.#host.receive(this.#host.main, type, agent, id, value, extra);
    else this.#frames.push([type, agent, id, value, extra]);
    // A worker has died, so the message may never arrive.
    if (this.#awaited !== null && type === Frame.control && value.kind === "connect") this.#release();
  };

  /** Runs after each batch from another worker. */
  resume() {
    if (this.#awaited !== null && this.#awaited.peer.lastReceivedId >= this.#awaited.id) this.#release();
  }

  #release() {
    this.#awaited = null;
    for (const frame of this.#frames.splice(0)) this.receiveFromMain(...frame);
  }
}
