// The hook for mitata 1 and later. It replaces run(), measure() and the method run() of a single benchmark,
// and returns those parts of the result that suites usually read.
import {measured, now, startBatches} from "./batches.mjs";
import {isPromise, loopAround, loopWithArguments} from "./loops.mjs";
import {outsideTimer} from "./profile.mjs";
import {announce, failure, inAskedOrder, nameOf, tell, wants} from "./question.mjs";
import {retentionSeconds} from "./retention.mjs";

const defaultLength = {seconds: 0.642, calls: 12};  // mitata's min_cpu_time and min_samples

// Yields every combination of argument values, with the first argument changing fastest.
function* combinations(lists) {
  const [[name, values], ...others] = [...Object.entries(lists).reverse(), [null, [null]]];
  if (name === null) {
    yield {};
    return;
  }
  const rest = Object.fromEntries(others.filter(([other]) => other !== null).reverse());
  for (const value of values) for (const chosen of combinations(rest)) yield {...chosen, [name]: value};
}

// Arguments that the name doesn't mention are appended to it.
function labelOf(name, chosen) {
  let label = name;
  for (const [key, value] of Object.entries(chosen)) {
    label = label.includes(`$${key}`) ? label.replaceAll(`$${key}`, value) : `${label}/${key}=${value}`;
  }
  return label;
}

const isGenerator = (fn) => /Generator/.test(fn.constructor.name);

// Measures a benchmark of the form (state) => { for (const _ of state) work(); }, whose iterator controls the batches.
async function measureIterations(fn, get, own) {
  if (retentionSeconds > 0) {  // The event loop can't turn inside of the benchmark's own loop, so each batch is a call.
    return measured((operations) => {
      const iterate = () => new Array(operations).values();
      return fn({get, [Symbol.iterator]: iterate, [Symbol.asyncIterator]: iterate});
    });
  }
  const batches = startBatches(own), notDone = {done: false, value: undefined};
  let remaining = 0, start = 0;
  const iterator = {
    next() {
      if (remaining > 0) {
        --remaining;
        return notDone;
      }
      const end = now();
      if (start > 0) batches.add(end - start);
      const operations = batches.next();
      if (operations === 0) return {done: true, value: undefined};
      remaining = operations - 1;
      start = now();
      return notDone;
    },
  };
  await fn({get, [Symbol.iterator]: () => iterator, [Symbol.asyncIterator]: () => iterator});
  return batches.result();
}

// With `concurrency`, one operation is several calls, each with arguments of its own. They overlap if they're asynchronous.
function severalCalls(fn, makers, count, isAsync) {
  const makeSets = async () => {
    const sets = Array.from({length: count}, () => []);
    for (const set of sets) for (const make of makers) set.push(await make());
    return sets;
  };
  const callAll = (sets) => {
    const returned = sets.map((set) => fn(...set));
    return isAsync ? Promise.all(returned) : returned;
  };
  return loopWithArguments(callAll, [makeSets], isAsync);
}

// Measures a function, or an object that also has functions to generate its arguments. A function named `manual` returns its own
// duration in nanoseconds.
async function measureCalls(yielded, own, concurrency = 1) {
  const fn = typeof yielded === "function" ? yielded : yielded?.bench ?? yielded?.manual;
  if (typeof fn !== "function") throw new TypeError("the generator yields no function");
  const makers = typeof yielded === "function" ? [] : Array.from({length: fn.length}, (_, i) => outsideTimer(yielded[i]));
  const given = [];
  for (const make of makers) given.push(await make());
  const first = fn(...given), isAsync = isPromise(first);
  await first;
  if (yielded.manual) {
    return measured(async (operations) => {
      let elapsed = 0;
      for (let i = 0; i < operations; ++i) {
        const values = [];
        for (const make of makers) values.push(await make());
        elapsed += (await fn(...values)) / 1e9;
      }
      return elapsed;
    }, own);
  }
  if (concurrency > 1) return measured(severalCalls(fn, makers, concurrency, isAsync), own);
  return measured(makers.length > 0 ? loopWithArguments(fn, makers, isAsync) : loopAround(fn, undefined, isAsync), own);
}

async function measureCase({fn, args, concurrency, own = defaultLength}) {
  const get = (name) => args[name];
  if (!isGenerator(fn)) return fn.length > 0 ? measureIterations(fn, get, own) : measureCalls(fn, own, concurrency);
  const generator = fn({get}), {value} = await generator.next();
  const result = await measureCalls(value, own, concurrency ?? value?.concurrency ?? args.concurrency);
  await generator.next();
  return result;
}

// Returns the statistics in nanoseconds, in mitata's format.
function statisticsOf({values}) {
  const samples = values.map((value) => 1e9 * value).sort((a, b) => a - b);
  const at = (share) => samples[Math.floor(share * (samples.length - 1))];
  return {kind: "fn", samples, min: at(0), p25: at(0.25), p50: at(0.5), p75: at(0.75), p99: at(0.99), p999: at(0.999), max: at(1),
    avg: samples.reduce((sum, value) => sum + value, 0) / samples.length, ticks: samples.length};
}

// Measures the cases that are wanted. The others get a time of 1 ns, because a suite may read their results before it goes on.
async function runCases(cases) {
  for (const one of inAskedOrder(cases, ({name}) => name)) {
    one.run.stats = statisticsOf({values: [1e-9]});
    if (!wants(one.name)) continue;
    announce(one.name);
    try {
      const result = await measureCase(one);
      tell(one.name, result);
      one.run.stats = statisticsOf(result);
    } catch (error) {
      tell(one.name, failure(error));
      Object.assign(one.run, {stats: undefined, error});
    }
  }
}

// Returns the cases of a benchmark, and its entry in the tool's results.
function expand(trial, group) {
  const cases = [...combinations(trial._args)].map((args) => {
    const label = labelOf(trial._name, args);
    return {name: nameOf(group, label), fn: trial.f, args, run: {name: label, args}};
  });
  return {cases, entry: {alias: trial._name, group: trial._group, args: trial._args, baseline: false, kind: "static", runs: cases.map(({run}) => run)}};
}

export function observeMitata(tool) {
  const trials = [];
  let groupName = "";

  const bench = (...given) => {
    const trial = tool.bench(...given);
    trials.push({trial, group: groupName});
    return trial;
  };

  const group = (name, body) => {
    const outer = groupName;
    const end = () => void (groupName = outer);
    if (typeof name !== "function") groupName = name ?? outer;
    const returned = tool.group(name, body);
    if (isPromise(returned)) return returned.then(end);
    return end();
  };

  const run = async (options = {}) => {
    const chosen = trials.splice(0).filter(({trial}) => !options.filter || options.filter.test(trial._name));
    const expanded = chosen.map((one) => expand(one.trial, one.group));
    await runCases(expanded.flatMap(({cases}) => cases));
    return {layout: [], context: {}, benchmarks: expanded.map(({entry}) => entry)};
  };

  tool.B.prototype.run = async function () {
    const {cases, entry} = expand(this, "");
    await runCases(cases);
    return entry;
  };

  const measure = async (fn, options = {}) => {
    const own = {seconds: options.min_cpu_time / 1e9 || defaultLength.seconds, calls: options.min_samples ?? defaultLength.calls};
    const one = {name: nameOf("measure", fn.name), fn, args: options.args ?? {}, concurrency: options.concurrency, own, run: {}};
    await runCases([one]);
    if (!one.run.stats) throw one.run.error;
    return one.run.stats;
  };

  return {bench, group, measure, run};
}
