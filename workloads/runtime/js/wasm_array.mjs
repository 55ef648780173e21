// Arrays and packed matrices that stay in a module's memory between operations.
//
// They hold an address, and never hand out a typed array of that memory. Such a view would silently become empty when the memory
// grows, and would show another array's numbers once its own was closed.
import {allocate, bytesMax} from "./allocate.mjs";
import {assertNumbers, isWhole} from "./arrays.mjs";
import {dispose} from "./closing.mjs";

const alignment = 64;
const notCloneable = Symbol("an object in WebAssembly's memory; send the result of read()");

/**
 * @typedef {{memory: WeakRef<WasmMemory>, bytes: number, destructor: string, pointer: number}} Allocation
 * @typedef {{address: number, isOpen: boolean, allocation: Allocation}} Block is shared by an array and its subarrays
 */

/** Frees the memory of arrays that are collected without being closed. @type {FinalizationRegistry<Allocation>} */
const finalizer = new FinalizationRegistry((allocation) => allocation.memory.deref()?.free(allocation));

/** The memory of one instance of a module. */
export class WasmMemory {
  #exports;
  #floats = new Float32Array();
  /** The bytes of all open blocks. */
  #usedBytes = 0;

  /** @param {any} exports */
  constructor(exports) { this.#exports = exports; }

  get isOpen() { return this.#exports !== null; }

  /** A view of the whole memory. Growing empties the old view, so use it before the next allocation. */
  get floats() {
    if (this.#floats.length === 0) this.#floats = new Float32Array(this.#exports.memory.buffer);
    return this.#floats;
  }

  /** Returns memory for the duration of one operation. The caller frees it. @param {number} bytes */
  allocateTemporary(bytes) {
    // The kernels need the rest of the memory for their own buffers.
    if (this.#usedBytes + bytes > bytesMax) throw new RangeError(`the module has no ${bytes} bytes left`);
    return allocate(this.#exports, bytes);
  }

  /** @param {number} length the number of floats, which are set to 0 */
  allocateFloats(length) {
    const bytes = 4 * length + alignment, start = this.allocateTemporary(bytes), address = start + alignment - start % alignment;
    this.floats.fill(0, address / 4, address / 4 + length);
    return this.adopt(address, bytes, "free", start);
  }

  /**
   * Takes charge of memory that the module has allocated.
   * @param {number} address @param {number} bytes @param {string} destructor the export that frees it @param {number} pointer its argument
   * @returns {Block}
   */
  adopt(address, bytes, destructor, pointer) {
    this.#usedBytes += bytes;
    const block = {address, isOpen: true, allocation: {memory: new WeakRef(this), bytes, destructor, pointer}};
    finalizer.register(block, block.allocation, block);
    return block;
  }

  /** @param {Allocation} allocation */
  free({bytes, destructor, pointer}) {
    this.#usedBytes -= bytes;
    this.#exports?.[destructor](pointer);
  }

  close() { this.#exports = this.#floats = /** @type {any} */ (null); }
}

/** The part that arrays and packed matrices have in common. */
class WasmObject {
  #memory;
  #block;
  #offset;
  #isOpen = true;

  /** @param {WasmMemory} memory @param {Block} block @param {number | null} offset in bytes, or null if this object owns the block */
  constructor(memory, block, offset) {
    this.#memory = memory;
    this.#block = block;
    this.#offset = offset;
    // A symbol can't be cloned. Without it, an agent that was sent this object would silently get an empty one.
    this.notCloneable = notCloneable;
  }

  /** Returns the address, or throws if it's no longer valid. @param {WasmMemory} memory @param {string} what */
  addressIn(memory = this.#memory, what = "array") {
    if (memory !== this.#memory) throw new TypeError(`${what}: it belongs to another createArrays(); pass a copy of its numbers`);
    if (!(this.#isOpen && this.#block.isOpen && memory.isOpen)) throw new Error(`${what}: it has been closed`);
    return this.#block.address + (this.#offset ?? 0);
  }

  /** Returns the whole memory's view, for immediate use. */
  static floatsOf(/** @type {WasmObject} */ object) { return object.#memory.floats; }

  /** Returns a WasmArray for a part of an object's block. */
  static partOf(/** @type {WasmObject} */ object, /** @type {number} */ begin, /** @type {number} */ length) {
    return new WasmArray(object.#memory, object.#block, (object.#offset ?? 0) + 4 * begin, length);
  }

  close() {
    if (this.#isOpen && this.#offset === null) {
      this.#block.isOpen = false;
      finalizer.unregister(this.#block);
      this.#memory.free(this.#block.allocation);
    }
    this.#isOpen = false;
  }

  [dispose]() { this.close(); }
}

export class WasmArray extends WasmObject {
  #length;

  /** @param {WasmMemory} memory @param {Block} block @param {number | null} offset @param {number} length */
  constructor(memory, block, offset, length) {
    super(memory, block, offset);
    this.#length = length;
  }

  get length() { return this.#length; }

  /** @param {any} values @param {number} offset */
  write(values, offset = 0) {
    assertNumbers(values, "values");
    if (!isWhole(offset, this.#length - values.length, 0)) throw new RangeError(`values: ${values.length} of them don't fit at ${offset} into an array of ${this.#length}`);
    const start = this.addressIn() / 4;
    WasmObject.floatsOf(this).set(values, start + offset);
    return this;
  }

  /** @param {Float32Array} [out] */
  read(out) {
    const start = this.addressIn() / 4, floats = WasmObject.floatsOf(this);
    if (out === undefined) return floats.slice(start, start + this.#length);
    if (!(out instanceof Float32Array)) throw new TypeError("out: want a Float32Array");
    if (out.length !== this.#length) throw new RangeError(`out: it has ${out.length} elements; want ${this.#length}`);
    out.set(floats.subarray(start, start + this.#length));
    return out;
  }

  subarray(begin = 0, end = this.#length) {
    this.addressIn();
    if (!(isWhole(end, this.#length, 0) && isWhole(begin, end, 0))) throw new RangeError(`begin, end: ${begin}, ${end}; want a part of 0 to ${this.#length}`);
    return WasmObject.partOf(this, begin, end - begin);
  }
}

export class PackedMatrix extends WasmObject {
  #k;
  #n;

  /** @param {WasmMemory} memory @param {Block} block @param {number} k @param {number} n */
  constructor(memory, block, k, n) {
    super(memory, block, null);
    this.#k = k;
    this.#n = n;
  }

  get k() { return this.#k; }
  get n() { return this.#n; }
}
