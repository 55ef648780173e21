// Tests the benchmarks of the npm package. One of them loads the suite's module, so they need the whole WebAssembly build.
import assert from "node:assert/strict";
import {spawnSync} from "node:child_process";
import {test} from "node:test";
import {fileURLToPath} from "node:url";

import {skip} from "../runtime/js/fixture/package.mjs";

test("the benchmark of the package's defaults names the variant and the threads", {skip}, async () => {
  const {createArrays, support} = await import("#swarmperf");
  const {variant} = support(), {threads} = await createArrays();
  const suite = fileURLToPath(new URL("npm_suite.mjs", import.meta.url));
  const {stdout, stderr} = spawnSync(process.execPath, [suite, "--benchmark_format=json", "--iterations=1", "--batches=1"], {encoding: "utf8"});
  const {context, benchmarks} = JSON.parse(stdout);
  assert.equal(JSON.parse(context.swarmperf).lane, `node/${variant}`, stderr);
  const product = `npm/multiply/n=1000/threads=${threads}`;
  assert.deepEqual(benchmarks.map(({name, error_message}) => [name, error_message]),
    [[product, undefined], [`${product}/impl=fma_peak`, undefined], ["npm/multiply_on_one_thread/n=1000", undefined]]);
});
