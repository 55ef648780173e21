import assert from "node:assert/strict";
import test from "node:test";
import {mcpTools} from "./mcp_tools.mjs";

test("the branches at the top of an MCP tool's schema are merged, because model servers reject them", async () => {
  const $defs = {b: {properties: {by: {const: 2}, id: {}}}}, anyOf = [{properties: {by: {const: 1}}}, {$ref: "#/$defs/b"}];
  const {find} = await mcpTools({listTools: async () => ({tools: [{name: "find", inputSchema: {$defs, anyOf}}]}), callTool: async () => ({})});
  assert.deepEqual(find.schema, {type: "object", $defs, properties: {by: {anyOf: [{const: 1}, {const: 2}]}, id: {}},
    description: `The arguments must also fit ${JSON.stringify({anyOf})}`});
});
