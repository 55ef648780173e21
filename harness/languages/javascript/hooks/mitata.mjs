// The hook for mitata 1 and later. It replaces run(), and returns those parts of the result that suites usually read.
import {measured, now, startBatches} from "./batches.mjs";
import {isPromise, loopAround, loopWithArguments} from "./loops.mjs";
import {failure, inAskedOrder, nameOf, tell, wants} from "./question.mjs";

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
async function measureIterations(fn, get) {
  const batches = startBatches(), notDone = {done: false, value: undefined};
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

// Measures what a generator yields: a function, or an object that also has functions to generate its arguments. A function
// named `manual` returns its own duration in nanoseconds.
async function measureYielded(yielded) {
  const fn = typeof yielded === "function" ? yielded : yielded?.bench ?? yielded?.manual;
  if (typeof fn !== "function") throw new TypeError("the generator yields no function");
  const makers = typeof yielded === "function" ? [] : Array.from({length: fn.length}, (_, i) => yielded[i]);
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
    });
  }
  return measured(makers.length > 0 ? loopWithArguments(fn, makers, isAsync) : loopAround(fn, undefined, isAsync));
}

async function measureCase(fn, chosen) {
  const get = (name) => chosen[name];
  if (isGenerator(fn)) {
    const generator = fn({get});
    const result = await measureYielded((await generator.next()).value);
    await generator.next();
    return result;
  }
  if (fn.length > 0) return measureIterations(fn, get);
  const first = fn();
  await first;
  return measured(loopAround(fn, undefined, isPromise(first)));
}

// Returns the statistics in nanoseconds, in mitata's format.
function statisticsOf({values}) {
  const samples = values.map((value) => 1e9 * value).sort((a, b) => a - b);
  const at = (share) => samples[Math.floor(share * (samples.length - 1))];
  return {kind: "fn", samples, min: at(0), p25: at(0.25), p50: at(0.5), p75: at(0.75), p99: at(0.99), p999: at(0.999), max: at(1),
    avg: samples.reduce((sum, value) => sum + value, 0) / samples.length, ticks: samples.length};
}

export function observeMitata(tool) {
  let trials = [], groupName = "";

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
    const benchmarks = [], cases = [], declared = trials;
    trials = [];
    for (const {trial, group: of} of declared) {
      if (options.filter && !options.filter.test(trial._name)) continue;
      const runs = [];
      for (const args of combinations(trial._args)) {
        const label = labelOf(trial._name, args), name = nameOf(of, label);
        if (wants(name)) cases.push({name, label, args, fn: trial.f, runs});
      }
      benchmarks.push({alias: trial._name, group: trial._group, args: trial._args, baseline: false, kind: "static", runs});
    }
    for (const {name, label, args, fn, runs} of inAskedOrder(cases, (one) => one.name)) {
      try {
        const result = await measureCase(fn, args);
        tell(name, result);
        runs.push({name: label, args, stats: statisticsOf(result)});
      } catch (error) {
        tell(name, failure(error));
        runs.push({name: label, args, error});
      }
    }
    return {layout: [], context: {}, benchmarks};
  };

  return {bench, group, run};
}
