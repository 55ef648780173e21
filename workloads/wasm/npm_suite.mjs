#!/usr/bin/env node
// Measures the npm package with its defaults, as a user gets it: packed and installed, in Node without flags, timed from call
// to result. The package picks the SIMD variant (shown in the lane) and the thread count (shown in the benchmark's name).
//   node workloads/wasm/npm_suite.mjs --benchmark_min_time=1
import {main} from "../../harness/bench/node/main.mjs";
import {scriptBenchmark} from "../../harness/bench/node/script.mjs";
import {createAgents, createArrays, support} from "#swarmperf";
import {productProblem} from "../runtime/js/product_problem.mjs";

const n = 1000;
const {threads} = await createArrays();

// The elements are small integers, so the product is exact in any order of summation.
/** @param {(row: number, column: number) => number} element */
const matrix = (element) => Float32Array.from({length: n * n}, (_, i) => element(Math.floor(i / n), i % n));

/** @param {number} [maxThreads] */
async function make(maxThreads) {
  const arrays = await createArrays({threads: maxThreads});
  const a = matrix((row, column) => (row * 7 + column * 3) % 5 - 2);
  const b = matrix((row, column) => (row * 11 + column * 5) % 7 - 3);
  /** @type {Float32Array} */
  let c = new Float32Array();
  return {
    /** @param {number} operations */
    run(operations) {
      for (let i = 0; i < operations; ++i) c = arrays.multiply(a, b, {m: n, n, k: n});
      return operations;
    },
    check: () => (arrays.threads === (maxThreads ?? threads) ? productProblem(n, a, b, c, 0) : `the package used ${arrays.threads} of ${threads} threads`),
    itemsPerOp: 2 * n ** 3,
    close: () => arrays.close(),
  };
}

// Every thread does the arithmetic of a whole product, at the same time. Their rates add up to that of a perfect team. So if the host
// doesn't give each thread a core of its own, this limit is slower, too.
async function makeLimit() {
  const agents = await createAgents({script: new URL("peak_agent.mjs", import.meta.url), workers: threads});
  const members = await Promise.all(Array.from({length: threads}, (_, worker) => agents.spawn("peak", {n, variant: support().variant}, {worker})));
  let problem = "";
  return {
    /** @param {number} operations */
    async run(operations) {
      const results = await Promise.all(members.map((member) => agents.ask(member, operations)));
      problem ||= results.find((result) => result.problem !== "")?.problem ?? "";
      return {done: operations, realNs: 1 / results.reduce((rate, {elapsedNs}) => rate + 1 / elapsedNs, 0)};
    },
    check: () => problem,
    itemsPerOp: 2 * n ** 3,
    close: () => agents.close(),
  };
}

const multiply = {name: `npm/multiply/n=${n}/threads=${threads}`, clock: "wall", threads: "multi", make: () => make()};
const onOneThread = {...multiply, name: `npm/multiply_on_one_thread/n=${n}`, make: () => make(1)};
const limit = {...multiply, impl: "fma_peak", make: makeLimit};
process.exitCode = await main(new URL(".", import.meta.url), process.argv.slice(2), {
  lane: `node/${support().variant}`,
  find: async () => [multiply, limit, onOneThread].map((spec) => scriptBenchmark(spec, "workloads/wasm/npm_suite.mjs:17", {})),
});
