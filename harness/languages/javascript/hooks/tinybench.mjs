// The hook for tinybench 2 and later, also inside Vitest. A task is measured here, and then run once by the tool, so that it
// has all results that a suite may read.
import {measured, measuredAtOnce, tellSynchronous} from "./batches.mjs";
import {concurrently, isPromise, loopAround, loopWithBreaks} from "./loops.mjs";
import {
  announce, announcing, announcingFile, failure, inAskedOrder, isInPair, isLeftOut, mayWantInVitest, nameOf, skip, tell, wants, wantsExactly,
} from "./question.mjs";
import {acceptAnySpeed, isInVitest, keepSavedResults, nameInVitest, projectOfVitest} from "./vitest.mjs";

const added = new WeakMap();  // tasks of a Bench, with their names
const results = new WeakMap();  // for the tasks of Vitest before version 5, which names them itself
const waiting = new WeakMap();  // the tasks of each running Bench that haven't had their turn yet
const queues = new WeakMap();

const settingsOf = (bench) => bench.opts ?? bench;  // versions 3 to 5 keep their settings in `opts`
const brief = {time: 0, iterations: 1, warmupTime: 0, warmupIterations: 1};
const withoutHooks = {setup() {}, teardown() {}};

// Lets the tool run a task with other settings.
function withSettings(bench, others, action) {
  const settings = settingsOf(bench), before = Object.fromEntries(Object.keys(others).map((key) => [key, settings[key]]));
  const restore = () => void Object.assign(settings, before);
  Object.assign(settings, others);
  let returned;
  try {
    returned = action();
    return isPromise(returned) ? returned.finally(restore) : returned;
  } finally {
    if (!isPromise(returned)) restore();
  }
}

// With `concurrency: "bench"`, the tool starts all tasks at once, but they're measured one after the other.
function inTurn(task, action) {
  const owner = added.get(task)?.bench ?? task, done = Promise.resolve(queues.get(owner)).then(action);
  queues.set(owner, done.catch(() => {}));
  return done;
}

// Chooses a task's timing loop based on its first call, which returned `first`, or a promise of it.
function loopOf(task, {bench, fn, options}, {first, isAsync, waits}) {
  const {beforeEach: before, afterEach: after} = options, reportsDuration = Object(first) === first && "overriddenDuration" in first;
  const loop = before || after || reportsDuration ? loopWithBreaks(fn, task, {isAsync, waits, before, after}) : loopAround(fn, task, isAsync);
  const calls = Math.min(Math.floor(bench.threshold), settingsOf(bench).iterations || Infinity);
  return isAsync && bench.concurrency === "task" && calls > 1 && calls < Infinity ? concurrently(loop, calls) : loop;
}

function ownLengthOf({bench}) {
  const {warmupTime = 0, time = 0, iterations = 0} = settingsOf(bench);
  return {warmUp: warmupTime / 1000, seconds: (warmupTime + time) / 1000, calls: iterations};
}

const isAborted = ({bench, options}) => options.signal?.aborted || settingsOf(bench).signal?.aborted;

// A hook that reads its mode may do something only in the warm-up.
const needsWarmUp = ({bench, options}) => [settingsOf(bench).setup, settingsOf(bench).teardown].some((hook) => hook?.length > 1)
  || [options.beforeAll, options.beforeEach, options.afterEach, options.afterAll].some((hook) => hook?.length > 0);

async function measureTask(task, known) {
  const {setup, teardown} = settingsOf(known.bench), {beforeAll, beforeEach, afterEach, afterAll} = known.options;
  await setup?.(task, "run");
  await beforeAll?.call(task, "run");
  await beforeEach?.call(task, "run");
  const returned = known.fn.call(task), first = await returned;
  await afterEach?.call(task, "run");
  const result = await measured(loopOf(task, known, {first, isAsync: isPromise(returned), waits: true}), ownLengthOf(known));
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
  if (isPromise(first)) throw new Error("runSync() can't run a task that returns a promise");
  afterEach?.call(task, "run");
  const result = measuredAtOnce(loopOf(task, known, {first, isAsync: false, waits: false}), ownLengthOf(known));
  afterAll?.call(task, "run");
  teardown?.(task, "run");
  return result;
}

// If several projects run a benchmark, swarmperf asks for it with the project's name.
function nameOfTask(bench, name) {
  if (!isInVitest()) return nameOf(bench.name, name);
  const shown = nameOf(nameInVitest(name)), withProject = `${shown} [${projectOfVitest() ?? ""}]`;
  return wantsExactly(withProject) ? withProject : shown;
}

// Only Vitest before version 5 makes its tasks without add().
const describe = (task) => added.get(task) ?? (isInVitest() && task.fn ? {bench: task.bench, fn: task.fn, options: task.opts ?? {}} : undefined);
const isWanted = (task, {name}) => name === undefined ? mayWantInVitest(task.name) : wants(name);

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
  const {add} = Bench.prototype, {run, runSync, setResult, warmup, warmupSync} = Task.prototype;
  for (const method of ["run", "runSync"]) reorderTasks(Bench, method);

  Bench.prototype.add = function (name, fn, options) {
    if (isInVitest()) {
      acceptAnySpeed();
      keepSavedResults();
    }
    // A suite may read the results of tasks that aren't wanted, so the tool gets an empty function for them. A test of Vitest may
    // also check what the function did.
    const known = nameOfTask(this, name), isEmpty = isInVitest() ? isLeftOut(known) : !wants(known);
    // The tool calls the function at once, to see whether it's asynchronous.
    const returned = isEmpty ? add.call(this, name, () => {}) : announcing(known, () => add.call(this, name, fn, options));
    added.set(this.getTask(name), {bench: this, fn, options: options ?? {}, name: known, isEmpty});
    return returned;
  };

  // Our own batches warm the function up.
  function warmUpBriefly(task, method) {
    const known = describe(task);
    if (known && !known.isEmpty && needsWarmUp(known)) return withSettings(known.bench, brief, () => method.call(task));
  }
  Task.prototype.warmup = function () {
    return inTurn(this, () => warmUpBriefly(this, warmup));
  };
  Task.prototype.warmupSync = function () {
    warmUpBriefly(this, warmupSync);
  };

  const runBriefly = (task, {bench, isEmpty}, method) => withSettings(bench, {...brief, ...(isEmpty && withoutHooks)}, () => method.call(task));

  async function runTask() {
    const known = describe(this);
    if (!known) return run.call(this);
    if (isWanted(this, known)) {
      if (known.name !== undefined) announce(known.name);
      const measure = async () => (isAborted(known) ? skip("its signal is aborted") : measureTask(this, known).catch(failure));
      const result = await (known.name === undefined ? announcingFile(measure) : measure());
      if (known.name !== undefined) tell(known.name, result);
      results.set(this, result);
    }
    if (known.name !== undefined) return runBriefly(this, known, run);
    // Vitest only passes our result on, and a second setup may take longer than the measurement.
    Object.assign(this, {fn() {}, opts: {}, result: undefined});
    return runBriefly(this, {bench: known.bench, isEmpty: true}, run);
  }

  function runTaskSync() {
    const known = added.get(this);
    if (!known) return runSync.call(this);
    try {
      if (isWanted(this, known)) {
        announce(known.name);
        tellSynchronous(known.name, isAborted(known) ? skip("its signal is aborted") : measureTaskSync(this, known), () => measureTask(this, known));
      }
    } catch (error) {
      tell(known.name, failure(error));
    }
    return runBriefly(this, known, runSync);
  }

  Task.prototype.run = async function () {
    for (const task of tasksToRun(this)) await inTurn(task, () => runTask.call(task));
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
