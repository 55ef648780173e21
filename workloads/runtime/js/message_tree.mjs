// Packs a tree of plain objects and arrays for another thread. postMessage() writes and looks up each key of each object again, so two
// flat lists arrive more quickly. Anything but such a tree is left to structuredClone(), with the same result.

/** @typedef {{name: string, keys: string[], template: object}} Shape the keys of an object, which are its name in JSON */

// Each value begins with one of these numbers, or with the position of its shape's name among the leaves.
const Tag = {number: -1, leaf: -2, array: -3};
// Objects with more keys or in more shapes are dictionaries, whose keys don't repeat.
const maxDepth = 32, maxKeys = 64, maxShapes = 256, maxNameLength = 2000;
const initialLength = 1024, maxKeptLength = 1 << 16;
// A typed array takes microseconds to make and to post, however short it is.
const minTypedLength = 512;

/** @type {Map<string, Shape>} */
const knownShapes = new Map();

/** @param {string} name */
function shapeNamed(name) {
  let shape = knownShapes.get(name);
  if (shape !== undefined) return shape;
  if (knownShapes.size === maxShapes) knownShapes.clear();
  // V8 keeps a copy of the template fast, but would make a dictionary of an object that gets many keys one by one.
  const template = Object.fromEntries(JSON.parse(name).map((/** @type {string} */ key) => [key, null]));
  knownShapes.set(name, shape = {name, keys: Object.keys(template), template});
  return shape;
}

/** A copy that nobody can change. Only its two lists survive postMessage(). */
export class PackedTree {
  /** @param {ArrayLike<number>} numbers @param {unknown[]} leaves */
  constructor(numbers, leaves) {
    this.numbers = numbers;
    this.leaves = leaves;
  }
}

let spareNumbers = new Float64Array(initialLength);
const noNumbers = new Float64Array(0);
/** The latest shape at each depth, which the next object there probably has, too. */
const latestShapes = Array.from({length: maxDepth}, () => shapeNamed("[]"));

class Packer {
  /** @type {unknown[]} */
  leaves = [];
  length = 0;
  /** structuredClone() has to preserve an object that occurs twice. @type {Set<object>} */
  #seen = new Set();
  /** @type {Map<Shape, number>} */
  #positions = new Map();

  /** @param {Float64Array<ArrayBuffer>} numbers */
  constructor(numbers) { this.numbers = numbers; }

  /** Returns false if the value isn't a plain tree. @param {any} value @param {number} depth @returns {boolean} */
  add(value, depth) {
    if (this.length + 2 > this.numbers.length) this.#grow();
    if (typeof value === "number") {
      this.numbers[this.length++] = Tag.number;
      this.numbers[this.length++] = value;
      return true;
    }
    if (typeof value !== "object" || value === null) {
      this.numbers[this.length++] = Tag.leaf;
      this.leaves.push(value);
      return typeof value !== "function" && typeof value !== "symbol";
    }
    const prototype = Object.getPrototypeOf(value), count = this.#seen.size;
    if (depth === maxDepth || this.#seen.add(value).size === count) return false;
    if (prototype === Object.prototype) return this.#addObject(value, depth);
    return prototype === Array.prototype && Array.isArray(value) && this.#addArray(value, depth);
  }

  /** @param {any} object @param {number} depth */
  #addObject(object, depth) {
    let shape = latestShapes[depth], count = 0, isSame = true;
    for (const key in object) if (!(isSame = key === shape.keys[count++])) break;
    if (!isSame || count !== shape.keys.length) {
      const keys = Object.keys(object), name = keys.length > maxKeys || keys.includes("__proto__") ? "" : JSON.stringify(keys);
      if (name === "" || name.length > maxNameLength || this.#positions.size === maxShapes) return false;
      shape = latestShapes[depth] = shapeNamed(name);
    }
    let position = this.#positions.get(shape);
    if (position === undefined) this.#positions.set(shape, position = this.leaves.push(shape.name) - 1);
    this.numbers[this.length++] = position;
    // A getter could remove a later key, and the prototype could add one.
    count = 0;
    for (const key in object) if (key !== shape.keys[count++] || !this.add(object[key], depth + 1)) return false;
    return count === shape.keys.length;
  }

  /** An array may have holes, or properties besides its elements. @param {unknown[]} array @param {number} depth */
  #addArray(array, depth) {
    const {length} = array;
    if (Object.values(array).length !== length) return false;
    this.numbers[this.length++] = Tag.array;
    this.numbers[this.length++] = length;
    for (let i = 0; i < length; ++i) {
      const element = array[i];
      if ((element === undefined && !(i in array)) || !this.add(element, depth + 1)) return false;
    }
    return true;
  }

  #grow() {
    const larger = new Float64Array(4 * this.numbers.length + initialLength);
    larger.set(this.numbers);
    this.numbers = larger;
  }
}

/** Returns null unless the value is a plain tree. @param {unknown} value */
export function packTree(value) {
  if (Object.keys(Object.prototype).length > 0) return null;  // A loop over an object would have those keys, too.
  const packer = new Packer(spareNumbers);
  spareNumbers = noNumbers;  // A getter may send a message of its own meanwhile.
  const isTree = packer.add(value, 0), {numbers, length, leaves} = packer;
  if (numbers.length <= maxKeptLength) spareNumbers = numbers;
  if (!isTree) return null;
  if (length >= minTypedLength) return new PackedTree(numbers.slice(0, length), leaves);
  const list = [];  // An array that's made with its length counts as sparse, and is posted with its indexes.
  for (let i = 0; i < length; ++i) list.push(numbers[i]);
  return new PackedTree(list, leaves);
}

class Unpacker {
  #at = 0;
  #leaf = 0;
  #numbers;
  #leaves;
  /** @type {Map<number, Shape>} */
  #shapes = new Map();

  /** @param {PackedTree} tree */
  constructor({numbers, leaves}) {
    this.#numbers = numbers;
    this.#leaves = leaves;
  }

  /** @returns {any} */
  next() {
    const tag = this.#numbers[this.#at++] | 0;
    if (tag === Tag.number) return this.#numbers[this.#at++];
    if (tag === Tag.leaf) return this.#leaves[this.#leaf++];
    if (tag === Tag.array) {
      const array = new Array(this.#numbers[this.#at++]);
      for (let i = 0; i < array.length; ++i) array[i] = this.next();
      return array;
    }
    if (tag === this.#leaf) this.#shapes.set(tag, shapeNamed(/** @type {string} */ (this.#leaves[this.#leaf++])));
    const {keys, template} = /** @type {Shape} */ (this.#shapes.get(tag)), object = /** @type {any} */ ({...template});
    for (let i = 0; i < keys.length; ++i) object[keys[i]] = this.next();
    return object;
  }
}

/** @param {PackedTree} tree */
export const unpackTree = (tree) => new Unpacker(tree).next();
