import assert from "node:assert/strict";
import {existsSync, readFileSync} from "node:fs";
import {test} from "node:test";
import {setFlagsFromString} from "node:v8";

import {Compute} from "./compute.mjs";
import {Layers} from "./layers.mjs";
import {moduleUrl, nodeFlags, variants} from "./loader.mjs";

nodeFlags.relaxed.forEach((flag) => setFlagsFromString(flag));
const folder = new URL("../../../build/wasm/", import.meta.url);
const built = existsSync(moduleUrl({folder, variant: "simd"}));
const x = Float32Array.from({length: 101}, (_, i) => Math.sin(i * i));
const near = (got, want, tolerance) => got.forEach((value, i) => assert.ok(Math.abs(value - want[i]) <= tolerance, `${i}: ${value}, want ${want[i]}`));

// What each kernel gives for one value, and by how many units of the last place it may be off (kernels/neural/).
const formulas = {
  relu: [(v) => (v <= 0 ? 0 : v), 0],
  sigmoid: [(v) => 1 / (1 + Math.exp(-v)), 2.5],
  tanh: [Math.tanh, 3.5],
};
const double = new Float64Array(1);
const halves = new Uint32Array(double.buffer);
// How far `got` is from `want` in units of the last place that a float has there.
function ulps(got, want) {
  if (Object.is(got, want) || got === want) return 0;
  double[0] = want;
  const exponent = Math.max((halves[1] >>> 20 & 0x7ff) - 1023, -126);
  return Math.abs(got - want) / 2 ** (exponent - 23);
}
function within(limit, got, want, what) {
  assert.equal(got.length, want.length);
  const off = got.findIndex((value, i) => !(ulps(value, want[i]) <= limit));
  assert.equal(off, -1, `${what}: ${got[off]} at ${off} of ${got.length}, want ${want[off]}`);
}
const specials = [NaN, Infinity, -Infinity, -0, 1e-40, -1e-40, 3.4e38, -3.4e38].map(Math.fround);
// x of every length from 0 to 70, and with each special value at either end.
function* inputs() {
  for (let length = 0; length <= 70; ++length) {
    yield x.slice(0, length);
    for (const special of length > 0 ? specials : []) {
      const first = x.slice(0, length), last = x.slice(0, length);
      first[0] = last[length - 1] = special;
      yield first;
      yield last;
    }
  }
}
const numbers = (array) => Array.from(array);  // whose map() keeps double precision

// All variants share the operands and the plain loop's result, which take longer than the kernels.
const products = new Map();
function plainProduct(m, n, k) {
  const shape = [m, n, k].join();
  if (!products.has(shape)) {
    const a = Float32Array.from({length: m * k}, (_, i) => ((i * 7) % 11) - 5);
    const b = Float32Array.from({length: k * n}, (_, i) => ((i * 5) % 13) - 6);
    const want = new Float32Array(m * n);
    for (let i = 0; i < m; ++i) {
      for (let q = 0; q < k; ++q) {
        for (let j = 0; j < n; ++j) want[i * n + j] += a[i * k + q] * b[q * n + j];
      }
    }
    products.set(shape, {a, b, want});
  }
  return products.get(shape);
}

for (const variant of Object.keys(variants)) {
  const bytes = built ? readFileSync(moduleUrl({folder, variant})) : new Uint8Array();
  const skip = !built ? "build/wasm is not built: scripts/build wasm" : WebAssembly.validate(bytes) ? false : `this Node does not run ${variant}`;
  test(`${variant}: maps, reductions, stencils and products are those of plain loops`, {skip}, () => {
    const compute = new Compute(new WebAssembly.Module(bytes));
    near(compute.map(x, "relu"), x.map((v) => Math.max(v, 0)), 0);
    near(compute.map(x, "sigmoid"), x.map((v) => 1 / (1 + Math.exp(-v))), 1e-6);
    near(compute.map(x, "tanh"), x.map((v) => Math.tanh(v)), 1e-6);
    near([compute.reduce(x, "sum")], [x.reduce((sum, v) => sum + v, 0)], 1e-4);
    assert.equal(compute.reduce(x, "max"), x.reduce((most, v) => Math.max(most, v)));
    const [rows, columns] = [7, 14];
    const grid = x.subarray(0, rows * columns);
    const want = grid.map((v, i) => {
      const [r, c] = [Math.floor(i / columns), i % columns];
      if (r === 0 || r === rows - 1 || c === 0 || c === columns - 1) return v;
      return 0.6 * v + 0.1 * (grid[i - columns] + grid[i + columns] + grid[i - 1] + grid[i + 1]);
    });
    near(compute.stencil(grid, {rows, columns, centre: 0.6, edge: 0.1}), want, 1e-6);
    const [count, m, n, k] = [3, 2, 5, 4];
    const [a, b] = [x.subarray(0, count * m * k), x.subarray(0, count * k * n)];
    const products = Float32Array.from({length: count * m * n}, (_, i) => {
      const [p, row, column] = [Math.floor(i / (m * n)), Math.floor(i / n) % m, i % n];
      let sum = 0;
      for (let q = 0; q < k; ++q) sum += a[p * m * k + row * k + q] * b[p * k * n + q * n + column];
      return sum;
    });
    near(compute.matmuls(a, b, {count, m, n, k}), products, 1e-6);
    compute.close();
    assert.throws(() => compute.map(x, "relu"), {message: "this computer is closed"});
  });

  test(`${variant}: maps of every length, of special values, and over the whole range of floats`, {skip}, () => {
    const compute = new Compute(new WebAssembly.Module(bytes));
    const range = [];
    for (let bits = 0; bits < 0x7f800000; bits += 4099) range.push(bits, bits + 2 ** 31);
    const all = new Float32Array(Uint32Array.from(range).buffer);
    for (const [how, [formula, limit]] of Object.entries(formulas)) {
      for (const values of inputs()) within(limit, compute.map(values, how), numbers(values).map(formula), how);
      within(limit, compute.map(all, how), numbers(all).map(formula), how);
    }
    compute.close();
  });

  test(`${variant}: layers and their gradients of every length and of special values`, {skip}, () => {
    const layers = new Layers(new WebAssembly.Module(readFileSync(moduleUrl({folder, variant}, "mlp"))));
    const bias = Float32Array.from({length: 70}, (_, i) => (i % 5) / 4);
    const slopes = {relu: (v) => (v > 0 ? 1 : 0), sigmoid: (v) => v * (1 - v), tanh: (v) => (1 - v) * (1 + v)};
    for (const values of inputs()) {
      const by = bias.subarray(0, values.length);
      const size = {rows: 1, columns: values.length};
      const sums = numbers(values.map((v, i) => v + by[i]));
      within(0, layers.activate(values, by, "identity"), sums, "bias");
      for (const [how, [formula, limit]] of Object.entries(formulas)) {
        within(limit, layers.activate(values, by, how), sums.map(formula), `bias, ${how}`);
        within(4, layers.gradient(by, values, how), numbers(values).map((g, i) => (slopes[how](by[i]) === 0 && how === "relu" ? 0 : g * slopes[how](by[i]))), `gradient of ${how}`);
      }
      const top = numbers(values).reduce((most, v) => (v > most ? v : most), -Infinity);
      const powers = numbers(values).map((v) => Math.exp(v - top));
      const total = powers.reduce((sum, v) => sum + v, 0);
      const shares = layers.softmax(values, size);
      shares.forEach((p, i) => assert.ok(Object.is(p, powers[i] / total) || Math.abs(p - powers[i] / total) < 1e-6, `softmax: ${p} at ${i}, want ${powers[i] / total}`));
      if (!values.every(Number.isFinite)) continue;
      const inner = shares.reduce((sum, p, i) => sum + p * by[i], 0);
      near(layers.softmaxGradient(shares, by, size), shares.map((p, i) => p * (by[i] - inner)), 1e-6);
    }
    layers.close();
  });

  // A tile under SIMD is two rows by sixteen columns, or four by eight with relaxed SIMD, and its loop may end after any step; small
  // integers make every sum exact.
  test(`${variant}: products of every shape around a tile, and deeper than a block`, {skip}, () => {
    const compute = new Compute(new WebAssembly.Module(bytes));
    const shapes = [];
    for (const m of [1, 2, 3, 4, 5, 6, 7, 8, 11, 13, 130]) {
      for (const n of [1, 15, 16, 17, 31, 32, 33, 100]) {
        for (const k of [1, 2, 3, 4, 5, 6, 7, 8, 9, 343, 344, 345, 700]) shapes.push([m, n, k]);
      }
    }
    // From half a MiB of C on a block is deeper: one of rows, two of rows, and more columns than it has.
    shapes.push([260, 520, 1024], [520, 260, 1025], [130, 1030, 1025]);
    for (const [m, n, k] of shapes) {
      const {a, b, want} = plainProduct(m, n, k);
      assert.deepEqual(compute.matmuls(a, b, {m, n, k}), want, `${m} x ${n} x ${k}`);
    }
    compute.close();
  });
}

test("nothing, and what does not fit", {skip: built ? false : "build/wasm is not built: scripts/build wasm"}, () => {
  const compute = new Compute(new WebAssembly.Module(readFileSync(moduleUrl({folder, variant: "scalar"}))));
  const none = new Float32Array();
  assert.deepEqual(compute.map(none, "tanh"), none);
  assert.equal(compute.reduce(none, "sum"), 0);
  assert.equal(compute.reduce(none, "max"), -Infinity);
  assert.deepEqual(compute.stencil(none, {rows: 0, columns: 5, centre: 1, edge: 1}), none);
  assert.deepEqual(compute.matmuls(none, none, {count: 0, m: 3, n: 3, k: 3}), none);
  assert.throws(() => compute.map(x, "sort"), /want relu, sigmoid, tanh/);
  assert.throws(() => compute.reduce(x, "min"), /want sum, max/);
  assert.throws(() => compute.stencil(x, {rows: 10, columns: 10, centre: 1, edge: 1}), /101 values are not 10 x 10/);
  assert.throws(() => compute.stencil(x, {rows: -1, columns: -101, centre: 1, edge: 1}), RangeError);
  assert.throws(() => compute.matmuls(x, x, {m: 2, n: 2, k: 2}), RangeError);
});

test("layers of nothing, and what does not fit", {skip: built ? false : "build/wasm is not built: scripts/build wasm"}, () => {
  const layers = new Layers(new WebAssembly.Module(readFileSync(moduleUrl({folder, variant: "scalar"}, "mlp"))));
  const none = new Float32Array();
  assert.deepEqual(layers.softmax(none, {rows: 3, columns: 0}), none);
  assert.deepEqual(layers.activate(none, none, "relu"), none);
  assert.throws(() => layers.activate(x, x.subarray(0, 10), "relu"), /101 values are not 10.1 x 10/);
  assert.throws(() => layers.activate(x, none, "relu"), /101 values are not 0 x 0/);
  assert.throws(() => layers.activate(x, x, "softmax"), /want identity, relu, sigmoid, tanh/);
  assert.throws(() => layers.gradient(x, x.subarray(1), "relu"), RangeError);
  assert.throws(() => layers.softmax(x, {rows: 2, columns: 50}), /101 values are not 2 x 50/);
  layers.close();
  assert.throws(() => layers.softmax(x, {rows: 1, columns: 101}), {message: "this set of layers is closed"});
});
