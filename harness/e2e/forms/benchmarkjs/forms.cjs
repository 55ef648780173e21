// Every form of benchmark in the documentation of benchmark.js. It prints each mean, which the test reads.
//
// Left out: browsers, runInContext(), the package microtime, and the helpers that compare and format results.
const Benchmark = require("benchmark");
const {prepare, sleep, work} = require("./work.cjs");

// The tool compiles the text of a function that has a setup, so that text only sees global names.
Object.assign(globalThis, {prepare, work});
Object.assign(Benchmark.options, process.env.FORMS_BRIEF ? {minTime: 1e-4, maxTime: 0, minSamples: 1} : {minTime: 0.02, maxTime: 0.1});
const print = (name, bench) => console.log(`form\t${name}\t${bench.stats.mean}`);

function run(suite, options) {
  return new Promise((end) => suite.on("cycle", ({target}) => target.stats.mean && print(`${suite.name}/${target.name}`, target))
    .on("complete", end).run(options));
}

async function main() {
  let input;
  await run(new Benchmark.Suite("calls")
    .add("plain", () => work())
    .add({name: "only options", fn: () => work(), initCount: 3, delay: 0, id: "first"})
    .add("text", "work(size)", {setup: "var size = 2;"})
    .add("setup", function () { work(sizes[0]); }, {setup: function () { prepare(); var sizes = [1]; }, teardown: function () { prepare(); }})
    .add("input for each call", function () { work(inputs.pop().size); },
      {setup: function () { var inputs = Array.from({length: this.count}, () => ({size: 1})); }})
    .add("listeners", () => work(input.size), {onStart() { input = {size: 1}; }, onComplete() { input = undefined; }})
    .on("complete", function () { console.log(this[0].name, this[5].name, this.filter("fastest").map("name")); }));

  let delay;
  await run(new Benchmark.Suite("deferred")
    .add("timer", {defer: true, fn: (deferred) => sleep(5).then(() => deferred.resolve())})
    .add("at once", {defer: true, fn(deferred) { work(); deferred.resolve(); }})
    .add("listeners", {defer: true, fn: (deferred) => sleep(delay.ms).then(() => deferred.resolve()), onStart() { delay = {ms: 5}; }}), {async: true});

  await run(new Benchmark.Suite("queued").add("first", () => work()).add("second", () => work(5)), {async: true, queued: true});

  print("alone", new Benchmark("alone", () => work()).run());
  await new Promise((end) => new Benchmark("async", () => work(), {async: true, onComplete() { print("async", this); end(); }}).run());
  const original = new Benchmark("invoked", () => work()), benches = [original, original.clone({name: "cloned"})];
  Benchmark.invoke(benches, "run");
  for (const bench of benches) print(bench.name, bench);
}

main();
