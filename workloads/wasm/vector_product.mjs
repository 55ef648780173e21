// The benchmark of a vector times a matrix that is kept between products, which the package and onnxruntime-web share. The
// vector comes from JavaScript, and the result goes back there.
const n = 1000;

/**
 * Declares the benchmark. `prepare` keeps the n x n matrix b, and returns a way to run products, and the last result.
 * @param {(context: any, x: Float32Array, b: Float32Array, n: number) => Promise<{run: Function, result: () => Float32Array, close?: () => void}>} prepare
 */
export const vectorProduct = (prepare) => ({
  name: `wasm/arrays/vector_times_kept_matrix/n=${n}`,
  async make(/** @type {any} */ context) {
    // The elements are small integers, so the product is exact in any order of summation.
    const x = Float32Array.from({length: n}, (_, i) => i * 7 % 5 - 2), b = Float32Array.from({length: n * n}, (_, i) => (i * i >>> 3) % 7 - 3);
    const expected = x.map((_, column) => x.reduce((sum, value, row) => sum + value * b[row * n + column], 0));
    const {run, result, close} = await prepare(context, x, b, n);
    return {run, close, itemsPerOp: 2 * n * n, check: () => (expected.every((value, i) => result()[i] === value) ? "" : "the product is wrong")};
  },
});
