// Lets the threads of a team learn about each other without a message, which a busy thread wouldn't read in time. In a page
// without shared memory, nobody sees another thread's writes, and messages bring the same news a little later.
import {sharedInts} from "./agent_channel.mjs";

// The owner reads the first cache line in every turn, and writes the second whenever it runs out of work.
const posted = 0, removalCount = 1, hasDied = 2, isClosing = 3;
const isIdle = 16, isAsleep = 17, memoryChecks = 18, activeTag = 19, usesSignals = 20, removedAgents = 32, keptRemovals = 256;

/** This tag marks the code of a message that isn't a suspect, and that no suspect can have caused (agent_blame.mjs). */
export const unrelatedTag = -1;

/** These return a sender's bits in the result of takePosts(). Workers whose indexes differ by 15 share them. @param {number} sender */
export const ringBit = (sender) => 1 << sender % 15;
/** @param {number} sender */
export const batchBit = (sender) => ringBit(sender) << 15;

/** The flags of one worker thread. A restarted worker gets new ones. */
export class WorkerFlags {
  /** The number of commands to remove an agent that the owner has read. */
  #seenRemovals = 0;

  /** @param {Int32Array} [memory] that of another thread's object */
  constructor(memory = sharedInts(removedAgents + keptRemovals)) { this.memory = memory; }

  get hasDied() { return this.memory[hasDied] !== 0; }
  markDead() { Atomics.store(this.memory, hasDied, 1); }

  get isClosing() { return Atomics.load(this.memory, isClosing) !== 0; }
  /** This also counts as a removal, so that no further turn begins. */
  announceClosing() {
    Atomics.store(this.memory, isClosing, 1);
    this.announceRemoval(0);
  }

  /** Whether an agent may have read `self.signal`, and so may want to clean up. Without shared memory, we can't know. */
  get mayUseSignals() { return this.memory[usesSignals] !== 0 || this.memory.buffer instanceof ArrayBuffer; }
  markSignalUse() { this.memory[usesSignals] = 1; }

  /** The tag of the suspect whose code is running, `unrelatedTag`, or 0 if it's unknown. The main thread reads it after the worker's death. */
  get activeTag() { return this.memory[activeTag]; }
  set activeTag(tag) { this.memory[activeTag] = tag; }

  /** Whether the worker has no message to handle. This is only a hint. */
  get isIdle() { return this.memory[isIdle] !== 0; }
  set isIdle(value) { this.memory[isIdle] = Number(value); }

  /** While this is set, the worker doesn't look at its rings unless a message wakes it. @param {boolean} value */
  set isAsleep(value) { Atomics.store(this.memory, isAsleep, Number(value)); }
  /** Returns whether the caller has to wake the worker. Only one caller gets true. */
  takeSleep() { return Atomics.load(this.memory, isAsleep) !== 0 && Atomics.exchange(this.memory, isAsleep, 0) !== 0; }

  /** This count stands still while a long turn keeps the worker from checking its memory. */
  get memoryChecks() { return this.memory[memoryChecks]; }
  countMemoryCheck() { ++this.memory[memoryChecks]; }

  /** Whether another worker has posted anything since the last takePosts(). */
  get hasPosts() { return this.memory[posted] !== 0; }
  /** Like `hasPosts`, but the compiler doesn't move it out of a loop. */
  pollPosts() { return Atomics.load(this.memory, posted) !== 0; }
  /** @param {number} sender the index of the worker that has posted @param {boolean} isBatch */
  markPosted(sender, isBatch) { Atomics.or(this.memory, posted, isBatch ? batchBit(sender) : ringBit(sender)); }
  takePosts() { return Atomics.exchange(this.memory, posted, 0); }

  /** The main thread calls this before it posts the command to remove an agent. @param {number} agent */
  announceRemoval(agent) {
    this.memory[removedAgents + (this.memory[removalCount] >>> 0) % keptRemovals] = agent;
    Atomics.add(this.memory, removalCount, 1);
  }

  onRemoval() { this.#seenRemovals = this.#seenRemovals + 1 | 0; }

  /** The number of commands to remove an agent that are on their way. */
  get pendingRemovals() { return this.memory[removalCount] - this.#seenRemovals | 0; }

  /** Returns whether one of those commands is for this agent. @param {number} agent */
  isBeingRemoved(agent) {
    for (let i = Math.min(this.pendingRemovals, keptRemovals); i-- > 0;) {
      if (this.memory[removedAgents + (this.#seenRemovals + i >>> 0) % keptRemovals] === (agent | 0)) return true;
    }
    return false;
  }
}
