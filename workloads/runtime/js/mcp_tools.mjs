// Makes the tools of a Model Context Protocol server available to a conversation. The caller connects with the protocol's own
// package and passes in the client, so this file doesn't depend on that package.
import {timerMax} from "./model_client.mjs";
import {nameOf} from "./model_forms.mjs";

/**
 * @typedef {import("./models.d.ts").Tool} Tool
 * @typedef {{type: string, text?: string, resource?: object}} Part
 * @typedef {{content?: Part[], structuredContent?: object, isError?: boolean}} Result
 */

/** Converts text, resources and links to text. Other parts, such as images, become the name of their type. @param {Result} result */
function textOf({content = [], structuredContent}) {
  if (content.length === 0 && structuredContent) return JSON.stringify(structuredContent);
  return content.map((part) => part.text ?? (part.resource ? JSON.stringify(part.resource) : part.type === "resource_link" ? JSON.stringify(part) : `(${part.type})`)).join("\n");
}

/** Returns the FNV-1a hash as eight hex digits. @param {string} text */
const hashOf = (text) => new TextEncoder().encode(text).reduce((hash, byte) => Math.imul(hash ^ byte, 0x01000193) >>> 0, 0x811c9dc5).toString(16).padStart(8, "0");

/**
 * Returns the name under which a tool is offered to models, such as files_read for files.read. If that name is ambiguous or too long, a hash of
 * the original name is appended, as in files_read_feef3122. A counter wouldn't do: saved steps contain these names, and a server may list its
 * tools in a different order next time.
 * llm/request_body.cpp does the same.
 * @param {string} name @param {string[]} all the names of all the server's tools
 */
function uniqueName(name, all) {
  const sanitized = nameOf(name);
  if (sanitized.length <= 64 && (sanitized === name || all.filter((other) => nameOf(other) === sanitized).length === 1)) return sanitized;
  return `${sanitized.slice(0, 55)}_${hashOf(name)}`;  // OpenAI's server allows at most 64 characters
}

/**
 * Returns the properties of a schema and of its branches, as pairs of name and schema.
 * @param {any} schema @param {any} root @param {number} depth is limited, because references may form a cycle @returns {[string, object][]}
 */
function branchProperties(schema, root, depth = 0) {
  if (!schema || depth > 8) return [];
  const [, section, name] = /^#\/(\$defs|definitions)\/(.*)/.exec(schema.$ref) ?? [];
  const branches = [root[section]?.[name], schema.allOf, schema.anyOf, schema.oneOf].flat();
  return [...Object.entries(schema.properties ?? {}), ...branches.flatMap((branch) => branchProperties(branch, root, depth + 1))];
}

/**
 * Model servers reject a whole request if one tool has allOf, anyOf or oneOf at the top of its schema. The branches become text, so that the
 * model still knows which arguments belong together. llm/mcp.cpp does the same.
 * @param {any} schema
 */
function withoutTopLevelBranches(schema) {
  const {allOf, anyOf, oneOf, ...flat} = schema;
  if (!allOf && !anyOf && !oneOf) return flat;
  /** The different schemas of each property, by their JSON. @type {Map<string, Map<string, object>>} */
  const found = new Map();
  for (const [name, property] of branchProperties(schema, schema)) found.set(name, (found.get(name) ?? new Map()).set(JSON.stringify(property), property));
  const properties = [...found].map(([name, choices]) => [name, choices.size === 1 ? [...choices.values()][0] : {anyOf: [...choices.values()]}]);
  const description = `${flat.description ?? ""} The arguments must also fit ${JSON.stringify({allOf, anyOf, oneOf})}`.trim();
  return {...flat, properties: Object.fromEntries(properties), description};
}

/** @param {import("./models.d.ts").McpClient} client @param {object} call @param {AbortSignal} [signal] @returns {Promise<Result>} */
function callTool(client, call, signal) {
  const options = signal ? {signal, timeout: timerMax} : {};  // the signal enforces `within`, so disable the client's one-minute timeout
  // Version 1 of the package takes an optional schema before the options.
  return client.callTool.length === 2 ? client.callTool(call, options) : client.callTool(call, undefined, options);
}

/** @param {import("./models.d.ts").McpClient} client @param {{signal?: AbortSignal}} options @returns {Promise<Record<string, Tool>>} */
export async function mcpTools(client, {signal} = {}) {
  if (typeof client?.listTools !== "function") throw new TypeError("client: want a Client of @modelcontextprotocol/sdk or @modelcontextprotocol/client that is connected");
  /** Keyed by name, because pages may overlap. @type {Map<string, Tool>} */
  const tools = new Map();
  /** @type {string | undefined} */
  let cursor;
  do {
    const page = await client.listTools({cursor}, {signal});
    for (const {name, description, inputSchema, annotations} of page.tools) {
      if (tools.has(name)) continue;
      tools.set(name, {
        about: description, schema: withoutTopLevelBranches({type: "object", properties: {}, ...inputSchema}),
        repeatable: Boolean(annotations?.readOnlyHint || annotations?.idempotentHint),
        async run(input, about) {
          const result = await callTool(client, {name, arguments: input}, about?.signal), text = textOf(result);
          if (result.isError) throw new Error(text);
          return text;
        },
      });
    }
    cursor = page.nextCursor;
  } while (cursor);
  const names = [...tools.keys()];
  return Object.fromEntries(names.map((name) => [uniqueName(name, names), /** @type {Tool} */ (tools.get(name))]));
}
