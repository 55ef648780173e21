// Multiplies large matrices on several threads, under Node and in browsers. The matrices are in shared memory. Blocks of rows are
// handed out one at a time, so a thread on a busy core simply takes fewer blocks. If a thread dies, only its current block is
// recomputed. The calling thread stays free. (matmul_team.mjs is for Node: it also computes on the calling thread, and doesn't
// need the event loop.)
import {Team} from "./agent_team.mjs";
import {bytesMax} from "./allocate.mjs";
import {assertOptions, isWhole} from "./arrays.mjs";
import {blockRows, instanceBytes} from "./matmul_share.mjs";

class Multiplier {
  #team;
  #threads;
  #rows;
  #round = 0;
  #busy = false;

  /** @param {WebAssembly.Module[]} modules @param {import("./entry.mjs").Platform} platform @param {any} sizes */
  static async start([module], platform, sizes = {}) {
    assertOptions(sizes, ["m", "n", "k", "threads"], "sizes");
    const {m, n, k, threads = Math.min(64, platform.cores())} = sizes;
    if (![m, n, k].every((size) => isWhole(size, 2 ** 14))) throw new RangeError(`m, n, k: ${m}, ${n}, ${k}; want sizes from 1 to 16384`);
    if (!isWhole(threads, 64)) throw new RangeError(`threads: ${threads}; want 1 to 64`);
    const bytes = instanceBytes({n, k});
    if (bytes > bytesMax) throw new RangeError(`n, k: ${n}, ${k}; each thread would need ${bytes} bytes, and has ${bytesMax}`);
    const whyNoThreads = platform.threads();
    if (whyNoThreads !== "") throw new Error(`createMultiplier: no threads, because ${whyNoThreads}`);
    /** @param {number} count */
    const sharedFloats = (count) => new Float32Array(new SharedArrayBuffer(4 * count));
    const job = {module, m, n, k, a: sharedFloats(m * k), b: sharedFloats(k * n), c: sharedFloats(m * n)};
    const team = new Team(platform, {script: null, worker: null, size: threads, turnLimit: Infinity});
    try {
      return new Multiplier(job, team, await Promise.all(Array.from({length: threads}, (_, worker) => team.spawn("multiplier", job, {worker}))));
    } catch (problem) {
      team.close(0);
      throw problem;
    }
  }

  /** @param {{m: number, a: Float32Array, b: Float32Array, c: Float32Array}} job @param {Team} team @param {number[]} threads */
  constructor({m, a, b, c}, team, threads) {
    this.#rows = m;
    this.#team = team;
    this.#threads = threads;
    Object.assign(this, {a, b, c});
  }

  async run() {
    if (this.#busy) throw new Error("run() while another is under way");
    this.#busy = true;
    const round = ++this.#round;
    let next = 0;
    /** @param {number} thread */
    const work = async (thread) => {
      while (next < this.#rows) {
        const first = next;
        next += blockRows;
        await this.#team.outboxFor(thread).ask(thread, {round, block: {first, rows: Math.min(blockRows, this.#rows - first)}});
      }
    };
    try {
      await Promise.all(this.#threads.map(work));
    } finally {
      this.#busy = false;
    }
  }

  close() { return this.#team.close(0); }

  [Symbol.asyncDispose ?? Symbol.for("Symbol.asyncDispose")]() { return this.close(); }
}

/** @param {WebAssembly.Module[]} modules @param {import("./entry.mjs").Platform} platform @param {unknown} sizes */
export const createMultiplier = (modules, platform, sizes) => Multiplier.start(modules, platform, sizes);
