// Runs the agents of a worker in turn, one message each. After a time slice of up to a millisecond, the event loop gets a turn,
// so that timers fire and other threads' messages arrive however busy the agents are.
import {batchAllFrames, flushChannels} from "./agent_channel.mjs";
import {timers} from "./agent_timers.mjs";

/**
 * @typedef {import("./agent_runner.mjs").AgentRunner} AgentRunner
 * @typedef {object} AsyncScope keeps one message's AsyncLocalStorage away from the next message
 * @property {(work: () => void) => void} run calls a function in an empty asynchronous context
 * @property {boolean} isDirty whether the running function has changed that context
 */

/** A turn returns one of these, to name the work that has to run before the next turn. */
export const Yield = {nothing: 0, microtasks: 1, eventLoop: 2};

const sliceMs = 1, maxTurnsWithoutClock = 31;
const resolved = Promise.resolve();

export class Scheduler {
  /** The ends of the queue of agents that are ready. They're linked by `nextReady`. @type {AgentRunner | null} */
  #first = null;
  /** @type {AgentRunner | null} */
  #last = null;
  /** Whether #run() is running, or is certain to be called. */
  isAwake = false;
  #isInSlice = false;
  #sliceEnd = 0;
  #turns = 0;
  #nextClockTurn = 0;
  #awaitsNextSlice = false;
  #flags;
  #peers;
  #scope;
  #onSlice;

  /**
   * @param {import("./agent_worker_flags.mjs").WorkerFlags} flags @param {import("./agent_peers.mjs").Peers | null} peers is null for a lone worker
   * @param {AsyncScope} scope @param {() => void} onSlice is called before each time slice
   */
  constructor(flags, peers, scope, onSlice) {
    this.#flags = flags;
    this.#peers = peers;
    this.#scope = scope;
    this.#onSlice = onSlice;
  }

  /** Queues an agent that has a message, and isn't handling another one. @param {AgentRunner} agent */
  schedule(agent) {
    if (agent.isReady) return;
    agent.isReady = true;
    if (this.#first === null) this.#first = agent;
    else /** @type {AgentRunner} */ (this.#last).nextReady = agent;
    this.#last = agent;
    if (this.isAwake) return;
    this.isAwake = true;
    this.#flags.isIdle = false;
    resolved.then(this.#run);
  }

  #run = () => this.#scope.run(this.#runTurns);

  #runTurns = () => {
    const flags = this.#flags, peers = this.#peers, scope = this.#scope;
    if (!this.#isInSlice) this.#startSlice();
    for (let agent; (agent = this.#first) !== null;) {
      // No turn begins while a command to remove an agent is on its way, because that turn could be the retired agent's.
      if (flags.pendingRemovals > 0 || !(this.#turns++ < this.#nextClockTurn || this.#hasTimeLeft())) return void (this.#awaitsNextSlice = true);
      this.#first = agent.nextReady;
      agent.nextReady = null;
      agent.isReady = false;
      const next = agent.runTurn(), hasRead = peers !== null && peers.exchange();
      if (next === Yield.nothing && !hasRead && !scope.isDirty) continue;
      if (next === Yield.eventLoop) this.#awaitsNextSlice = true;
      else resolved.then(scope.isDirty ? this.#run : this.#runTurns);  // A promise inherits the empty context.
      return;
    }
    this.isAwake = false;
    flags.isIdle = true;
  };

  #startSlice() {
    this.#isInSlice = true;
    if (this.#peers !== null) this.#flags.isAsleep = false;
    this.#sliceEnd = timers.now() + sliceMs;
    this.#turns = 0;
    this.#nextClockTurn = 1;
    timers.defer(this.#endSlice);
    this.#onSlice();
  }

  /** Reading the clock takes as long as a light turn. If many turns have fitted into the slice, it's therefore read less often. */
  #hasTimeLeft() {
    this.#nextClockTurn = this.#turns + Math.min(maxTurnsWithoutClock, this.#turns >> 4);
    return timers.now() < this.#sliceEnd;
  }

  #endSlice = () => {
    flushChannels();
    this.#isInSlice = false;
    if (this.#awaitsNextSlice) {
      this.#awaitsNextSlice = false;
      if (this.#first !== null) return batchAllFrames(this.#run);
      this.isAwake = false;
      this.#flags.isIdle = true;
    }
    if (!this.isAwake) this.#peers?.beforeSleep();
  };
}
