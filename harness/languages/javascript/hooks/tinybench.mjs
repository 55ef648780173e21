// The hook for tinybench 2 and later, also inside Vitest. A task is measured here, and then run once by the tool, so that it
// has all results that a suite may read.
import {measured, measuredAtOnce} from "./batches.mjs";
import {isPromise, loopAround, loopWithBreaks} from "./loops.mjs";
import {failure, inAskedOrder, isInPair, nameOf, tell, wants} from "./question.mjs";
import {acceptAnySpeed, isInVitest, keepSavedResults, nameInVitest} from "./vitest.mjs";

const added = new WeakMap();  // tasks of a Bench, with their names
const results = new WeakMap();  // for the tasks of Vitest before version 5, which names them itself
const waiting = new WeakMap();  // the tasks of each running Bench that haven't had their turn yet

const settingsOf = (bench) => bench.opts ?? bench;  // versions 3 to 5 keep their settings in `opts`

// Chooses a task's timing loop based on the result of its first call.
function loopOf(task, {fn, options}, first, waits) {
  const {beforeEach: before, afterEach: after} = options;
  const isAsync = isPromise(first), reportsDuration = Object(first) === first && "overriddenDuration" in first;
  return before || after || reportsDuration ? loopWithBreaks(fn, task, {isAsync, waits, before, after}) : loopAround(fn, task, isAsync);
}

async function measureTask(task, known) {
  const {setup, teardown} = settingsOf(known.bench), {beforeAll, beforeEach, afterEach, afterAll} = known.options;
  await setup?.(task, "run");
  await beforeAll?.call(task, "run");
  await beforeEach?.call(task, "run");
  const first = known.fn.call(task);
  const resolved = await first;
  await afterEach?.call(task, "run");
  const result = await measured(loopOf(task, known, isPromise(first) ? first : resolved, true));
  await afterAll?.call(task, "run");
  await teardown?.(task, "run");
  return result;
}

function measureTaskSync(task, known) {
  const {setup, teardown} = settingsOf(known.bench), {beforeAll, beforeEach, afterEach, afterAll} = known.options;
  setup?.(task, "run");
  beforeAll?.call(task, "run");
  beforeEach?.call(task, "run");
  const first = known.fn.call(task);
  afterEach?.call(task, "run");
  const result = measuredAtOnce(loopOf(task, known, first, false));
  afterAll?.call(task, "run");
  teardown?.(task, "run");
  return result;
}

function makeBrief(bench) {
  Object.assign(settingsOf(bench), {time: 0, iterations: 1});
}

// Returns the tasks to run when the tool reaches this one. If a whole Bench runs in a pair, its first task runs all of them,
// so that they follow the requested order.
const tasksToRun = (task) => waiting.get(added.get(task)?.bench)?.splice(0) ?? [task];

function reorderTasks(Bench, method) {
  const run = Bench.prototype[method];
  if (!run || !isInPair) return;
  Bench.prototype[method] = function (...given) {
    if (this.tasks.every((task) => added.has(task))) waiting.set(this, inAskedOrder(this.tasks, (task) => added.get(task).name));
    const returned = run.apply(this, given), end = () => waiting.delete(this);
    if (isPromise(returned)) return returned.finally(end);
    end();
    return returned;
  };
}

export function observeTinybench({Bench, Task}) {
  const {add} = Bench.prototype, {run, runSync, setResult} = Task.prototype;
  for (const method of ["run", "runSync"]) reorderTasks(Bench, method);

  Bench.prototype.add = function (name, fn, options) {
    if (isInVitest()) {
      acceptAnySpeed();
      keepSavedResults();
    }
    const known = isInVitest() ? nameInVitest(name) : nameOf(this.name, name);
    // Some versions call a function here, to see whether it returns a promise.
    const returned = add.call(this, name, wants(known) || isInVitest() ? fn : () => {}, options);
    added.set(this.getTask(name), {bench: this, fn, options: options ?? {}, name: known});
    return returned;
  };

  // No warm-up is needed, because batches are repeated until they're steady.
  Task.prototype.warmup = async function () {};
  Task.prototype.warmupSync = function () {};

  async function runTask() {
    const known = added.get(this), isWanted = !known || wants(known.name);
    if (!isWanted && !isInVitest()) return this;  // a test fails without all of its results
    const own = known ?? {bench: this.bench, fn: this.fn, options: this.opts ?? {}};
    try {
      const result = isWanted && await measureTask(this, own);
      if (known && result) tell(known.name, result);
      results.set(this, result);
      // Vitest only passes our result on, and a second setup may take longer than the measurement.
      if (!known && isInVitest()) {
        Object.assign(this, {fn() {}, opts: {}});
        Object.assign(this.bench, {setup() {}, teardown() {}});
      }
    } catch (error) {
      if (known) tell(known.name, failure(error));
    }
    makeBrief(own.bench);
    return run.call(this);
  }

  function runTaskSync() {
    const known = added.get(this);
    if (!wants(known.name)) return this;
    try {
      tell(known.name, measureTaskSync(this, known));
    } catch (error) {
      tell(known.name, failure(error));
    }
    makeBrief(known.bench);
    return runSync.call(this);
  }

  Task.prototype.run = async function () {
    for (const task of tasksToRun(this)) await runTask.call(task);
    return this;
  };

  Task.prototype.runSync = function () {
    for (const task of tasksToRun(this)) runTaskSync.call(task);
    return this;
  };

  // Vitest copies every field of a result into its output file.
  if (!setResult) return;
  Task.prototype.setResult = function (result) {
    setResult.call(this, {...result, swarmperf: results.get(this)});
  };
}
