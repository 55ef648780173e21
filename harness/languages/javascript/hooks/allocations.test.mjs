// Checks the counted bytes with batches that allocate a known amount.
import assert from "node:assert/strict";
import test from "node:test";
import {CountedBatches} from "./allocations.mjs";

test("counts garbage-collected bytes, but not a batch's fixed allocations", () => {
  const batches = new CountedBatches({next: () => 0, result: () => ({operations: 10_000})});
  const numbers = new Array(250).fill(0.5), kept = [];
  for (let operations = batches.next(); operations > 0; operations = batches.next()) {
    kept[0] = new Array(500_000).fill(0.5);
    for (let i = 0; i < operations; ++i) kept[1] = numbers.slice();  // 2 KB each, so the batches include collections
    batches.add(1);
  }
  const {bytes} = batches.result();
  assert.ok(Math.abs(bytes / 2000 - 1) < 0.1, `${bytes}`);
});
