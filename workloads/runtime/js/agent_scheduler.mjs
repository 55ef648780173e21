// Runs the agents of a worker in turn, one message each. After a time slice of up to a millisecond, the event loop gets a turn,
// so that timers fire and other threads' messages arrive however busy the agents are.
import {defer, flushChannels} from "./agent_channel.mjs";
import {LinkedQueue} from "./linked_queue.mjs";

/** A turn returns one of these, to name the work that has to run before the next turn. */
export const Yield = {nothing: 0, microtasks: 1, eventLoop: 2};

const resolved = Promise.resolve();
const {now} = Date;  // This is the cheapest clock, and a script that replaces it doesn't affect the slices.

export class Scheduler {
  /** @type {LinkedQueue<import("./agent_runner.mjs").AgentRunner>} */
  #ready = new LinkedQueue();
  /** Whether #run() is running, or is certain to be called. */
  #isAwake = false;
  /** The millisecond of the current slice, or 0 between slices. */
  #slice = 0;
  #awaitsNextSlice = false;

  /** Queues an agent that has a message, and isn't handling another one. @param {import("./agent_runner.mjs").AgentRunner} agent */
  schedule(agent) {
    if (agent.queue === null) this.#ready.push(agent);
    if (this.#isAwake) return;
    this.#isAwake = true;
    resolved.then(this.#run);
  }

  #run = () => {
    let isFirstTurn = this.#slice === 0;
    if (isFirstTurn) {
      this.#slice = now();
      defer(this.#endSlice);
    }
    while (this.#ready.first !== null) {
      // The clock is read before every turn, because any of them may be long.
      const next = isFirstTurn || now() === this.#slice ? this.#ready.shift().runTurn() : Yield.eventLoop;
      isFirstTurn = false;
      if (next === Yield.nothing) continue;
      if (next === Yield.microtasks) resolved.then(this.#run);
      else this.#awaitsNextSlice = true;
      return;
    }
    this.#isAwake = false;
  };

  #endSlice = () => {
    flushChannels();
    this.#slice = 0;
    if (!this.#awaitsNextSlice) return;
    this.#awaitsNextSlice = false;
    if (this.#ready.first === null) this.#isAwake = false;
    else this.#run();
  };
}
