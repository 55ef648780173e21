// Carries errors between threads, and defines the errors that several threads raise. structuredClone() alone would drop an
// error's custom name and its fields, such as `code`, and Node can't clone a DOMException at all.
import {copyOf} from "./message_copy.mjs";

/**
 * @typedef {object} EncodedError
 * @property {string} type the built-in class
 * @property {string} name
 * @property {string} message
 * @property {string | undefined} stack
 * @property {[key: string, isEnumerable: boolean, field: EncodedField][]} fields
 * @typedef {{error: EncodedError} | {list: EncodedField[]} | {value: unknown}} EncodedField
 */

const builtInTypes = ["DOMException", "AggregateError", "EvalError", "RangeError", "ReferenceError", "SyntaxError", "TypeError", "URIError"];
const maxKeptFieldSize = 4096;
const standardKeys = ["name", "message", "stack"];

/** Returns the function's result, or `fallback` if it throws. @template T @param {() => T} work @param {T} fallback */
function attempt(work, fallback) {
  try {
    return work();
  } catch {
    return fallback;
  }
}

/** @param {any} thrown */
function messageOf(thrown) {
  if (typeof thrown?.message === "string") return thrown.message;
  return thrown?.constructor === Object ? JSON.stringify(thrown) : String(thrown);
}

/** @param {unknown} value @param {unknown[]} parents @returns {EncodedField} */
function encodeField(value, parents) {
  if (parents.includes(value)) return {value: undefined};  // An error may be its own cause.
  if (value instanceof Error) return {error: encodeError(value, parents)};
  if (Array.isArray(value) && value.some((item) => item instanceof Error)) return {list: value.map((item) => encodeField(item, [...parents, value]))};
  return {value: copyOf(value)};
}

/**
 * Describes anything that was thrown, and never throws itself. Fields that can't be copied, such as functions, are left out.
 * @param {any} thrown @param {unknown[]} parents @returns {EncodedError}
 */
export function encodeError(thrown, parents = []) {
  const keys = typeof thrown === "object" && thrown !== null && !Array.isArray(thrown) ? attempt(() => Object.getOwnPropertyNames(thrown), []) : [];
  // A class may define `code` as a getter.
  if (!keys.includes("code") && attempt(() => thrown.code !== undefined, false)) keys.push("code");
  /** @type {EncodedError["fields"]} */
  const fields = [];
  for (const key of keys.filter((name) => !standardKeys.includes(name))) {
    attempt(() => fields.push([key, Object.prototype.propertyIsEnumerable.call(thrown, key), encodeField(thrown[key], [...parents, thrown])]), 0);
  }
  /** @param {string} key */
  const text = (key) => attempt(() => (typeof thrown[key] === "string" ? thrown[key] : undefined), undefined);
  return {
    type: builtInTypes.find((type) => attempt(() => thrown instanceof Reflect.get(globalThis, type), false)) ?? "Error",
    name: text("name") ?? "Error", message: attempt(() => messageOf(thrown), "an object that can't be printed"), stack: text("stack"), fields,
  };
}

/** @param {EncodedField} field @returns {unknown} */
const decodeField = (field) => ("error" in field ? decodeError(field.error) : "list" in field ? field.list.map(decodeField) : field.value);

/** Returns an Error, even if the original was another kind of value. @param {EncodedError} encoded @returns {Error} */
export function decodeError({type, name, message, stack, fields}) {
  const error = type === "DOMException" ? new DOMException(message, name)
    : type === "AggregateError" ? new AggregateError([], message) : new (Reflect.get(globalThis, type))(message);
  /** @type {(key: string, value: unknown, enumerable: boolean) => void} */
  const define = (key, value, enumerable) => Object.defineProperty(error, key, {value, enumerable, writable: true, configurable: true});
  if (error.name !== name) define("name", name, false);
  if (stack !== undefined) define("stack", stack, false);
  for (const [key, isEnumerable, field] of fields) define(key, decodeField(field), isEnumerable);
  return error;
}

/** Returns an error without its large fields, to be kept for long. @param {EncodedError} encoded @returns {EncodedError} */
export function withoutLargeFields(encoded) {
  /** @type {(field: EncodedField) => boolean} */
  const fits = (field) => {
    let size = 0;
    // This stops at the limit, and at anything whose size it can't see, such as a Map or a buffer.
    const count = (/** @type {string} */ key, /** @type {any} */ value) => {
      const isOpaque = typeof value === "object" && value !== null && !Array.isArray(value) && value.constructor !== Object;
      if (isOpaque || (size += key.length + (typeof value === "string" ? value.length : 8)) > maxKeptFieldSize) throw new RangeError("too large");
      return typeof value === "bigint" ? 0 : value;
    };
    return attempt(() => Boolean(JSON.stringify(field, count)), false);
  };
  return {...encoded, fields: encoded.fields.filter(([, , field]) => fits(field))};
}

/** @param {string} name @param {string} message */
export const namedError = (name, message) => Object.assign(new Error(message), {name});
/** @param {unknown} agent */
export const unknownAgentError = (agent) => new RangeError(`agent: ${String(agent)}; want what spawn() returned, and no agent that was retired`);
export const closedError = () => new Error("these agents are closed");
/** @param {number} agent */
export const retiredError = (agent) => new Error(`agent ${agent} was retired`);
/** @param {Error} cause @param {{isCertain: boolean}} culprit */
export const killedWorkerError = (cause, {isCertain}) =>
  new Error(`the worker died of this message, ${isCertain ? "twice" : "probably, as it has died in each of many attempts"}: ${cause.message}`, {cause});
