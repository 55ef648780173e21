// Walks through the parts of a message that structuredClone() copies.

/** Returns whether an object is copied field by field, unlike a date or a port. @param {object} value */
const isRecord = (value) => Object.getPrototypeOf(value) === Object.prototype || Object.prototype.toString.call(value) === "[object Object]";

/** Calls a function for each element, key or field of an object. @param {any} value @param {(part: any) => void} visit */
export function forEachPart(value, visit) {
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; ++i) visit(value[i]);
  } else if (isRecord(value)) {
    for (const key in value) visit(value[key]);
  } else if (value instanceof Map) {
    for (const [key, item] of value) [key, item].forEach(visit);
  } else if (value instanceof Set) {
    for (const item of value) visit(item);
  }
}
