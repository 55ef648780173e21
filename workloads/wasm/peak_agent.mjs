// The agent with which npm_suite.mjs measures the limit of a product on several threads.
import {readFileSync} from "node:fs";

import {moduleBenchmarks} from "../../harness/bench/node/module.mjs";

/** Does the arithmetic of so many products, in registers alone. @param {{n: number, variant: string}} data */
export function peak({n, variant}) {
  const file = new URL(`../../build/wasm/suite${variant === "simd" ? "" : `_${variant}`}.wasm`, import.meta.url);
  const benchmarks = moduleBenchmarks(readFileSync(file), variant);
  const [work] = benchmarks.filter(({declaration}) => declaration.name === `core/gemm/f32/n=${n}/impl=fma_peak`).map(({make}) => make());
  return (/** @type {number} */ products) => {
    const startMs = performance.now();
    work.run(products);
    return {elapsedNs: 1e6 * (performance.now() - startMs), problem: work.check()};
  };
}
