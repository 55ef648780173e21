// Limits the restarts of one agent or worker. If the program sets `maxRestarts`, the rules are those of the C++ runtime
// (workloads/runtime/agents/restart_policy.cpp). The default is more patient, so that agents outlast a short outage of a server.
import {timers} from "./agent_timers.mjs";

const windowMs = 60_000, firstPauseMs = 10;
export const maxPauseMs = 5000;
const defaultMaxRestarts = 3;
/** By default, the failures within this time after a counted one belong to the same outage, and don't count. */
const outageMs = 5000;
/** By default, a worker's last restart comes no sooner than this after the first death that counts. */
const lastRestartDelayMs = 8000;

export class RestartPolicy {
  #maxRestarts;
  #outageMs;
  /** The times of the recent failures. @type {number[]} */
  #failures = [];
  #outageStartMs = NaN;
  #nextPauseMs = 0;

  /** @param {number | null} maxRestarts within a minute, or null for the default */
  constructor(maxRestarts) {
    this.#maxRestarts = maxRestarts ?? defaultMaxRestarts;
    this.#outageMs = maxRestarts === null ? outageMs : 0;
  }

  /** The time since the oldest failure that counts, if the next failure would be one too many, and otherwise Infinity. */
  get lastChanceAfterMs() { return this.#failures.length === this.#maxRestarts ? timers.now() - this.#failures[0] || 0 : Infinity; }

  /** Records a failure, and returns whether it's within the limit. */
  allowsRestart() {
    const now = timers.now();
    if (this.#maxRestarts === Infinity || now - this.#outageStartMs < this.#outageMs) return true;
    this.#outageStartMs = now;
    this.#failures = [...this.#failures.filter((time) => !(now - time >= windowMs)), now];
    return this.#failures.length <= this.#maxRestarts;
  }

  /**
   * Returns the pause before the restart. Pauses keep a short outage from using up the restarts, and don't count towards the minute.
   * @param {boolean} hasProgressed since the last start
   */
  nextPauseMs(hasProgressed) {
    const pauseMs = hasProgressed ? 0 : this.#nextPauseMs;
    this.#nextPauseMs = Math.min(maxPauseMs, Math.max(firstPauseMs, 2 * pauseMs));
    this.#failures = this.#failures.map((time) => time + pauseMs);
    return pauseMs;
  }
}

/**
 * Limits the restarts of a worker. Unless the program sets `maxRestarts`, a death during a message never stops the worker's agents,
 * because a few bad messages would otherwise take all their neighbours with them.
 */
export class WorkerRestartPolicy {
  #isStrict;
  #allDeaths;
  #deathsWithoutMessage = new RestartPolicy(defaultMaxRestarts);
  #failedLoads;

  /** @param {number | null} maxRestarts */
  constructor(maxRestarts) {
    this.#isStrict = maxRestarts !== null;
    this.#allDeaths = new RestartPolicy(maxRestarts ?? defaultMaxRestarts);
    this.#failedLoads = this.#isStrict ? this.#allDeaths : new RestartPolicy(null);
  }

  /** Returns the pause before the restart, or null if there are too many. @param {import("./agent_blame.mjs").ExitState | null} exit */
  onDeath(exit) {
    const isWithinLimit = this.#allDeaths.allowsRestart();
    const counts = !this.#isStrict && exit !== null && exit.runningCount === 0 && !exit.wasInHandler;
    if (this.#isStrict ? !isWithinLimit : counts && !this.#deathsWithoutMessage.allowsRestart()) return null;
    // A timer that kills the worker again and again may leave time for some messages, which doesn't show that the outage has ended.
    const pauseMs = this.#allDeaths.nextPauseMs(exit === null ? isWithinLimit : exit.hasProgressed && (isWithinLimit || exit.wasInHandler));
    return counts ? Math.max(pauseMs, lastRestartDelayMs - this.#deathsWithoutMessage.lastChanceAfterMs) : pauseMs;
  }

  /** Returns the pause before the next attempt to load the script, or null if there are too many. @param {boolean} isFirst since the worker's death */
  onFailedLoad(isFirst) {
    if (isFirst && !this.#isStrict) this.#failedLoads = new RestartPolicy(null);
    return this.#failedLoads.allowsRestart() ? Math.max(firstPauseMs, this.#failedLoads.nextPauseMs(false)) : null;
  }
}
