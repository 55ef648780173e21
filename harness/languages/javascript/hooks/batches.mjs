// Measures a function in batches, until the times of the most recent batches are steady, and returns those batches. V8
// recompiles a function several times while it runs, and at different moments in each process.
import {performance} from "node:perf_hooks";
import {CountedBatches, isCounting} from "./allocations.mjs";
import {startBeside} from "./beside.mjs";
import {startFunctions, trialSeconds} from "./functions.mjs";
import {nextTurn} from "./live_heap.mjs";
import {median} from "./median.mjs";
import {PlainRun} from "./plain_run.mjs";
import {startProfile} from "./profile.mjs";
import {isPlain, isQuick, isShort, ownLengthLimit, seconds, tell, writeResult} from "./question.mjs";
import {RetentionBatches, retentionSeconds} from "./retention.mjs";
import {startSummary} from "./shared_core.mjs";
import {WatchedCalls, isWatchingCalls, timeLateWork} from "./unawaited.mjs";
import {isInVitest} from "./vitest.mjs";
import {warmUpLimit} from "./warm_up.mjs";

const maxBatches = 20;  // the number of batches in the result
const listingSeconds = 0.003;  // long enough to show whether a benchmark uses threads
const tolerance = 0.03;  // between the medians of both halves: twice the noise of a busy machine
// The total duration of the batches in the result, in seconds. Below 0.1 s, only some batches would include a garbage
// collection.
const usualWindow = Math.max(0.1, seconds);
// A short run only calibrates, so it needn't be steady.
const window = isShort ? Math.max(0.02, seconds) : usualWindow;

export function isSteady(values) {
  const half = values.length >> 1;
  return half === 0 || Math.abs(median(values.slice(-half)) / median(values.slice(0, half)) - 1) <= tolerance;
}

// Returns seconds by the fair clock, which swarmperf gives to programs that share a core.
export const now = () => performance.now() / 1000;

class SteadyBatches {
  #recent = [];  // the seconds, the number of operations and the cost of each batch
  #operations = 1;
  #total = 0;
  #isReady = false;
  #batchStarted = 0;
  #limit;
  #isOtherBusy;

  constructor(limit) {
    this.#limit = limit;
    this.#isOtherBusy = startBeside(now, limit - warmUpLimit());
  }

  // Returns the number of operations of the next batch, or 0 at the end.
  next() {
    this.#isReady ||= this.#total > 0 && this.#isEnough();
    if (this.#isReady && !this.#isOtherBusy()) return 0;
    this.#batchStarted = now();
    return this.#operations;
  }

  add(elapsed) {
    elapsed = Math.max(elapsed, 1e-9);  // a first call may end within one tick of the clock
    // A slow preparation, or a short duration that the benchmark reports itself, mustn't make the run much longer.
    const cost = Math.max(elapsed, (now() - this.#batchStarted) / 2);
    this.#total += cost;
    this.#recent.push([elapsed, this.#operations, cost]);
    if (this.#recent.length > maxBatches) this.#recent.shift();
    // The first calls are slower than later ones, so the batch size grows gradually.
    const wanted = Math.round(window / maxBatches / Math.max(cost / this.#operations, 1e-10));
    this.#operations = Math.min(Math.max(wanted, 1), 10 * this.#operations);
  }

  result() {
    const values = this.#values();
    return {values, operations: Math.round(median(this.#recent.map(([, count]) => count))), steady: isQuick || isSteady(values)};
  }

  #values() {
    return this.#recent.map(([elapsed, operations]) => elapsed / operations);
  }

  #isEnough() {
    if (isQuick) return this.#total >= Math.max(trialSeconds, listingSeconds);
    if (isShort) return this.#total >= 3 * window;
    if (this.#total >= Math.max(this.#limit, 10 * window)) return true;
    const spanned = this.#recent.reduce((sum, [, , cost]) => sum + cost, 0);
    // An operation that takes as long as several batches has loops of its own, which are compiled in its first call.
    const isFull = this.#recent.length === maxBatches || (this.#operations === 1 && this.#recent.length >= 4);
    const isWarm = this.#total >= 3 * window;
    return isFull && spanned >= 0.8 * window && isWarm && isSteady(this.#values());
  }
}

// Measures one benchmark. next() returns the number of operations of the next batch, or 0 at the end, and add() takes
// the seconds of that batch. `own` says how the tool would run the benchmark: its `warmUp` and its `seconds`, and at least how many `calls`.
export function startBatches({warmUp = 0, ...own} = {}) {
  if (isWatchingCalls) return new WatchedCalls();
  const limit = warmUpLimit(warmUp);
  const timed = isPlain ? new PlainRun(seconds, now, limit, {...own, limit: ownLengthLimit}) : new SteadyBatches(limit);
  const batches = retentionSeconds > 0 ? new RetentionBatches() : isCounting ? new CountedBatches(timed) : timed;
  const stopFunctions = [startFunctions(), startProfile(), startSummary(now)].reverse();
  return {
    next: () => batches.next(),
    add: (elapsed) => batches.add(elapsed),
    result() {
      for (const end of stopFunctions) end();
      return batches.result();
    },
  };
}

// The next two functions measure one benchmark. `timeBatch` runs the given number of operations and returns the elapsed
// seconds; for measured(), it may return a promise.
export function measuredAtOnce(timeBatch, own = {}) {
  const batches = startBatches(own);
  for (let operations = batches.next(); operations > 0; operations = batches.next()) batches.add(timeBatch(operations));
  return batches.result();
}

export async function measured(timeBatch, own = {}) {
  if (isWatchingCalls) return timeLateWork(timeBatch);
  if (retentionSeconds > 0) return new RetentionBatches().runWithEventLoop(timeBatch);
  const batches = startBatches(own);
  for (let operations = batches.next(); operations > 0; operations = batches.next()) batches.add(await timeBatch(operations));
  return batches.result();
}

// A synchronous tool blocks the event loop, so memory that only waits for it looks like a leak. `measureAgain` then runs once the
// script has returned. If the script exits first, or has torn down what the benchmark needs, the first result stands.
let repetitions = Promise.resolve();
export function tellSynchronous(name, result, measureAgain) {
  const noiseBytes = 16 << 10;
  if (!(result.growth?.["retained bytes"] > noiseBytes) || isInVitest()) return tell(name, result);
  const tellFirst = () => writeResult(name, result);
  process.prependListener("exit", tellFirst);
  repetitions = repetitions.then(nextTurn).then(measureAgain).catch(() => result).then((second) => {
    process.off("exit", tellFirst);
    tell(name, second);
  });
}
