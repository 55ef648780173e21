// An HTTP client for language models. It supports OpenAI's chat completions API, which vLLM, llama.cpp and Ollama also serve, and
// Anthropic's messages API. For both, a message is represented as {role, text, calls, call, failed}.
import {assertOneOf, assertOptions} from "./arrays.mjs";

/**
 * @typedef {import("./models.d.ts").Said} Said
 * @typedef {import("./models.d.ts").Call} Call
 * @typedef {import("./models.d.ts").ModelPlan} ModelPlan
 * @typedef {Parameters<import("./models.d.ts").Model["ask"]>[0]} Question
 * @typedef {NonNullable<Question["tools"]>} Tools
 * @typedef {{text: string, calls: (Call & {index?: number})[], tokens: number, refusal: string, whole: boolean, cut: boolean, nameless?: boolean,
 *   ended?: boolean, broken?: string, input?: number, output?: number, block?: string, paused?: boolean, container?: string, parts: AnthropicBlock[],
 *   thoughts?: Record<string, string> | AnthropicBlock[]}} Answer the part that has arrived so far
 * @typedef {Pick<Answer, "text" | "tokens" | "parts" | "thoughts" | "container">} Begun what Anthropic's server had sent when it paused
 * @typedef {{path: string, headers: (key: string) => Record<string, string>, read: (event: any, answer: Answer, isEvent: boolean) => void,
 *   body: (said: Said[], tools: Tools, tokens: number) => Record<string, unknown>}} Form
 *
 * @typedef {{index?: number, id?: string, function?: {name?: string, arguments?: string | object}}} OpenaiCall
 * @typedef {{content?: string | {text?: unknown}[] | null, reasoning?: string | null, reasoning_content?: string | null, refusal?: string | null,
 *   tool_calls?: OpenaiCall[], function_call?: OpenaiCall["function"]}} OpenaiPart
 * @typedef {{choices?: {message?: OpenaiPart, delta?: OpenaiPart, finish_reason?: string | null}[],
 *   usage?: {prompt_tokens?: number, completion_tokens?: number} | null}} OpenaiEvent
 *
 * @typedef {{type: "text", text: string} | {type: "tool_use", id: string, name: string, input?: object}
 *   | {type: "tool_result", tool_use_id?: string, content: string, is_error?: boolean}
 *   | {type: "thinking", thinking: string, signature?: string} | {type: "redacted_thinking", data: string}
 *   | {type: "server_tool_use", input?: object}} AnthropicBlock
 * @typedef {{input_tokens?: number, cache_read_input_tokens?: number, cache_creation_input_tokens?: number, output_tokens?: number}} AnthropicUsage
 * @typedef {{stop_reason?: string | null, container?: {id: string} | null}} AnthropicEnd
 * @typedef {AnthropicEnd & {type: string, content?: AnthropicBlock[], content_block?: AnthropicBlock, usage?: AnthropicUsage, message?: {usage?: AnthropicUsage},
 *   delta?: AnthropicEnd & {text?: string, partial_json?: string, thinking?: string, signature?: string, citation?: object}}} AnthropicEvent
 */

// Thrown when the model gives no answer. `status` is the HTTP status, or 0 if there was no response.
export class ModelError extends Error {
  /** @param {string} message @param {ErrorOptions} [options] */
  constructor(message, status = 0, options = undefined) {
    super(message, options);
    this.name = "ModelError";
    this.status = status;
  }
}

/** @param {number} status */
const isTransient = (status) => status === 0 || status === 408 || status === 425 || status === 429 || (status >= 500 && status !== 501);
/** @param {string} text */
const parsed = (text) => { try { return JSON.parse(text); } catch { return null; } };
/** A model may pass a non-object as a tool's arguments. If that's sent back, vLLM and llama.cpp reject the conversation. @param {string} text */
const isObject = (text) => { const value = parsed(text); return value !== null && typeof value === "object" && !Array.isArray(value); };
/** Servers refuse other characters in names and ids. @param {string} name */
export const nameOf = (name) => name.replace(/[^\w-]/gu, "_");
/** If the model made a tool up, servers may also refuse its name for its length. @param {string} name @param {Tools} tools */
const toolName = (name, tools) => (tools.some((tool) => tool.name === name) ? name : nameOf(name).slice(0, 64));
/** Servers refuse requests that contain an answer without text or calls, so it's left out. @param {Said} said */
const hasContent = ({role, text, calls = []}) => role !== "assistant" || calls.length > 0 || text.trim() !== "";
/** Servers name the reasons why an answer ended differently. These mean that the model has finished. */
const finishReasons = new Set(["stop", "end_turn", "stop_sequence", "eos", "eos_token"]);
/** These mean that the answer was cut off at a limit. */
const truncationReasons = new Set(["length", "model_length", "max_tokens", "model_context_window_exceeded"]);
/** These mean that the server failed in the middle of the answer. */
const failureReasons = new Set(["error", "abort", "aborted", "insufficient_system_resource"]);
/** The maximum number of times that Anthropic's server may pause in one answer. */
const maxPauses = 10;
/** Servers refuse a text that was cut in the middle of a character. @param {string} _ @param {unknown} value */
const wellFormed = (_, value) => (typeof value === "string" ? value.replace(/\p{Surrogate}/gu, "\ufffd") : value);
/** @param {string} text */
const errorOf = (text) => { const {error} = parsed(text) ?? {}; return String(error?.message ?? (typeof error === "string" ? error : text)).slice(0, 300); };

/**
 * Returns whether an error rejects reasoning in messages. The word alone isn't enough: servers also mention reasoning if it's missing, or if a
 * setting doesn't suit a reasoning model. llm/language_model.cpp does the same. @param {string} text
 */
const refusesThoughts = (text) => /\breasoning_content\b|['"`.]reasoning['"`\\:]/.test(text)
  && /unsupported|(not|n't) support|unknown|unrecogni[sz]ed|unexpected|not (permitted|allowed)|forbidden|remove/i.test(text);

/** Extracts the text. Some models answer with a list of parts, some of which are reasoning. @param {OpenaiPart["content"]} content */
const textIn = (content) => (Array.isArray(content) ? content.map(({text}) => (typeof text === "string" ? text : "")).join("") : content ?? "");

/** Returns a message's reasoning fields. Older versions saved only the text. @param {unknown} thoughts @returns {Record<string, string>} */
const thoughtsIn = (thoughts) => (typeof thoughts === "string" ? {reasoning_content: thoughts} : Array.isArray(thoughts) ? {} : /** @type {Record<string, string>} */ (thoughts));

/**
 * Returns whether a chunk starts a new call, although it has the same index. Ollama's server gives each call an id. Gemini's doesn't, but
 * sends each call in one chunk. @param {Call} piece @param {Call} known
 */
function startsNewCall(piece, known) {
  if (piece.id && known.id) return piece.id !== known.id;
  if (!piece.name || !known.name) return false;
  return piece.name !== known.name || (piece.input !== "" && isObject(known.input));
}

/** Waits, and rejects if the signal is aborted. @param {number} ms @param {AbortSignal} [signal] */
const pause = (ms, signal) => new Promise((resolve, reject) => {
  const stop = () => { clearTimeout(timer); reject(signal?.reason); };
  const timer = setTimeout(() => { signal?.removeEventListener("abort", stop); resolve(null); }, ms);
  signal?.addEventListener("abort", stop, {once: true});
});

/** @type {Form} */
const openai = {
  path: "/chat/completions",
  headers: (key) => ({...(key && {Authorization: `Bearer ${key}`})}),
  body(said, tools, tokens) {
    const messages = said.map(({role, text, calls = [], call, thoughts}) => ({
      role, content: text || (calls.length > 0 ? null : ""),
      ...(calls.length > 0 && {tool_calls: calls.map(({id, name, input}) => ({id, type: "function", function: {name: toolName(name, tools), arguments: isObject(input) ? input : "{}"}}))}),
      ...(calls.length > 0 && thoughtsIn(thoughts)),
      ...(role === "tool" && {tool_call_id: call}),
    }));
    const offered = tools.map(({name, about, schema}) => ({type: "function", function: {name, description: about, parameters: schema}}));
    return {messages, ...(offered.length > 0 && {tools: offered}), max_tokens: tokens};
  },
  /** @param {OpenaiEvent} event */
  read(event, answer, isEvent) {
    const choice = event.choices?.[0];
    if (event.usage) answer.tokens = (event.usage.prompt_tokens ?? 0) + (event.usage.completion_tokens ?? 0);
    if (!choice) return;
    // `message` holds a complete answer. It's ignored in streamed chunks, where Perplexity's server uses it for the text so far.
    const message = isEvent && choice.delta ? null : choice.message, part = message ?? choice.delta ?? {};
    answer.text += textIn(part.content);
    answer.refusal += part.refusal ?? "";
    for (const name of /** @type {const} */ (["reasoning_content", "reasoning"])) {  // DeepSeek's name, and that of vLLM and Ollama
      if (typeof part[name] !== "string") continue;
      const thoughts = /** @type {Record<string, string>} */ (answer.thoughts ??= {});
      thoughts[name] = (thoughts[name] ?? "") + part[name];
    }
    /** The older API has a single function_call. @type {OpenaiCall[]} */
    const calls = part.function_call && !part.tool_calls?.length ? [{function: part.function_call}] : part.tool_calls ?? [];
    for (const [place, {index = place, id = "", function: {name = "", arguments: given = ""} = {}}] of calls.entries()) {
      const input = typeof given === "string" ? given : given ? JSON.stringify(given) : "";
      let call = [...answer.calls].reverse().find((one) => one.index === index);
      if (!call || startsNewCall({id, name, input}, call)) answer.calls.push(call = {index, id: "", name: "", input: ""});
      call.id ||= id;
      call.name ||= name;
      call.input += input;
    }
    const reason = choice.finish_reason === "null" ? "" : choice.finish_reason ?? "";  // some servers send "null" while streaming
    answer.whole ||= Boolean(message || reason);
    answer.ended ||= Boolean(message ?? choice.delta) && finishReasons.has(reason);
    answer.cut ||= truncationReasons.has(reason);
    if (failureReasons.has(reason)) answer.broken = reason;
    if (reason === "content_filter") answer.refusal ||= "a content filter has stopped its answer";
    if (reason === "tool_calls" || reason === "function_call") answer.nameless = answer.calls.length === 0;
  },
};

/** @type {Form} */
const anthropic = {
  path: "/messages",
  headers: (key) => ({"anthropic-version": "2023-06-01", ...(key && {"x-api-key": key})}),
  // In this API, tool results are part of a user message, together with whatever follows them.
  body(said, tools, tokens) {
    /** @type {{role: string, content: AnthropicBlock[]}[]} */
    const messages = [];
    /** Each call needs a different id. If the conversation began with another server, some may be the same. @type {Set<string>} */
    const ids = new Set();
    /** Maps an original id to the new id of the last call that had it. @type {Map<string | undefined, string>} */
    const sent = new Map();
    /** @param {string} id */
    const newId = (id) => {
      let unique = nameOf(id);
      for (let i = ids.size; ids.has(unique); ++i) unique = `${nameOf(id)}_${i}`;
      ids.add(unique);
      sent.set(id, unique);
      return unique;
    };
    for (const {role, text, calls = [], call, failed, thoughts} of said.filter((one) => one.role !== "system")) {
      /** @type {AnthropicBlock[]} */
      const content = role === "tool" ? [{type: "tool_result", tool_use_id: sent.get(call), content: text, ...(failed && {is_error: true})}]
        : text.trim() ? [{type: "text", text}] : [];  // the server rejects blank text
      if (Array.isArray(thoughts)) content.unshift(...thoughts);
      content.push(...calls.map(/** @returns {AnthropicBlock} */ ({id, name, input}) => ({type: "tool_use", id: newId(id), name: toolName(name, tools), input: isObject(input) ? JSON.parse(input) : {}})));
      const by = role === "assistant" ? role : "user", last = messages.at(-1);
      if (last?.role === by) last.content.push(...content);
      else if (content.length > 0) messages.push({role: by, content});
    }
    const system = said.filter((one) => one.role === "system").map((one) => one.text).join("\n\n");
    const offered = tools.map(({name, about, schema}) => ({name, description: about, input_schema: schema}));
    return {messages, ...(system && {system}), ...(offered.length > 0 && {tools: offered}), max_tokens: tokens};
  },
  /** @param {AnthropicEvent} event */
  read(event, answer) {
    /** @param {AnthropicBlock} block */
    const add = (block) => {
      const part = {...block};
      answer.block = block.type;
      answer.parts.push(part);
      if (block.type === "thinking" || block.type === "redacted_thinking") answer.thoughts = [...(Array.isArray(answer.thoughts) ? answer.thoughts : []), part];
      if (block.type === "text") answer.text += block.text;
      if (block.type === "tool_use") answer.calls.push({id: block.id, name: block.name, input: Object.keys(block.input ?? {}).length > 0 ? JSON.stringify(block.input) : ""});
    };
    if (event.type === "message") /** @type {AnthropicBlock[]} */ (event.content).forEach(add);
    if (event.type === "content_block_start") add(/** @type {AnthropicBlock} */ (event.content_block));
    const {text = "", partial_json: json = "", thinking = "", signature = "", citation} = event.delta ?? {};
    answer.text += text;
    if (answer.block === "tool_use") /** @type {Call} */ (answer.calls.at(-1)).input += json;
    const part = /** @type {Record<string, any>} */ (answer.parts.at(-1) ?? {});
    for (const [name, piece] of Object.entries({text, thinking, signature})) if (piece) part[name] = (part[name] ?? "") + piece;
    if (json) part.input = (typeof part.input === "string" ? part.input : "") + json;
    if (event.type === "content_block_stop" && typeof part.input === "string") part.input = parsed(part.input) ?? {};
    if (citation) part.citations = [...part.citations ?? [], citation];
    const {input_tokens: input = 0, cache_read_input_tokens: known = 0, cache_creation_input_tokens: kept = 0, output_tokens: output = 0} = event.usage ?? event.message?.usage ?? {};
    answer.input = Math.max(answer.input ?? 0, input + known + kept);
    answer.output = Math.max(answer.output ?? 0, output);
    answer.tokens = answer.input + answer.output;
    const {stop_reason: stop, container} = (event.type === "message" ? event : event.delta) ?? {};
    if (container) answer.container = container.id;
    answer.paused ||= stop === "pause_turn";
    answer.whole ||= event.type === "message_stop" || event.type === "message";
    answer.ended ||= finishReasons.has(stop ?? "");
    answer.cut ||= truncationReasons.has(stop ?? "");
    if (stop === "refusal") answer.refusal ||= "it gives no reason";
  },
};

/**
 * Calls `hear` for each data line of an event stream, and returns "". If the body isn't an event stream, passes it whole, and returns it.
 * @param {Response} response @param {(data: string, isEvent: boolean) => void} hear
 */
async function eachEvent(response, hear) {
  const decoder = new TextDecoder(), reader = /** @type {ReadableStream<Uint8Array>} */ (response.body).getReader();
  let rest = "", plain = "", has = false;
  /** @param {string} text */
  const line = (text) => {
    if (text.startsWith("data:")) { has = true; hear(text.slice(5).trim(), true); } else plain += text;
  };
  try {
    for (;;) {
      const {done, value} = await reader.read();
      rest += done ? decoder.decode() : decoder.decode(value, {stream: true});
      const lines = rest.split("\n");
      rest = done ? "" : lines.pop() ?? "";
      lines.forEach(line);
      if (done) break;
    }
  } finally {
    reader.cancel().catch(() => {});  // if `hear` has thrown, the server can stop generating
  }
  if (has) return "";
  hear(plain, false);
  return plain;
}

class Model {
  #plan;
  /** @type {Set<string>} */
  #refused = new Set();
  #free;
  /** @type {((free: void) => void)[]} */
  #waiting = [];

  /** @param {Required<Omit<ModelPlan, "form">> & {form: Form}} plan */
  constructor(plan) {
    this.#plan = plan;
    this.#free = plan.calls;
  }

  /** @param {Question} question */
  async ask({said, tools = [], tokens = 4096, hear, signal}) {
    await this.#acquireSlot(signal);
    try {
      return await this.#askWithRetries({said, tools, tokens, hear, signal});
    } finally {
      const next = this.#waiting.shift();
      if (next) next(); else ++this.#free;
    }
  }

  /** Resolves when fewer than `calls` requests are active. @param {AbortSignal} [signal] */
  async #acquireSlot(signal) {
    if (this.#free > 0) { --this.#free; return; }
    await new Promise((resolve, reject) => {
      this.#waiting.push(resolve);
      signal?.addEventListener("abort", () => {
        if (!this.#waiting.includes(resolve)) return;
        this.#waiting.splice(this.#waiting.indexOf(resolve), 1);
        reject(signal.reason);
      }, {once: true});
    });
  }

  /** @param {Question & {tools: Tools, tokens: number}} question */
  async #askWithRetries(question) {
    const {url, tries} = this.#plan, {signal} = question;
    /** @type {Begun} */
    let begun = {text: "", tokens: 0, parts: []};
    for (let tried = 1, pauses = 0; ; ++tried) {
      const {answer, paused, why, status, after = 0, learned} = await this.#askOnce(question, begun);
      if (answer) return answer;
      if (paused && ++pauses > maxPauses) throw new ModelError(`${url} gives no answer: it paused more than ${maxPauses} times to run tools; ask for less at once`, status);
      begun = paused ?? begun;
      if (learned || paused) { --tried; continue; }
      const whole = `${url} gives no answer: ${why}`;
      if (!isTransient(status)) throw new ModelError(whole, status);
      if (tried >= tries) throw new ModelError(`${whole}; ${tried} tries`, status);
      await pause(Math.max(after, Math.min(30_000, 500 * 2 ** (tried - 1)) * (0.5 + Math.random() / 2)), signal);
    }
  }

  /** @param {Question & {tools: Tools, tokens: number}} question @param {Begun} begun */
  async #askOnce({said, tools, tokens, hear, signal}, begun) {
    const {url, key, name, settings, form} = this.#plan, known = new Set(this.#refused);
    /** @type {Record<string, unknown>} */
    const body = {...settings, ...(name && {model: name}), ...form.body(said.filter(hasContent), tools, tokens)};
    if (Array.isArray(settings.tools) && tools.length > 0) body.tools = [...settings.tools, .../** @type {object[]} */ (body.tools)];  // adds the server-side tools
    const thinking = /** @type {Record<string, unknown>[]} */ (body.messages).filter((message) => "reasoning" in message || "reasoning_content" in message);
    if (known.has("reasoning")) thinking.forEach((message) => { delete message.reasoning; delete message.reasoning_content; });
    if (!known.has("stream")) {  // streams even without a listener, because Node waits at most five minutes for a response to start
      body.stream = true;
      if (form === openai && !known.has("stream_options")) body.stream_options = {include_usage: true};  // otherwise no token counts are sent
    }
    if (known.has("max_tokens") || "max_completion_tokens" in settings) { body.max_completion_tokens ??= body.max_tokens; delete body.max_tokens; }
    const parts = begun.parts.filter((part) => part.type !== "text" || part.text.trim());  // the server rejects blank text
    if (parts.length > 0) /** @type {object[]} */ (body.messages).push({role: "assistant", content: parts});
    if (begun.container) body.container = typeof settings.container === "object" ? {...settings.container, id: begun.container} : begun.container;
    /** @type {Answer} */
    const answer = {...begun, parts: [...begun.parts], calls: [], tokens: 0, refusal: "", whole: false, cut: false};
    let problem = "", heard = false, status = 0, problemStatus = 200;
    /** The exception from `hear`, if any. @type {unknown[]} */
    const thrown = [];
    try {
      const response = await fetch(url + form.path, {method: "POST", signal, body: JSON.stringify(body, wellFormed), headers: {"Content-Type": "application/json", ...form.headers(key)}});
      status = response.status;
      if (status !== 200) {
        const text = await response.text(), after = 1000 * (Number(response.headers.get("retry-after")) || 0);
        const refused = ["max_completion_tokens", "stream_options", "stream", "reasoning"].find((word) => (status === 400 || status === 422)
          && (word === "reasoning" ? refusesThoughts(text) : new RegExp(`\\b${word}`).test(text)));
        const part = refused === "max_completion_tokens" ? "max_tokens" : refused;
        const learned = part !== undefined && (part === "reasoning" ? thinking.length > 0 : part in body) && !known.has(part);  // a concurrent request may learn the same
        if (learned) this.#refused.add(part);
        return {why: `it answered ${status}: ${errorOf(text)}`, status, after, learned};
      }
      const plain = await eachEvent(response, (data, isEvent) => {
        const event = parsed(data);
        if (event === null || typeof event !== "object") {
          answer.whole ||= data.includes("[DONE]");
          if (!isEvent || !data.startsWith("{")) return;
          problem = `it said: ${data.slice(0, 300)}, which isn't JSON`;  // skipping this chunk would change the answer
          problemStatus = 0;
          return;
        }
        if (event.error) {  // this may be an overload, for which few servers give a numeric code
          problem = `it said: ${errorOf(data)}`;
          problemStatus = Number(event.error.code) || 0;
        }
        const before = answer.text.length;
        try { form.read(event, answer, isEvent); } catch { problem ||= `it does not answer as a model's server does: ${data.slice(0, 300)}`; }
        if (!hear || answer.text.length === before) return;
        heard = true;
        try { hear(answer.text.slice(before)); } catch (own) { thrown.push(own); throw own; }
      });
      const brokeOff = plain.startsWith("{") && parsed(plain) === null;
      if (plain !== "" && !brokeOff && !answer.whole) problem ||= `it does not answer as a model's server does: ${plain.slice(0, 300)}`;
    } catch (caught) {
      const cause = /** @type {Error & {cause?: Error}} */ (caught);
      if (thrown.length > 0) throw thrown[0];
      if (signal?.aborted) throw signal.reason;
      if (heard && !answer.whole) throw new ModelError(`${url} gives no answer: it broke off, and a part was heard`, status, {cause});
      if (!answer.whole) return {why: `it could not be reached (${cause.cause?.message ?? cause.message})`, status: 0};
    }
    if (answer.broken && !problem) [problem, problemStatus] = [`it said: finish_reason ${answer.broken}`, 0];
    if (answer.refusal) problem = `it refuses: ${answer.refusal}`;
    else if (answer.nameless || answer.calls.some((call) => !call.name)) problem = "it calls a tool that it does not name";
    else if (answer.cut && (answer.calls.length > 0 || answer.text === "")) problem = "it has used up its tokens; set answerTokens higher";
    else if (!answer.whole && !problem) return {why: "its answer broke off", status: heard ? 200 : 0};
    else if (answer.text === "" && answer.calls.length === 0 && !answer.ended && !answer.paused) problem ||= "its answer is empty";
    if (problem) return {why: problem, status: heard ? 200 : problemStatus};
    const calls = answer.calls.map(({id, name: tool, input}, i) => ({
      id: id && answer.calls.findIndex((one) => one.id === id) === i ? id : `call_${i}_${tool}`, name: tool, input: input || "{}",
    }));
    const {text, cut, thoughts, container} = answer, sum = begun.tokens + answer.tokens;
    if (answer.paused && calls.length === 0) return {paused: {text, tokens: sum, parts: answer.parts, thoughts, container}, status};
    return {answer: {text, calls, tokens: sum, cut, thoughts}, status};
  }
}

/** @param {ModelPlan} plan @returns {import("./models.d.ts").Model} */
export function createModel(plan) {
  assertOptions(plan, ["url", "key", "name", "form", "settings", "calls", "tries"], "plan");
  const {url, key = "", name = "", form = "openai", settings = {}, calls = 16, tries = 5} = plan;
  if (!/^https?:\/\//.test(url)) throw new TypeError(`url: ${url}; want https://host/v1 or the like`);
  const isLoopback = /^http:\/\/(127\.0\.0\.1|localhost|\[::1\])(:|\/|$)/.test(url);
  if (key && url.startsWith("http://") && !isLoopback) throw new TypeError(`url: all could read the key on its way to ${url}; use https://`);
  assertOneOf(["openai", "anthropic"], form, "form");
  if (!(calls >= 1 && tries >= 1)) throw new RangeError("calls, tries: want at least 1");
  return new Model({url: url.replace(/\/+$/, ""), key, name, settings, calls, tries, form: form === "openai" ? openai : anthropic});
}
