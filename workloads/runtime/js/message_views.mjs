// Makes up for two habits of structuredClone() and postMessage(): they copy the whole buffer behind a slice, and they turn Node's Buffer
// into a plain Uint8Array.
import {forEachPart} from "./message_parts.mjs";

// The quick search doesn't remember what it has seen, so these limits end it in a cycle, or if objects occur very often.
const maxQuickDepth = 100, maxQuickObjects = 1e6;
const maxElementBytes = 8;

/** @type {object | undefined} */
export const bufferPrototype = globalThis.Buffer?.prototype;

/** @param {ArrayBufferView} view */
const isBuffer = (view) => Object.getPrototypeOf(view) === bufferPrototype;
/** Shared memory isn't copied, and a view of a resizable buffer may be meant to grow with it. @param {any} buffer */
export const isFixedBuffer = (buffer) => buffer instanceof ArrayBuffer && !Reflect.get(buffer, "resizable");
/** @param {ArrayBufferView} view */
const isSlice = (view) => view.byteLength < view.buffer.byteLength && isFixedBuffer(view.buffer);

/** While this is false, no copy that this thread has made or received has a Buffer, so copies needn't be searched. */
export let hasRestoredBuffers = false;

/** Turns the copies of Buffers into Buffers again. @param {ArrayBufferView[]} views */
export function restoreBuffers(views) {
  if (bufferPrototype === undefined || views.length === 0) return;
  for (const view of views) Object.setPrototypeOf(view, bufferPrototype);
  hasRestoredBuffers = true;
}

let depth = 0, objectsLeft = 0;

/** Sets `objectsLeft` to 0 or less if the value may have a slice or a Buffer. @param {any} value */
function search(value) {
  if (typeof value !== "object" || value === null || --objectsLeft <= 0) return;
  if (ArrayBuffer.isView(value)) {
    if (isBuffer(value) || isSlice(value)) objectsLeft = 0;
    return;
  }
  // A call for each number or string would take most of the time, so the usual containers have loops of their own.
  if (++depth > maxQuickDepth) {
    objectsLeft = 0;
  } else if (Array.isArray(value)) {
    for (let i = 0; i < value.length; ++i) if (typeof value[i] === "object") search(value[i]);
  } else if (value.constructor === Object) {
    for (const key in value) if (typeof value[key] === "object") search(value[key]);
  } else {
    forEachPart(value, search);
  }
  --depth;
}

/** Returns false if a value certainly has neither a slice nor a Buffer. @param {unknown} value */
export function mayHaveViews(value) {
  if (typeof value !== "object") return false;
  depth = 0;
  objectsLeft = maxQuickObjects;
  search(value);
  return objectsLeft <= 0;
}

/** Returns each object of a value, with the objects that contain it. @param {object} value */
function parentsWithin(value) {
  /** @type {Map<any, object[]>} */
  const parents = new Map([[value, []]]);
  for (const object of parents.keys()) {
    forEachPart(object, (part) => {
      if (typeof part !== "object" || part === null) return;
      if (!parents.get(part)?.push(object)) parents.set(part, [object]);
    });
  }
  return parents;
}

/** Groups the views that overlap, because their copies have to share their memory, too. @param {ArrayBufferView[]} views */
function overlappingGroups(views) {
  /** @type {{buffer: ArrayBufferLike, start: number, end: number, views: ArrayBufferView[]}[]} */
  const groups = [];
  /** @type {Map<ArrayBufferLike, typeof groups[0]>} */
  const newest = new Map();
  for (const view of [...views].sort((a, b) => a.byteOffset - b.byteOffset)) {
    const {buffer, byteOffset: start, byteLength} = view;
    let group = newest.get(buffer);
    if (group === undefined || start >= group.end) groups.push(group = {buffer, start, end: start, views: []});
    newest.set(buffer, group);
    group.end = Math.max(group.end, start + byteLength);
    group.views.push(view);
  }
  return groups;
}

/** Returns a replacement with a buffer of its own size for each slice. @param {ArrayBufferView[]} views */
function compactSlices(views) {
  /** @type {Map<any, any>} */
  const replacements = new Map();
  for (const {buffer, start, end, views: members} of overlappingGroups(views)) {
    if (end - start === buffer.byteLength) continue;
    const padding = members.length > 1 ? start % maxElementBytes : 0, bytes = new Uint8Array(padding + end - start);
    bytes.set(new Uint8Array(buffer, start, end - start), padding);
    for (const view of /** @type {any[]} */ (members)) {
      const Type = Reflect.get(globalThis, view[Symbol.toStringTag]);
      replacements.set(view, new Type(bytes.buffer, padding + view.byteOffset - start, view.length ?? view.byteLength));
    }
  }
  return replacements;
}

/** Adds copies of the objects that lead to a replaced one, so that the sender's objects stay as they are. @param {Map<any, any>} replacements @param {Map<any, any[]>} parents */
function replaceAncestors(replacements, parents) {
  for (const object of replacements.keys()) {
    for (const parent of parents.get(object) ?? []) {
      if (replacements.has(parent)) continue;
      if (parent instanceof Map) replacements.set(parent, new Map());
      else if (parent instanceof Set) replacements.set(parent, new Set());
      else replacements.set(parent, Array.isArray(parent) ? new Array(parent.length) : Object.create(null));
    }
  }
  const replaced = (/** @type {unknown} */ part) => replacements.get(part) ?? part;
  for (const [object, copy] of replacements) {
    if (object instanceof Map) for (const [key, item] of object) copy.set(replaced(key), replaced(item));
    else if (object instanceof Set) for (const item of object) copy.add(replaced(item));
    else if (!ArrayBuffer.isView(object)) for (const key of Object.keys(object)) copy[key] = replaced(object[key]);
  }
}

/**
 * Returns the value to copy instead of this one, and its views that are Buffers. Returns null if the value can be copied as it is.
 * @template T @param {T} value @param {readonly unknown[]} transfer @returns {{value: T, buffers: ArrayBufferView[]} | null}
 */
export function prepareViews(value, transfer) {
  if (!mayHaveViews(value)) return null;
  const parents = parentsWithin(/** @type {object} */ (value)), views = [...parents.keys()].filter(ArrayBuffer.isView), moved = new Set(transfer);
  // A buffer that's moved, or that's a part of the message itself, stays whole.
  const replacements = compactSlices(views.filter(({buffer}) => isFixedBuffer(buffer) && !moved.has(buffer) && !parents.has(buffer)));
  replaceAncestors(replacements, parents);
  return {value: replacements.get(value) ?? value, buffers: views.filter(isBuffer).map((view) => replacements.get(view) ?? view)};
}
