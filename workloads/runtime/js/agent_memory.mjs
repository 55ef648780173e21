// Keeps a worker within `memoryLimit`. Garbage doesn't count, so the worker collects it before it warns its agents or gives up.
//
// V8's own limit (`resourceLimits`) can't do this job: it ignores buffers, and one large allocation beyond it aborts the whole process.
import {namedError} from "./agent_errors.mjs";
import {timers} from "./agent_timers.mjs";

/**
 * @typedef {object} Excess what the watchdog finds in a worker that's beyond its limit (node_memory_watchdog.mjs)
 * @property {number} memory the live bytes
 * @property {boolean} isStuck whether the worker has used up its grace period without reaching its own check
 * @property {number} tag marks the code that's to blame if the worker is stuck, and is 0 if that's unknown
 * @typedef {object} WorkerMemory
 * @property {() => number} read returns the bytes of this thread's heap and of the buffers that V8 reports, with their garbage
 * @property {(type: "minor" | "major") => void} collect collects the young garbage, or all of it
 * @property {() => number} cpuMs returns the processor time that this thread has used
 * @property {(measure: () => Excess | null) => void} offer lets the main thread call this function in the middle of a turn
 * @property {() => void} exit ends the worker at once
 */

export const minMemoryLimit = 16e6, memoryCheckMs = 50;
const pressureShare = 0.85;
/** After a collection, memory may grow by this share of the limit, so that a nearly full worker doesn't spend all its time collecting. */
export const memoryStepShare = 0.05;
/** To make space for stalled senders, garbage is collected at most this often. */
const reliefCollectionMs = 1000;
/** A worker beyond its limit gets this much processor time to reach its own check. On the clock, a busy machine would use that time up. */
const graceCpuMs = 20;

/** @param {number} memory @param {number} limit */
export const memoryLimitError = (memory, limit) => namedError("MemoryLimitError",
  `the worker holds ${Math.ceil(memory / 1e6)} MB, but memoryLimit allows ${Math.floor(limit / 1e6)} MB; drop data in self.onMemoryPressure(), or raise the limit`);

export class MemoryBudget {
  #host;
  #memory;
  #limit;
  /** The next collection is due at this many bytes. */
  #threshold;
  #lastReliefCollectionMs = -Infinity;
  /** The tag of the code that has taken the worker beyond its limit since the last check, if code is traced. @type {number | null} */
  #exceedingTag = null;
  /** This is set if the watchdog has found too much memory since the last check. @type {{memory: number, endCpuMs: number} | null} */
  #grace = null;
  /** Whether a check is running, and isn't calling the agents' listeners. */
  #isChecking = false;
  /** Whether a handler may have run since the last check. If the worker dies in a check, a message is then to blame. */
  hasHandlerRun = false;
  isExceeded = false;

  /** @param {import("./agent_host.mjs").AgentHost} host @param {WorkerMemory} memory @param {number} limit */
  constructor(host, memory, limit) {
    this.#host = host;
    this.#memory = memory;
    this.#limit = limit;
    this.#threshold = pressureShare * limit;
    memory.offer(() => this.#measureForWatchdog());
    this.#checkRegularly();
  }

  /** Runs before each time slice, and never during a turn. */
  check() {
    this.#isChecking = true;
    this.#grace = null;
    this.#host.flags.countMemoryCheck();
    if (this.#reaches(this.#threshold)) this.#relieve();
    this.hasHandlerRun = false;
    this.#exceedingTag = null;
    this.#isChecking = false;
  }

  /** @param {number} tag marks the code that has just run (agent_recovery.mjs) */
  onSwitch(tag) {
    if (this.#exceedingTag === null && this.#read() > this.#limit) this.#exceedingTag = tag;
  }

  /**
   * This interrupts any code. A worker that's merely slow looks as silent as a stuck one, and may be in the middle of reading a message.
   * It must reach its own check, because only that can warn the agents, and blame a message that hasn't begun.
   * @returns {Excess | null}
   */
  #measureForWatchdog() {
    if (this.#isChecking) return null;
    const grace = this.#grace, limit = this.#limit;
    if (grace !== null && this.#memory.cpuMs() < grace.endCpuMs) return {memory: grace.memory, isStuck: false, tag: 0};
    const memory = this.#reaches(limit) ? this.#liveBytes() : 0;
    if (memory <= limit) return this.#grace = null;
    if (grace === null) {
      this.#grace = {memory, endCpuMs: this.#memory.cpuMs() + graceCpuMs};
      return {memory, isStuck: false, tag: 0};
    }
    // Code that runs for long without allocating may just have followed the code that passed the limit.
    const {activeTag} = this.#host.flags, isGrowing = memory - grace.memory >= memoryStepShare * limit;
    return {memory, isStuck: true, tag: isGrowing && activeTag !== 0 ? activeTag : this.#exceedingTag ?? activeTag};
  }

  #relieve() {
    const host = this.#host, limit = this.#limit;
    let memory = this.#liveBytes();
    if (memory >= pressureShare * limit) {
      host.tellMain({kind: "memoryPressure", memory});
      this.#isChecking = false;  // A listener can run away like any other code of an agent.
      const hasListeners = [...host.agents.values()].map((runner) => runner.onMemoryPressure({worker: host.peers.index, memory, limit}));
      this.#isChecking = true;
      this.#grace = null;
      if (hasListeners.includes(true)) memory = this.#liveBytes();
    }
    this.#threshold = Math.max(pressureShare * limit, memory + memoryStepShare * limit);
    if (memory <= limit) return;
    host.tellMain({kind: "memoryExceeded", memory});
    this.isExceeded = true;
    host.flags.activeTag = this.#exceedingTag ?? 0;
    // A large message may be larger than its estimate. It would then be repeated for ever, without beginning, and without being blamed.
    const [largest] = this.#exceedingTag ? [] : host.backlog.largeWaiting.sort((a, b) => b.bytes - a.bytes);
    if (largest !== undefined) host.recovery.begin(largest);
    this.hasHandlerRun ||= largest !== undefined;
    this.#memory.exit();
  }

  /** A large message only counts once it has begun. It would otherwise kill the worker before any handler could be blamed for it. */
  #read() { return this.#host.backlog.largeWaiting.reduce((rest, {bytes}) => rest - bytes, this.#memory.read()); }

  /** Most garbage is young, and collecting only that is quick. @param {number} bytes */
  #reaches(bytes) {
    if (this.#read() < bytes) return false;
    this.#memory.collect("minor");
    return this.#read() >= bytes;
  }

  #liveBytes() {
    this.#memory.collect("major");
    return this.#read();
  }

  /** Returns whether the worker can take more messages without pressure. @param {number} bytes */
  #fits(bytes) {
    const fitsNow = () => this.#memory.read() + bytes < pressureShare * this.#limit;
    if (!fitsNow() && timers.now() - this.#lastReliefCollectionMs >= reliefCollectionMs) {
      this.#memory.collect("major");
      this.#lastReliefCollectionMs = timers.now();
    }
    return fitsNow();
  }

  /** Agents also allocate outside their turns: when they start, and in timers. */
  async #checkRegularly() {
    for (;;) {
      await timers.sleep(memoryCheckMs);
      this.check();
      this.#host.backlog.relieveStalledSenders((bytes) => this.#fits(bytes));
    }
  }
}
