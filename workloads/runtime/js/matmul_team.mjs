// Matrix products on several threads under Node: C = A * B as often as wanted. The package's multiply() uses it.
//
//   const team = new MatmulTeam(load(folder).module, {m: 1000, n: 1000, k: 1000, threads: 2});
//   team.a.set(left);            // m x k, row-major; team.b: k x n
//   team.b.set(right);
//   team.run();                  // returns when all of it is done
//   use(team.c);                 // m x n: a view, overwritten by the next run
//   team.reshape({m, n, k});     // another shape for the same threads, with new views a, b and c
//   team.close();
//
// The caller works as the first thread; the others are worker threads with an instance of neural.wasm each. Rows of A are
// handed out from a counter as threads come free, so that a thread whose core is taken holds nobody up. A waiting thread
// spins for some microseconds and then sleeps. Each thread packs B once per run.
//
// A browser has no node:worker_threads and refuses this file; what it can use is neural_matmul, on one thread.
import * as os from "node:os";
import {MessageChannel, Worker, isMainThread, receiveMessageOnPort} from "node:worker_threads";

import {bytesMax} from "./allocate.mjs";
import {isWhole} from "./arrays.mjs";
import {Control, Multiplier, instanceBytes} from "./matmul_share.mjs";

// Each thread packs all of B, so more than eight gain little. A program that calls from a worker uses the cores itself.
export const defaultThreads = () => (isMainThread ? Math.max(1, Math.min(8, os.availableParallelism?.() ?? os.cpus().length)) : 1);

function assertShape({m, n, k}) {
  if (![m, n, k].every((size) => isWhole(size, 2 ** 14))) throw new RangeError(`${m} x ${n} x ${k}: want sizes from 1 to 16384`);
  const bytes = instanceBytes({n, k});
  if (bytes > bytesMax) throw new RangeError(`${m} x ${n} x ${k}: each thread needs ${bytes} bytes of a module, which has ${bytesMax}`);
}

export class MatmulTeam {
  #job;
  #control;
  #multiplier;
  #helpers = [];
  #ports = [];  // carry jobs to the helpers, and their errors back to a run() that doesn't let events in
  #memory = new SharedArrayBuffer(0);  // holds a, b and c
  #problem;
  #closed = false;

  // `module`: neural.wasm, compiled. Sizes from 1 to 16384, of which an instance has room for B twice, and 1 to 64 threads,
  // or a RangeError.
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

  #setJob({m, n, k, threads}) {
    const bytes = 4 * (m * k + k * n + m * n);
    // A sleeping helper collects no garbage, so the memory is reused, and grows in large steps.
    if (bytes > this.#memory.byteLength) this.#memory = new SharedArrayBuffer(Math.max(bytes, Math.min(2 ** 31, 2 * this.#memory.byteLength)));
    this.a = new Float32Array(this.#memory, 0, m * k);
    this.b = new Float32Array(this.#memory, 4 * m * k, k * n);
    this.c = new Float32Array(this.#memory, 4 * (m * k + k * n), m * n);
    this.#control = new Control(m);
    this.#job = {m, n, k, threads, a: this.a, b: this.b, c: this.c, counters: this.#control.memory};
  }

  #startHelper(job, index) {
    const {port1, port2: port} = new MessageChannel();
    // The program's own options, such as --import and --input-type, aren't meant for this script.
    const worker = new Worker(new URL("./matmul_helper.mjs", import.meta.url), {workerData: {job, port, index}, transferList: [port], execArgv: []});
    worker.unref();  // a program that forgets close() ends all the same
    worker.once("error", (problem) => {
      this.#problem ??= problem;
      this.#control.failed();  // one that did not get so far as to say it
    });
    this.#ports.push(port1);
    this.#helpers.push(worker);
  }

  // Prepares for products of another shape, on the first `threads` threads. The values in a, b and c are then undefined.
  reshape({m, n, k, threads = this.#helpers.length + 1}) {
    if (Object.entries({m, n, k, threads}).every(([key, value]) => this.#job[key] === value)) return;
    assertShape({m, n, k});
    const previous = this.#control;
    this.#setJob({m, n, k, threads});
    if (this.#cause() !== undefined) this.#control.failed();
    this.#multiplier.changeTo(this.#job);
    for (const port of this.#ports) port.postMessage(this.#job);
    previous.retire();
  }

  // Calls `meanwhile` once the helpers have begun, and then joins them. Throws an Error when a helper failed, now or before,
  // with its error as the cause, and after close().
  run(meanwhile = () => {}) {
    if (this.#closed) throw new Error("MatmulTeam: run() after close()");
    const round = this.#control.open();
    meanwhile();
    this.#multiplier.take(this.#control, round);
    this.#control.waitUntilDone(round, () => this.#cause());
  }

  #cause() {
    for (const port of this.#ports) this.#problem ??= receiveMessageOnPort(port)?.message;
    return this.#problem;
  }

  // Ends the threads; resolves when they have ended.
  close() {
    this.#closed = true;
    return Promise.all(this.#helpers.map((worker) => {
      worker.ref();
      return worker.terminate();
    }));
  }
}
