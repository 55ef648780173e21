// Measures one benchmark: make, one run, the check, warm-up, batches, the check again. What fails its check yields one
// error entry and no time. This file knows no WebAssembly: a benchmark is anything with make() (see module.mjs and
// workloads/wasm/*.bench.mjs):
//
//   make() -> {run(n), check(), settle(), metrics: {name: () => number}, bytesPerOp, itemsPerOp, close()}
//
// run(n) performs n operations and returns how many were performed, or {done, realNs, cpuNs} where the operation times
// itself, as a fresh process must; where cpuNs is undefined there is no such clock, and no CPU time is reported. check()
// returns "" or what is wrong with the last result. settle(), where there is one, waits until nothing disturbs what is
// timed. Each may return a promise, where there is only an asynchronous way. Work with `isWarm` gains nothing from a
// warm-up beyond its first operation, for example because it mostly waits.
import {startClock} from "./clock.mjs";
import {firstLine} from "./failure.mjs";
import {isProfiling, startProfile} from "./profile.mjs";
import {Stall, watchForStall} from "./stall.mjs";
import {SteadyDetector} from "./tiers.mjs";
import {tokenOf} from "./token.mjs";

class WrongResult extends Error {}

const chunkNs = 5e6;          // one batch of the warm-up; long enough for the clock
const longNs = 100e6;         // an operation that needs no warm-up beyond its first run, which was checked
const iterationsMax = 1e9;
const overshoot = 1.4;        // Google Benchmark aims at this multiple of the requested time, and swarmperf relies on that

// The clock that all processes of a machine share: the harness compares these times with the other arm's.
const monotonicSeconds = () => Number(process.hrtime.bigint()) * 1e-9;

// V8 without helper threads compiles in the event loop, so warm-up lets it turn.
const turnEventLoop = () => new Promise((resolve) => { setImmediate(resolve); });

async function check(work) {
  const problem = await work.check();
  if (problem !== "") throw new WrongResult(`wrong result: ${problem}`);
}

// V8 keeps vectors on the stack without aligning them. Where one lies across the border of two pages, code runs several
// times slower (dot: 4.3 times, in one launch of 28, by the address of the stack alone). So every batch starts at a
// depth of its own: a launch meets the border in one of its batches at most, and its median in none.
const framesApart = 3;  // 360 bytes, further than the vectors of one function reach
const depthsUsed = 12;  // together about one page

function runAtDepth(frames, work, n) {
  return frames > 0 ? runAtDepth(frames - 1, work, n) : work.run(n);
}

async function timeBatch(work, n, clock, batch = 0) {
  const frames = framesApart * (batch % depthsUsed);
  const stop = startClock(clock);
  let result = runAtDepth(frames, work, n);
  if (result instanceof Promise) result = await result;
  const times = stop();
  const {done, ...own} = typeof result === "number" ? {done: result} : result;
  if (done !== n) throw new WrongResult(`asked for ${n} operations, ${done} done`);
  return {...times, elapsedNs: times.realNs, ...own};
}

// Returns how many operations fill `targetNs`, by growing batches, and the times of the last one, which has that many.
async function fill(work, targetNs, clock) {
  for (let n = 1;;) {
    const times = await timeBatch(work, n, clock);
    await turnEventLoop();
    // On a busy machine, the wall clock would end a trial after too few operations.
    const spentNs = clock !== "wall" && times.cpuNs > 0 && targetNs >= longNs ? times.cpuNs : times.elapsedNs;
    if (spentNs >= targetNs || n >= iterationsMax) return {n, times};
    const needed = Math.ceil(overshoot * n * targetNs / Math.max(spentNs, 1));
    // A batch of a tenth of the time predicts the last one well enough.
    n = Math.min(iterationsMax, Math.max(n + 1, spentNs > 0.1 * targetNs ? needed : Math.min(needed, 10 * n)));
  }
}

async function warmUp(work, tier, clock) {
  const {n} = await fill(work, chunkNs, clock);
  if (tier !== "dynamic") return;
  const steady = new SteadyDetector();
  for (;;) {
    const {realNs, elapsedNs} = await timeBatch(work, n, clock);
    if (steady.add(realNs, elapsedNs)) return;
    await turnEventLoop();
  }
}

// Checks the first result, warms up, and returns the number `n` of operations in a batch, with the `times` of one that has run.
async function prepare(work, benchmark, options, tier) {
  const {clock} = benchmark.declaration;
  // A new process has nothing to warm up, and the check after the last batch covers it.
  if (benchmark.freshProcess && options.iterations > 0 && !work.settle) return {n: options.iterations};
  const first = await timeBatch(work, 1, clock);
  await check(work);
  await work.settle?.();
  const targetNs = options.minTimeSeconds * 1e9;
  const isWarm = first.elapsedNs >= longNs && (!benchmark.script || benchmark.freshProcess) || work.isWarm;
  if (isWarm) return {n: options.iterations || Math.ceil(overshoot * targetNs / first.elapsedNs)};
  // Flags that leave WebAssembly one tier leave JavaScript all of its own. With one tier, filling a batch is warm-up enough.
  const ownTier = benchmark.script ? "dynamic" : tier;
  if (!benchmark.freshProcess && (ownTier === "dynamic" || options.iterations > 0)) await warmUp(work, ownTier, clock);
  if (!options.iterations) return fill(work, targetNs, clock);
  await timeBatch(work, options.iterations, clock);
  return {n: options.iterations};
}

// In lockstep, all work waits for its turn, because a browser's wall clock would count what the other process does.
async function withToken(token, work) {
  token.wait();
  try {
    return await work();
  } finally {
    token.pass();
  }
}

// In a sweep, both versions begin each benchmark together. One that has failed takes part, too, so that they stay in step.
function meet(ends) {
  const token = tokenOf(ends);
  token.pass();
  token.wait();
}

function entry(name, index, options) {
  return {
    name, family_index: index, per_family_instance_index: 0, run_name: name, run_type: "iteration",
    repetitions: options.batches, repetition_index: 0, threads: 1,
  };
}

// Counters of Google Benchmark's SetBytesProcessed and SetItemsProcessed.
function rates(work, opNs) {
  const out = {};
  if (work.bytesPerOp > 0 && opNs > 0) out.bytes_per_second = work.bytesPerOp / (opNs * 1e-9);
  if (work.itemsPerOp > 0 && opNs > 0) out.items_per_second = work.itemsPerOp / (opNs * 1e-9);
  return out;
}

// Values that are not numbers are left out: absent is what the harness reads, and NaN is not JSON.
async function metrics(work) {
  const read = await Promise.all(Object.entries(work.metrics ?? {}).map(async ([name, value]) => [name, await value()]));
  return Object.fromEntries(read.filter(([, value]) => Number.isFinite(value)));
}

// Returns a function that returns what the process has gained since this call. This thread can't see a worker's heap, so a benchmark
// that has workers may report their live bytes with workerBytes().
async function watchProcess(work, {growthBetween, readSettledLevels}) {
  const read = async () => {
    const workerBytes = await work.workerBytes?.() ?? 0, levels = await readSettledLevels();
    return {...levels, "retained bytes": levels["retained bytes"] + workerBytes};
  };
  const before = await read();
  return async () => growthBetween(before, await read());
}

// Returns the entries of one benchmark for Google Benchmark's JSON: one per batch, or one that says what failed.
export async function measure(benchmark, index, options, tier) {
  const {name, clock} = benchmark.declaration;
  const {unlessStalled, stop: stopStallCheck} = watchForStall();
  const inTurn = (token, step) => withToken(token, () => unlessStalled(step()));
  let work;
  try {
    const token = tokenOf(options.lockstep);
    const {n, times: filled} = await inTurn(token, async () => {
      work = await benchmark.make();
      return prepare(work, benchmark, options, tier);
    }).finally(() => meet(options.meet));

    // A long batch warms itself up, so the one that filled the time needn't be repeated.
    const firstBatch = options.minTimeSeconds * 1e9 >= longNs && !isProfiling ? filled : undefined;
    const entries = [];
    const stopProfile = await startProfile();
    // swarmperf chooses batches by their timed part, which may be a tenth of what a new process costs.
    const batches = options.iterations > 0 ? Math.min(options.batches, benchmark.maxBatches ?? Infinity) : options.batches;
    const stopWatching = options.liveHeap && await unlessStalled(work.watchHeap?.() ?? watchProcess(work, options.liveHeap));
    for (let batch = 0; batch < batches; ++batch) {
      let batch_start_s, batch_end_s;
      const {realNs, cpuNs} = await inTurn(token, async () => {
        batch_start_s = monotonicSeconds();
        const times = (batch === 0 && firstBatch) || await timeBatch(work, n, clock, batch);
        batch_end_s = monotonicSeconds();
        return times;
      });
      entries.push({
        ...entry(name, index, options), repetition_index: batch, iterations: n, real_time: realNs / n,
        ...(cpuNs === undefined ? {} : {cpu_time: cpuNs / n}), time_unit: "ns", ...rates(work, (clock === "wall" ? realNs : cpuNs) / n),
        ...(options.iterations > 0 ? {batch_start_s, batch_end_s} : {}),
      });
    }
    stopProfile();
    if (stopWatching) Object.assign(entries.at(-1), await unlessStalled(stopWatching(n * batches)));
    await inTurn(token, async () => {
      await check(work);
      Object.assign(entries.at(-1), await metrics(work));
    });
    return entries;
  } catch (error) {
    // A trap in the module, an exception of a benchmark, a wrong result: it costs this benchmark and nothing else.
    const message = error instanceof WrongResult || error instanceof Stall ? error.message : `crashed: ${firstLine(error)}`;
    // The zeros are what Google Benchmark writes there; its compare.py wants the members.
    return [{
      ...entry(name, index, options), error_occurred: true, error_message: message, iterations: 0, real_time: 0,
      cpu_time: 0, time_unit: "ns",
    }];
  } finally {
    await unlessStalled(work?.close?.()).finally(stopStallCheck);
  }
}
