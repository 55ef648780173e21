// Every form of benchmark in the documentation of Vitest 5. The forms of tinybench's own options are in ../tinybench.
//
// Left out: browser mode, environments such as jsdom, reporters, and providers of your own, which swarmperf can't measure.
import {beforeEach, describe, expect, test} from "vitest";
import {prepare, sleep, work} from "./work.cjs";

const times = {time: 100, warmupTime: 30};
beforeEach(prepare);

test("single", async ({bench}) => {
  const result = await bench("plain", () => work()).run(times);
  expect(result.latency.mean).toBeGreaterThan(0);
  await bench(function named() {}, () => work()).run({time: 0, iterations: 1000, warmup: false});
});

test("compared", async ({bench}) => {
  const saved = await bench("saved", {writeResult: "saved.json", perProject: true}, () => work(3)).run(times);
  const results = await bench.compare(bench("small", () => work()), bench("large", () => work(5)), bench.from("earlier", () => saved), times);
  expect(results.get("small")).toBeFasterThan(results.get("large"));
});

describe("outer (a|b)", () => {
  test.for([2, 10])("size %i", async (size, {bench}) => void await bench("sized", () => work(size)).run(times));
  test("async", async ({bench}) => void await bench("sleep", () => sleep(5)).run({...times, iterations: 10}));
  test("hooks", async ({bench}) => {
    let inputs: {size: number}[] = [];
    const hooks = {async: false, beforeAll: prepare, beforeEach() { prepare(); inputs = [{size: 1}]; }, afterEach: prepare};
    await bench("each", hooks, () => work(inputs.pop()!.size)).run(times);
  });
});

test("deselected", async ({bench}) => void await bench("plain", () => work()).run(times));
test.skip("skipped", async ({bench}) => void await bench("plain", () => work()).run(times));
