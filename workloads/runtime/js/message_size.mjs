// Estimates the memory that a message takes on its receiver. The estimate is rather too low, because a message whose estimate exceeds
// `memoryLimit` is refused.
import {forEachPart} from "./message_parts.mjs";

const objectBytes = 24, fieldBytes = 8;
const maxSmallBytes = 1000, maxSmallDepth = 4;

/** V8 takes two bytes for each character, unless all are Latin-1. @param {unknown} value */
const textBytes = (value) => (typeof value === "string" ? value.length * (/[\u0100-\uffff]/.test(value) ? 2 : 1) : 0);

/**
 * Sizes a small tree of plain objects without a record of the objects that it has seen. Returns Infinity for any other value.
 * @param {any} value @returns {number}
 */
function smallTreeBytes(value, depth = 0) {
  if (value.constructor !== Object || depth > maxSmallDepth) return Infinity;
  let bytes = objectBytes;
  for (const key in value) {
    const field = value[key];
    bytes += fieldBytes + (typeof field === "string" ? field.length : typeof field === "object" && field !== null ? smallTreeBytes(field, depth + 1) : 0);
    if (bytes > maxSmallBytes) return Infinity;
  }
  return bytes;
}

/** @param {unknown} value @param {Transferable[]} [transfer] the buffers that move as a whole */
export function estimateBytes(value, transfer) {
  if (typeof value !== "object" || value === null) return textBytes(value);
  const bytes = transfer === undefined ? smallTreeBytes(value) : Infinity;
  return bytes === Infinity ? graphBytes(value, transfer ?? []) : bytes;
}

/** @param {object} value @param {Transferable[]} transfer */
function graphBytes(value, transfer) {
  /** @type {Set<any>} */
  const objects = new Set([value, ...transfer]);
  /** The bytes that the message uses of each buffer. @type {Map<ArrayBufferLike, number>} */
  const buffers = new Map();
  let bytes = 0;
  const visit = (/** @type {unknown} */ part) => {
    bytes += fieldBytes + textBytes(part);
    if (typeof part === "object" && part !== null) objects.add(part);
  };
  for (const object of objects) {
    bytes += objectBytes;
    const buffer = ArrayBuffer.isView(object) ? object.buffer : object;
    if (buffer instanceof ArrayBuffer) buffers.set(buffer, Math.min(buffer.byteLength, (buffers.get(buffer) ?? 0) + object.byteLength));
    else if (object instanceof Error) [object.message, object.stack, object.cause].forEach(visit);
    else forEachPart(object, visit);
  }
  for (const used of buffers.values()) bytes += used;
  return bytes;
}
