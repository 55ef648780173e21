// One suite process: arguments, the benchmarks found, then the list or the measurements. Exit codes are those of the
// native host: 0 done, 1 a benchmark failed, 2 wrong arguments. As there, --impl=NAME leaves what that implementation
// does, under the names that "own" has; --as=LANE gives the lane a name, so that two lanes can be set one against the other.
import {existsSync, readFileSync, writeFileSync} from "node:fs";
import {setFlagsFromString} from "node:v8";

import {parseArguments, UsageError} from "./arguments.mjs";
import {tellFailure} from "./failure.mjs";
import {compileFilter} from "./filter.mjs";
import {measure} from "./measure.mjs";
import {moduleBenchmarks} from "./module.mjs";
import {scriptBenchmarks} from "./script.mjs";
import {tierPolicy} from "./tiers.mjs";
import {contextOf, consoleLine} from "./output.mjs";
import {supportedVariants} from "./variants.mjs";

const hints = {
  simd: "this Node runs no WebAssembly SIMD; use --variant=scalar",
  relaxed: "this Node runs no relaxed SIMD; use Node 20 or newer, or --variant=simd",
};

function chooseLane({variant, as}, {lane, engine}) {
  const {supported} = engine;
  if (lane && variant !== "") throw new UsageError(`--variant=${variant}: what this suite runs chooses by itself; its one lane is ${lane}`);
  if (variant !== "" && !supported.includes(variant)) {
    throw new UsageError(`--variant=${variant}: ${engine.hints?.[variant] ?? `${engine.name} does not run it`}`);
  }
  return {current: variant || supported[0], supported, as: as || lane};
}

// An engine without SIMD rejects a module that holds any, so it gets one that was built without; the same holds for
// relaxed SIMD, which has a module of its own.
export function moduleName({current, supported}) {
  if (current === "relaxed") return "suite_relaxed.wasm";
  return supported.includes("simd") ? "suite.wasm" : "suite_scalar.wasm";
}

// swarmperf names the files that declare the requested benchmarks. Loading others would make these depend on them, too.
async function findBenchmarks(folder, lane) {
  const sources = process.env.SWARMPERF_SOURCES ? process.env.SWARMPERF_SOURCES.split("\n") : undefined;
  delete process.env.SWARMPERF_SOURCES;  // A benchmark may start another suite.
  const scripts = sources?.filter((path) => path.endsWith(".bench.mjs"));
  const needsModule = !sources || scripts.length < sources.length;
  const module = new URL(moduleName(lane), folder);
  const all = needsModule && existsSync(module) ? moduleBenchmarks(readFileSync(module), lane.current) : [];
  all.push(...await scriptBenchmarks({folder, variant: lane.current}, scripts));
  if (all.length === 0) throw new Error(`no benchmarks in ${folder.pathname}: neither suite.wasm nor benchmarks/*.bench.mjs`);
  all.sort((a, b) => (a.declaration.name < b.declaration.name ? -1 : 1));
  const twice = all.find((one, i) => i > 0 && one.declaration.name === all[i - 1].declaration.name);
  if (twice) throw new Error(`two benchmarks are called '${twice.declaration.name}'`);
  return all;
}

// "own" unless the last parameter of the name says otherwise.
const implPart = /\/impl=([^/]+)$/;

function ofImpl(benchmarks, impl) {
  if (impl === "") return benchmarks;
  const found = benchmarks.filter(({declaration}) => (implPart.exec(declaration.name)?.[1] ?? "own") === impl);
  if (found.length === 0) throw new UsageError(`--impl=${impl}: this suite has nothing of that name`);
  return found.map((one) => ({...one, declaration: {...one.declaration, name: one.declaration.name.replace(implPart, "")}}));
}

function declare(benchmarks, lane, {engine, about, find}) {
  const known = lane.supported.map((variant) => ({lane: `${engine.name}/${variant}`, arguments: [`--variant=${variant}`]}));
  return {
    protocol: 1,
    lane: lane.as || `${engine.name}/${lane.current}`,
    lanes: lane.as ? [{lane: lane.as, arguments: []}] : known,
    flags: ["iterations", "batches", "lockstep", ...(find === findBenchmarks ? ["sweep", "sandboxed-modules", "retention"] : [])],
    threads: "single", ...(about ? {about} : {}),
    runtime: {...engine.runtime, tier: engine.tier},
    benchmarks: benchmarks.map((one) => one.declaration),
  };
}

const textOf = (context, benchmarks) => JSON.stringify({context, benchmarks}, null, 2) + "\n";

function write(path, context, benchmarks) {
  try {
    writeFileSync(path, textOf(context, benchmarks));
  } catch (error) {
    throw new UsageError(`--benchmark_out=${path}: cannot be written: ${error.message}`);
  }
}

// Node 20 and 21 have relaxed SIMD behind a flag. The npm package turns it on, so a suite with such a module measures that by default.
function allowRelaxedSimd(folder) {
  if (!/^2[01]\./.test(process.versions.node) || process.execArgv.some((flag) => flag.includes("relaxed"))) return;
  if (existsSync(new URL("suite_relaxed.wasm", folder))) setFlagsFromString("--experimental-wasm-relaxed-simd");
}

// The engine that this process is.
const thisNode = () => ({
  name: "node", hints, supported: supportedVariants(),
  tier: tierPolicy([...process.execArgv, ...(process.env.NODE_OPTIONS ?? "").split(" ")]),
  runtime: {node: process.versions.node, v8: process.versions.v8, execArgv: process.execArgv},
});

// Returns the benchmarks in the order in which they run, each with its own options.
function schedule(benchmarks, sweep) {
  if (!sweep) return benchmarks.map((one) => [one, {}]);
  return sweep.map(({name, ...work}) => {
    const one = benchmarks.find(({declaration}) => declaration.name === name);
    if (!one) throw new UsageError(`--sweep names ${name}, which this suite doesn't have, or the filter leaves out`);
    return [one, work];
  });
}

async function run(folder, argv, program) {
  const options = parseArguments(argv);
  const selected = compileFilter(options.filter);
  const lane = chooseLane(options, program);
  const {tier} = program.engine;
  const benchmarks = ofImpl(await program.find(folder, lane), options.impl).filter((one) => selected(one.declaration.name));
  const context = contextOf(process.argv[1], declare(benchmarks, lane, program));
  if (options.out !== "") write(options.out, context, []);  // found unwritable now, not after the measurement
  if (options.list) {
    for (const one of benchmarks) console.log(one.declaration.name);
    return 0;
  }
  if (benchmarks.length === 0) console.error(`no benchmark matches --benchmark_filter=${options.filter}`);
  if (process.env.SWARMPERF_RETENTION_S) options.liveHeap = await import("./live_heap.mjs");
  const entries = [];
  for (const [index, [one, work]] of schedule(benchmarks, options.sweep).entries()) {
    const measured = await measure(one, index, {...options, ...work}, tier);
    if (options.shown === "console") for (const entry of measured) console.log(consoleLine(entry));
    entries.push(...measured);
  }
  if (options.shown === "json") process.stdout.write(textOf(context, entries));
  if (options.out !== "") write(options.out, context, entries);
  return entries.some((entry) => entry.error_occurred) ? 1 : 0;
}

// Returns the exit code of the suite in `folder` for these arguments. A program of its own, such as a competitor's, says
// how its benchmarks are found, what a reader of their numbers must know (version, chosen core, threads), in which engine
// they run, and the name of its lane where it has but one.
export async function main(folder, argv, program = {find: findBenchmarks}) {
  try {
    const isOwnSuite = program.find === findBenchmarks;
    if (isOwnSuite) allowRelaxedSimd(folder);
    const engine = thisNode();
    const lacksRelaxedModule = existsSync(new URL("suite.wasm", folder)) && !existsSync(new URL("suite_relaxed.wasm", folder));
    if (isOwnSuite && lacksRelaxedModule && engine.supported.includes("relaxed")) {
      engine.supported = engine.supported.filter((variant) => variant !== "relaxed");
      engine.hints = {...hints, relaxed: "this suite has no suite_relaxed.wasm; build it, or use --variant=simd"};
    }
    return await run(folder, argv, {about: "", engine, lane: "", ...program});
  } catch (error) {
    return tellFailure(error);
  }
}
