// The package's operations on whole arrays: those from compute.mjs, plus merging and voting from daa.mjs.
import {assertOptions} from "./arrays.mjs";
import {dispose} from "./closing.mjs";
import {Compute} from "./compute.mjs";
import {Daa} from "./daa.mjs";
import {closed, instanceOf} from "./instance.mjs";

class ArrayOperations {
  #compute;
  #daa;

  constructor(neural, daa) {
    this.#compute = new Compute(neural);
    this.#daa = new Daa(daa);
  }

  map(values, how) { return this.#compute.map(values, how); }
  reduce(values, how) { return this.#compute.reduce(values, how); }
  /** @param {any} sizes */
  multiply(a, b, sizes = {}) {
    assertOptions(sizes, ["m", "n", "k", "count"], "sizes");
    return this.#compute.matmuls(a, b, sizes);
  }
  /** @param {any} sizes */
  stencil(grid, sizes = {}) {
    assertOptions(sizes, ["rows", "columns", "centre", "edge"], "sizes");
    return this.#compute.stencil(grid, sizes);
  }
  merge(gradients, how = "mean", options = {}) {
    assertOptions(options, ["trim"], "options");
    return this.#daa.merge(gradients, how, options);
  }
  tally(votes, stakes) { return this.#daa.tally(votes, stakes); }

  close() {
    if (this.#compute instanceof Compute) [this.#compute, this.#daa].forEach((part) => part.close());
    this.#compute = this.#daa = closed("set of array operations");
  }

  [dispose]() { this.close(); }
}

export const createArrays = async (modules) => new ArrayOperations(...await Promise.all(modules.map(instanceOf)));
