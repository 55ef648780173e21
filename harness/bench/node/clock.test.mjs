// Tests the clocks of a batch.
import assert from "node:assert/strict";
import {test} from "node:test";

import {startClock} from "./clock.mjs";

test("a batch that's shorter than a tick of the kernel has a CPU time", () => {
  const times = Array.from({length: 21}, () => {
    const stop = startClock("cpu");
    JSON.stringify(Array.from({length: 2000}, (_, i) => ({i})));
    return stop().cpuNs;
  });
  assert.deepEqual(times.filter((ns) => ns <= 0), []);
});
