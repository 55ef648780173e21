// Detects whether a benchmark is small enough for V8 to finish compiling it early. Steady times don't prove that, because they're
// also steady between two compilations, which may be 30 ms apart. But the more code a benchmark has, the more time it loses in
// its first calls and in each compilation. It counts as warm when the lost time is a small fraction of its total.

const maxLostShare = 0.1;
const recentBatches = 20;  // batches that give the current speed; each of the first few may include a compilation

export function median(values) {
  const sorted = [...values].sort((a, b) => a - b), middle = sorted.length >> 1;
  return sorted.length % 2 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
}

export class WarmUp {
  #seconds = 0;
  #calls = 0;
  #values = [];

  add(elapsed, operations) {
    this.#seconds += elapsed;
    this.#calls += operations;
    this.#values.push(elapsed / operations);
  }

  isDone() {
    return this.#values.length >= 2 * recentBatches && this.#calls * median(this.#values.slice(-recentBatches)) >= (1 - maxLostShare) * this.#seconds;
  }
}
