// The hook for benchmark.js 2. The tool compiles a function's text together with its setup, so its own loop has to be used.
import {measuredAtOnce, now, startBatches} from "./batches.mjs";
import {failure, inAskedOrder, nameOf, tell, wants} from "./question.mjs";

const briefSettings = {minTime: 1e-9, maxTime: 0, minSamples: 1, initCount: 1};
const names = new WeakMap();

// A benchmark reloads its settings from its options whenever it starts.
function withSettings(settings, bench) {
  Object.assign(bench.options, settings);
  return Object.assign(bench, settings);
}

// Returns a copy without event listeners.
const silentCopy = (bench, settings) => Object.assign(withSettings(settings, bench.clone()), {events: {}});

// The tool's compiled loop takes its clock as an argument.
const loopOf = (copy) => (operations) => {
  copy.count = operations;
  return copy.compiled.call(copy, globalThis, {ns: process.hrtime}).elapsed;
};

export function observeBenchmarkJs(Benchmark) {
  const {run} = Benchmark.prototype, runSuite = Benchmark.Suite.prototype.run;

  Benchmark.Suite.prototype.run = function (...args) {
    const all = Array.from(this);
    for (const bench of all) names.set(bench, nameOf(this.name, bench.name ?? `#${bench.id}`));
    // An empty suite never completes, and the next one may wait for that.
    const fallback = all.some((bench) => wants(names.get(bench))) ? undefined : all[0];
    const chosen = all.filter((bench) => wants(names.get(bench)) || bench === fallback);
    this.splice(0, this.length, ...inAskedOrder(chosen, (bench) => names.get(bench)));
    return runSuite.apply(this, args);
  };

  // A deferred call ends with resolve(), which starts the next one until the count is reached. Raising the count there keeps
  // the tool's loop going for as many batches as are needed.
  function measureDeferred(bench, name, options) {
    const copy = silentCopy(bench, briefSettings), {resolve} = Benchmark.Deferred.prototype;
    let batches, result, start = 0;
    Benchmark.Deferred.prototype.resolve = function () {
      const running = this.benchmark;
      if (!result && running._original === copy && this.cycles + 1 === running.count) {
        batches?.add(now() - start);
        batches ??= startBatches();
        const operations = batches.next();
        if (operations === 0) result = batches.result();
        running.count += operations;
        start = now();
      }
      return resolve.call(this);
    };
    copy.on("complete", () => {
      Benchmark.Deferred.prototype.resolve = resolve;
      tell(name, copy.error || !result ? failure(copy.error ?? "it was aborted") : result);
      run.call(withSettings(briefSettings, bench), {...options, async: true});
    });
    run.call(copy, {async: true});
    return bench;
  }

  Benchmark.prototype.run = function (options) {
    if (this._original) return run.call(this, options);  // the tool's own copy
    const name = names.get(this) ?? nameOf(this.name ?? `#${this.id}`);
    if (!wants(name)) return run.call(withSettings(briefSettings, this), options);
    if (this.defer) return measureDeferred(this, name, options);
    const copy = run.call(silentCopy(this, briefSettings), {async: false});
    tell(name, copy.error ? failure(copy.error) : measuredAtOnce(loopOf(copy)));
    return run.call(withSettings(briefSettings, this), options);
  };
}
