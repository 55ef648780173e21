// Measures by how much a benchmark grows V8's live heap and the memory of its buffers, if swarmperf asks for that.
import {writeFileSync} from "node:fs";
import {createRequire} from "node:module";
import {fileURLToPath} from "node:url";
import v8 from "node:v8";
import {runInNewContext} from "node:vm";

export const retentionSeconds = Number(process.env.SWARMPERF_RETENTION_S ?? 0);
const stacksFile = process.env.SWARMPERF_RETAINING_STACKS;
const warmUpShare = 0.2, batchesInRun = 50;

if (retentionSeconds > 0) v8.setFlagsFromString("--expose-gc");
const collect = retentionSeconds > 0 ? runInNewContext("gc") : undefined;
// The profiler would charge an inlined function's objects to its caller.
if (stacksFile) v8.setFlagsFromString("--max-inlined-bytecode-size=0");
if (stacksFile && parseInt(process.versions.node) >= 22) v8.setFlagsFromString("--no-maglev-inlining");

function liveBytes() {
  collect();
  collect();  // The first collection only begins to free buffers.
  const spaces = v8.getHeapSpaceStatistics().filter((space) => !/code|trusted/.test(space.space_name));
  return spaces.reduce((sum, space) => sum + space.space_used_size, process.memoryUsage().external);
}

/**
 * V8 only knows the line at which each function begins.
 * @param {import("node:inspector").HeapProfiler.SamplingHeapProfileNode} node
 * @param {[string, number][]} callers
 * @returns {{bytes: number, lines: [string, number][]}[]}
 */
function stacksBelow({callFrame: {url, lineNumber}, selfSize, children}, callers) {
  /** @type {[string, number][]} */
  const lines = [[url.startsWith("file:") ? fileURLToPath(url) : url, lineNumber + 1], ...callers];
  return [{bytes: selfSize, lines}, ...children.flatMap((child) => stacksBelow(child, lines))];
}

/** @param {string} file gets the stacks of the live objects when the returned function is called */
function startSampling(file) {
  /** @type {import("node:inspector").Session} */
  const session = new (createRequire(import.meta.url)("node:inspector").Session)();
  session.connect();
  session.post("HeapProfiler.startSampling", {samplingInterval: 1024});
  return () => session.post("HeapProfiler.stopSampling", (_, {profile}) => writeFileSync(file, JSON.stringify(stacksBelow(profile.head, []))));
}

// Has the same methods as the timed batches (batches.mjs), and adds `retained` to their result.
export class RetentionBatches {
  #size = 1;
  #seconds = 0;
  #operations = 0;
  #started = 0;
  /** @type {number | undefined} */
  #before;
  #stopSampling = () => {};

  next() {
    if (this.#before === undefined && this.#seconds >= warmUpShare * retentionSeconds) {
      if (stacksFile) this.#stopSampling = startSampling(stacksFile);
      this.#before = liveBytes();
      this.#seconds = this.#operations = 0;
    }
    this.#started = performance.now();
    return this.#seconds < retentionSeconds ? this.#size : 0;
  }

  // The timed part isn't used, because a benchmark's setup may take much longer.
  add() {
    const elapsed = (performance.now() - this.#started) / 1000;
    this.#seconds += elapsed;
    this.#operations += this.#size;
    if (elapsed < Math.min(0.005, retentionSeconds / batchesInRun)) this.#size *= 2;
  }

  result() {
    const retained = Math.max(0, liveBytes() - Number(this.#before));
    this.#stopSampling();
    return {values: [this.#seconds / this.#operations], operations: this.#operations, steady: true, retained};
  }
}
