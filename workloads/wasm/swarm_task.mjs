// The medium task of the swarm, through the package's array operations. It has the inputs, kernels and checksum of
// workloads/scalability/task.cpp.
//
// The 64-bit arithmetic works in place, on elements of typed arrays. V8 then uses machine words instead of allocating BigInts.

/**
 * @typedef {import("../runtime/js/index.js").WasmArray} WasmArray
 * @typedef {{whole: WasmArray, product: WasmArray, chances: WasmArray}} Half the result of a task's first half, and its two parts
 */

const side = 32, length = 2048, chanceCount = 1536;
const worldLength = 16384, inputStep = 16, places = (worldLength - length) / inputStep, worldSeed = 7;
/** The number of floats that the first half of a task leaves for the second. */
export const halfLength = side * side + chanceCount;

/** Applies splitmix64 to one word, as workloads/runtime/random.h does. @param {BigUint64Array} words @param {number} at */
export function mix(words, at) {
  const a = BigInt.asUintN(64, words[at] + 0x9e3779b97f4a7c15n);
  const b = BigInt.asUintN(64, BigInt.asUintN(64, a ^ (a >> 30n)) * 0xbf58476d1ce4e5b9n);
  const c = BigInt.asUintN(64, BigInt.asUintN(64, b ^ (b >> 27n)) * 0x94d049bb133111ebn);
  words[at] = c ^ (c >> 31n);
}

const scratch = new BigUint64Array(4), scratchHalves = new Uint32Array(scratch.buffer);

/** Returns the low and high half of a number's mix, in an array that the next call overwrites. @param {number} number below 2^32 */
export function mixed(number) {
  scratchHalves[0] = number;
  scratchHalves[1] = 0;
  mix(scratch, 0);
  return scratchHalves;
}

// The second half copies its results here to hash them: 1024 bounded products, half of the mean, and four sums.
const results = new Float32Array(side * side + chanceCount / 2 + 4), resultArrays = results.subarray(0, -4), sums = results.subarray(-4);
const words = new BigUint64Array(results.buffer);
const multiplier = 0x9e3779b97f4a7c15n;

/** Writes a hash of an even number of `words` to scratch[at]. @param {number} begin @param {number} end @param {number} at 2 or 3 */
function hash(begin, end, at) {
  scratch[0] = 1n;
  scratch[1] = 2n;
  for (let i = begin; i < end; i += 2) {
    const first = BigInt.asUintN(64, (scratch[0] ^ words[i]) * multiplier), second = BigInt.asUintN(64, (scratch[1] ^ words[i + 1]) * multiplier);
    scratch[0] = first ^ (first >> 32n);
    scratch[1] = second ^ (second >> 32n);
  }
  mix(scratch, 1);
  scratch[at] = scratch[0] ^ scratch[1];
}

/** Performs tasks on one thread. */
export class TaskRunner {
  #arrays;
  #world;
  #positive;
  #positiveStart;
  #bounded;
  #mean;
  /** This is `#bounded`, and the first half of `#mean`. */
  #hashed;

  /** @param {import("../runtime/js/index.js").Arrays} arrays */
  constructor(arrays) {
    this.#arrays = arrays;
    this.#world = arrays.allocate(Float32Array.from({length: worldLength}, (_, i) => (mixed(worldSeed + i)[1] >>> 8) * 2 ** -23 - 1));
    this.#positive = arrays.allocate(length);
    this.#positiveStart = this.#positive.subarray(0, chanceCount);
    const {whole, product, chances} = this.allocateHalf();
    this.#bounded = product;
    this.#mean = chances;
    this.#hashed = whole.subarray(0, resultArrays.length);
  }

  /** @returns {Half} */
  allocateHalf = () => {
    const whole = this.#arrays.allocate(halfLength);
    return {whole, product: whole.subarray(0, side * side), chances: whole.subarray(side * side)};
  };

  /** Fills `half`, and returns the similarity that the second half needs. @param {number} task @param {Half} half */
  doFirstHalf(task, {product, chances}) {
    const arrays = this.#arrays;
    arrays.multiply(this.#input(task, 0, side * side), this.#input(task, 1, side * side), {m: side, n: side, k: side, out: product});
    arrays.map(this.#input(task, 2, chanceCount), "sigmoid", {out: chances});
    return arrays.dot(this.#input(task, 3, length), this.#input(task, 4, length));
  }

  /**
   * Adds the task's result to totals[at].
   * @param {number} task @param {Half} half @param {number} similarity @param {BigUint64Array} totals @param {number} at
   */
  doSecondHalf(task, {product, chances}, similarity, totals, at) {
    const arrays = this.#arrays, meanStart = side * side / 2, sumsStart = words.length - 2;
    arrays.map(product, "tanh", {out: this.#bounded});
    arrays.map(this.#input(task, 5, length), "relu", {out: this.#positive});
    arrays.merge([chances, this.#positiveStart, this.#input(task, 6, chanceCount), this.#input(task, 7, chanceCount)], "mean", {out: this.#mean});
    sums[0] = similarity;
    sums[1] = arrays.dot(this.#mean, chances);
    sums[2] = task % 4096;
    this.#hashed.read(resultArrays);
    hash(0, meanStart, 2);
    mix(scratch, 2);
    hash(meanStart, sumsStart, 3);
    scratch[2] ^= scratch[3];
    hash(sumsStart, words.length, 3);
    scratch[2] ^= scratch[3];
    mix(scratch, 2);
    totals[at] += scratch[2];
  }

  /** @param {number} task @param {number} which @param {number} count */
  #input(task, which, count) {
    const halves = mixed(16 * task + which);
    const start = (halves[1] % places * (2 ** 32 % places) + halves[0] % places) % places * inputStep;
    return this.#world.subarray(start, start + count);
  }
}
