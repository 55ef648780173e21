// Copies a message, with the same result as structuredClone(), except for slices and Buffers (message_views.mjs). That function takes
// microseconds even for a tiny object, so small trees of plain objects, arrays and typed arrays are copied here.
import {packTree, unpackTree} from "./message_tree.mjs";
import {bufferPrototype, isFixedBuffer, prepareViews, restoreBuffers} from "./message_views.mjs";

const maxObjects = 32, maxArrayLength = 64;
const unsupported = Symbol("unsupported");
const typedArrays = new Set([Float32Array, Float64Array, Int8Array, Int16Array, Int32Array, Uint8Array, Uint16Array, Uint32Array]
  .map(({prototype}) => prototype));

/** @param {unknown} value */
const isImmutable = (value) => value === null || (typeof value !== "object" && typeof value !== "function" && typeof value !== "symbol");

/** @param {any} view @param {any} prototype */
function copyView(view, prototype) {
  if (!isFixedBuffer(view.buffer) || view.length === 0) return unsupported;
  if (prototype !== bufferPrototype) return typedArrays.has(prototype) ? view.slice() : unsupported;
  const bytes = new Uint8Array(view);
  restoreBuffers([bytes]);
  return bytes;
}

/**
 * Returns a copy of an object, or `unsupported`.
 * @param {any} value
 * @param {unknown[]} seen the objects and buffers so far; structuredClone() has to preserve one that occurs twice
 * @returns {any}
 */
function copyTree(value, seen) {
  if (typeof value !== "object" || seen.length >= maxObjects) return unsupported;
  const prototype = Object.getPrototypeOf(value);
  const isTyped = prototype !== Object.prototype && ArrayBuffer.isView(value), identity = isTyped ? value.buffer : value;
  if (seen.includes(identity)) return unsupported;
  seen.push(identity);
  if (isTyped) return copyView(value, prototype);
  const isShortArray = prototype === Array.prototype && value.length <= maxArrayLength;
  if (!isShortArray && prototype !== Object.prototype) return unsupported;
  /** @type {any} */
  const copy = isShortArray ? new Array(value.length) : {};
  for (const key of Object.keys(value)) {
    const field = value[key], copied = isImmutable(field) ? field : copyTree(field, seen);
    if (copied === unsupported || key === "__proto__") return unsupported;
    copy[key] = copied;
  }
  return copy;
}

/** Returns how many more objects would fit after those of the value, or a negative number. @param {any} value @param {number} room @returns {number} */
function roomAfter(value, room) {
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return room;
  const prototype = Object.getPrototypeOf(value);
  if (room === 0 || !(prototype === Object.prototype || (prototype === Array.prototype && value.length <= maxArrayLength))) return -1;
  --room;
  if (prototype === Array.prototype) {  // V8 takes microseconds to list the keys of an array.
    for (const element of Object.values(value)) if ((room = roomAfter(element, room)) < 0) return -1;
    return room;
  }
  let fields = 0;
  for (const key in value) if (++fields > maxArrayLength || (room = roomAfter(value[key], room)) < 0) return -1;
  return room;
}

/** Returns true only for a value that is so small that every thread's stack is deep enough to read it. @param {unknown} value */
export const isSmall = (value) => roomAfter(value, maxObjects) >= 0;

/** Returns a copy of a message, and the moved objects within that copy. @template T @param {T} value @param {Transferable[]} transfer */
export function copyWithTransfer(value, transfer, prepared = prepareViews(value, transfer)) {
  const copy = structuredClone({value, buffers: [], ...prepared, transfer}, {transfer});
  restoreBuffers(copy.buffers);
  return copy;
}

/** Throws a DataCloneError if the value can't be copied. @template T @param {T} value @returns {T} */
export function copyOf(value) {
  if (isImmutable(value)) return value;
  const copy = copyTree(value, []);
  if (copy !== unsupported) return copy;
  const tree = packTree(value);
  return tree === null ? copyGraph(value) : unpackTree(tree);
}

/** Returns a copy that only a Channel gets, which may therefore stay packed. @param {unknown} value */
export const copyForChannel = (value) => (isSmall(value) ? copyOf(value) : packTree(value) ?? copyGraph(value));

/** @template T @param {T} value @returns {T} */
function copyGraph(value) {
  const prepared = prepareViews(value, []);
  return prepared === null ? structuredClone(value) : copyWithTransfer(value, [], prepared).value;
}
