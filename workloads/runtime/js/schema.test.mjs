// Tests that a tool only runs if its arguments satisfy its entire schema.
import assert from "node:assert/strict";
import {test} from "node:test";

import {createConversation} from "./node_models.mjs";

// Returns the result that the model gets for calling a tool whose only argument has this schema.
async function resultOf(value, json) {
  const schema = Object.freeze({type: "object", properties: {value}, required: ["value"], $defs: {whole: {type: "integer"}}});
  const model = {ask: async ({said}) => ({text: "", calls: said.length === 1 ? [{id: "a", name: "refund", input: `{"value": ${json}}`}] : [], tokens: 1})};
  const conversation = await createConversation({model, tools: {refund: {schema, run: () => "carried out"}}});
  await conversation.ask("?");
  return conversation.said[2].text;
}

for (const [schema, valid, invalid] of [
  [{type: "integer"}, 5, "5"],
  [{enum: [[1], "large"]}, [1], "huge"],
  [{maximum: 100}, 100, 1000000],
  [{minimum: 1}, 1, -5],
  [{exclusiveMinimum: 0}, 0.5, 0],
  [{minimum: 0, exclusiveMinimum: true}, 0.5, 0],
  [{maximum: 5, exclusiveMaximum: false}, 5, 6],
  [{multipleOf: 0.01}, 0.07, 0.075],
  [{const: "EUR"}, "EUR", "USD"],
  [{pattern: "^[a-z]+$"}, "ab", "A/B"],
  [{format: "date"}, "2024-02-29", "tomorrow"],
  [{maxLength: 2}, "🌞🌞", "long"],
  [{maxItems: 1}, [1], [1, 2]],
  [{uniqueItems: true}, [1, 2], [1, 1]],
  [{items: [{type: "string"}]}, ["a", 1], [1]],
  [{items: [{type: "string"}], additionalItems: false}, ["a"], ["a", 1]],
  [{$schema: "http://json-schema.org/draft-06/schema#", type: "integer"}, 5, "5"],
  [{prefixItems: [{type: "string"}], items: false}, ["a"], ["a", 1]],
  [{required: ["toString"]}, {toString: 1}, {}],
  [{anyOf: [{type: "number"}, {type: "null"}]}, null, "text"],
  [{oneOf: [{type: "number"}, {type: "integer"}]}, 1.5, 1],
  [{not: {const: 0}}, 1, 0],
  [{if: {type: "string"}, then: {minLength: 1}}, 0, ""],
  [{$ref: "#/$defs/whole", maximum: 3}, 3, "text"],
  [{$ref: "#/$defs/whole", maximum: 3}, 3, 4],
]) {
  test(`${JSON.stringify(schema)} refuses ${JSON.stringify(invalid)}`, async () => {
    assert.equal(await resultOf(schema, JSON.stringify(valid)), "carried out");
    assert.match(await resultOf(schema, JSON.stringify(invalid)), /^Error: the arguments don't fit the schema: .*value/);
  });
}

test("a number that JavaScript reads as Infinity is refused", async () => {
  assert.equal(await resultOf({type: "integer"}, "1e999"), "Error: value: the number is too large");
});

test("a tool whose schema can't be checked isn't run", async () => {
  for (const schema of [{$ref: "#/$defs/missing"}, {$dynamicRef: "#node"}, {pattern: "("}]) {
    assert.match(await resultOf(schema, '"text"'), /^Error: the call wasn't carried out, because the tool's schema can't be checked: .+$/);
  }
});
