// The entry point, which every Node process of a suite loads before the project's code (NODE_OPTIONS=--import). It hooks any
// benchmarking tool that is imported or required, so that the requested benchmarks are measured by batches.mjs without any
// change to the project.
import {realpathSync} from "node:fs";
import Module from "node:module";
import {pathToFileURL} from "node:url";
import {isMainThread} from "node:worker_threads";
import {observeBenchmarkJs} from "./benchmarkjs.mjs";
import {load} from "./loader.mjs";
import {passOnOptions} from "./options.mjs";
import {observeTinybench} from "./tinybench.mjs";
import {observeImports} from "./vitest_imports.mjs";
import {observeContexts} from "./vm_pools.mjs";

if (process.env.SWARMPERF_NODE_OPTIONS) passOnOptions(process.env.SWARMPERF_NODE_OPTIONS.split(" "));
observeContexts();
observeImports();

const internal = /** @type {any} */ (Module);
const packages = /(^|[\\/])(benchmark|tinybench)([\\/]|$)/;
const observed = new WeakSet();

// CommonJS packages are loaded through this function, even if an ES module imports them.
const loadCommonJs = internal._load;
internal._load = function (request, ...others) {
  const loaded = loadCommonJs.call(this, request, ...others);
  if (!packages.test(request) || Object(loaded) !== loaded || observed.has(loaded)) return loaded;
  observed.add(loaded);
  if (loaded.Suite && loaded.runInContext) observeBenchmarkJs(loaded);
  if (loaded.Bench && loaded.Task) observeTinybench(loaded);
  return loaded;
};

// These programs only start the process or thread that measures. They skip the loader hook in older versions of Node, in which
// it needs a thread of its own and slows down every import.
const isLauncher = isMainThread && /\/(bin\/(npm|npx)(-cli\.js)?|node_modules\/(\.bin\/vitest|vitest\/vitest\.mjs))$/.test(process.argv[1] ?? "");

// Vitest's workers don't need that hook either if they know which tinybench Vitest imports.
function tinybenchOfVitest() {
  try {
    const found = Module.createRequire(realpathSync(process.argv[1])).resolve("tinybench");
    return String(pathToFileURL(realpathSync(found.replace(/\.cjs$/, ".js"))));
  } catch {
    return "";
  }
}

if (internal.registerHooks) {
  internal.registerHooks({load});
} else if (isLauncher) {
  if (/vitest(\.mjs)?$/.test(process.argv[1]) && !process.versions.pnp) process.env.SWARMPERF_TINYBENCH = tinybenchOfVitest();
} else if (process.env.SWARMPERF_TINYBENCH) {
  observeTinybench(await import(process.env.SWARMPERF_TINYBENCH));
} else {
  internal.register("./loader.mjs", import.meta.url);
}
