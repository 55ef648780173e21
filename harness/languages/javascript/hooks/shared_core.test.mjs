// Tests which work of other threads and processes appears in a benchmark's summary.
import assert from "node:assert/strict";
import {execFileSync, spawn} from "node:child_process";
import {once} from "node:events";
import {mkdtempSync, readFileSync, rmSync} from "node:fs";
import {tmpdir} from "node:os";
import {join} from "node:path";
import test, {after} from "node:test";
import {Worker} from "node:worker_threads";

const folder = mkdtempSync(join(tmpdir(), "summary-"));
after(() => rmSync(folder, {recursive: true}));
process.env.SWARMPERF_CLOCK_SUMMARY = join(folder, "summary");
const {startSummary} = await import("./shared_core.mjs");

// Returns the CPU time of other threads and processes, in nanoseconds.
async function othersDuring(work) {
  const end = startSummary(() => performance.now() / 1000);
  await work();
  end();
  return Number(readFileSync(join(folder, "summary.measured"), "utf8").trim().split(" ").at(-1));
}

test("V8's compiler doesn't count", async () => {
  const body = "for (let i = 0; i < 30; ++i) s = (s * 31 + i) | 0;".repeat(50);
  const functions = Array.from({length: 5}, (_, i) => new Function("s", `${body} return s + ${i};`));
  assert.ok(await othersDuring(() => functions.forEach((each) => { for (let i = 0; i < 1000; ++i) each(i); })) < 5e6);
});

test("a worker counts", async () => {
  assert.ok(await othersDuring(() => once(new Worker("", {eval: true}), "exit")) > 2e6);
});

test("a child counts, whether it has exited or not", async () => {
  assert.ok(await othersDuring(() => execFileSync(process.execPath, ["-e", ""])) > 5e6);
  const child = spawn(process.execPath, ["-e", "process.stdin.pipe(process.stdout)"]);
  child.stdin.write("x");
  const others = await othersDuring(() => once(child.stdout, "data"));
  child.stdin.end();
  assert.ok(others > 5e6);
});
