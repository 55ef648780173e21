// Tests how long a benchmark waits for the other version, with a scripted clock.
import assert from "node:assert/strict";
import {existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync} from "node:fs";
import {tmpdir} from "node:os";
import {join} from "node:path";
import test, {after} from "node:test";

const folder = mkdtempSync(join(tmpdir(), "beside-")), [own, other] = ["own", "other"].map((name) => join(folder, name));
after(() => rmSync(folder, {recursive: true}));
for (const each of [own, other]) mkdirSync(each);
process.env.SWARMPERF_QUESTION = join(own, "question");
process.env.SWARMPERF_BESIDE = other;
const {startBeside} = await import("./beside.mjs");

let time_s = 100;
const now = () => time_s;

test("a benchmark continues until the other version is ready, too", () => {
  for (const number of [0, 1]) {
    const isOtherBusy = startBeside(now);
    assert.equal(existsSync(join(own, `ready-${number}`)), false);
    assert.equal(isOtherBusy(), true);
    assert.ok(existsSync(join(own, `ready-${number}`)), "the other one learns of it");
    time_s += 0.5;
    assert.equal(isOtherBusy(), true);
    writeFileSync(join(other, `ready-${number}`), "");
    assert.equal(isOtherBusy(), false);
  }
});

test("a version waits only once if the other lacks the benchmark", () => {
  const isOtherBusy = startBeside(now);
  assert.equal(isOtherBusy(), true);
  time_s += 3;
  assert.equal(isOtherBusy(), false);
  assert.equal(startBeside(now)(), false);
});
