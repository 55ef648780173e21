// Finds the start or ask that has killed a worker twice. This runs on the main thread, and agent_recovery.mjs is the worker's side.
//
// A suspect is guilty if its own code was running. Otherwise, it may just be waiting while a neighbour kills the worker. But it may also
// kill the worker indirectly, as through a socket that the script has opened, so it's only excused a few times.
import {timers} from "./agent_timers.mjs";
import {unrelatedTag} from "./agent_worker_flags.mjs";

/**
 * @typedef {object} Suspect
 * @property {string} key
 * @property {number} agent
 * @property {string | null} sender is null for a start
 * @property {number} id
 * @property {"executing" | "waiting" | "done"} state
 * @property {number} tag marks its code in the worker's flags. It's 0 in browsers, which can't trace a message's callbacks.
 * @typedef {{sender: string | null, id: number, agent: number, isCertain: boolean}} Culprit
 * @typedef {object} ExitState what a worker was doing when it died. A worker that hangs or runs out of memory can't report it.
 * @property {boolean} wasInHandler whether a handler was executing another thread's message or an ask, or had just used up the memory
 * @property {number} runningCount the number of messages and starts that had begun, and hadn't ended
 * @property {boolean} hasProgressed whether any agent had got past a message
 */

const minIsolationMs = 100, maxIsolationMs = 10_000;
const maxExcuses = 4;

/** Follows the suspects of one worker thread. */
export class SuspectTracker {
  /** The suspects that are running, oldest first. @type {Map<string, Suspect>} */
  #running = new Map();
  /** Code with one of these tags doesn't belong to a running suspect. An ask's tag joins them once the ask is answered. */
  #unrelatedTags = new Set([unrelatedTag]);
  #firstBeginMs = NaN;
  #excuses;

  /** @param {import("./agent_recovery.mjs").Isolation} isolation @param {Map<string, number>} excuses how often each suspect has been excused */
  constructor(isolation = {keys: [], limitMs: 0}, excuses = new Map()) {
    this.isolation = isolation;
    this.#excuses = excuses;
  }

  /** @param {Suspect} suspect */
  update(suspect) {
    this.#firstBeginMs ||= timers.now();
    if (suspect.state !== "done") return void this.#running.set(suspect.key, suspect);
    this.#running.delete(suspect.key);
    this.#excuses.delete(suspect.key);
    if (suspect.sender !== null && suspect.tag !== 0) this.#unrelatedTags.add(suspect.tag);
  }

  /**
   * Returns the culprit of the worker's death, if it's known, and the tracker for the next worker.
   * @param {ExitState | null} exit @param {number} activeTag the tag of the code that was running @returns {{culprit: Culprit | null, next: SuspectTracker}}
   */
  judge(exit, activeTag) {
    const running = [...this.#running.values()], isolated = new Set(this.isolation.keys), isTraced = running.some(({tag}) => tag !== 0);
    if (this.#unrelatedTags.has(activeTag) || running.length === 0) return {culprit: null, next: new SuspectTracker(this.isolation, this.#excuses)};
    const caught = running.find(({state, tag}) => state === "executing" || (isTraced && tag === activeTag));
    if (caught) return {culprit: {...caught, isCertain: true}, next: new SuspectTracker()};

    const excuses = new Map(running.map(({key}) => [key, 1 + (this.#excuses.get(key) ?? 0)]));
    const remaining = running.filter(({key}) => !isTraced || Number(excuses.get(key)) > maxExcuses);
    if (remaining.length === 0) return {culprit: null, next: new SuspectTracker(this.isolation, excuses)};
    const wasAlone = running.length === 1 && (exit === null || exit.runningCount <= 1);
    const likely = wasAlone ? remaining[0] : remaining.filter(({key}) => isolated.has(key)).pop();
    if (likely) return {culprit: {...likely, isCertain: !isTraced}, next: new SuspectTracker()};
    // A suspect that runs for twice as long as this worker has lasted is probably innocent.
    const limitMs = Math.min(maxIsolationMs, minIsolationMs + (2 * (timers.now() - this.#firstBeginMs) || 0));
    const keys = [...isolated, ...remaining.map(({key}) => key)];
    return {culprit: null, next: new SuspectTracker({keys, limitMs}, new Map([...this.#excuses, ...excuses]))};
  }
}
