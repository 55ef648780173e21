// Decides which products of multiply() are worth several threads, and computes those with a MatmulTeam. The threads start with
// the first such product, which doesn't wait for them.
import {assertSizes} from "./arrays.mjs";
import {blockRows, instanceBytes} from "./matmul_share.mjs";

const minMultiplications = 2 ** 26;  // about 5 ms on one thread; starting a thread costs several times as much
const minSize = 128;  // With a shorter side, the extra copies cost what a second thread saves.
const maxSize = 2 ** 14;
const maxBytes = 2 ** 30;  // for all threads together, each of which has two copies of B
const pageFloats = 1024;

// Threads aren't garbage collected, so this ends those whose owner was never closed.
const forgotten = new FinalizationRegistry((team) => team.close());

export class ParallelProduct {
  #MatmulTeam;
  #module;
  #team = null;

  /** @param {any} MatmulTeam is passed in, because browsers can't import it. @param {WebAssembly.Module} module @param {number} threads */
  constructor(MatmulTeam, module, threads) {
    [this.#MatmulTeam, this.#module, this.threads] = [MatmulTeam, module, threads];
  }

  /**
   * Returns the products, or null if the caller should compute them on its own thread.
   * @param {any} a @param {any} b @param {{count?: number, m: number, n: number, k: number}} sizes @returns {Float32Array | null}
   */
  multiply(a, b, {count = 1, m, n, k}) {
    if (this.threads < 2 || ![m, n, k].every((size) => typeof size === "number" && size >= minSize && size <= maxSize)) return null;
    const threads = Math.min(this.threads, Math.ceil(m / blockRows), Math.floor(maxBytes / instanceBytes({n, k})));
    if (threads < 2 || m * n * k < minMultiplications || count === 0) return null;
    assertSizes(a, [count, m, k], "a");
    assertSizes(b, [count, k, n], "b");
    const results = new Float32Array(count * m * n);
    const matrix = (values, i, size) => (count === 1 ? values : values.slice(i * size, (i + 1) * size));
    const team = this.#attempt(() => this.#teamFor({m, n, k}, threads));
    for (let i = 0; team !== null && i < count; ++i) {
      team.a.set(matrix(a, i, m * k));
      team.b.set(matrix(b, i, k * n));
      // The page faults of the result are taken while the helpers work, instead of after them.
      const touchPages = () => { for (let at = i * m * n; at < (i + 1) * m * n; at += pageFloats) results[at] = 1; };
      if (this.#attempt(() => team.run(touchPages)) === null) return null;
      results.set(team.c, i * m * n);
    }
    return team && results;
  }

  #teamFor(shape, threads) {
    if (this.#team === null) {
      this.#team = new this.#MatmulTeam(this.#module, {...shape, threads: this.threads});
      forgotten.register(this, this.#team, this);
    }
    this.#team.reshape({...shape, threads});
    return this.#team;
  }

  // Node's permission model may forbid threads, and a bundler may leave their script out. One thread can still do the work.
  #attempt(work) {
    try {
      return work();
    } catch {
      this.close();
      return null;
    }
  }

  close() {
    forgotten.unregister(this);
    void this.#team?.close();
    this.#team = null;
    this.threads = 1;
  }
}
