// A worker's connections to the other workers.
//
// If batches only moved between time slices, jobs would gather in one batch, and the workers would take turns with it. So between
// two turns, a worker posts its batch if the receiver has nothing to do, and under Node it reads what has arrived.
import {workerIndexOf} from "./agent_channel.mjs";
import {Link} from "./agent_link.mjs";
import {timers} from "./agent_timers.mjs";
import {batchBit, ringBit} from "./agent_worker_flags.mjs";

/**
 * @typedef {import("./agent_link.mjs").PeerAddress} PeerAddress
 * @typedef {import("./agent_message.mjs").Peer} Peer
 */

/** Waking a thread takes about this long, so a worker that expects a reply polls for it before it sleeps. */
const spinMs = 0.05;
const maxSkippedSpins = 16;

export class Peers {
  #host;
  /** @type {Link[]} */
  #links = [];
  #spinsToSkip = 0;
  #failedSpins = 0;
  /** Whether this worker has sent anything since it last ran out of work. */
  hasPosted = false;
  /** The workers by index, this one included. @type {Peer[]} */
  all;
  /** @type {import("./agent_channel.mjs").ChannelLike[]} */
  channels;

  /** @param {import("./agent_host.mjs").AgentHost} host @param {number} index this worker's @param {number} size */
  constructor(host, index, size) {
    this.#host = host;
    this.index = index;
    this.all = Array(size).fill(host.local);
    this.channels = Array(size).fill(host.local.channel);
  }

  /** Returns the thread on which an agent lives. @param {number} agent */
  of(agent) { return this.all[workerIndexOf(agent, this.all.length)]; }

  /** @param {PeerAddress} address */
  connect(address) {
    const link = new Link(this.#host, address);
    this.#links = [...this.#links.filter(({index}) => index !== link.index), link];
    this.all[link.index] = link.peer;
    this.channels[link.index] = link.channel;
  }

  /** Replaces the link to a worker that has died. @param {PeerAddress} address @param {(old: Link) => void} done */
  reconnect(address, done) {
    const old = /** @type {Link} */ (this.#links.find(({index}) => index === address.index));
    old.close(() => {
      this.connect(address);
      done(old);
    });
  }

  /** Stops receiving, because the agents are being closed. */
  disconnect() { for (const link of this.#links) link.disconnect(); }

  /** Runs between two turns. Returns whether it has read a batch, whose answers may have resolved promises. */
  exchange() {
    const links = this.#links;
    ++this.#host.outbox.turn;
    for (let i = 0; i < links.length; ++i) links[i].flushIfDue();
    return this.#host.flags.hasPosts && this.#poll();
  }

  /** Runs when the worker is out of work, and before it goes back to the event loop. Unless it finds new work, writers will wake it. */
  beforeSleep() {
    const {flags, scheduler} = this.#host;
    if (this.hasPosted && this.#links[0].canPoll && this.#spinsToSkip-- <= 0) this.#spin();
    this.hasPosted = false;
    if (flags.pollPosts()) this.#poll();
    if (!scheduler.isAwake) this.sleep();
  }

  /** Asks writers to wake this worker. One that still saw it awake has marked its post by now. */
  sleep() {
    this.#host.flags.isAsleep = true;
    if (this.#host.flags.pollPosts()) this.#poll();
  }

  /** If replies are late, as on a busy machine, this is tried less and less often. */
  #spin() {
    const {flags} = this.#host;
    for (const end = timers.now() + spinMs; !flags.pollPosts() && timers.now() < end;);
    this.#failedSpins = flags.pollPosts() ? 0 : Math.min(maxSkippedSpins, this.#failedSpins + 1);
    this.#spinsToSkip = this.#failedSpins - 2;
  }

  #poll() {
    const posts = this.#host.flags.takePosts();
    let hasReadBatch = false;
    for (const link of this.#links) {
      const hasBatches = (posts & batchBit(link.index)) !== 0;
      if (hasBatches || (posts & ringBit(link.index)) !== 0) link.poll(hasBatches);
      hasReadBatch ||= hasBatches;
    }
    return hasReadBatch;
  }
}
