// Decides whether a multiply() call is large enough for several threads, and if so runs it on a MatmulTeam. The threads are
// started by the first such call, which begins its work without waiting for them.
import {assertSizes} from "./arrays.mjs";
import {blockRows, instanceBytes} from "./matmul_share.mjs";

/**
 * @typedef {import("./matmul_team.mjs").Shape} Shape
 * @typedef {import("./matmul_team.mjs").MatmulTeam} Team
 * @typedef {new (module: WebAssembly.Module, shape: Shape & {threads: number}) => Team} TeamClass
 */

const minMultiplications = 2 ** 26;  // about 5 ms on one thread; starting a thread costs several times as much
const minSize = 128;  // in each dimension; below this, the extra copying costs as much as a second thread saves
const maxSize = 2 ** 14;
const maxBytes = 2 ** 30;  // for all threads together, each of which has two copies of B

// Threads aren't garbage collected, so this terminates them if their owner is collected without being closed.
const finalizer = new FinalizationRegistry((/** @type {Team} */ team) => team.close());

export class ParallelProduct {
  #MatmulTeam;
  #module;
  /** @type {Team | null} */
  #team = null;

  /** @param {any} MatmulTeam is passed in, because browsers can't import it. @param {WebAssembly.Module} module @param {number} threads */
  constructor(MatmulTeam, module, threads) {
    this.#MatmulTeam = MatmulTeam;
    this.#module = module;
    this.threads = threads;
  }

  /** @param {{count?: number, m: number, n: number, k: number}} sizes */
  isWorthwhile({count = 1, m, n, k}) {
    if (this.threads < 2 || !(m >= minSize)) return false;
    if (![m, n, k].every((size) => typeof size === "number" && size >= minSize && size <= maxSize)) return false;
    return this.#threadsFor({m, n, k}) >= 2 && m * n * k >= minMultiplications && count !== 0;
  }

  /** @param {Shape} shape */
  #threadsFor({m, n, k}) { return Math.min(this.threads, Math.ceil(m / blockRows), Math.floor(maxBytes / instanceBytes({n, k}))); }

  /**
   * Returns the products, or null if threads have failed, so that the caller has to compute them on its own thread.
   * @param {any} a @param {any} b @param {{count?: number, m: number, n: number, k: number}} sizes @returns {Float32Array | null}
   */
  multiply(a, b, {count = 1, m, n, k}) {
    assertSizes(a, [count, m, k], "a");
    assertSizes(b, [count, k, n], "b");
    const results = new Float32Array(count * m * n);
    const [left, right] = [a, b].map((values) => (values instanceof Float32Array ? values : new Float32Array(values)));
    /** @param {Float32Array} values @param {number} i @param {number} size */
    const matrix = (values, i, size) => values.subarray(i * size, (i + 1) * size);
    const team = this.#tryOrFallBack(() => this.#teamFor({m, n, k}, this.#threadsFor({m, n, k})));
    for (let i = 0; team !== null && i < count; ++i) {
      if (this.#tryOrFallBack(() => team.multiply(matrix(left, i, m * k), matrix(right, i, k * n), matrix(results, i, m * n))) === null) return null;
    }
    return team && results;
  }

  /** @param {Shape} shape @param {number} threads */
  #teamFor(shape, threads) {
    if (this.#team === null) {
      this.#team = /** @type {Team} */ (new this.#MatmulTeam(this.#module, {...shape, threads: this.threads}));
      finalizer.register(this, this.#team, this);
    }
    this.#team.reshape({...shape, threads});
    return this.#team;
  }

  // Runs `work`. If it throws, switches to a single thread and returns null. Node's permission model may forbid threads, and a
  // bundler may omit their script.
  /** @template T @param {() => T} work */
  #tryOrFallBack(work) {
    try {
      return work();
    } catch {
      this.close();
      return null;
    }
  }

  close() {
    finalizer.unregister(this);
    void this.#team?.close();
    this.#team = null;
    this.threads = 1;
  }
}
