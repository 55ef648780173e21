// The wire formats of model servers: how to write a request, and how to parse the response. There are three: OpenAI's Chat Completions (also
// served by vLLM, llama.cpp and Ollama), OpenAI's Responses, and Anthropic's Messages.
//
// Internally, a message is always {role, text, calls, call, failed, thoughts}. `thoughts` keeps the rest of an answer, such as its reasoning,
// so that it can be sent back unchanged. For Chat Completions, it holds the message's extra fields, with each call's extra fields under
// `tool_calls`. For the other formats, it's {form, parts}. llm/request_body.cpp and llm/response_parser.cpp are the C++ equivalents.

/**
 * @typedef {import("./models.d.ts").Said} Said
 * @typedef {import("./models.d.ts").Call} Call
 * @typedef {NonNullable<Parameters<import("./models.d.ts").Model["ask"]>[0]["tools"]>} Tools
 * @typedef {Record<string, any>} Json an object whose fields depend on the server
 * @typedef {{text: string, calls: (Call & {index?: number, extras?: Json})[], input: number, output: number, refusal: string, whole: boolean, cut: boolean,
 *   full?: boolean, nameless?: boolean, ended?: boolean, broken?: string, error?: Json, paused?: boolean, container?: string, parts: Json[],
 *   extras: Json}} Answer a response, as far as it has been received
 * @typedef {{path: string, headers: (key: string) => Record<string, string>, read: (event: Json, answer: Answer, isEvent: boolean) => void,
 *   body: (said: Said[], tools: Tools, tokens: number, settings: Json) => Json, thoughts: (answer: Answer) => unknown}} Form
 */

/** Parses JSON, or returns null if the text is invalid. @param {string} text */
export const parsed = (text) => { try { return JSON.parse(text); } catch { return null; } };
/** @param {unknown} value @returns {value is Json} */
const isObject = (value) => value !== null && typeof value === "object" && !Array.isArray(value);
/** A model may pass a non-object as a tool's arguments. If that's sent back, vLLM and llama.cpp reject the conversation. @param {Call} call */
const argumentsOf = ({input}) => (isObject(parsed(input)) ? input : "{}");
/** Replaces the characters that servers reject in names and ids. @param {string} name */
export const nameOf = (name) => name.replace(/[^\w-]/gu, "_");
/** Sanitises the name of a tool that the model invented, which may also be too long for the server. @param {Call} call @param {Tools} tools */
const toolName = ({name}, tools) => (tools.some((tool) => tool.name === name) ? name : nameOf(name).slice(0, 64));
/** @param {string} key */
const bearer = (key) => ({...(key && {Authorization: `Bearer ${key}`})});
/** Each server has its own names for stop reasons. These mean that the model finished normally. */
const finishReasons = new Set(["stop", "end_turn", "stop_sequence", "eos", "eos_token"]);
/** These mean that the answer was cut off because the context is full. */
const contextReasons = new Set(["model_length", "model_context_window_exceeded"]);
/** These mean that the answer was cut off at a limit. */
const truncationReasons = new Set(["length", "max_tokens", ...contextReasons]);
/** These mean that the server failed in the middle of the answer. */
const failureReasons = new Set(["error", "abort", "aborted", "insufficient_system_resource"]);
const contentFilterRefusal = "a content filter has stopped its answer";

/** Extracts the text. Some models answer with a list of parts, some of which are reasoning. @param {string | Json[] | null} [content] */
const textIn = (content) => (Array.isArray(content) ? content.map(({text}) => (typeof text === "string" ? text : "")).join("") : content ?? "");

/** Returns the text in Anthropic's content blocks, or in the output items of Responses. @param {Json[]} parts @returns {string} */
const textOfParts = (parts) => parts.map(({type, text, content}) => (type === "message" ? textOfParts(content ?? []) : type === "text" || type === "output_text" ? text : "")).join("");

/**
 * Returns copies of an answer's original parts. Returns null if they are in another format, or if the program has since edited the answer.
 * @param {Said} said @param {string} form @param {string} callType @returns {Json[] | null}
 */
function originalParts({text, calls = [], thoughts}, form, callType) {
  if (!isObject(thoughts) || thoughts.form !== form) return null;
  const parts = /** @type {Json[]} */ (thoughts.parts);
  return textOfParts(parts) === text && parts.filter(({type}) => type === callType).length === calls.length ? parts.map((part) => ({...part})) : null;
}

// Makes tool call ids unique, as some servers require. A conversation that began on another server may contain duplicates.
class CallIds {
  /** @type {Set<string>} */
  #usedIds = new Set();
  /** @type {Map<string | undefined, string>} */
  #latestIds = new Map();

  /** @param {Call} call */
  ofCall({id}) {
    let unique = nameOf(id);
    for (let i = this.#usedIds.size; this.#usedIds.has(unique); ++i) unique = `${nameOf(id)}_${i}`;
    this.#usedIds.add(unique);
    this.#latestIds.set(id, unique);
    return unique;
  }
  /** Returns the new id of the last call that had the result's id. @param {Said} result */
  ofResult({call}) { return this.#latestIds.get(call); }
}

/**
 * Returns whether a chunk starts a new call, even though it has the same index as the previous call. Ollama gives each call an id.
 * Gemini doesn't, but sends each call in one chunk. @param {Call} piece @param {Call} known
 */
function startsNewCall(piece, known) {
  if (piece.id && known.id) return piece.id !== known.id;
  if (!piece.name || !known.name) return false;
  return piece.name !== known.name || (piece.input !== "" && isObject(parsed(known.input)));
}

/**
 * Appends an entry to a list, or merges it into the last entry.
 * OpenRouter streams one block of reasoning as consecutive entries of the same type, and checks the joined block against its signature.
 * Their indexes don't identify the block. @param {Json[]} list @param {Json} entry
 */
function appendEntry(list, entry) {
  const last = list.at(-1), field = entry?.type === "reasoning.text" ? "text" : entry?.type === "reasoning.summary" ? "summary" : "";
  if (!field || !last || last.type !== entry.type || (last.signature && entry[field])) {
    list.push(entry);
    return;
  }
  for (const [name, value] of Object.entries(entry)) {
    if (name === field && typeof value === "string") last[name] = (last[name] ?? "") + value;
    else if (value !== null && value !== "") last[name] = value;
  }
}

/**
 * Merges the fields of a message or call into `kept`, except for the `known` ones. Reasoning is streamed in pieces, so it's concatenated. Other
 * strings may be repeated in every event, so they're overwritten.
 * @param {Json} kept @param {Json} source @param {string[]} known @param {boolean} isPiece
 */
function mergeExtraFields(kept, source, known, isPiece) {
  for (const [name, value] of Object.entries(source)) {
    if (known.includes(name) || name in Object.prototype || value === null || (typeof value === "object" && Object.keys(value).length === 0)) continue;
    if (isPiece && typeof value === "string" && /^reasoning|^thinking$/.test(name)) kept[name] = (kept[name] ?? "") + value;
    else if (isPiece && Array.isArray(value)) value.forEach((entry) => appendEntry(kept[name] ??= [], entry));
    else if (isObject(value) && isObject(kept[name])) mergeExtraFields(kept[name], value, [], isPiece);
    else kept[name] = value;
  }
}

/** @param {Said} said @param {Tools} tools */
function chatMessage({role, text, calls = [], call, thoughts}, tools) {
  /** Older versions saved only the text of the reasoning. @type {Json} */
  const kept = typeof thoughts === "string" && calls.length > 0 ? {reasoning_content: thoughts} : isObject(thoughts) && !thoughts.parts ? thoughts : {};
  const {tool_calls: extras = [], ...others} = kept;
  const sent = calls.map((one, i) => ({...extras[i], id: one.id, type: "function", function: {name: toolName(one, tools), arguments: argumentsOf(one)}}));
  return {...others, role, content: text || (calls.length > 0 ? null : ""), ...(calls.length > 0 && {tool_calls: sent}), ...(role === "tool" && {tool_call_id: call})};
}

/** @type {Form} */
const openai = {
  path: "/chat/completions",
  headers: bearer,
  body: (said, tools, tokens) => ({
    messages: said.map((message) => chatMessage(message, tools)),
    tools: tools.map(({name, about, schema}) => ({type: "function", function: {name, description: about, parameters: schema}})),
    max_tokens: tokens,
    stream_options: {include_usage: true},  // otherwise no token counts are sent
  }),
  read(event, answer, isEvent) {
    const choice = event.choices?.[0];
    if (event.usage) [answer.input, answer.output] = [event.usage.prompt_tokens ?? 0, event.usage.completion_tokens ?? 0];
    if (!choice) return;
    // `message` holds a complete answer. It's ignored in streamed chunks, where Perplexity's server uses it for the text so far.
    const message = isEvent && choice.delta ? null : choice.message, part = message ?? choice.delta ?? {};
    answer.text += textIn(part.content);
    answer.refusal += part.refusal ?? "";
    mergeExtraFields(answer.extras, part, ["role", "content", "refusal", "tool_calls", "function_call"], !message);
    /** The older API has a single function_call. @type {Json[]} */
    const calls = part.function_call && !part.tool_calls?.length ? [{function: part.function_call}] : part.tool_calls ?? [];
    for (const [position, piece] of calls.entries()) {
      const {index = position, id = "", function: {name = "", arguments: rawArguments = ""} = {}} = piece;
      const input = typeof rawArguments === "string" ? rawArguments : rawArguments ? JSON.stringify(rawArguments) : "";
      let call = [...answer.calls].reverse().find((one) => one.index === index);
      if (!call || startsNewCall({id, name, input}, call)) answer.calls.push(call = {index, id: "", name: "", input: ""});
      call.id ||= id;
      call.name ||= name;
      call.input += input;
      mergeExtraFields(call.extras ??= {}, piece, ["index", "id", "type", "function"], !message);
    }
    const reason = choice.finish_reason === "null" ? "" : choice.finish_reason ?? "";  // some servers send "null" while streaming
    answer.whole ||= Boolean(message || reason);
    answer.ended ||= Boolean(message ?? choice.delta) && finishReasons.has(reason);
    answer.cut ||= truncationReasons.has(reason);
    answer.full ||= contextReasons.has(reason);
    if (failureReasons.has(reason)) answer.broken = reason;
    if (reason === "content_filter") answer.refusal ||= contentFilterRefusal;
    if (reason === "tool_calls" || reason === "function_call") answer.nameless = answer.calls.length === 0;
  },
  thoughts({extras, calls}) {
    const callExtras = calls.map((call) => (Object.keys(call.extras ?? {}).length > 0 ? call.extras : null));
    const all = {...extras, ...(callExtras.some(Boolean) && {tool_calls: callExtras})};
    return Object.keys(all).length > 0 ? all : undefined;
  },
};

/** Parses the `input` of Anthropic's blocks, which is streamed as JSON text. @param {Json[]} blocks */
const withParsedInputs = (blocks) => blocks.map((block) => (typeof block.input === "string" ? {...block, input: parsed(block.input) ?? {}} : block));
/** Anthropic's server rejects blank text, even its own. @param {Json[]} blocks */
const withoutBlankText = (blocks) => blocks.filter(({type, text}) => type !== "text" || text.trim());
/** @param {Json} body @param {Json} settings @param {string} [id] */
function setContainer(body, settings, id) {
  if (id) body.container = isObject(settings.container) ? {...settings.container, id} : id;
}

/** Changes a request so that Anthropic's server continues an answer that it has paused. @param {Json} body @param {Pick<Answer, "parts" | "container">} begun */
export function continueAfterPause(body, {parts, container}) {
  const content = withoutBlankText(withParsedInputs(parts));
  if (content.length > 0) body.messages.push({role: "assistant", content});
  setContainer(body, body, container);
}

/** @param {Said} said @param {Tools} tools @param {CallIds} ids @returns {Json[]} */
function anthropicBlocks(said, tools, ids) {
  const {role, text, calls = [], failed, thoughts} = said;
  if (role === "tool") return [{type: "tool_result", tool_use_id: ids.ofResult(said), content: text, ...(failed && {is_error: true})}];
  const thinking = Array.isArray(thoughts) ? thoughts : [];  // older versions saved only the thinking blocks
  const blocks = originalParts(said, "anthropic", "tool_use") ?? [...thinking, {type: "text", text}, ...calls.map(() => ({type: "tool_use"}))];
  blocks.filter(({type}) => type === "tool_use").forEach((block, i) => {
    Object.assign(block, {id: ids.ofCall(calls[i]), name: toolName(calls[i], tools), input: JSON.parse(argumentsOf(calls[i]))});
  });
  return withoutBlankText(blocks);
}

/** @type {Form} */
const anthropic = {
  path: "/messages",
  headers: (key) => ({"anthropic-version": "2023-06-01", ...(key && {"x-api-key": key})}),
  // In this API, tool results are part of a user message, together with whatever follows them.
  body(said, tools, tokens, settings) {
    /** @type {{role: string, content: Json[]}[]} */
    const messages = [];
    const ids = new CallIds();
    let container;
    for (const one of said.filter(({role}) => role !== "system")) {
      // Code in the server's container may be waiting for the results of the last calls.
      if (one.role !== "tool") container = one.calls?.length && isObject(one.thoughts) ? one.thoughts.container : undefined;
      const content = anthropicBlocks(one, tools, ids), role = one.role === "assistant" ? one.role : "user", last = messages.at(-1);
      if (last?.role === role) last.content.push(...content);
      else if (content.length > 0) messages.push({role, content});
    }
    const system = said.filter((one) => one.role === "system").map((one) => one.text).join("\n\n");
    const toolSpecs = tools.map(({name, about, schema}) => ({name, description: about, input_schema: schema}));
    const body = {messages, ...(system && {system}), tools: toolSpecs, max_tokens: tokens};
    setContainer(body, settings, container);
    return body;
  },
  read(event, answer) {
    /** @param {Json} block */
    const add = (block) => {
      answer.parts.push({...block});
      if (block.type === "text") answer.text += block.text;
      if (block.type === "tool_use") answer.calls.push({id: block.id, name: block.name, input: Object.keys(block.input ?? {}).length > 0 ? JSON.stringify(block.input) : ""});
    };
    if (event.type === "message") event.content.forEach(add);
    if (event.type === "content_block_start") add(event.content_block);
    if (event.type === "content_block_delta") {
      const part = answer.parts.at(-1) ?? {}, {text = "", partial_json: json = "", citation} = event.delta;
      answer.text += text;
      if (part.type === "tool_use") /** @type {Call} */ (answer.calls.at(-1)).input += json;
      for (const [key, piece] of Object.entries(event.delta)) {
        const name = key === "partial_json" ? "input" : key;
        if (name !== "type" && piece && typeof piece === "string") part[name] = (typeof part[name] === "string" ? part[name] : "") + piece;
      }
      if (citation) part.citations = [...part.citations ?? [], citation];
    }
    const {input_tokens: input = 0, cache_read_input_tokens: cacheRead = 0, cache_creation_input_tokens: cacheWritten = 0, output_tokens: output = 0}
      = event.usage ?? event.message?.usage ?? {};
    answer.input = Math.max(answer.input, input + cacheRead + cacheWritten);
    answer.output = Math.max(answer.output, output);
    const {stop_reason: stop, stop_details: details, container} = (event.type === "message" ? event : event.delta) ?? {};
    if (container) answer.container = container.id;
    answer.paused ||= stop === "pause_turn";
    answer.whole ||= event.type === "message_stop" || event.type === "message";
    answer.ended ||= finishReasons.has(stop);
    answer.cut ||= truncationReasons.has(stop);
    answer.full ||= contextReasons.has(stop);
    if (stop === "refusal") answer.refusal = (details?.explanation || "it gives no reason") + (details?.category ? ` (${details.category})` : "");
  },
  thoughts({parts, container}) {
    const isPlainText = parts.length === 1 && parts[0].type === "text" && Object.keys(parts[0]).length === 2;
    return parts.length === 0 || isPlainText ? undefined : {form: "anthropic", parts: withParsedInputs(parts), ...(container && {container})};
  },
};

/** @param {Said} said @param {Tools} tools @param {CallIds} ids @returns {Json[]} */
function responsesItems(said, tools, ids) {
  const {role, text, calls = []} = said;
  if (role === "tool") return [{type: "function_call_output", call_id: ids.ofResult(said), output: text}];
  const message = text || calls.length === 0 ? [{type: "message", role, content: text}] : [];
  const items = originalParts(said, "responses", "function_call") ?? [...message, ...calls.map(() => ({type: "function_call"}))];
  items.filter(({type}) => type === "function_call").forEach((item, i) => {
    Object.assign(item, {call_id: ids.ofCall(calls[i]), name: toolName(calls[i], tools), arguments: argumentsOf(calls[i])});
  });
  return items;
}

/** @type {Form} */
const responses = {
  path: "/responses",
  headers: bearer,
  // In this API, calls and their results are items next to the messages.
  body(said, tools, tokens, {store = false, include = ["reasoning.encrypted_content"]}) {
    const ids = new CallIds();
    // Strict mode, which is the default here, would make the model fill in optional arguments.
    const toolSpecs = tools.map(({name, about, schema}) => ({type: "function", name, description: about, parameters: schema, strict: false}));
    // The server doesn't store the conversation, so we ask for the encrypted reasoning, and send it back with each request.
    return {input: said.flatMap((one) => responsesItems(one, tools, ids)), tools: toolSpecs, max_output_tokens: tokens, store, include};
  },
  read(event, answer) {
    /** @param {Json} item */
    const add = (item) => {
      answer.parts.push(item);
      if (item.type === "function_call") answer.calls.push({id: item.call_id, name: item.name, input: item.arguments ?? ""});
      if (item.type === "message") answer.refusal += (item.content ?? []).map((/** @type {Json} */ {refusal}) => refusal ?? "").join("");
    };
    if (event.type === "response.output_text.delta") answer.text += event.delta;
    if (event.type === "response.output_item.done") add(event.item);
    const isWhole = event.object === "response", state = isWhole ? event.status : /^response\.(completed|incomplete|failed)$/.exec(event.type)?.[1];
    if (!state) return;
    const {output, usage, incomplete_details: details, error} = isWhole ? event : event.response;
    answer.whole = true;
    if (output?.length > 0) {  // some servers leave it empty, because they have streamed the items
      Object.assign(answer, {parts: [], calls: [], refusal: ""});
      output.forEach(add);
    }
    const text = textOfParts(answer.parts);
    if (text.startsWith(answer.text)) answer.text = text;
    [answer.input, answer.output] = [usage?.input_tokens ?? 0, usage?.output_tokens ?? 0];
    answer.ended = state === "completed";
    if (details?.reason === "content_filter") answer.refusal ||= contentFilterRefusal;
    else answer.cut = state === "incomplete";
    if (answer.ended || state === "incomplete") return;
    const isTransient = [undefined, "server_error", "rate_limit_exceeded"].includes(error?.code);
    answer.error = {message: error?.message ?? `status ${state}`, type: error?.code, code: isTransient ? 0 : 400};
  },
  thoughts: ({parts}) => (parts.length > 0 ? {form: "responses", parts} : undefined),
};

export const forms = {openai, anthropic, responses};
