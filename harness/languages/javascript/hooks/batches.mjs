// Measures a function in batches, until the newest ones agree with those before them; these are the result. V8 recompiles a
// function several times while it runs, and at different moments in each process.
import {performance} from "node:perf_hooks";
import {CountedBatches, isCounting} from "./allocations.mjs";
import {startBeside} from "./beside.mjs";
import {startFunctions, trialSeconds} from "./functions.mjs";
import {PlainRun} from "./plain_run.mjs";
import {startProfile} from "./profile.mjs";
import {isPlain, isQuick, isShort, seconds} from "./question.mjs";
import {startSummary} from "./shared_core.mjs";
import {WarmUp, median} from "./warm_up.mjs";

const most = 20;  // the number of batches in the result
const longest = 1.5;  // seconds, after which an unsteady result is accepted
const tolerance = 0.03;  // between the medians of both halves: twice the noise of a busy machine
// The total seconds of the batches in the result. Below a tenth, some would include a garbage collection and others none.
const usualWindow = Math.max(0.1, seconds);
// A short run leaves the cost of garbage to the plain run. It lasts for three windows at least: code that spends most of
// its time in V8's built-in functions may be steady for 30 ms before anything is compiled.
const window = isShort ? Math.max(0.02, seconds) : usualWindow;

export function isSteady(values) {
  const half = values.length >> 1;
  return half === 0 || Math.abs(median(values.slice(-half)) / median(values.slice(0, half)) - 1) <= tolerance;
}

// Returns seconds by the fair clock, which swarmperf gives to programs that share a core.
export const now = () => performance.now() / 1000;

// V8 has two spaces of 16 MB for new objects, and the first use of each page costs a page fault. A short run would be over
// before it had used them all.
let hasTouchedHeap = false;
function touchHeap() {
  if (hasTouchedHeap) return;
  hasTouchedHeap = true;
  const kept = [];
  for (let i = 0; i < 600; ++i) kept[0] = new Array(8192).fill(0);  // 64 KB each
}

class SteadyBatches {
  #newest = [];  // the seconds and the number of operations of each batch
  #operations = 1;
  #total = 0;
  #warmUp = new WarmUp();
  #isReady = false;
  #isOtherBusy = startBeside(now);

  // Returns the number of operations of the next batch, or 0 at the end.
  next() {
    this.#isReady ||= this.#total > 0 && this.#isEnough();
    return this.#isReady && !this.#isOtherBusy() ? 0 : this.#operations;
  }

  add(elapsed) {
    elapsed = Math.max(elapsed, 1e-9);  // a first call may end within one tick of the clock
    this.#total += elapsed;
    this.#warmUp.add(elapsed, this.#operations);
    this.#newest.push([elapsed, this.#operations]);
    if (this.#newest.length > most) this.#newest.shift();
    // The first calls are slower than later ones, so the batch size grows gradually.
    const wanted = Math.round(window / most / Math.max(elapsed / this.#operations, 1e-10));
    this.#operations = Math.min(Math.max(wanted, 1), 10 * this.#operations);
  }

  result() {
    const values = this.#values();
    return {values, operations: Math.round(median(this.#newest.map(([, count]) => count))), steady: isQuick || isSteady(values)};
  }

  #values() {
    return this.#newest.map(([elapsed, operations]) => elapsed / operations);
  }

  #isEnough() {
    if (isQuick) return this.#total >= trialSeconds;
    if (this.#total >= Math.max(longest, 10 * window)) return true;
    const spanned = this.#newest.reduce((sum, [elapsed]) => sum + elapsed, 0);
    // An operation that takes as long as several batches has loops of its own, which are compiled in its first call.
    const isFull = this.#newest.length === most || (this.#operations === 1 && this.#newest.length >= 4);
    const isWarm = this.#total >= 3 * usualWindow || (this.#total >= 3 * window && this.#warmUp.isDone());
    return isFull && spanned >= 0.8 * window && isWarm && isSteady(this.#values());
  }
}

// Measures one benchmark. next() returns the number of operations of the next batch, or 0 at the end, and add() takes
// the seconds of that batch.
export function startBatches() {
  if (isShort) touchHeap();
  const timed = isPlain ? new PlainRun(seconds, now) : new SteadyBatches();
  const batches = isCounting ? new CountedBatches(timed) : timed;
  const ends = [startFunctions(), startProfile(), startSummary(now)].reverse();
  return {
    next: () => batches.next(),
    add: (elapsed) => batches.add(elapsed),
    result() {
      for (const end of ends) end();
      return batches.result();
    },
  };
}

// These measure with `take`, which runs a number of operations and returns the seconds. measured() also accepts a promise.
export function measuredAtOnce(take) {
  const batches = startBatches();
  for (let operations = batches.next(); operations > 0; operations = batches.next()) batches.add(take(operations));
  return batches.result();
}

export async function measured(take) {
  const batches = startBatches();
  for (let operations = batches.next(); operations > 0; operations = batches.next()) batches.add(await take(operations));
  return batches.result();
}
