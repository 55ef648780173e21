// Every form of benchmark in mitata's documentation. It prints each median, which the test reads.
//
// Left out: the C++ header, other engines than Node, hardware counters, and the options that only format the results. swarmperf
// ignores gc(), so collections are part of its times.
import {B, barplot, bench, boxplot, compact, do_not_optimize as keep, group, lineplot, measure, run, summary} from "mitata";
import {factor, prepare, sleep, work} from "./work.cjs";

// mitata needs more than half a second for each benchmark, so a listing only asks it for their names.
const isBrief = process.env.FORMS_BRIEF;
const print = (name, ns) => console.log(`form\t${name}\t${ns * 1e-9}`);
const declared = [];
const form = (groupName, ...given) => declared[declared.push({prefix: groupName && `${groupName}/`, trial: bench(...given)}) - 1].trial;

async function runDeclared(options) {
  const chosen = declared.splice(0).filter(({trial}) => !options.filter || options.filter.test(trial._name));
  const {benchmarks} = isBrief ? {} : await run({print() {}, ...options});
  for (const [i, {prefix, trial}] of chosen.entries()) {
    for (const [j, name] of [...trial._names()].entries()) print(prefix + name, isBrief ? 1 : benchmarks[i].runs[j].stats.p50);
  }
}

form("", "plain", () => keep(work())).baseline().highlight("red");
form("", function unnamed() { work(); }).gc("inner");
form("", "async", () => sleep(5)).gc(false);
form("", "generator", function* () {
  prepare();
  yield () => work();
  prepare();
});
form("", "async generator", async function* () {
  await sleep(1);
  yield async () => work();
});
form("", "iterator", (state) => {
  prepare();
  for (const size of state) work(size);
});
form("", "async iterator", async (state) => {
  for await (const size of state) work(size);
});
form("", "deselected", () => work());
await runDeclared({filter: /^(?!deselected)/, throw: true});

const sized = function* (state) {
  const size = state.get("size") * (state.get("times") ?? 1);
  yield () => work(size);
};
group("arguments", () => summary(() => {
  barplot(() => form("arguments", "range $size", sized).range("size", 1, 8));
  lineplot(() => form("arguments", "dense $size", sized).dense_range("size", 2, 2));
  compact(() => form("arguments", "$size by $times", sized).args({size: [1], times: [2, 10]}));
}));
await boxplot(async () => {
  await null;
  form("", "computed", function* () {
    yield {0() { prepare(); return [2]; }, 1: async () => 2, bench: (sizes, times) => work(sizes.pop() * times)};
  });
});
form("", "manual", function* () { yield {manual: () => 2e6 * factor, budget: "manual"}; });
form("", "concurrency $concurrency", function* () { yield async () => work(); }).args("concurrency", [5]);
form("", "own concurrency", function* () { yield {concurrency: 5, bench: () => sleep(5)}; });
form("", "synchronous concurrency", function* () { yield {concurrency: 5, 0: () => [1], bench: (sizes) => work(sizes.pop())}; });
await runDeclared({format: "json"});

const single = new B("single $size", sized).args("size", [3]);
print([...single._names()][0], isBrief ? 1 : (await single.run()).runs[0].stats.p50);
print("measure/sized", (await measure(sized, {args: {size: 2}, min_cpu_time: 2e7, batch_samples: 64})).p50);
