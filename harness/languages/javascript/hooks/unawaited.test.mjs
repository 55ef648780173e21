// Tests which calls count as leaving work for later.
import assert from "node:assert/strict";
import {execFileSync} from "node:child_process";
import {mkdtempSync, rmSync, writeFileSync} from "node:fs";
import {tmpdir} from "node:os";
import {join} from "node:path";
import {test} from "node:test";

// Returns whether each of the functions leaves more work than `least`, if `measure` runs the `loop` around it. `key` chooses
// another figure of the report than its first.
function leavesWork(measure, loop, functions, least = 0, key = undefined) {
  const folder = mkdtempSync(join(tmpdir(), "unawaited-")), [question, report] = ["question", "report"].map((name) => join(folder, name));
  try {
    writeFileSync(question, JSON.stringify({wanted: ["a"], seconds: 1, answer: join(folder, "answer")}));
    const program = `import {readFileSync} from "node:fs";
      import {measured, measuredAtOnce} from "${new URL("batches.mjs", import.meta.url)}";
      import {loopAround, loopWithBreaks} from "${new URL("loops.mjs", import.meta.url)}";
      const work = () => 1;
      for (const fn of [${functions}]) {
        await ${measure}(${loop});
        console.log(readFileSync(${JSON.stringify(report)}, "utf8"));
      }`;
    const env = {...process.env, SWARMPERF_QUESTION: question, SWARMPERF_UNAWAITED: report};
    const lines = execFileSync(process.execPath, ["--input-type=module", "-e", program], {env, encoding: "utf8"}).trim().split("\n");
    return lines.map((line) => JSON.parse(line)).map((left) => (key ? left[key] : Object.values(left)[0]) > least);
  } finally {
    rmSync(folder, {recursive: true});
  }
}

const deferring = ["() => { (async () => { await null; work(); })(); }", "() => { setTimeout(work, 2); }", "() => { process.nextTick(work); }",
  "() => { queueMicrotask(work); }"];
const finishing = ["work", "() => { (async () => work())(); }", "() => clearTimeout(setTimeout(work, 2))", "() => { setTimeout(work, 1e6).unref(); }"];
const expected = [...deferring.map(() => true), ...finishing.map(() => false)];

test("a synchronous call leaves work if it schedules any", () => {
  for (const measure of ["measured", "measuredAtOnce"])
    assert.deepEqual(leavesWork(measure, "loopAround(fn, undefined, false)", [...deferring, ...finishing]), expected, measure);
});

test("work that runs during an untimed hook counts, but the hook's own doesn't", () => {
  const loop = "loopWithBreaks(fn, undefined, {isAsync: false, waits: true, after: async () => { setImmediate(work); }})";
  assert.deepEqual(leavesWork("measured", loop, [...deferring, ...finishing]), expected);
});

test("an awaited call only leaves what it hasn't awaited itself", () => {
  const functions = ["async () => { await new Promise(setImmediate); work(); }", "() => Promise.all([1, 2].map(async (n) => await n))",
    "async () => { await null; setImmediate(work); }"];
  assert.deepEqual(leavesWork("measured", "loopAround(fn, undefined, true)", functions), [false, false, true]);
});

test("the waiting of a promise that nobody awaits counts", () => {
  const functions = ["async () => { new Promise((resolve) => setTimeout(resolve, 20)).then(work); }"];
  assert.deepEqual(leavesWork("measured", "loopAround(fn, undefined, true)", functions, 0.01), [true]);
});

const sleeping = "new Promise((resolve) => setTimeout(resolve, 30))";
const racing = (loser) => `() => Promise.race([Promise.resolve(1), ${loser}])`;

test("a timer that has lost a race is reported by itself", () => {
  const timers = [sleeping, "new Promise((_, reject) => setTimeout(() => reject(new Error('late')), 30))", `${sleeping}.then(() => 'late')`].map(racing);
  assert.deepEqual(leavesWork("measured", "loopAround(fn, undefined, true)", timers, 0.02), [false, false, false]);
  assert.deepEqual(leavesWork("measured", "loopAround(fn, undefined, true)", timers.slice(0, 1), 0.01, "timer_seconds"), [true]);
});

test("work that has lost a race counts", () => {
  const spin = "() => { for (const end = performance.now() + 5; performance.now() < end;); }";
  const losers = [`${sleeping}.then(${spin})`, `new Promise((resolve) => setTimeout(() => resolve((${spin})()), 10))`, `${sleeping}.then(() => ${sleeping})`];
  assert.deepEqual(leavesWork("measured", "loopAround(fn, undefined, true)", losers.map(racing), 0.004), [true, true, true]);
});
