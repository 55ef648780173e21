// Counts the bytes that one operation allocates on V8's heap, if swarmperf asks for that. Optimised code allocates less, so
// counting only starts once the timed batches have become steady.
import v8 from "node:v8";
import {median} from "./median.mjs";

export const isCounting = process.env.SWARMPERF_HEAP_BYTES !== undefined;

// Each long batch has twice the operations of the short one before it. Subtracting the two cancels the fixed allocations of a
// batch and of the counting itself. The median discards batches in which V8 compiled a function.
const batchMultipliers = [1, 2, 1, 2, 1, 2, 1, 2, 1, 2];

// Returns a function that returns the bytes allocated since this call, including those that were collected meanwhile.
function startCounting() {
  const collections = new v8.GCProfiler();
  collections.start();
  const before = v8.getHeapStatistics().used_heap_size;
  return () => {
    const grown = v8.getHeapStatistics().used_heap_size - before;
    return collections.stop().statistics.reduce(
      (sum, {beforeGC, afterGC}) => sum + beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize, grown);
  };
}

// Has the same methods as the batches that it wraps, and adds `bytes` to their result.
export class CountedBatches {
  #timed;
  #result;
  #bytes = [];
  #endCounting;

  constructor(timed) {
    this.#timed = timed;
  }

  next() {
    if (!this.#result) {
      const operations = this.#timed.next();
      if (operations > 0) return operations;
      this.#result = this.#timed.result();
    }
    if (this.#bytes.length === batchMultipliers.length) return 0;
    this.#endCounting = startCounting();
    return batchMultipliers[this.#bytes.length] * this.#result.operations;
  }

  add(elapsed) {
    if (this.#result) this.#bytes.push(this.#endCounting());
    else this.#timed.add(elapsed);
  }

  result() {
    const differences = this.#bytes.flatMap((bytes, i) => (batchMultipliers[i] === 2 ? [bytes - this.#bytes[i - 1]] : []));
    return {...this.#result, bytes: Math.max(0, median(differences) / this.#result.operations)};
  }
}
