// Tests arrays that stay in WebAssembly's memory: they give the same numbers as copied ones, or an error.
import assert from "node:assert/strict";
import {test} from "node:test";
import {setTimeout as sleep} from "node:timers/promises";
import {setFlagsFromString} from "node:v8";
import {runInNewContext} from "node:vm";

import {skip} from "./fixture/package.mjs";
import {randomNumbers} from "./fixture/stress_agents.mjs";
import {copyOf} from "./message_copy.mjs";
import {createArrays} from "./node.mjs";

const random = randomNumbers(1);
// Small integers make sums exact in any order.
const integers = (length) => Float32Array.from({length}, () => random(9) - 4);
const product = (a, b, {m, n, k}) => Float32Array.from({length: m * n}, (_, i) => {
  let sum = 0;
  for (let j = 0; j < k; ++j) sum += a[Math.floor(i / n) * k + j] * b[j * n + i % n];
  return sum;
});
const withoutNegativeZero = (values) => values.map((value) => value + 0);

test("every operation gives the same result for any mix of arrays, even if `out` overlaps an input", {skip}, async () => {
  const arrays = await createArrays({threads: 1});
  for (let round = 0; round < 30; ++round) {
    const n = 1 + random(20), length = n * n, [a, b] = [integers(length), integers(length)];
    for (const operation of [
      (x, _, options) => arrays.map(x, "tanh", options),
      (x, y, options) => arrays.multiply(x, y, {m: n, n, k: n, ...options}),
      (x, _, options) => arrays.stencil(x, {rows: n, columns: n, centre: 2, edge: 1, ...options}),
      ...["mean", "median"].map((how) => (x, y, options) => arrays.merge([x, y, x], how, options)),
    ]) {
      const want = operation(a, b), block = arrays.allocate(3 * length), shift = random(2 * length + 1);
      const x = block.subarray(length, 2 * length).write(a), y = random(2) ? b : arrays.allocate(b);
      const plain = new Float32Array(length), out = block.subarray(shift, shift + length);
      assert.deepEqual(operation(x, y), want);
      assert.equal(operation(x, y, {out: plain}), plain);
      assert.equal(operation(x, y, {out}), out);
      assert.deepEqual([plain, out.read()], [want, want]);
      block.close();
    }
    assert.equal(arrays.dot(arrays.allocate(a), b) + 0, a.reduce((sum, value, i) => sum + value * b[i], 0));
    assert.equal(arrays.reduce(arrays.allocate(a), "max"), Math.max(...a));
  }
  assert.deepEqual([arrays.dot([], []), arrays.merge([[1, 2], [3, 6]]), arrays.map(arrays.allocate(0), "relu")], [0, Float32Array.of(2, 4), new Float32Array()]);
});

test("products with a packed matrix are right, also after its source has changed", {skip}, async () => {
  const arrays = await createArrays();
  for (const [m, n, k] of [[1, 1, 1], [1, 1000, 1030], [0, 3, 2], ...Array.from({length: 20}, () => [1 + random(9), 1 + random(150), 1 + random(70)])]) {
    const [a, b] = [integers(m * k), integers(k * n)], source = arrays.allocate(b), packed = arrays.pack(source, {k, n});
    source.write(integers(k * n)).close();
    assert.deepEqual(withoutNegativeZero(arrays.multiply(a, packed)), product(a, b, {m, n, k}));
    packed.close();
  }
});

test("a product on several threads takes such arrays, too", {skip}, async () => {
  const [arrays, alone] = [await createArrays({threads: 2}), await createArrays({threads: 1})];
  const sizes = {m: 410, n: 410, k: 410}, values = integers(410 * 410), x = arrays.allocate(values);
  assert.deepEqual(withoutNegativeZero(arrays.multiply(x, x, {...sizes, out: x}).read()), withoutNegativeZero(alone.multiply(values, values, sizes)));
  assert.equal(arrays.threads, 2);
  arrays.close();
});

test("arrays keep their numbers when the memory grows, and new ones are zero", {skip}, async () => {
  const arrays = await createArrays(), kept = arrays.allocate([1, 2, 3]), part = kept.subarray(1), out = arrays.allocate(1);
  const large = new Float32Array(3e6).fill(1);
  arrays.multiply(large, large, {m: 1, n: 1, k: large.length, out});
  arrays.allocate(8e6).write(large).close();
  assert.deepEqual([kept.read(), part.read(new Float32Array(2)), out.read()[0]], [Float32Array.of(1, 2, 3), Float32Array.of(2, 3), 3e6]);
  assert.equal(arrays.reduce(arrays.allocate(3e6), "max"), 0);
});

test("a closed array throws, and so does one of another owner", {skip}, async () => {
  const [arrays, other] = [await createArrays(), await createArrays()];
  const x = arrays.allocate([1, 2]), part = x.subarray(0, 2), packed = arrays.pack([1, 2], {k: 2, n: 1}), kept = arrays.allocate([3, 4]);
  kept.subarray(1).close();
  assert.throws(() => other.dot(x, x), /^TypeError: an input: it belongs to another createArrays/);
  assert.throws(() => other.multiply([1, 2], packed), /^TypeError: b: it belongs to another/);
  for (const object of [x, x, packed, packed]) object.close();
  arrays.allocate([7, 8]);
  for (const use of [() => x.read(), () => part.read(), () => x.write([1]), () => x.subarray(), () => arrays.dot(part, kept), () => arrays.map(kept, "relu", {out: x}),
    () => arrays.merge([x], "median"), () => arrays.multiply(kept, packed)]) assert.throws(use, /it has been closed/);
  assert.deepEqual(kept.read(), Float32Array.of(3, 4));
  arrays.close();
  assert.throws(() => kept.read(), /it has been closed/);
  kept.close();
});

test("wrong arguments are refused", {skip}, async () => {
  const arrays = await createArrays(), x = arrays.allocate(4), packed = arrays.pack(x, {k: 2, n: 2});
  for (const [use, message] of [
    [() => arrays.allocate(1.5), /^RangeError: length: /], [() => arrays.allocate("ab"), /^TypeError: values: /], [() => arrays.allocate(2 ** 30), /has no \d+ bytes left/],
    [() => x.write([1, 2], 3), /2 of them don't fit at 3/], [() => x.read(new Float32Array(5)), /^RangeError: out: /], [() => x.subarray(-1), /^RangeError: begin, end: /],
    [() => x.subarray(0, 5), /^RangeError: begin, end: /], [() => arrays.dot(x, [1]), /they have 4 and 1 elements/], [() => arrays.map(x, "relu", {out: [0, 0, 0, 0]}), /^TypeError: out: /],
    [() => arrays.map(x, "relu", {out: x.subarray(1)}), /it has 3 elements; want 4/], [() => arrays.multiply([1, 2, 3], packed), /^RangeError: a: 3 values are not/],
    [() => arrays.multiply(x, packed, {n: 3}), /the packed matrix is 1 x 2 x 2/], [() => arrays.pack(x, {k: 3, n: 2}), /4 values are not 3 x 2/],
    [() => arrays.map(packed, "relu"), TypeError], [() => copyOf({x}), {name: "DataCloneError"}],
  ]) assert.throws(use, message);
});

test("the memory of an unclosed array is freed when neither it nor a part is reachable", {skip}, async () => {
  setFlagsFromString("--expose-gc");
  const collectGarbage = runInNewContext("gc"), arrays = await createArrays();
  const part = arrays.allocate([5, 6]).subarray(1);
  const addressOfNew = () => arrays.allocate(1e5).addressIn(), first = addressOfNew();
  let isReused = false;
  for (let i = 0; i < 100 && !isReused; ++i) {
    collectGarbage();
    await sleep(1);
    isReused = addressOfNew() === first;
  }
  arrays.allocate([0, 0]);
  assert.deepEqual([isReused, part.read()[0]], [true, 6]);
});
