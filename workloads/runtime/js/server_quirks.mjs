// Servers differ in which fields they accept, and in how they word their errors. This file interprets those errors, and adapts later
// requests to them. llm/server_quirks.cpp does the same.

/** @typedef {Record<string, any>} Body */

const refusalPattern = /unsupported|(not|n't) support|unknown|unrecogni[sz]ed|unexpected|not (permitted|allowed)|forbidden|remove/i;
const contextFullPattern = new RegExp("context.length.exceeded|exceed_context_size|(prompt|input|context) is too long|maximum (context|prompt|model) length|"
  + "exceeds? (the |model's |available )*context|context window exceeds|greater than the context length|input token count.{0,40}exceeds|"
  + "reduce the length of the messages|exceeded model token limit", "i");
/** These come with status 429 like a rate limit, but last until somebody pays. */
const quotaPattern = /"(insufficient_quota|billing_(hard_limit_reached|not_active|error)|exceeded_current_quota_error)"/;
/** An error in a stream has no status that would show that it's permanent. */
const wrongRequestPattern = /"((invalid_request|authentication|permission|not_found)_error|invalid_api_key|model_not_found)"/;
const standardMembers = new Set(["role", "content", "tool_calls", "id", "type", "function"]);

/**
 * Returns whether an error rejects this member of a message. The name alone isn't enough: servers also mention reasoning if it's missing, or
 * if a setting doesn't suit a reasoning model. @param {string} error @param {string} name
 */
const rejectsMember = (error, name) => /^\w+$/.test(name) && refusalPattern.test(error)
  && new RegExp(name.includes("_") ? `\\b${name}\\b` : `['"\`.]${name}['"\`\\\\:]`, "i").test(error);

/** Returns the assistant messages of a Chat Completions request, and their tool calls. @param {Body} body @returns {Body[]} */
const answerParts = ({messages = []}) => messages.flatMap((/** @type {Body} */ message) => (message.role === "assistant" ? [message, ...message.tool_calls ?? []] : []));

/** Returns whether an error means that the context is full. Rate limits (429) use similar wording, but are temporary. @param {number} status @param {string} error */
export const meansContextFull = (status, error) => status === 413 || (status !== 429 && contextFullPattern.test(error.slice(0, 4000)));

/**
 * Returns whether the server no longer accepts the signed reasoning of earlier answers. Anthropic binds it to everything that precedes it, so
 * it expires when the history, the tools or the instructions change. @param {string} error
 */
export const meansReasoningExpired = (error) => /invalid .?signature.? in .?thinking|invalid_encrypted_content/i.test(error);

/**
 * Returns whether another attempt may succeed, because the server is overloaded, a gateway failed, or the answer broke off.
 * @param {number} status is 0 if there's none @param {string} error @param {string | null} shouldRetry the header x-should-retry of OpenAI and Anthropic
 */
export function isWorthRetrying(status, error, shouldRetry) {
  if (quotaPattern.test(error)) return false;
  if (shouldRetry === "true" || shouldRetry === "false") return shouldRetry === "true";
  if (status === 0) return !wrongRequestPattern.test(error);
  return status === 408 || status === 425 || status === 429 || (status >= 500 && status !== 501);
}

/** Returns the wait that a response asks for, in milliseconds. Retry-After holds either seconds or a date. @param {Headers} headers */
export function requestedWait(headers) {
  const milliseconds = Number(headers.get("retry-after-ms")), text = headers.get("retry-after") ?? "";
  if (milliseconds > 0) return milliseconds;
  return Math.max(0, (Number.isNaN(Number(text)) ? Date.parse(text) - Date.now() : 1000 * Number(text)) || 0);
}

// The request fields that one model has rejected.
export class Quirks {
  #url;
  /** Members of earlier answers have the prefix "messages.". @type {Set<string>} */
  #rejected = new Set();
  #hasWarnedOfDroppedMessages = false;

  /** @param {string} url */
  constructor(url) { this.#url = url; }

  /** Changes the body in place. Returns whether it has added cache_control. @param {Body} body @param {boolean} asksForCache */
  adapt(body, asksForCache) {
    const rejected = this.#rejected, addsCacheControl = asksForCache && !rejected.has("cache_control") && !("cache_control" in body);
    if (addsCacheControl) body.cache_control = {type: "ephemeral"};
    if (rejected.has("stream")) delete body.stream;
    if (rejected.has("stream") || rejected.has("stream_options")) delete body.stream_options;
    if (rejected.has("include")) delete body.include;
    if ("max_tokens" in body && (rejected.has("max_tokens") || "max_completion_tokens" in body)) {
      body.max_completion_tokens ??= body.max_tokens;
      delete body.max_tokens;
    }
    if (rejected.has("reasoning_effort") && body.tools) body.reasoning_effort ??= "none";
    for (const part of answerParts(body)) {
      for (const name of Object.keys(part)) if (rejected.has(`messages.${name}`)) delete part[name];
    }
    return addsCacheControl;
  }

  /**
   * Records the fields that the server's error rejects. Returns true if there are any, so that a retry may succeed.
   * @param {Body} body @param {boolean} hasAddedCacheControl @param {string} error the whole response @param {string} message
   */
  learn(body, hasAddedCacheControl, error, message) {
    let hasLearned = false;
    const learn = (/** @type {string} */ name, warning = "") => {
      if (warning && !this.#rejected.has(name)) console.warn(`${this.#url} ${warning}; it said: ${message}`);
      this.#rejected.add(name);
      hasLearned = true;
    };
    if ("max_tokens" in body && error.includes("max_completion_tokens")) learn("max_tokens");
    else if ("stream_options" in body && error.includes("stream_options")) learn("stream_options");
    else if ("stream" in body && /\bstream/.test(error)) learn("stream");
    if ("include" in body && /"param":\s*"include"/.test(error)) learn("include");
    if (hasAddedCacheControl && error.includes("cache_control")) learn("cache_control");
    if (body.tools && body.reasoning_effort == null && error.includes("reasoning_effort to 'none'")) {
      learn("reasoning_effort", 'takes tools only without reasoning, which is now turned off; set form: "responses" to have both');
    }
    for (const name of new Set(answerParts(body).flatMap(Object.keys))) {
      if (!standardMembers.has(name) && rejectsMember(error, name)) learn(`messages.${name}`, `rejects "${name}" in its earlier answers, so it's left out from now on`);
    }
    return hasLearned;
  }

  /**
   * Warns once if the server has counted far fewer tokens than the prompt must have: English averages four characters per token. Ollama
   * silently drops the messages that don't fit. @param {{text: string}[]} said @param {number} tokens
   */
  warnOfDroppedMessages(said, tokens) {
    const characters = said.reduce((sum, {text}) => sum + text.length, 0);
    if (tokens === 0 || characters < 8000 || characters <= 8 * tokens || this.#hasWarnedOfDroppedMessages) return;
    this.#hasWarnedOfDroppedMessages = true;
    console.warn(`${this.#url} counted only ${tokens} tokens in ${characters} characters, so it may have dropped messages; if it's Ollama, raise OLLAMA_CONTEXT_LENGTH`);
  }
}
