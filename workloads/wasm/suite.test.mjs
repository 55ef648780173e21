// The built suite in build/wasm, moved to another folder: its module, both lanes, an engine without SIMD, its modules.
import assert from "node:assert/strict";
import {execFile} from "node:child_process";
import {cpSync, existsSync, mkdtempSync, readFileSync, rmSync} from "node:fs";
import {availableParallelism, tmpdir} from "node:os";
import {join} from "node:path";
import {after, before, describe, test} from "node:test";
import {fileURLToPath} from "node:url";

import {takes, withoutRelaxed} from "./ordinary_node.mjs";

const relaxed = ["--experimental-wasm-relaxed-simd"].filter(takes);  // newer engines have it without
const built = fileURLToPath(new URL("../../build/wasm/", import.meta.url));
const skip = existsSync(join(built, "suite.wasm")) ? false : "build/wasm is not built: scripts/build wasm";
let folder;

before(() => {
  if (skip) return;
  folder = mkdtempSync(join(tmpdir(), "moved suite "));
  for (const part of ["suite.mjs", "suite.wasm", "suite_scalar.wasm", "suite_relaxed.wasm", "node", "benchmarks", "modules"]) {
    cpSync(join(built, part), join(folder, part), {recursive: true});
  }
});
after(() => folder && rmSync(folder, {recursive: true}));

let started = 0;
function suite(flags, ...argv) {
  const out = join(folder, `out ${++started}.json`);
  return new Promise((resolve) => {
    execFile(process.execPath, [...flags, join(folder, "suite.mjs"), `--benchmark_out=${out}`, ...argv], (error, _, stderr) => {
      const json = existsSync(out) ? JSON.parse(readFileSync(out, "utf8")) : null;
      resolve({status: error ? error.code : 0, stderr, json, declaration: json && JSON.parse(json.context.swarmperf)});
    });
  });
}

test("declares the benchmarks of the module and those around it", {skip}, async () => {
  const {status, declaration} = await suite([], "--benchmark_list_tests");
  assert.equal(status, 0);
  const names = declaration.benchmarks.map((one) => one.name);
  for (const name of ["core/dot/f32/n=1024", "wasm/first_call", "wasm/load/cold", "wasm/load/warm", "wasm/size"]) {
    assert.ok(names.includes(name), name);
  }
  assert.deepEqual(names, names.slice().sort());
  const source = Object.fromEntries(declaration.benchmarks.map((one) => [one.name, one.source]));
  assert.match(source["core/dot/f32/n=1024"], /^kernels\/linear\/dot\.bench\.cpp:\d+$/);
  assert.match(source["wasm/size"], /^workloads\/wasm\/size\.bench\.mjs:\d+$/);
});

test("reports the peak of a call in the module", {skip}, async () => {
  process.env.SWARMPERF_RETENTION_S = "0.1";
  const running = suite(["--no-liftoff"], "--benchmark_filter=^memory/pool/small", "--iterations=1", "--batches=1");
  delete process.env.SWARMPERF_RETENTION_S;
  const peaks = Object.fromEntries((await running).json.benchmarks.map((entry) => [entry.name, entry["peak bytes"]]));
  assert.equal(peaks["memory/pool/small"], 0, "a warm pool doesn't call malloc");
  assert.ok(peaks["memory/pool/small/impl=malloc"] > 0);
});

// Every benchmark's own check passes, on every lane that an engine offers. One tier only, so that no warm-up is needed:
// the times of so few operations say nothing anyway.
// The grid's 121 cells would take minutes, so this keeps each pattern and each task with five agents.
// Garbage collection and the campaign keep their smallest swarms.
const leftOut = "-impl=naive|^scalability/agents/.*/agents=(1|10|20|50)/workers=(1|all)$" +
  "|^scalability/agents/pattern=(star|mesh|hierarchy)/task=(medium|heavy)|growth/createAgents" +
  "|^memory/gc/agents=(10|50)/|^daa/campaign/agents=(10|20)";
// These take seconds each, because they run agents for a fixed time or start Node again, so one engine runs them.
const leftOutOfOtherEngines = `${leftOut}|^memory/(gc/|soak)|^scalability/(agents/|degraded|messages/|soak)|^daa/(autonomy|campaign/)`;
const engines = [
  ["simd", ["--no-liftoff", "--single-threaded", "--wasm-lazy-compilation"], leftOut],
  ["scalar", ["--no-liftoff"], "^wasm/"],  // The next row runs the same module; only these benchmarks load others.
  ["scalar", ["--no-liftoff", "--no-enable-sse4-1"]],  // what a processor without SSE4.1 is to V8: no SIMD
  ["relaxed", ["--no-liftoff", ...relaxed]],
];
describe("on every engine", {concurrency: availableParallelism()}, () => {
  for (const [variant, flags, names = leftOutOfOtherEngines] of engines) {
    test(`all results are right on node/${variant} with ${flags.join(" ")}`, {skip: skip || (variant === "relaxed" && withoutRelaxed)}, async () => {
      const filter = `--benchmark_filter=${names}`;
      const {json, declaration} = await suite(flags, `--variant=${variant}`, filter, "--iterations=1", "--batches=1");
      assert.equal(declaration.lane, `node/${variant}`);
      assert.deepEqual(json.benchmarks.filter((entry) => entry.error_occurred), []);
      assert.equal(json.benchmarks.length, declaration.benchmarks.length);
      const times = new Map(declaration.benchmarks.map((one) => [one.name, (one.metrics ?? []).filter(({kind}) => kind === "time")]));
      const missing = json.benchmarks.flatMap((entry) => times.get(entry.name).filter(({name}) => !(entry[name] > 0)).map(({name}) => [entry.name, name]));
      assert.deepEqual(missing, []);
    });
  }
});

test("relaxed SIMD is the lane of an engine that has it, and refused by name by another", {skip: skip || withoutRelaxed}, async () => {
  const {declaration} = await suite([], "--benchmark_list_tests");
  assert.deepEqual(declaration.lanes.map((one) => one.lane), ["node/relaxed", "node/simd", "node/scalar"]);
  assert.equal(declaration.lane, "node/relaxed");
  if (relaxed.length === 0) return;  // it cannot be switched off there
  const {status, stderr} = await suite(["--no-experimental-wasm-relaxed-simd"], "--variant=relaxed");
  assert.equal(status, 2);
  assert.match(stderr, /runs no relaxed SIMD; use Node 20 or newer/);
});

test("code that tiers up is measured too", {skip}, async () => {
  const {json, declaration} = await suite([], "--benchmark_filter=^core/dot/f32/n=1024$", "--iterations=1000", "--batches=3");
  assert.equal(declaration.runtime.tier, "dynamic");
  assert.deepEqual(json.benchmarks.map((entry) => entry.iterations), [1000, 1000, 1000]);
});

test("an engine without SIMD takes the scalar lane, and refuses the other by name", {skip}, async () => {
  const without = ["--no-enable-sse4-1"];
  const {declaration} = await suite(without, "--benchmark_list_tests");
  assert.equal(declaration.lane, "node/scalar");
  assert.deepEqual(declaration.lanes.map((one) => one.lane), ["node/scalar"]);
  const {status, stderr} = await suite(without, "--variant=simd");
  assert.equal(status, 2);
  assert.match(stderr, /this Node runs no WebAssembly SIMD/);
});

test("a profile of the installed package names the lines of its sources", {skip}, async () => {
  const {originalPlace} = await import(join(folder, "node/source_maps.mjs")), bundle = join(folder, "benchmarks/node_modules/swarmperf/ledger.mjs");
  const linesOf = (path) => readFileSync(path, "utf8").split("\n"), line = 1 + linesOf(bundle).findIndex((text) => text.includes("RangeError"));
  const [source, sourceLine] = originalPlace(bundle, line, 1);
  assert.match(source, /benchmarks\/workloads\/runtime\/js\/\w+\.mjs$/);
  assert.match(linesOf(source)[sourceLine - 1], /RangeError/);
  assert.deepEqual([originalPlace(bundle, 0, line), originalPlace(source, 7, 1)], [[source, 0], [source, 7]]);
});

test("the size declared is the size of the file", {skip}, async () => {
  const {json} = await suite([], "--variant=simd", "--benchmark_filter=^wasm/size$", "--iterations=2", "--batches=1");
  assert.equal(json.benchmarks[0].module_bytes, readFileSync(join(folder, "modules/neural.wasm")).length);
});

test("a missing module is an error of what needs it", {skip}, async () => {
  rmSync(join(folder, "modules/neural.wasm"));
  const {status, json} = await suite([], "--variant=simd", "--benchmark_filter=^(wasm/size|core/dot/f32/n=1024)$", "--iterations=2", "--batches=1");
  assert.equal(status, 1);
  assert.deepEqual(json.benchmarks.map((entry) => Boolean(entry.error_occurred)), [false, true]);
  assert.match(json.benchmarks[1].error_message, /neural\.wasm/);
});
