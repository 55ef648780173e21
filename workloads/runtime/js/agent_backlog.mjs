// The receiver's side of back-pressure by bytes, which only exists with a `memoryLimit` (agent_room.mjs has the sender's).
//
// A sender gets a message's bytes back when its handler has finished. But handlers may be waiting for messages that haven't left yet.
// So if a sender's messages stand still, it gets their bytes back early, as long as the worker has the memory for more.
import {backlogBytesOf, bytesKeyOf} from "./agent_room.mjs";

/**
 * @typedef {import("./agent_message.mjs").Message} Message
 * @typedef {{owedBytes: number, finishedBytes: number}} Debt a sender's bytes that haven't been given back, and its recent progress
 */

/** Bytes are only given back early while all unfinished messages take less than this share of the limit. */
const maxShare = 0.5;
/** A sender's messages stand still if less than this share of its backlog has been handled between two checks. */
const stallShare = 0.25;

export class Backlog {
  #host;
  #key;
  #maxBytes;
  #senderBytes;
  #bytes = 0;
  /** The unfinished messages that are each larger than a sender's whole backlog. @type {Set<Message>} */
  #large = new Set();

  /** @param {import("./agent_host.mjs").AgentHost} host @param {number} memoryLimit */
  constructor(host, memoryLimit) {
    this.#host = host;
    this.#key = bytesKeyOf(host.peers.index);
    this.#maxBytes = maxShare * memoryLimit;
    this.#senderBytes = backlogBytesOf(memoryLimit, host.peers.all.length);
  }

  /** The large messages that haven't begun. */
  get largeWaiting() { return [...this.#large].filter(({queue}) => queue !== null); }

  /** @param {Message} message @param {number} bytes */
  add(message, bytes) {
    message.bytes = bytes;
    message.debt = message.sender.debt;
    message.debt.owedBytes += bytes;
    this.#bytes += bytes;
    if (bytes > this.#senderBytes) this.#large.add(message);
  }

  /** @param {Message} message has been handled or dropped; a second call does nothing */
  remove(message) {
    const {bytes, debt, sender} = message;
    if (debt === null) return;
    message.debt = null;
    this.#bytes -= bytes;
    if (bytes > this.#senderBytes) this.#large.delete(message);
    sender.debt.finishedBytes += bytes;
    if (debt !== sender.debt) return;  // Its bytes were given back early.
    debt.owedBytes -= bytes;
    sender.channel.free(this.#key, bytes);
  }

  /** Runs at regular intervals. @param {(bytes: number) => boolean} fits returns whether the worker can take so much more */
  relieveStalledSenders(fits) {
    for (const sender of [this.#host.main, ...this.#host.peers.all]) {
      const {owedBytes, finishedBytes} = sender.debt;
      const isStalled = owedBytes >= this.#senderBytes && finishedBytes < stallShare * this.#senderBytes;
      sender.debt.finishedBytes = 0;
      if (!isStalled || this.#bytes >= this.#maxBytes || !fits(owedBytes)) continue;
      sender.debt = {owedBytes: 0, finishedBytes: 0};
      sender.channel.free(this.#key, owedBytes);
    }
  }
}
