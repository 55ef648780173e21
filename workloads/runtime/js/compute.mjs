// What a caller in JavaScript would otherwise hand to a graphics processor, computed in neural.wasm: the same done to every
// element of an array, to every pair of matrices, to every point of a grid.
//
//   const compute = new Compute(await runtime.module("neural"));
//   compute.map(x, "tanh");                                            // relu, sigmoid or tanh of each
//   compute.reduce(x, "sum");                                          // sum or max, in the engine's vectors
//   compute.stencil(grid, {rows, columns, centre: 0.6, edge: 0.1});    // a step of diffusion; the border stays
//   compute.matmuls(a, b, {count: 100, m: 8, n: 8, k: 8});             // a hundred products, one after the other
//
// Matrices and grids are dense and row-major. An array from allocate() is used in place, and any other is copied in. The result is a
// new Float32Array, unless `out` is given. Sizes that don't fit are a RangeError, and anything but an array of numbers a TypeError.
import {packedBytes} from "./allocate.mjs";
import {assertNumbers, assertOneOf, assertSizes, isWhole} from "./arrays.mjs";
import {closed, instantiate} from "./instance.mjs";
import {PackedMatrix, WasmArray, WasmMemory} from "./wasm_array.mjs";

/**
 * @typedef {WasmArray | Float32Array | number[]} Operand
 * @typedef {WasmArray | Float32Array} Output
 * @typedef {{count?: number, m: number, n: number, k: number, out?: Output}} Sizes
 */

const maps = ["relu", "sigmoid", "tanh"];
const reductions = ["sum", "max"];
const maxSize = 2 ** 24 - 1;

/** @param {unknown} values @param {string} what */
export const assertOperand = (values, what) => { if (!(values instanceof WasmArray)) assertNumbers(values, what); };

/** @param {unknown} values @param {number[]} sizes @param {string} what */
export function assertShape(values, sizes, what) {
  if (!(values instanceof WasmArray)) return assertSizes(values, sizes, what);
  let length = 1;
  for (const size of sizes) length *= isWhole(size, maxSize, 0) ? size : NaN;
  if (values.length !== length) throw new RangeError(`${what}: ${values.length} values are not ${sizes.map(String).join(" x ")}`);
}

/** @param {unknown} out @param {number} length */
export function assertOut(out, length) {
  if (out === undefined) return;
  if (!(out instanceof WasmArray || out instanceof Float32Array)) throw new TypeError("out: want a Float32Array, or an array from allocate()");
  if (out.length !== length) throw new RangeError(`out: it has ${out.length} elements; want ${length}`);
}

export class Compute {
  #exports;
  #memory;

  /** @param {WebAssembly.Module | WebAssembly.Instance} module */
  constructor(module) {
    this.#exports = {...instantiate(module)};  // V8 reads the properties of an ordinary object faster.
    this.#memory = new WasmMemory(this.#exports);
  }

  // Returns an array that stays in the module. `contents` is its length, or the numbers to copy in.
  /** @param {number | Float32Array | number[]} contents */
  allocate(contents) {
    const isLength = typeof contents === "number";
    if (!isLength) assertNumbers(contents, "values");
    else if (!isWhole(contents, Infinity, 0)) throw new RangeError(`length: ${contents}; want a whole number`);
    void this.#exports.memory;
    const length = isLength ? contents : contents.length;
    const array = new WasmArray(this.#memory, this.#memory.allocateFloats(length), null, length);
    return isLength ? array : array.write(contents);
  }

  // Returns a copy of the k x n matrix b, in the order in which the product reads it.
  /** @param {Operand} b @param {{k: number, n: number}} sizes */
  pack(b, {k, n}) {
    assertShape(b, [k, n], "b");
    if (k === 0 || n === 0) throw new RangeError(`k, n: ${k}, ${n}; want sizes from 1 up`);
    const bytes = packedBytes(k, n) + 1024;
    const pointer = this.#withInputs([b], (exports, at) => {
      exports.free(this.#memory.allocateTemporary(bytes));  // The module would abort if its own allocation failed.
      return exports.neural_pack(at[0], n, k) >>> 0;
    });
    return new PackedMatrix(this.#memory, this.#memory.adopt(pointer, bytes, "neural_free_packed", pointer), k, n);
  }

  /** @param {Operand} x @param {string} how @param {Output} [out] */
  map(x, how, out) {
    assertOneOf(maps, how, "map");
    assertOperand(x, "map");
    const exports = this.#exports, kernel = how === "relu" ? exports.neural_relu : how === "tanh" ? exports.neural_tanh : exports.neural_sigmoid;
    if (out !== x || !(x instanceof WasmArray)) return this.#produce([x], x.length, out, (_, at, to) => kernel(at[0], to, x.length));
    const address = x.addressIn(this.#memory, "an input");  // These kernels can work in place.
    kernel(address, address, x.length);
    return x;
  }

  // max passes over NaN; of none it is -Infinity.
  /** @param {Operand} x @param {string} how */
  reduce(x, how) {
    assertOneOf(reductions, how, "reduce");
    assertOperand(x, "reduce");
    return this.#withInputs([x], (exports, at) => (how === "sum" ? exports.neural_sum : exports.neural_max)(at[0], x.length));
  }

  /** @param {Operand} a @param {Operand} b */
  dot(a, b) {
    assertOperand(a, "a");
    assertOperand(b, "b");
    if (a.length !== b.length) throw new RangeError(`a, b: they have ${a.length} and ${b.length} elements; want the same number`);
    return this.#withInputs([a, b], (exports, at) => exports.neural_dot(at[0], at[1], a.length));
  }

  // The caller has checked that there are 1 to 64 arrays of equal length.
  /** @param {Operand[]} arrays @param {Output} [out] */
  mean(arrays, out) {
    const {length} = arrays[0];
    return this.#produce(arrays, length, out, (exports, addresses, to) => {
      for (let i = 0; i < addresses.length; ++i) exports.neural_mean_input(i, addresses[i]);
      exports.neural_mean(arrays.length, to, length);
    });
  }

  /** @param {Operand} grid @param {{rows: number, columns: number, centre: number, edge: number, out?: Output}} sizes */
  stencil(grid, {rows, columns, centre, edge, out}) {
    assertShape(grid, [rows, columns], "grid");
    assertNumbers([centre, edge], "centre and edge");
    return this.#produce([grid], grid.length, out, (exports, at, to) => exports.neural_stencil(at[0], to, rows, columns, centre, edge));
  }

  /** @param {Operand} a @param {Operand | PackedMatrix} b @param {Sizes} sizes */
  matmuls(a, b, sizes) {
    if (b instanceof PackedMatrix) return this.#multiplyPacked(a, b, sizes);
    const {count = 1, m, n, k, out} = sizes;
    assertShape(a, [count, m, k], "a");
    assertShape(b, [count, k, n], "b");
    return this.#produce([a, b], count * m * n, out, (exports, at, to) => exports.neural_matmuls(at[0], at[1], to, count, m, n, k));
  }

  /** @param {Operand} a @param {PackedMatrix} b @param {Partial<Sizes>} sizes */
  #multiplyPacked(a, b, {count = 1, k = b.k, n = b.n, m = a?.length / k, out}) {
    if (count !== 1 || k !== b.k || n !== b.n) throw new RangeError(`count, k, n: ${count}, ${k}, ${n}; the packed matrix is 1 x ${b.k} x ${b.n}`);
    assertShape(a, [m, k], "a");
    return this.#produce([a], m * n, out, (exports, at, to) => exports.neural_matmul_packed(at[0], b.addressIn(this.#memory, "b"), to, m));
  }

  // Returns the numbers of an operand for code outside this module. The result is only valid until the next operation.
  /** @param {Operand} values @param {string} what */
  numbersOf(values, what) {
    if (!(values instanceof WasmArray)) return values;
    const start = values.addressIn(this.#memory, what) / 4;
    return this.#memory.floats.subarray(start, start + values.length);
  }

  // Returns the inputs' addresses if all of them are in the module, and otherwise null.
  /** @param {Operand[]} inputs */
  #addressesOf(inputs) {
    const addresses = new Array(inputs.length);
    for (let i = 0; i < inputs.length; ++i) {
      const input = inputs[i];
      if (!(input instanceof WasmArray)) return null;
      addresses[i] = input.addressIn(this.#memory, "an input");
    }
    return addresses;
  }

  // Returns the result of `kernel(exports, addresses)`.
  /** @template T @param {Operand[]} inputs @param {(exports: any, addresses: number[]) => T} kernel */
  #withInputs(inputs, kernel) {
    void this.#exports.memory;
    const addresses = this.#addressesOf(inputs);
    return addresses === null ? this.#withCopies(inputs, kernel) : kernel(this.#exports, addresses);
  }

  // Does the same for inputs of which some have to be copied in.
  /** @template T @param {Operand[]} inputs @param {(exports: any, addresses: number[]) => T} kernel */
  #withCopies(inputs, kernel) {
    const start = this.#memory.allocateTemporary(inputs.reduce((bytes, input) => bytes + (input instanceof WasmArray ? 0 : 4 * input.length), 4));
    let next = start;
    try {
      return kernel(this.#exports, inputs.map((input) => {
        if (input instanceof WasmArray) return input.addressIn(this.#memory, "an input");
        this.#memory.floats.set(input, next / 4);
        next += 4 * input.length;
        return next - 4 * input.length;
      }));
    } finally {
      this.#exports.free(start);
    }
  }

  // Calls `kernel(exports, addresses, to)`, which writes `length` floats. Returns them in `out`, or else in a new Float32Array.
  /** @param {Operand[]} inputs @param {number} length @param {Output | undefined} out @param {(exports: any, addresses: number[], to: number) => void} kernel */
  #produce(inputs, length, out, kernel) {
    assertOut(out, length);
    const addresses = out instanceof WasmArray ? this.#addressesOf(inputs) : null;
    if (addresses === null) return this.#produceWithCopies(inputs, length, out, kernel);
    const to = /** @type {WasmArray} */ (out).addressIn(this.#memory, "out");
    for (let i = 0; i < inputs.length; ++i) {
      // A kernel must not write over numbers that it has yet to read.
      if (addresses[i] < to + 4 * length && to < addresses[i] + 4 * inputs[i].length) return this.#produceWithCopies(inputs, length, out, kernel);
    }
    kernel(this.#exports, addresses, to);
    return out;
  }

  /** @param {Operand[]} inputs @param {number} length @param {Output | undefined} out @param {(exports: any, addresses: number[], to: number) => void} kernel */
  #produceWithCopies(inputs, length, out, kernel) {
    return this.#withInputs(inputs, (exports, addresses) => {
      const to = this.#memory.allocateTemporary(4 * length + 4);
      try {
        kernel(exports, addresses, to);
        const result = this.#memory.floats.subarray(to / 4, to / 4 + length);
        if (out === undefined) return result.slice();
        /** @type {Float32Array} */ (this.numbersOf(out, "out")).set(result);
        return out;
      } finally {
        exports.free(to);
      }
    });
  }

  // Gives the memory back; any later call is an Error, this one too.
  close() {
    void this.#exports.memory;
    this.#exports = closed("computer");
    this.#memory.close();
  }
}
