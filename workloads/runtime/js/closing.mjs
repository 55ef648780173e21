// Helpers that the package's objects share. An object frees its memory in close(), which is idempotent, or through `using`.
// If neither is used, the garbage collector frees the memory, because each object has its own WebAssembly instance.
import {assertOptions} from "./arrays.mjs";

export const dispose = Symbol.dispose ?? Symbol.for("Symbol.dispose");  // older engines have no such symbol

// A mixin that makes Base's close() idempotent, and adds support for `using`.
/** @param {any} Base @returns {new (...args: any[]) => any} */
export const closing = (Base) => class extends Base {
  #open = true;

  close() {
    if (!this.#open) return;
    this.#open = false;
    super.close();
  }

  [dispose]() { this.close(); }
};

// Validates the options and returns them. The seed is checked here, because WebAssembly would silently treat a non-number as 0.
/** @param {any} plan @param {string[]} known */
export function planWithSeed(plan = {}, known) {
  assertOptions(plan, [...known, "seed"], "plan");
  const {seed = 1} = plan;
  if (!(Number.isInteger(seed) && seed >= 0 && seed < 2 ** 32)) throw new RangeError(`seed: ${seed}; want a whole number from 0 to 4294967295`);
  return plan;
}
