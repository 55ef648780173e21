// Times 200 products of 1000 × 1000 in turns with their arithmetic alone, on one thread and on all. A busy host slows the product more, so this
// prints the fastest times and the medians.
//   node workloads/wasm/product_limit.mjs
import {readFileSync} from "node:fs";

import {moduleBenchmarks} from "../../harness/bench/node/module.mjs";
import {createAgents, createArrays, support} from "#swarmperf";
import {percentile} from "./paced_load.mjs";
import {peak} from "./peak_agent.mjs";

const n = 1000, turns = 200, warmUpTurns = 6, {variant} = support();
const arrays = await createArrays(), a = new Float32Array(n * n).fill(1), b = new Float32Array(n * n).fill(2);
const agents = await createAgents({script: new URL("peak_agent.mjs", import.meta.url), workers: arrays.threads});
const members = await Promise.all(Array.from({length: arrays.threads}, (_, worker) => agents.spawn("peak", {n, variant}, {worker})));
const suite = readFileSync(new URL(`../../build/wasm/suite${variant === "simd" ? "" : `_${variant}`}.wasm`, import.meta.url));
const [kernel] = moduleBenchmarks(suite, variant).filter(({declaration}) => declaration.name === `core/gemm/f32/n=${n}`).map(({make}) => make());
const arithmetic = peak({n, variant});

/** @param {() => unknown} work */
function timeMs(work) {
  const startMs = performance.now();
  work();
  return performance.now() - startMs;
}

async function teamArithmeticMs() {
  const results = await Promise.all(members.map((member) => agents.ask(member, 1)));
  return 1 / results.reduce((rate, {elapsedNs}) => rate + 1e6 / elapsedNs, 0);
}

const rows = [
  {threads: 1, product: () => kernel.run(1), limitMs: async () => arithmetic(1).elapsedNs / 1e6},
  {threads: arrays.threads, product: () => arrays.multiply(a, b, {m: n, n, k: n}), limitMs: teamArithmeticMs},
].map((row) => ({...row, productsMs: new Float64Array(turns), limitsMs: new Float64Array(turns)}));

for (let turn = -warmUpTurns; turn < turns; ++turn) {
  for (const row of rows) {
    row.limitsMs[Math.max(turn, 0)] = await row.limitMs();
    row.productsMs[Math.max(turn, 0)] = timeMs(row.product);
  }
}
for (const {threads, productsMs, limitsMs} of rows) {
  for (const [moment, fraction] of Object.entries({fastest: 0.005, median: 0.5})) {
    const [productMs, limitMs] = [productsMs, limitsMs].map((times) => percentile(times.slice(), fraction));
    const share = (100 * limitMs / productMs).toFixed(0);
    console.log(`threads=${threads}, ${moment}: product ${productMs.toFixed(0)} ms, arithmetic ${limitMs.toFixed(0)} ms, share ${share} %`);
  }
}
arrays.close();
await agents.close();
