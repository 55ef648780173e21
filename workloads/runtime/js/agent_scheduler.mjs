// Runs the agents of a worker in turn, one message each. After a time slice of up to a millisecond, the event loop gets a turn,
// so that timers fire and other threads' messages arrive however busy the agents are.
import {batchAllFrames, defer, flushChannels} from "./agent_channel.mjs";

/** @typedef {import("./agent_runner.mjs").AgentRunner} AgentRunner */

/** A turn returns one of these, to name the work that has to run before the next turn. */
export const Yield = {nothing: 0, microtasks: 1, eventLoop: 2};

const maxTurnsWithoutClock = 15;
const resolved = Promise.resolve();
const {now} = Date;  // This is the cheapest clock, and a script that replaces it doesn't affect the slices.

export class Scheduler {
  /** The ends of the queue of agents that are ready. They're linked by `nextReady`. @type {AgentRunner | null} */
  #first = null;
  /** @type {AgentRunner | null} */
  #last = null;
  /** Whether #run() is running, or is certain to be called. */
  #isAwake = false;
  /** The millisecond of the current slice, or 0 between slices. */
  #slice = 0;
  #turns = 0;
  #nextClockTurn = 0;
  #awaitsNextSlice = false;
  #postedRemovals;
  #seenRemovals = 0;

  /**
   * No turn begins while a command to remove an agent is on its way, because that turn could be the retired agent's.
   * @param {Int32Array | null} removals counts those commands, if there is shared memory
   */
  constructor(removals) { this.#postedRemovals = removals; }

  onRemoval() { ++this.#seenRemovals; }

  /** Queues an agent that has a message, and isn't handling another one. @param {AgentRunner} agent */
  schedule(agent) {
    if (agent.isReady) return;
    agent.isReady = true;
    if (this.#first === null) this.#first = agent;
    else this.#last.nextReady = agent;
    this.#last = agent;
    if (this.#isAwake) return;
    this.#isAwake = true;
    resolved.then(this.#run);
  }

  #run = () => {
    if (this.#slice === 0) {
      this.#slice = now();
      this.#turns = 0;
      this.#nextClockTurn = 1;
      defer(this.#endSlice);
    }
    while (this.#first !== null) {
      const isUpToDate = this.#postedRemovals === null || this.#postedRemovals[0] === (this.#seenRemovals | 0);
      const next = isUpToDate && (this.#turns++ < this.#nextClockTurn || this.#hasTimeLeft()) ? this.#takeFirst().runTurn() : Yield.eventLoop;
      if (next === Yield.nothing) continue;
      if (next === Yield.microtasks) resolved.then(this.#run);
      else this.#awaitsNextSlice = true;
      return;
    }
    this.#isAwake = false;
  };

  #takeFirst() {
    const agent = this.#first;
    this.#first = agent.nextReady;
    agent.nextReady = null;
    agent.isReady = false;
    return agent;
  }

  /** Reading the clock takes as long as a light turn. If many turns have fitted into the slice, it's therefore read less often. */
  #hasTimeLeft() {
    this.#nextClockTurn = this.#turns + Math.min(maxTurnsWithoutClock, this.#turns >> 4);
    return now() === this.#slice;
  }

  #endSlice = () => {
    flushChannels();
    this.#slice = 0;
    if (!this.#awaitsNextSlice) return;
    this.#awaitsNextSlice = false;
    if (this.#first === null) this.#isAwake = false;
    else batchAllFrames(this.#run);
  };
}
