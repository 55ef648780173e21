// Every form of benchmark in tinybench's documentation. It prints each task's median, which the test reads.
//
// Left out: the helpers for statistics and tables, other runtimes than Node, and a signal that aborts a running task. swarmperf
// uses its own clock instead of `now` or `timestampProvider`, and measures the tasks of `concurrency: "bench"` one after the other.
import {Bench, hrtimeNow} from "tinybench";
import {factor, prepare, sleep, work} from "./work.cjs";

const times = process.env.FORMS_BRIEF ? {time: 0, iterations: 2, warmup: false} : {time: 100, warmupTime: 50};
const make = (name, options = {}) => new Bench({name, ...times, ...options});

// A suite often reads the results of one Bench before it runs the next.
function report(bench, tasks = bench.tasks) {
  for (const {name, result} of tasks) {
    if (result.state !== "aborted") console.log(`form\t${bench.name}/${name}\t${result.latency.p50 / 1000}`);
  }
}

async function run(bench) {
  await bench.run();
  report(bench);
}

await run(make("calls", {retainSamples: true, throws: true})
  .add("plain", () => work())
  .add("async", async () => { await null; work(); })
  .add("promise", () => Promise.resolve().then(() => work()))
  .add("declared async", () => sleep(5), {async: true})
  .add("aborted", () => work(), {signal: AbortSignal.abort()})
  .add("removed", () => work()).remove("removed"));

let sizes = [];
await run(make("hooks", {setup: prepare, teardown: prepare})
  .add("all", () => work(), {beforeAll: prepare, afterAll: prepare})
  .add("each", () => work(sizes.pop().size), {async: false, beforeEach() { prepare(); sizes = [{size: 1}]; }, afterEach: prepare}));

await run(make("few calls", {time: 0, iterations: 64, warmupTime: 0})
  .add("slow preparation", () => work(), {beforeEach: () => new Promise((end) => setTimeout(end, 3))}));

let input;
await run(make("modes", {warmup: true, setup: (task, mode) => void (mode === "warmup" && (input = {size: 1}))})
  .add("prepared in the warm-up", () => work(input.size), {async: false}));

await run(make("own times")
  .add("duration", () => ({overriddenDuration: 2 * factor}))
  .add("async duration", async () => ({overriddenDuration: 2 * factor}))
  .add("mean of a batch", () => {
    const start = performance.now();
    work(10);
    const elapsed = performance.now() - start;
    return {overriddenDuration: elapsed / 10_000, overriddenIterationCost: elapsed};
  }));

await run(make("clock", {now: hrtimeNow, subtractTimerOverhead: true}).add("now", () => work()));
await run(make("provider", {timestampProvider: "hrtimeNow"}).add("hrtime", () => work()));
await run(make("cold", {warmup: false}).add("without warm-up", () => work()));

await run(make("concurrent calls", {concurrency: "task", threshold: 8, iterations: 400})
  .add("computing", async () => { await new Promise(setImmediate); work(); }));
await run(make("concurrent tasks", {concurrency: "bench", iterations: 10}).add("first", () => sleep(5)).add("second", () => sleep(15)));

const synchronous = make("sync", {setup: prepare}).add("each", () => work(), {beforeEach: prepare});
synchronous.addEventListener("cycle", ({task}) => report(synchronous, [task]));
synchronous.runSync();

const single = make("single").add("chosen", () => work()).add("never run", () => work());
await single.getTask("chosen").warmup();
report(single, [await single.getTask("chosen").run()]);
