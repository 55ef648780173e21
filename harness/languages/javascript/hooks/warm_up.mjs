// Decides when V8 has finished compiling a benchmark: its time no longer falls.
import {median} from "./median.mjs";

const shortestSeconds = 0.1;  // as in Vitest
const usualLimitSeconds = 1.5;
const fallingRatio = 0.9;

// Returns the seconds after which an unsteady result is accepted. A suite may ask for a longer warm-up than ours.
export const warmUpLimit = (askedSeconds = 0) => Math.max(usualLimitSeconds, askedSeconds);

export class WarmUp {
  #times = [];
  #limit;
  hasSettled = true;

  constructor(limit) {
    this.#limit = limit;
  }

  // Takes a batch's time per operation and the seconds so far. Returns whether the warm-up is over.
  add(time, spent) {
    const count = this.#times.push(time);
    if (count === 1) return 2 * spent >= this.#limit;
    if (spent < shortestSeconds) return false;
    if (!this.#isFalling()) return true;
    if (spent < this.#limit) return false;
    this.hasSettled = count < 3;  // A slower first call is normal.
    return true;
  }

  // Compares the last quarter of the batches with the second quarter. Medians ignore rare costs.
  #isFalling() {
    const times = this.#times, count = times.length;
    return median(times.slice((3 * count) >> 2)) < fallingRatio * median(times.slice((count + 1) >> 2, (count + 1) >> 1));
  }
}
