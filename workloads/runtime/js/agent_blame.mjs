// Finds the start or ask that has killed a worker twice. This runs on the main thread, and agent_recovery.mjs is the worker's side.
import {timers} from "./agent_timers.mjs";

/**
 * @typedef {{key: string, agent: number, sender: string | null, id: number, state: "executing" | "waiting" | "done"}} Suspect has no sender if it's a start
 * @typedef {object} ExitState what a worker was doing when it died. A worker that hangs or runs out of memory can't report it.
 * @property {boolean} wasInHandler whether a handler was executing another thread's message, or an ask
 * @property {boolean} isUnrelated whether that message isn't a suspect, and can't have been caused by one
 * @property {number} runningCount the number of messages and starts that had begun, and hadn't ended
 * @property {boolean} hasProgressed whether any agent had got past a message
 */

const minIsolationMs = 100, maxIsolationMs = 10_000;

/** Follows the suspects of one worker thread. */
export class SuspectTracker {
  /** The suspects that are running, oldest first. @type {Map<string, Suspect>} */
  #running = new Map();
  #firstBeginMs = NaN;

  /** @param {import("./agent_recovery.mjs").Isolation} isolation */
  constructor(isolation = {keys: [], limitMs: 0}) { this.isolation = isolation; }

  /** @param {Suspect} suspect */
  update(suspect) {
    this.#firstBeginMs ||= timers.now();
    if (suspect.state === "done") this.#running.delete(suspect.key);
    else this.#running.set(suspect.key, suspect);
  }

  /** Returns the culprit of the worker's death, if it's known, and the tracker for the next worker. @param {ExitState | null} exit */
  judge(exit) {
    const running = [...this.#running.values()], isolated = new Set(this.isolation.keys);
    if (exit?.isUnrelated || running.length === 0) return {culprit: null, next: new SuspectTracker(this.isolation)};
    const wasAlone = running.length === 1 && (exit === null || exit.runningCount <= 1);
    const culprit = running.find(({state}) => state === "executing") ?? (wasAlone ? running[0] : running.filter(({key}) => isolated.has(key)).pop());
    if (culprit) return {culprit, next: new SuspectTracker()};
    // A suspect that runs for twice as long as this worker has lasted is probably innocent.
    const limitMs = Math.min(maxIsolationMs, minIsolationMs + (2 * (timers.now() - this.#firstBeginMs) || 0));
    return {culprit: null, next: new SuspectTracker({keys: [...isolated, ...this.#running.keys()], limitMs})};
  }
}
