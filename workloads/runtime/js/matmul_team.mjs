// Multithreaded matrix multiplication for Node. A team computes C = A * B any number of times. The package's multiply() uses it.
//
//   const team = new MatmulTeam(load(folder).module, {m: 1000, n: 1000, k: 1000, threads: 2});
//   team.a.set(left);            // m x k, row-major; team.b: k x n
//   team.b.set(right);
//   team.run();                  // blocks until the product is complete
//   use(team.c);                 // m x n: a view, overwritten by the next run
//   team.reshape({m, n, k});     // keeps the threads, and replaces the views a, b and c
//   team.close();
//
// The caller acts as the first thread. The others are worker threads, each with its own instance of neural.wasm. Threads take
// rows of A from a shared counter, so a thread on a busy core simply takes fewer rows. A waiting thread
// spins for a few microseconds and then sleeps. Each thread packs B once per run.
//
// Browsers can't import this file, because they lack node:worker_threads. They can use neural_matmul on one thread.
import * as os from "node:os";
import {MessageChannel, Worker, isMainThread, receiveMessageOnPort} from "node:worker_threads";

import {bytesMax} from "./allocate.mjs";
import {isWhole} from "./arrays.mjs";
import {Control, Multiplier, blockRows, instanceBytes} from "./matmul_share.mjs";

/**
 * @typedef {{m: number, n: number, k: number}} Shape
 */

const floatsPerPage = 1024;

// Each thread packs all of B, so more than eight threads gain little. A caller on a worker thread is presumably parallel already.
export const defaultThreads = () => (isMainThread ? Math.max(1, Math.min(8, os.availableParallelism?.() ?? os.cpus().length)) : 1);

/** @param {Shape} shape */
function assertShape({m, n, k}) {
  if (![m, n, k].every((size) => isWhole(size, 2 ** 14))) throw new RangeError(`${m} x ${n} x ${k}: want sizes from 1 to 16384`);
  const bytes = instanceBytes({n, k});
  if (bytes > bytesMax) throw new RangeError(`${m} x ${n} x ${k}: each thread needs ${bytes} bytes of a module, which has ${bytesMax}`);
}

export class MatmulTeam {
  /** @type {any} */
  #job;
  #control = new Control(0);
  #multiplier;
  /** @type {Worker[]} */
  #helpers = [];
  /** @type {import("node:worker_threads").MessagePort[]} */
  #ports = [];  // send jobs to the helpers; their errors are polled from here, because run() blocks the event loop
  #memory = new SharedArrayBuffer(0);  // holds a, b and c
  /** @type {any} */
  #helperError;
  #closed = false;
  /** @type {Float32Array} */
  a = new Float32Array(0);
  b = this.a;
  c = this.a;

  // `module` is the compiled neural.wasm. Throws a RangeError unless each size is 1 to 16384, `threads` is 1 to 64, and B and
  // its packed copy fit in an instance's memory.
  /** @param {WebAssembly.Module} module @param {Shape & {threads?: number}} shape */
  constructor(module, {m, n, k, threads = 2}) {
    assertShape({m, n, k});
    if (!isWhole(threads, 64)) throw new RangeError(`threads: ${threads}; want 1 to 64`);
    this.#setJob({m, n, k, threads});
    const job = {...this.#job, module};
    this.#multiplier = new Multiplier(job);
    try {
      for (let index = 1; index < threads; ++index) this.#startHelper(job, index);
    } catch (problem) {
      void this.close();
      throw problem;
    }
  }

  /** @param {Shape & {threads: number}} shape */
  #setJob({m, n, k, threads}) {
    const bytes = 4 * (m * k + k * n + m * n);
    // A sleeping helper never runs its garbage collector, so old buffers would pile up. Reuse the buffer, and grow it in large steps.
    if (bytes > this.#memory.byteLength) this.#memory = new SharedArrayBuffer(Math.max(bytes, Math.min(2 ** 31, 2 * this.#memory.byteLength)));
    this.a = new Float32Array(this.#memory, 0, m * k);
    this.b = new Float32Array(this.#memory, 4 * m * k, k * n);
    this.c = new Float32Array(this.#memory, 4 * (m * k + k * n), m * n);
    this.#control = new Control(m);
    this.#job = {m, n, k, threads, a: this.a, b: this.b, c: this.c, counters: this.#control.memory};
  }

  /** @param {object} job @param {number} index */
  #startHelper(job, index) {
    const {port1, port2: port} = new MessageChannel();
    // The program's own options, such as --import and --input-type, aren't meant for this script.
    const worker = new Worker(new URL("./matmul_helper.mjs", import.meta.url), {workerData: {job, port, index}, transferList: [port], execArgv: []});
    worker.unref();  // lets a program exit even if it doesn't call close()
    worker.once("error", (problem) => {
      this.#helperError ??= problem;
      this.#control.failed();  // in case the helper died before it could report the failure itself
    });
    this.#ports.push(port1);
    this.#helpers.push(worker);
  }

  // Prepares for products of another shape, on the first `threads` threads. The values in a, b and c are then undefined.
  /** @param {Shape & {threads?: number}} shape */
  reshape({m, n, k, threads = this.#helpers.length + 1}) {
    if (Object.entries({m, n, k, threads}).every(([key, value]) => this.#job[key] === value)) return;
    assertShape({m, n, k});
    const previous = this.#control;
    this.#setJob({m, n, k, threads});
    if (this.#pollHelperError() !== undefined) this.#control.failed();
    this.#multiplier.changeTo(this.#job);
    for (const port of this.#ports) port.postMessage(this.#job);
    previous.retire();
  }

  // Starts the helpers, calls `meanwhile`, and then takes part in the work. Throws after close(), or if a helper has failed in
  // this run or an earlier one. The helper's error is then the cause.
  run(meanwhile = () => {}) { this.#runOn(this.#job, meanwhile); }

  // Does the same for matrices of the caller. Only the helpers need shared memory, so this thread's rows go straight to `c`.
  /** @param {Float32Array} a @param {Float32Array} b @param {Float32Array} c */
  multiply(a, b, c) {
    this.a.set(a);
    this.b.set(b);
    // This touches the result's pages while the helpers are working, so that the page faults overlap with the computation.
    const own = this.#runOn({a, b, c}, () => { for (let at = 0; at < c.length; at += floatsPerPage) c[at] = 1; });
    const {m, n} = this.#job;
    for (let first = 0; first < m; first += blockRows) {
      if (!own.has(first)) c.set(this.c.subarray(first * n, (first + blockRows) * n), first * n);
    }
  }

  /** Returns the first rows of the blocks that this thread has computed. @param {object} matrices @param {() => void} meanwhile */
  #runOn(matrices, meanwhile) {
    if (this.#closed) throw new Error("MatmulTeam: run() after close()");
    const round = this.#control.open();
    meanwhile();
    const own = this.#multiplier.take(this.#control, round, matrices);
    this.#control.waitUntilDone(round, () => this.#pollHelperError());
    return own;
  }

  #pollHelperError() {
    for (const port of this.#ports) this.#helperError ??= receiveMessageOnPort(port)?.message;
    return this.#helperError;
  }

  // Terminates the threads. The promise resolves once they have all exited.
  close() {
    this.#closed = true;
    return Promise.all(this.#helpers.map((worker) => {
      worker.ref();
      return worker.terminate();
    }));
  }
}
