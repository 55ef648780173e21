// The package's operations on whole arrays: those from compute.mjs, plus merging and voting from daa.mjs.
import {assertOptions, isWhole} from "./arrays.mjs";
import {dispose} from "./closing.mjs";
import {Compute} from "./compute.mjs";
import {Daa} from "./daa.mjs";
import {closed, instanceOf} from "./instance.mjs";
import {ParallelProduct} from "./parallel_product.mjs";

class ArrayOperations {
  #compute;
  #daa;
  #parallel;

  constructor(neural, daa, parallel) {
    this.#compute = new Compute(neural);
    this.#daa = new Daa(daa);
    this.#parallel = parallel;
  }

  get threads() { return this.#parallel.threads; }

  map(values, operation) { return this.#compute.map(values, operation); }
  reduce(values, operation) { return this.#compute.reduce(values, operation); }
  /** @param {any} sizes */
  multiply(a, b, sizes = {}) {
    assertOptions(sizes, ["m", "n", "k", "count"], "sizes");
    return this.#parallel.multiply(a, b, sizes) ?? this.#compute.matmuls(a, b, sizes);
  }
  /** @param {any} sizes */
  stencil(grid, sizes = {}) {
    assertOptions(sizes, ["rows", "columns", "centre", "edge"], "sizes");
    return this.#compute.stencil(grid, sizes);
  }
  merge(gradients, operation = "mean", options = {}) {
    assertOptions(options, ["trim"], "options");
    return this.#daa.merge(gradients, operation, options);
  }
  tally(votes, stakes) { return this.#daa.tally(votes, stakes); }

  close() {
    if (this.#compute instanceof Compute) [this.#compute, this.#daa].forEach((part) => part.close());
    this.#parallel.close();
    this.#compute = this.#daa = closed("set of array operations");
  }

  [dispose]() { this.close(); }
}

/** @param {any} plan */
export async function createArrays(modules, platform, plan = {}) {
  assertOptions(plan, ["threads"], "plan");
  if (plan.threads !== undefined && !isWhole(plan.threads, 64)) throw new RangeError(`threads: ${plan.threads}; want 1 to 64`);
  const [team, neural, daa] = await Promise.all([platform.matmulTeam(), ...modules.map(instanceOf)]);
  const threads = team === null ? 1 : plan.threads ?? team.defaultThreads();
  return new ArrayOperations(neural, daa, new ParallelProduct(team?.MatmulTeam, modules[0], threads));
}
