// A queue in shared memory from one worker to another, for frames whose value is a number. postMessage() takes microseconds, which
// is many times as long as a light message's handler. Each entry names the number of batches that were posted before it, so that
// the receiver can put entries and batches back into one order.

const capacity = 256, entryLength = 5;
// The two counters have a cache line each.
const written = 0, read = 16, headerBytes = 128;

export class NumberRing {
  #counters;
  #entries;
  /** The number of entries that this side has written or read, and the other side's count when this side last looked. */
  #own = 0;
  #other = 0;

  /** @param {SharedArrayBuffer} [memory] that of the writer's object */
  constructor(memory = new SharedArrayBuffer(headerBytes + 8 * entryLength * capacity)) {
    this.memory = memory;
    this.#counters = new Int32Array(memory, 0, headerBytes / 4);
    this.#entries = new Float64Array(memory, headerBytes);
  }

  /** Returns false if the ring is full. @param {number} batches @param {number} type @param {number} agent @param {number} id @param {number} value */
  write(batches, type, agent, id, value) {
    if ((this.#own - this.#other | 0) === capacity && (this.#own - (this.#other = Atomics.load(this.#counters, read)) | 0) === capacity) return false;
    const entries = this.#entries, at = (this.#own & capacity - 1) * entryLength;
    entries[at] = batches;
    entries[at + 1] = type;
    entries[at + 2] = agent;
    entries[at + 3] = id;
    entries[at + 4] = value;
    Atomics.store(this.#counters, written, this.#own = this.#own + 1 | 0);
    return true;
  }

  /** Handles the entries that were written before the next batch. @param {number} batches read so far @param {import("./agent_channel.mjs").FrameHandler} handle */
  read(batches, handle) {
    const entries = this.#entries, first = this.#own, end = Atomics.load(this.#counters, written);
    for (let at; this.#own !== end && entries[at = (this.#own & capacity - 1) * entryLength] <= batches;) {
      this.#own = this.#own + 1 | 0;
      handle(entries[at + 1] | 0, asInteger(entries[at + 2]), asInteger(entries[at + 3]), asInteger(entries[at + 4]), null);
    }
    if (this.#own !== first) Atomics.store(this.#counters, read, this.#own);
  }
}

/** V8 would store a float in an object of its own, and slow down the code that has only seen integers. @param {number} value */
const asInteger = (value) => (Object.is(value | 0, value) ? value | 0 : value);
