// Tests when batches count as steady, with scripted times.
import assert from "node:assert/strict";
import {mkdtempSync, rmSync, writeFileSync} from "node:fs";
import {tmpdir} from "node:os";
import {join} from "node:path";
import test, {after} from "node:test";

const folder = mkdtempSync(join(tmpdir(), "asked-"));
after(() => rmSync(folder, {recursive: true}));
process.env.SWARMPERF_QUESTION = join(folder, "question");
writeFileSync(process.env.SWARMPERF_QUESTION, JSON.stringify({wanted: ["x"], seconds: 0.1, answer: join(folder, "answer")}));
const {isSteady, measuredAtOnce} = await import("./batches.mjs");

// `timeOf` returns the duration of an operation, given the seconds of work so far.
function measure(timeOf) {
  let total = 0;
  const result = measuredAtOnce((operations) => {
    const elapsed = operations * timeOf(total);
    total += elapsed;
    return elapsed;
  });
  return {...result, total};
}

test("a function that V8 compiles late is measured after the compilation", () => {
  const {values, steady, total} = measure((done) => (done < 0.2 ? 5e-6 : 1e-6));
  assert.ok(steady);
  assert.ok(values.filter((value) => value === 1e-6).length > values.length / 2, String(values));
  assert.ok(total < 1);
});

test("a function whose time never settles stops at the limit, and is marked as unsteady", () => {
  const {steady, total} = measure((done) => 1e-6 * (1 + 20 * done));
  assert.equal(steady, false);
  assert.ok(total < 2.5, `${total} s`);
});

test("a steady function finishes quickly, however long an operation takes", () => {
  for (const time of [1e-9, 1e-6, 1e-3, 0.03, 0.5]) {
    const {values, steady, total} = measure(() => time);
    assert.ok(steady && values.length >= 3, `${time}: ${values.length} values`);
    assert.ok(total < Math.max(0.5, 5 * time), `${time}: ${total} s`);
  }
});

test("a call shorter than a clock tick gets a positive time", () => {
  let calls = 0;
  const {values} = measure(() => (calls++ === 0 ? 0 : 1e-6));
  assert.ok(values.every((value) => value > 0), String(values));
});

test("noise does not count as a change", () => {
  assert.ok(isSteady([1, 1.2, 0.9, 1, 1.1, 1, 0.9, 1, 1.2, 1]));
  assert.ok(!isSteady([1.2, 1.2, 1.2, 1.1, 1, 1, 1, 1]));
});
