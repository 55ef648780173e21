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

// Follows what one call has scheduled, and whatever that schedules in turn.
class ScheduledWork {
  #pending = new Map();  // the resource of each promise or callback that hasn't finished, by its id
  #types = new Map();  // by id
  #isTimed = true;
  #stoppedMs = 0;
  #busyMs = 0;
  #waitedMs = 0;
  /** @type {{id: number, start: number} | undefined} */
  #running;  // the callback that runs late
  #hook = createHook({
    init: (id, type, trigger, resource) => {
      if (!callbackTypes.test(type) || !(this.#isTimed || this.#running)) return;
      this.#types.set(id, type);
      this.#pending.set(id, resource);
    },
    before: (id) => {
      if (!this.#isTimed && this.#types.has(id)) this.#running ??= {id, start: performance.now()};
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

/** @param {{callbacks: number} | {seconds: number}} leftOver */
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
  const seconds = [];
  for (let call = 0; call < calls; ++call) {
    await sleep(call === 0 ? maxWaitMs / 10 : 0);  // The tool's own first call may have left work, too.
    startClock();
    const elapsed = timeBatch(1);
    if (typeof elapsed === "number") work.stopClock();
    await elapsed;
    work.stopClock();
    await nextTurn();
    for (let waited = 0; waited < maxWaitMs && work.countPending() > 0; waited += 5) await sleep(5);
    seconds.push(work.lateSeconds);
  }
  work.end();
  return report({seconds: median(seconds)});
}
