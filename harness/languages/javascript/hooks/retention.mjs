// Measures what a benchmark's calls leave behind, if swarmperf asks for that.
import {writeFileSync} from "node:fs";
import {createRequire} from "node:module";
import {resolve} from "node:path";
import v8 from "node:v8";
import {growthBetween, nextTurn, readLevels, readSettledLevels} from "./live_heap.mjs";
import {Locations} from "./profile.mjs";
import {secondsWaitedForCore} from "./shared_core.mjs";

export const retentionSeconds = Number(process.env.SWARMPERF_RETENTION_S ?? 0);
const stacksFile = process.env.SWARMPERF_RETAINING_STACKS;
const warmUpShare = 0.2, batchesInRun = 50;

// The profiler would charge an inlined function's objects to its caller.
if (stacksFile) v8.setFlagsFromString("--max-inlined-bytecode-size=0");
if (stacksFile && parseInt(process.versions.node) >= 22) v8.setFlagsFromString("--no-maglev-inlining");

/**
 * V8 only knows the line at which each function begins.
 * @param {import("node:inspector").HeapProfiler.SamplingHeapProfileNode} node
 * @param {Locations} locations
 * @param {[string, number][]} callers
 * @returns {{bytes: number, lines: [string, number][]}[]}
 */
function stacksBelow({callFrame, selfSize, children}, locations, callers) {
  const [file, line] = locations.of(callFrame);
  /** @type {[string, number][]} */
  const lines = [[/^(file:|\/)/.test(callFrame.url) ? resolve(String(file)) : callFrame.url, Number(line)], ...callers];
  return [{bytes: selfSize, lines}, ...children.flatMap((child) => stacksBelow(child, locations, lines))];
}

/** @param {string} file gets the stacks of the live objects when the returned function is called */
function startSampling(file) {
  /** @type {import("node:inspector").Session} */
  const session = new (createRequire(import.meta.url)("node:inspector").Session)();
  session.connect();
  session.post("HeapProfiler.startSampling", {samplingInterval: 1024});
  return () => session.post("HeapProfiler.stopSampling", (_, {profile}) => {
    writeFileSync(file, JSON.stringify(stacksBelow(profile.head, new Locations(session), [])));
  });
}

// Returns a function that tells how long the work since this call would have taken on an idle machine. By the wall clock, a busy
// machine would get through too few calls to show a leak.
function startIdleMachineClock() {
  const waitedBefore = secondsWaitedForCore(), cpuBefore = process.cpuUsage(), started = performance.now();
  return () => {
    const elapsed = (performance.now() - started) / 1000, {user, system} = process.cpuUsage(cpuBefore);
    const waited = Math.max(0, secondsWaitedForCore() - waitedBefore);
    // Several threads may have waited at once, so the processor time is the lower limit.
    return Math.min(elapsed, Math.max(elapsed - waited, (user + system) / 1e6));
  };
}

// Has the same methods as the timed batches (batches.mjs), and adds `growth` to their result.
export class RetentionBatches {
  #size = 1;
  #seconds = 0;
  #operations = 0;
  #readClock = () => 0;
  /** @type {import("./live_heap.mjs").Levels | undefined} */
  #before;
  #stopSampling = () => {};

  #needsFirstReading() {
    if (this.#before || this.#seconds < warmUpShare * retentionSeconds) return false;
    if (stacksFile) this.#stopSampling = startSampling(stacksFile);
    this.#seconds = this.#operations = 0;
    return true;
  }

  /** Runs all batches, and lets the event loop turn between them, as it would in a real program. @param {(operations: number) => unknown} runBatch */
  async runWithEventLoop(runBatch) {
    for (let operations = this.next(); operations > 0; operations = this.next()) {
      await runBatch(operations);
      this.add();
      await nextTurn();
      if (this.#needsFirstReading()) this.#before = await readSettledLevels();
    }
    return this.result(await readSettledLevels());
  }

  next() {
    if (this.#needsFirstReading()) this.#before = readLevels();
    this.#readClock = startIdleMachineClock();
    return this.#seconds < retentionSeconds ? this.#size : 0;
  }

  // The timed part isn't used, because a benchmark's setup may take much longer.
  add() {
    const elapsed = this.#readClock();
    this.#seconds += elapsed;
    this.#operations += this.#size;
    if (elapsed < Math.min(0.005, retentionSeconds / batchesInRun)) this.#size *= 2;
  }

  result(after = readLevels()) {
    this.#stopSampling();
    return {values: [this.#seconds / this.#operations], operations: this.#operations, steady: true, growth: growthBetween(this.#before, after)};
  }
}
