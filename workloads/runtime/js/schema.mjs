// Checks the arguments of a tool against its JSON schema. The validator interprets the schema instead of compiling it, so it also works in
// pages whose content security policy forbids eval. packaging/npm.mjs copies it into the package.
import {validate} from "@cfworker/json-schema";

/**
 * A reviver for JSON.parse(). Tools mix the drafts of JSON Schema, and the validator only follows one, so this rewrites older keywords.
 * @param {string} name @param {any} part
 */
function inCurrentDraft(name, part) {
  if (name === "$schema" && typeof part === "string") return undefined;
  if (part === null || typeof part !== "object") return part;
  // In draft 4 and OpenAPI 3.0, these two keywords are flags that modify `minimum` and `maximum`.
  for (const [exclusive, limit] of [["exclusiveMinimum", "minimum"], ["exclusiveMaximum", "maximum"]]) {
    if (typeof part[exclusive] === "boolean") part[exclusive] = part[exclusive] ? part[limit] : undefined;
  }
  if (Array.isArray(part.items) && "additionalItems" in part) return {...part, prefixItems: part.items, items: part.additionalItems};
  return part;
}

/** @param {object} given @param {unknown} value */
function violationsOf(given, value) {
  try {
    return validate(value, JSON.parse(JSON.stringify(given), inCurrentDraft)).errors;
  } catch (problem) {
    throw new TypeError(`the call wasn't carried out, because the tool's schema can't be checked: ${/** @type {Error} */ (problem).message.split("\n")[0]}`, {cause: problem});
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
