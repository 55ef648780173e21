// Finds the work that a call leaves for later, in promises and callbacks that nobody awaits. The clock has stopped by then, so moving
// work there looks like a gain. V8 makes promises slower once they've been watched, so swarmperf asks for this in a separate process,
// by naming a file in SWARMPERF_UNAWAITED.
import {createHook, executionAsyncId} from "node:async_hooks";
import {writeFileSync} from "node:fs";
import {performance} from "node:perf_hooks";
import {setImmediate as nextTurn, setTimeout as sleep} from "node:timers/promises";
import {median} from "./median.mjs";

const file = process.env.SWARMPERF_UNAWAITED ?? "";
export const isWatchingCalls = file !== "";

const calls = 5;
const maxWaitMs = 300;
const callbackTypes = /^(PROMISE|Timeout|Immediate|TickObject|Microtask|FSREQ\w+|\w+REQUEST)$/;
const awaitableTypes = /^(PROMISE|FSREQ\w+|\w+REQUEST)$/;
// The callback of a timeout only settles a promise, but creating its error may take a while in a process that has slept.
const minTimeoutMs = 10, maxTimeoutCallbackMs = 1;

// Follows what one call has scheduled, and whatever that schedules in turn.
class ScheduledWork {
  #pending = new Map();  // the resource of each promise or callback that hasn't finished, by its id
  #types = new Map();  // by id
  #isTimed = true;
  #stoppedMs = 0;
  #busyMs = 0;
  #waitedMs = 0;
  #lostTimerMs = 0;
  #isStartingRace = false;
  /** @type {{delayMs: number, busyMs: number, waitedMs: number} | undefined} */
  #beforeTimer;  // the totals before the timer whose turn this is
  /** @type {{id: number, start: number} | undefined} */
  #running;  // the callback that runs late
  #hook = createHook({
    init: (id, type, trigger, resource) => {
      if (!callbackTypes.test(type) || !(this.#isTimed || this.#running) || this.#isStartingRace) return;
      this.#types.set(id, type);
      this.#pending.set(id, resource);
    },
    before: (id) => {
      const type = this.#types.get(id);
      if (this.#isTimed || type === undefined) return;
      if (type !== "PROMISE") this.#beforeTimer = undefined;
      if (type === "Timeout") this.#beforeTimer = {delayMs: this.#pending.get(id)?._idleTimeout, busyMs: this.#busyMs, waitedMs: this.#waitedMs};
      this.#running ??= {id, start: performance.now()};
    },
    after: (id) => {
      this.#pending.delete(id);
      if (this.#running?.id !== id) return;
      const end = performance.now();
      this.#busyMs += end - this.#running.start;
      // Somebody could have awaited a promise or a request, so its waiting counts, too. A plain timer may only expire a cache.
      if (awaitableTypes.test(this.#types.get(id))) this.#waitedMs = end - this.#stoppedMs;
      this.#running = undefined;
    },
    promiseResolve: (id) => void this.#pending.delete(id),
  }).enable();

  get lateSeconds() {
    return Math.max(this.#busyMs, this.#waitedMs) / 1000;
  }

  get lostTimerSeconds() {
    return this.#lostTimerMs / 1000;
  }

  /** Starts a race, whose own promises are nobody's work. @param {unknown[]} contestants @param {() => Promise<unknown>} start */
  watchRace(contestants, start) {
    const onSettled = () => this.#excuseLostTimer();
    this.#isStartingRace = true;
    try {
      for (const contestant of contestants) if (contestant instanceof Promise) contestant.then(onSettled, onSettled);
      return start();
    } finally {
      this.#isStartingRace = false;
    }
  }

  // Only its length tells a timeout from work that waits, so that's reported by itself. What it computes still counts.
  #excuseLostTimer() {
    if (!this.#beforeTimer) return;
    const {delayMs, busyMs, waitedMs} = this.#beforeTimer;
    this.#lostTimerMs = Math.max(this.#lostTimerMs, performance.now() - this.#stoppedMs);
    this.#waitedMs = waitedMs;
    if (delayMs >= minTimeoutMs && this.#busyMs - busyMs < maxTimeoutCallbackMs) this.#busyMs = busyMs;
  }

  stopClock() {
    if (!this.#isTimed) return;
    this.#pending.delete(executionAsyncId());
    this.#stoppedMs = performance.now();
    this.#isTimed = false;
  }

  // A timer that was cleared never runs, and one that doesn't keep the process alive only tidies up.
  countPending() {
    return [...this.#pending.values()].filter((resource) => !resource._destroyed && resource.hasRef?.() !== false).length;
  }

  end() {
    this.#hook.disable();
  }
}

/** @type {ScheduledWork} */
let work;

function startClock() {
  work?.end();
  work = new ScheduledWork();
}

// Replaces Promise.race and Promise.any. The result restores them.
function watchRaces() {
  const {race, any} = Promise;
  /** @param {Function} original */
  const watched = (original) => /** @this {PromiseConstructor} @param {Iterable<unknown>} values */ function(values) {
    const contestants = [...values];
    return work.watchRace(contestants, () => original.call(this, contestants));
  };
  Object.assign(Promise, {race: watched(race), any: watched(any)});
  return () => Object.assign(Promise, {race, any});
}

// A timing loop reads this clock before and after its calls. Its hooks, which run outside, may schedule what they like.
/** @param {() => number} now */
export function watchingClock(now) {
  let isRunning = false;
  return () => {
    isRunning = !isRunning;
    if (isRunning) startClock();
    else work.stopClock();
    return now();
  };
}

/** @param {{callbacks: number} | {seconds: number, timer_seconds: number, call_seconds: number}} leftOver */
function report(leftOver) {
  writeFileSync(file, JSON.stringify(leftOver));
  return {values: [1], operations: 1, steady: true};
}

// If the tool blocks the event loop, the work can only be counted.
export class WatchedCalls {
  /** @type {number[]} */
  #counts = [];

  next() {
    if (this.#counts.length === calls) return 0;
    startClock();
    return 1;
  }

  add() {
    work.stopClock();
    this.#counts.push(work.countPending());
  }

  result() {
    work.end();
    return report({callbacks: Math.min(...this.#counts)});
  }
}

// Reports a median, because the first call may initialise something, and a short timer sometimes fires early.
/** @param {(calls: number) => number | Promise<number>} timeBatch */
export async function timeLateWork(timeBatch) {
  const seconds = [], timerSeconds = [], callSeconds = [];
  for (let call = 0; call < calls; ++call) {
    await sleep(call === 0 ? maxWaitMs / 10 : 0);  // The tool's own first call may have left work, too.
    startClock();
    const restoreRaces = watchRaces();
    const elapsed = timeBatch(1);
    if (typeof elapsed === "number") work.stopClock();
    callSeconds.push(await elapsed);
    work.stopClock();
    restoreRaces();
    await nextTurn();
    for (let waited = 0; waited < maxWaitMs && work.countPending() > 0; waited += 5) await sleep(5);
    seconds.push(work.lateSeconds);
    timerSeconds.push(work.lostTimerSeconds);
  }
  work.end();
  return report({seconds: median(seconds), timer_seconds: median(timerSeconds), call_seconds: median(callSeconds)});
}
