// Limits the restarts of one agent or worker. The rules are those of the C++ runtime (workloads/runtime/agents/restart_policy.cpp).
import {timers} from "./agent_timers.mjs";

const windowMs = 60_000, firstPauseMs = 10, maxPauseMs = 5000;

export class RestartPolicy {
  #maxRestarts;
  /** The times of the recent failures. @type {number[]} */
  #failures = [];
  #nextPauseMs = 0;

  /** @param {number} maxRestarts within a minute */
  constructor(maxRestarts) { this.#maxRestarts = maxRestarts; }

  /** Records a failure, and returns whether it's within the limit. */
  allowsRestart() {
    const now = timers.now();
    if (this.#maxRestarts === Infinity) return true;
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
  #deathsWithoutMessage;

  /** @param {number} maxRestarts @param {boolean} isStrict whether the program has set that limit */
  constructor(maxRestarts, isStrict) {
    this.#isStrict = isStrict;
    this.#allDeaths = new RestartPolicy(maxRestarts);
    this.#deathsWithoutMessage = new RestartPolicy(maxRestarts);
  }

  /** Returns the pause before the restart, or null if there are too many. @param {import("./agent_blame.mjs").ExitState | null} exit */
  onDeath(exit) {
    const isWithinLimit = this.#allDeaths.allowsRestart();
    if (this.#isStrict ? !isWithinLimit : exit?.runningCount === 0 && !this.#deathsWithoutMessage.allowsRestart()) return null;
    // A timer that kills the worker again and again may leave time for some messages, which doesn't show that the outage has ended.
    return this.#allDeaths.nextPauseMs(exit === null ? isWithinLimit : exit.hasProgressed && (isWithinLimit || exit.wasInHandler));
  }
}
