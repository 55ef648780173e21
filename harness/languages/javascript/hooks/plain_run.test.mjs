// These tests use a scripted clock to check what a plain run includes.
import assert from "node:assert/strict";
import test from "node:test";
import {PlainRun} from "./plain_run.mjs";

// `costOf` gets the number of the call and the time so far. `preparation` is the unmeasured time before each call.
function measure(costOf, preparation = 0, warmUpLimit = undefined) {
  let time = 0, calls = 0;
  const run = new PlainRun(0.5, () => time, warmUpLimit);
  for (let operations = run.next(); operations > 0; operations = run.next()) {
    let elapsed = 0;
    for (let i = 0; i < operations; ++i) elapsed += costOf(++calls, time + elapsed);
    time += elapsed + operations * preparation;
    run.add(elapsed);
  }
  const {values: [mean, ...others], steady} = run.result();
  assert.deepEqual(others, []);
  return {mean, time, steady};
}

const assertNear = (value, expected) => assert.ok(Math.abs(value / expected - 1) < 0.05, `${value} isn't near ${expected}`);

test("a rare cost is part of the mean", () => {
  const {mean, time} = measure((call) => 1e-5 + (call % 2000 === 0 ? 0.006 : 0));
  assertNear(mean, 1.3e-5);
  assertNear(time, 0.6);
});

test("a one-off cost after 0.2 s is part of the mean", () => {
  assertNear(measure((call) => 1e-5 + (call === 20_000 ? 0.25 : 0)).mean, 2e-5);
});

test("the warm-up isn't part of the mean", () => {
  assertNear(measure((call, time) => (time < 0.08 ? 1e-4 : 1e-5)).mean, 1e-5);
});

test("the warm-up goes on while the time falls", () => {
  const {mean, steady} = measure((call, time) => Math.max(1e-4 * 0.01 ** time, 1e-5));
  assertNear(mean, 1e-5);
  assert.ok(steady);
});

test("a time that still falls at the limit isn't steady, and a suite may raise the limit", () => {
  const costOf = (call, time) => 1e-4 / (0.1 + Math.min(time, 2)), {time, steady} = measure(costOf);
  assertNear(time, 2);
  assert.equal(steady, false);
  assert.ok(measure(costOf, 0, 10).steady);
});

test("a long call runs twice, and a long preparation doesn't make the run much longer", () => {
  assert.deepEqual(measure(() => 3), {mean: 3, time: 6, steady: true});
  assert.ok(measure(() => 1e-7, 1e-3).time < 1.2);
});
