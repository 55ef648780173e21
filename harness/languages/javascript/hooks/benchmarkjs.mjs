// The hook for benchmark.js 2. The tool compiles a function's text together with its setup, so its own loop has to be used.
import {measured, measuredAtOnce, now, startBatches, tellSynchronous} from "./batches.mjs";
import {announce, failure, inAskedOrder, nameOf, skip, tell, wants} from "./question.mjs";

const briefSettings = {minTime: 1e-9, maxTime: 0, minSamples: 1, initCount: 1};
const names = new WeakMap();

// A benchmark reloads its settings from its options whenever it starts.
function withSettings(settings, bench) {
  Object.assign(bench.options, settings);
  return Object.assign(bench, settings);
}

// Returns a copy without event listeners.
const silentCopy = (bench, settings) => Object.assign(withSettings(settings, bench.clone()), {events: {}});

// The tool's compiled loop takes its clock as an argument. That clock counts microseconds if the tool prefers the package microtime.
function loopOf(copy) {
  const ns = String(copy.compiled).includes("[1]/1e9") ? process.hrtime : () => 1e6 * now();
  return (operations) => {
    copy.count = operations;
    return copy.compiled.call(copy, globalThis, {ns}).elapsed;
  };
}

// Calls a function at the next event of this type, after the listeners that are there already.
function once(emitter, type, listener) {
  emitter.on(type, function first(event) {
    emitter.off(type, first);
    listener(event);
  });
}

export function observeBenchmarkJs(Benchmark) {
  const {run} = Benchmark.prototype, runSuite = Benchmark.Suite.prototype.run;

  Benchmark.Suite.prototype.run = function (...args) {
    const all = Array.from(this);
    for (const bench of all) names.set(bench, nameOf(this.name, bench.name ?? `#${bench.id}`));
    // An empty suite never completes, and the next one may wait for that.
    const fallback = all.some((bench) => wants(names.get(bench))) ? undefined : all[0];
    const chosen = all.filter((bench) => wants(names.get(bench)) || bench === fallback);
    this.splice(0, this.length, ...inAskedOrder(chosen, (bench) => names.get(bench)));
    // The suite's own listeners may read any of its benchmarks, or run it again.
    if (!args[0]?.queued) {
      once(this, "complete", () => this.splice(0, this.length, ...all));
      this.events.complete.unshift(this.events.complete.pop());
    }
    return runSuite.apply(this, args);
  };

  // A deferred call ends with resolve(), which starts the next one until the count is reached. Raising the count there keeps
  // the tool's loop going for as many batches as are needed.
  function measureDeferred(bench, name, own) {
    const {resolve} = Benchmark.Deferred.prototype;
    let batches, start = 0;
    const end = (result) => {
      if (Benchmark.Deferred.prototype.resolve === resolve) return;
      Benchmark.Deferred.prototype.resolve = resolve;
      tell(name, result);
    };
    Benchmark.Deferred.prototype.resolve = function () {
      const running = this.benchmark;
      if (running._original !== bench || this.cycles + 1 < running.count) return resolve.call(this);
      batches?.add(now() - start);
      batches ??= startBatches(own);
      // A function that resolves at once would otherwise fill the stack.
      setImmediate(() => {
        const operations = batches.next();
        if (operations === 0) end(batches.result());
        running.count += operations;
        start = now();
        resolve.call(this);
      });
    };
    once(bench, "abort", () => end(failure(bench.error ?? "it was aborted")));
  }

  function measure(bench, name, own) {
    const copy = run.call(silentCopy(bench, briefSettings), {async: false});
    tellSynchronous(name, copy.error ? failure(copy.error) : measuredAtOnce(loopOf(copy), own), () => measured(loopOf(copy)));
  }

  Benchmark.prototype.run = function (options) {
    if (this._original) return run.call(this, options);  // the tool's own copy
    const name = names.get(this) ?? nameOf(this.name ?? `#${this.id}`);
    const own = {seconds: this.maxTime, calls: this.minSamples};
    // The suite's listeners for this event may prepare the benchmark, or cancel it.
    once(this, "start", (event) => {
      if (!wants(name)) return;
      announce(name);
      if (event.cancelled) tell(name, skip("a listener cancels it"));
      else (this.defer ? measureDeferred : measure)(this, name, own);
    });
    return run.call(withSettings(briefSettings, this), options);
  };
}
