// The package's operations on whole arrays: those from compute.mjs, plus merging and voting from daa.mjs.
import {assertOptions, isWhole} from "./arrays.mjs";
import {dispose} from "./closing.mjs";
import {Compute, assertOperand, assertOut} from "./compute.mjs";
import {Daa, assertMergeable} from "./daa.mjs";
import {closed, instanceOf} from "./instance.mjs";
import {ParallelProduct} from "./parallel_product.mjs";
import {PackedMatrix} from "./wasm_array.mjs";

/**
 * @typedef {import("./compute.mjs").Operand} Operand
 * @typedef {import("./compute.mjs").Output} Output
 */

class ArrayOperations {
  #compute;
  #daa;
  #parallel;

  /** @param {WebAssembly.Instance} neural @param {WebAssembly.Instance} daa @param {ParallelProduct} parallel */
  constructor(neural, daa, parallel) {
    this.#compute = new Compute(neural);
    this.#daa = new Daa(daa);
    this.#parallel = parallel;
  }

  get threads() { return this.#parallel.threads; }

  /** @param {number | Float32Array | number[]} contents */
  allocate(contents) { return this.#compute.allocate(contents); }
  /** @param {Operand} b @param {any} sizes */
  pack(b, sizes = {}) {
    assertOptions(sizes, ["k", "n"], "sizes");
    return this.#compute.pack(b, sizes);
  }

  /** @param {Operand} values @param {string} operation @param {{out?: Output}} [options] */
  map(values, operation, options) {
    if (options !== undefined) assertOptions(options, ["out"], "options");
    return this.#compute.map(values, operation, options?.out);
  }
  /** @param {Operand} values @param {string} operation */
  reduce(values, operation) { return this.#compute.reduce(values, operation); }
  /** @param {Operand} a @param {Operand} b */
  dot(a, b) { return this.#compute.dot(a, b); }
  /** @param {Operand} a @param {Operand | PackedMatrix} b @param {any} sizes */
  multiply(a, b, sizes = {}) {
    assertOptions(sizes, ["m", "n", "k", "count", "out"], "sizes");
    const compute = this.#compute;
    if (b instanceof PackedMatrix || !this.#parallel.isWorthwhile(sizes)) return compute.matmuls(a, b, sizes);
    assertOut(sizes.out, (sizes.count ?? 1) * sizes.m * sizes.n);
    const product = this.#parallel.multiply(compute.numbersOf(a, "a"), compute.numbersOf(b, "b"), sizes);
    return product === null ? compute.matmuls(a, b, sizes) : this.#store(product, sizes.out);
  }
  /** @param {Operand} grid @param {any} sizes */
  stencil(grid, sizes = {}) {
    assertOptions(sizes, ["rows", "columns", "centre", "edge", "out"], "sizes");
    return this.#compute.stencil(grid, sizes);
  }
  /** @param {Operand[]} gradients @param {string} operation @param {{trim?: number, out?: Output}} options */
  merge(gradients, operation = "mean", options = {}) {
    assertOptions(options, ["trim", "out"], "options");
    const compute = this.#compute, {trim = 0, out} = options;
    assertMergeable(gradients, operation, trim, assertOperand);
    if (operation === "mean") return compute.mean(gradients, out);
    // The kernels that sort are in the other module, so their inputs are copied.
    assertOut(out, gradients[0].length);
    return this.#store(this.#daa.merge(gradients.map((gradient) => compute.numbersOf(gradient, "a gradient")), operation, {trim}), out);
  }
  /** @param {ArrayLike<boolean | number>} votes @param {ArrayLike<number>} stakes */
  tally(votes, stakes) { return this.#daa.tally(votes, stakes); }

  /** @param {Float32Array} result @param {Output} [out] */
  #store(result, out) {
    if (out === undefined) return result;
    /** @type {Float32Array} */ (this.#compute.numbersOf(out, "out")).set(result);
    return out;
  }

  close() {
    if (this.#compute instanceof Compute) [this.#compute, this.#daa].forEach((part) => part.close());
    this.#parallel.close();
    this.#compute = this.#daa = closed("set of array operations");
  }

  [dispose]() { this.close(); }
}

/** @param {WebAssembly.Module[]} modules @param {import("./entry.mjs").Platform} platform @param {{threads?: number}} plan */
export async function createArrays(modules, platform, plan = {}) {
  assertOptions(plan, ["threads"], "plan");
  if (plan.threads !== undefined && !isWhole(plan.threads, 64)) throw new RangeError(`threads: ${plan.threads}; want 1 to 64`);
  const [team, neural, daa] = await Promise.all([platform.matmulTeam(), ...modules.map(instanceOf)]);
  const threads = team === null ? 1 : plan.threads ?? team.defaultThreads();
  return new ArrayOperations(neural, daa, new ParallelProduct(team?.MatmulTeam, modules[0], threads));
}
