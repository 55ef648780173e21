// The timing loops. Each is compiled for a single function, because V8 remembers what a loop has called, and a loop that had
// called other functions would be slower. The function's result is kept, so that its work can't be optimised away.
import {now} from "./batches.mjs";
import {outsideTimer} from "./profile.mjs";
import {isInPair} from "./question.mjs";
import {isWatchingCalls, watchingClock} from "./unawaited.mjs";

const AsyncFunction = (async () => {}).constructor;
const maxArgumentSets = 4096;  // sets of arguments that are generated at a time

let loopCount = 0;

function compileLoop(isAsync, names, body) {
  const Kind = /** @type {FunctionConstructor} */ (isAsync ? AsyncFunction : Function);
  if (isWatchingCalls && isAsync) body = `await null; ${body}`;  // The promises that wait for the loop are then made before its clock starts.
  // Functions with the same text share V8's type feedback. Outside a pair, times have to stay comparable with earlier ones.
  return new Kind(...names, isInPair ? `${body} // ${++loopCount}` : body);
}
const clock = () => (isWatchingCalls ? watchingClock(now) : now);
const kept = {last: undefined};
const keep = ([elapsed, last]) => ((kept.last = last), elapsed);
const elapsedOf = (result) => (typeof result.then === "function" ? result.then(keep) : keep(result));

export const isPromise = (value) => typeof value?.then === "function";

// Returns a loop that calls fn with `self` as `this`.
export function loopAround(fn, self, isAsync) {
  const loop = compileLoop(isAsync, ["fn", "self", "now", "operations"], `
    let last;
    const start = now();
    for (let i = 0; i < operations; ++i) last = ${isAsync ? "await" : ""} fn.call(self);
    return [now() - start, last];`);
  return (operations) => elapsedOf(loop(fn, self, clock(), operations));
}

// Times each call separately, for benchmarks that have untimed hooks around it, or that report their own duration.
export function loopWithBreaks(fn, self, {isAsync, waits, before, after}) {
  const wait = waits ? "await" : "";
  const loop = compileLoop(waits, ["fn", "self", "now", "operations", "before", "after"], `
    let last, elapsed = 0;
    for (let i = 0; i < operations; ++i) {
      ${before ? `${wait} before.call(self, "run");` : ""}
      const start = now();
      last = ${isAsync ? "await" : ""} fn.call(self);
      const took = now() - start;
      elapsed += Number.isFinite(last?.overriddenDuration) && last.overriddenDuration >= 0 ? last.overriddenDuration / 1000 : took;
      ${after ? `${wait} after.call(self, "run");` : ""}
    }
    return [elapsed, last];`);
  const hooks = [before, after].map(outsideTimer);
  return (operations) => elapsedOf(loop(fn, self, clock(), operations, ...hooks));
}

// Runs a loop several times at once. Its result is their mean, so an operation's time is still that of one call.
export const concurrently = (loop, count) => async (operations) => {
  if (isWatchingCalls) return loop(operations);
  const times = await Promise.all(Array.from({length: count}, () => loop(operations)));
  return times.reduce((sum, time) => sum + time, 0) / count;
};

// Generates the arguments of many calls before it times them.
export function loopWithArguments(fn, makers, isAsync) {
  const given = makers.map((_, i) => `given[${i}][i]`).join(", ");
  const loop = compileLoop(isAsync, ["fn", "now", "operations", "given"], `
    let last;
    const start = now();
    for (let i = 0; i < operations; ++i) last = ${isAsync ? "await" : ""} fn(${given});
    return [now() - start, last];`);
  return async (operations) => {
    let elapsed = 0;
    for (let done = 0; done < operations; done += maxArgumentSets) {
      const count = Math.min(maxArgumentSets, operations - done), generated = makers.map(() => new Array(count));
      for (let i = 0; i < count; ++i) {
        for (const [j, make] of makers.entries()) {
          const value = make();
          generated[j][i] = isPromise(value) ? await value : value;
        }
      }
      elapsed += await elapsedOf(loop(fn, clock(), count, generated));
    }
    return elapsed;
  };
}
