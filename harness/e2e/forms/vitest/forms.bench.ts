// Every form of benchmark in the documentation of Vitest 1 to 4. The forms of tinybench's own options are in ../tinybench.
//
// Left out: browser mode, environments such as jsdom, reporters, and `only`, which would hide the others.
import {bench, describe} from "vitest";
import {prepare, sleep, work} from "./work.cjs";

const times = {time: 100, warmupTime: 30};
let input: {size: number} | undefined;

bench("plain", () => void work(), times);
bench("plain", () => void work(5), times);
bench(function named() {}, () => void work(), {time: 0, iterations: 1000, warmupTime: 0, warmupIterations: 500, throws: true});
bench("async", async () => void await sleep(5), times);
bench("setup", () => void work(input!.size), {...times, setup() { prepare(); input = {size: 1}; }, teardown() { input = undefined; }});

describe("outer (a|b)", () => {
  describe.each([2, 10])("size %i", (size) => bench("a > b", () => void work(size), times));
  bench.runIf(true)("if", () => void work(), times);
});

bench("aborted", () => void work(), {...times, signal: AbortSignal.abort()});
bench("deselected", () => void work(), times);
bench.skip("skipped", () => void work());
bench.skipIf(true)("skipped if", () => void work());
bench.todo("later");
describe.skip("skipped group", () => bench("inner", () => void work()));
