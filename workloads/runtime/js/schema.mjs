// Checks the arguments of a tool against its JSON schema. The validator interprets the schema instead of compiling it, so it also works in
// pages whose content security policy forbids eval. packaging/npm.mjs copies it into the package.
import {dereference, validate} from "@cfworker/json-schema";

/** @typedef {import("@cfworker/json-schema").Schema} Schema */

/**
 * Returns a schema and its subschemas in the form that the validator needs. Throws on a keyword that the validator would silently ignore.
 * @param {object} given
 */
function prepareSchema(given) {
  /** A copy, because the validator writes into it. @type {Schema} */
  const schema = JSON.parse(JSON.stringify(given));
  const parts = dereference(schema);
  for (const part of Object.values(parts)) {
    if (typeof part !== "object") continue;
    if (typeof part.$dynamicRef === "string") throw new Error("$dynamicRef isn't supported; use $ref");
    // In draft 4 and OpenAPI 3.0, these two keywords are flags that modify `minimum` and `maximum`.
    for (const [exclusive, limit] of [["exclusiveMinimum", "minimum"], ["exclusiveMaximum", "maximum"]]) {
      if (typeof part[exclusive] === "boolean") part[exclusive] = part[exclusive] ? part[limit] : undefined;
    }
  }
  return {schema, parts};
}

/** @param {object} given @param {unknown} value */
function violationsOf(given, value) {
  try {
    const {schema, parts} = prepareSchema(given);
    return validate(value, schema, "2020-12", parts).errors;
  } catch (problem) {
    throw new TypeError(`the call wasn't carried out, because the tool's schema can't be checked: ${/** @type {Error} */ (problem).message.split("\n")[0]}`);
  }
}

// These keywords only report that a nested part is invalid. Another violation has the details.
const summaryKeywords = new Set(["properties", "items", "prefixItems", "allOf", "$ref", "false"]);
const maxReasons = 5;

/**
 * Returns the arguments of a call. Throws if they aren't JSON, don't fit the schema, or can't be checked.
 * @param {object} schema @param {string} text
 */
export function parseArguments(schema, text) {
  const value = JSON.parse(text, (name, member) => {
    // JSON.parse() reads 1e999 as Infinity, which would pass for an integer.
    if (typeof member === "number" && !Number.isFinite(member)) throw new RangeError(`${name}: the number is too large`);
    return member;
  });
  const violations = violationsOf(schema, value);
  if (violations.length === 0) return value;
  const specific = violations.filter(({keyword}) => !summaryKeywords.has(keyword));
  const reasons = (specific.length > 0 ? specific : violations).slice(0, maxReasons)
    .map(({instanceLocation, error}) => (instanceLocation === "#" ? error : `${decodeURI(instanceLocation.slice(2))}: ${error}`));
  throw new TypeError(`the arguments don't fit the schema: ${reasons.join(" ")}`);
}
