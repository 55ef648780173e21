// An HTTP client for language models. It limits concurrent requests, streams answers, and retries. model_forms.mjs has the servers' formats.
import {assertOneOf, assertOptions} from "./arrays.mjs";
import {endpointOf} from "./model_endpoint.mjs";
import {continueAfterPause, forms, parsed} from "./model_forms.mjs";
import {maskUrls, parseUrl, shownUrl} from "./secrets.mjs";
import {isWorthRetrying, meansContextFull, meansReasoningExpired, Quirks, requestedWait} from "./server_quirks.mjs";

/**
 * @typedef {import("./models.d.ts").Said} Said
 * @typedef {import("./models.d.ts").ModelPlan} ModelPlan
 * @typedef {Parameters<import("./models.d.ts").Model["ask"]>[0]} Question
 * @typedef {NonNullable<Question["tools"]>} Tools
 * @typedef {import("./model_forms.mjs").Answer} Answer
 * @typedef {import("./model_forms.mjs").Form} Form
 * @typedef {Pick<Answer, "text" | "parts" | "container"> & {tokens: number}} Begun the partial answer that Anthropic's server sent before it paused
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

// Thrown if the messages don't fit the model's context.
export class ContextFull extends ModelError {
  /** @param {string} message @param {number} status */
  constructor(message, status) {
    super(message, status);
    this.name = "ContextFull";
  }
}

// Thrown if the server no longer accepts the signed reasoning of earlier answers.
export class ReasoningExpired extends ModelError {}

/** Returns false for an answer with neither text nor calls. Servers reject requests that contain one. @param {Said} said */
const hasContent = ({role, text, calls = []}) => role !== "assistant" || calls.length > 0 || text.trim() !== "";
/** The maximum number of times that Anthropic's server may pause in one answer. */
const maxPauses = 10;
const maxRedirects = 5;
/** The longest delay of a timer, in milliseconds. A longer one would fire immediately. */
export const timerMax = 2 ** 31 - 1;
/** A JSON replacer. Servers reject text that was cut in the middle of a surrogate pair. @param {string} _ @param {unknown} value */
const replaceLoneSurrogates = (_, value) => (typeof value === "string" ? value.replace(/\p{Surrogate}/gu, "\ufffd") : value);
/** @param {string} text @param {(text: string) => string} mask comes before the cut, which could leave half of a secret */
function errorMessageOf(text, mask) {
  const body = parsed(text), error = body?.error ?? (body?.type === "error" ? body : null);
  return mask(String(error?.message ?? (typeof error === "string" ? error : text))).slice(0, 300);
}

/**
 * Returns whether an answer was truncated by a full context, rather than by the `tokens` limit. llama.cpp reports both as "length".
 * Its context sizes are multiples of 256 tokens, and it may stop one token early. @param {Answer} answer @param {number} tokens
 */
const hasFilledContext = ({full, cut, input, output}, tokens) => full || (cut && input + output > 0 && output < tokens && (input + output + 1) % 256 <= 1);

/** Waits, and rejects if the signal is aborted. @param {number} ms @param {AbortSignal} [signal] */
const sleep = (ms, signal) => new Promise((resolve, reject) => {
  signal?.throwIfAborted();
  const stop = () => { clearTimeout(timer); reject(signal?.reason); };
  const timer = setTimeout(() => { signal?.removeEventListener("abort", stop); resolve(null); }, Math.min(ms, timerMax));
  signal?.addEventListener("abort", stop, {once: true});
});

/**
 * Posts a request, and follows redirects only within its origin. On a cross-origin redirect, fetch() drops Authorization, but would
 * leak a key in any other header.
 * @param {string} url @param {Parameters<typeof fetch>[1]} request
 */
async function fetchWithinOrigin(url, request) {
  for (let redirects = 0; ; ++redirects) {
    const response = await fetch(url, {...request, redirect: "manual"}), location = response.headers.get("location");
    if (![307, 308].includes(response.status) || !location || redirects === maxRedirects) return response;  // only 307 and 308 preserve a POST
    const target = new URL(location, url);
    if (target.origin !== new URL(url).origin) return response;
    await response.body?.cancel();
    url = target.href;
  }
}

/**
 * Calls `onData` for each data line of an event stream, and returns "". For any other response, calls it once with the whole body, and returns the body.
 * @param {Response} response @param {(data: string, isEvent: boolean) => void} onData
 */
async function forEachEvent(response, onData) {
  const decoder = new TextDecoder(), reader = /** @type {ReadableStream<Uint8Array>} */ (response.body).getReader();
  let buffered = "", plain = "", hasEvents = false;
  /** @param {string} text */
  const handleLine = (text) => {
    if (text.startsWith("data:")) { hasEvents = true; onData(text.slice(5).trim(), true); } else plain += text;
  };
  try {
    for (;;) {
      const {done, value} = await reader.read();
      buffered += done ? decoder.decode() : decoder.decode(value, {stream: true});
      const lines = buffered.split("\n");
      buffered = done ? "" : lines.pop() ?? "";
      lines.forEach(handleLine);
      if (done) break;
    }
  } finally {
    reader.cancel().catch(() => {});  // lets the server stop generating if `onData` has thrown
  }
  if (hasEvents) return "";
  onData(plain, false);
  return plain;
}

class Model {
  #options;
  #quirks;
  #freeSlots;
  /** @type {((free: void) => void)[]} */
  #waiting = [];

  /** @param {Required<Pick<ModelPlan, "name" | "settings" | "calls" | "tries">> & {form: Form, endpoint: import("./model_endpoint.mjs").Endpoint}} plan */
  constructor(plan) {
    this.#options = plan;
    this.#freeSlots = plan.calls;
    this.#quirks = new Quirks(plan.endpoint.name);
  }

  /** @param {Question} question */
  async ask({said, tools = [], tokens = 4096, hear, signal, maxWait = 300_000, inConversation = false}) {
    signal?.throwIfAborted();
    await this.#acquireSlot(signal);
    try {
      return await this.#askWithRetries({said, tools, tokens, hear, signal, maxWait, inConversation});
    } finally {
      const next = this.#waiting.shift();
      if (next) next(); else ++this.#freeSlots;
    }
  }

  /** Resolves when fewer than `calls` requests are active. @param {AbortSignal} [signal] */
  async #acquireSlot(signal) {
    if (this.#freeSlots > 0) { --this.#freeSlots; return; }
    await new Promise((resolve, reject) => {
      const start = () => { signal?.removeEventListener("abort", stop); resolve(null); };
      const stop = () => { this.#waiting.splice(this.#waiting.indexOf(start), 1); reject(signal?.reason); };
      this.#waiting.push(start);
      signal?.addEventListener("abort", stop, {once: true});
    });
  }

  /** @param {Question & {tools: Tools, tokens: number, maxWait: number}} question */
  async #askWithRetries(question) {
    const {endpoint: {name: url}, tries} = this.#options, {signal, maxWait} = question;
    /** @type {Begun} */
    let begun = {text: "", tokens: 0, parts: []};
    for (let attempt = 1, pauses = 0; ; ++attempt) {
      const {answer, paused, why, status, after = 0, learned, error = "", shouldRetry = null} = await this.#askOnce(question, begun);
      if (answer) return answer;
      if (paused && ++pauses > maxPauses) throw new ModelError(`${url} gives no answer: it paused more than ${maxPauses} times to run tools; ask for less at once`, status);
      begun = paused ?? begun;
      if (learned || paused) { --attempt; continue; }
      const message = `${url} gives no answer: ${why}`;
      if (meansContextFull(status, error)) throw new ContextFull(message, status);
      if (status === 400 && meansReasoningExpired(error)) throw new ReasoningExpired(message, status);
      if (!isWorthRetrying(status, error, shouldRetry)) throw new ModelError(message, status);
      if (attempt >= tries) throw new ModelError(`${message}; ${attempt} tries`, status);
      if (after > maxWait) throw new ModelError(`${message}; the next try would be in ${Math.ceil(after / 1000)} s; to wait that long, give the question a longer time limit`, status);
      await sleep(Math.max(after, Math.min(30_000, 500 * 2 ** (attempt - 1)) * (0.5 + Math.random() / 2)), signal);
    }
  }

  /** @param {Question & {tools: Tools, tokens: number}} question @param {Begun} begun */
  async #askOnce({said, tools, tokens, hear, signal, inConversation}, begun) {
    const {endpoint, name, settings, form} = this.#options, {name: url, headers, hasPrivateHeaders, mask} = endpoint;
    const excerptOf = (/** @type {string} */ text) => mask(text).slice(0, 300);
    const {tools: offered, ...fields} = form.body(said.filter(hasContent), tools, tokens, settings);
    /** We stream even without a listener, because Node waits at most five minutes for a response to start. @type {Record<string, unknown>} */
    const body = {...settings, ...(name && {model: name}), ...fields, stream: true};
    if (offered.length > 0) body.tools = [...(Array.isArray(settings.tools) ? settings.tools : []), ...offered];  // keeps the server-side tools
    continueAfterPause(body, begun);
    const hasAddedCacheControl = this.#quirks.adapt(body, Boolean(inConversation) && form === forms.anthropic);
    /** @type {Answer} */
    const answer = {text: begun.text, container: begun.container, parts: [...begun.parts], calls: [], extras: {}, input: 0, output: 0, refusal: "", whole: false, cut: false};
    let problem = "", error = "", hasStreamed = false, status = 0, problemStatus = 200;
    /** The exception from `hear`, if any. @type {unknown[]} */
    const listenerErrors = [];
    try {
      const response = await (hasPrivateHeaders ? fetchWithinOrigin : fetch)(endpoint.url, {method: "POST", signal, body: JSON.stringify(body, replaceLoneSurrogates), headers});
      status = response.type === "opaqueredirect" ? 307 : response.status;  // browsers hide a redirect's status and address
      if (status >= 300 && status < 400) {
        await response.body?.cancel();
        const location = response.headers.get("location"), target = location && parseUrl(location, endpoint.url);
        return {why: `it redirects to ${target ? mask(shownUrl(target)) : "another address"}; if you trust that address, change url`, status};
      }
      if (status !== 200) {
        error = await response.text();
        const message = errorMessageOf(error, mask);
        const learned = (status === 400 || status === 422) && !meansContextFull(status, error) && this.#quirks.learn(body, hasAddedCacheControl, error, message);
        const advice = form === forms.openai && error.includes("v1/responses") ? '; set form: "responses"' : "";
        const shouldRetry = response.headers.get("x-should-retry");
        return {why: `it answered ${status}: ${message}${advice}`, status, after: requestedWait(response.headers), learned, error, shouldRetry};
      }
      const plain = await forEachEvent(response, (data, isEvent) => {
        const event = parsed(data);
        if (event === null || typeof event !== "object") {
          answer.whole ||= data.includes("[DONE]");
          if (!isEvent || !data.startsWith("{")) return;
          problem = `it said: ${excerptOf(data)}, which isn't JSON`;  // skipping this chunk would change the answer
          problemStatus = 0;
          return;
        }
        const before = answer.text.length;
        try { form.read(event, answer, isEvent); } catch { problem ||= `it does not answer as a model's server does: ${excerptOf(data)}`; }
        if (answer.error || event.error || event.type === "error") {  // without a code, retry: few servers give one for an overload
          error = answer.error ? JSON.stringify({error: answer.error}) : data;
          problem = `it said: ${errorMessageOf(error, mask)}`;
          problemStatus = Number((answer.error ?? event.error)?.code) || 0;
        }
        if (!hear || answer.text.length === before) return;
        hasStreamed = true;
        try { hear(answer.text.slice(before)); } catch (failure) { listenerErrors.push(failure); throw failure; }
      });
      const isTruncatedJson = plain.startsWith("{") && parsed(plain) === null;
      if (plain !== "" && !isTruncatedJson && !answer.whole) problem ||= `it does not answer as a model's server does: ${excerptOf(plain)}`;
    } catch (caught) {
      const cause = /** @type {Error & {cause?: Error}} */ (caught);
      if (listenerErrors.length > 0) throw listenerErrors[0];
      if (signal?.aborted) throw signal.reason;
      if (hasStreamed && !answer.whole) throw new ModelError(`${url} gives no answer: it broke off, and a part was heard`, status, {cause});
      if (!answer.whole) return {why: `it could not be reached (${mask(maskUrls(cause.cause?.message ?? cause.message))})`, status: 0};
    }
    if (answer.broken && !problem) [problem, problemStatus] = [`it said: finish_reason ${answer.broken}`, 0];
    if (inConversation && !problem && hasFilledContext(answer, tokens)) throw new ContextFull(`${url} gives no answer: its context filled up while it was answering`, status);
    if (answer.refusal) problem = `it refuses: ${mask(answer.refusal)}`;
    else if (answer.nameless || answer.calls.some((call) => !call.name)) problem = "it calls a tool that it does not name";
    else if (answer.cut && (answer.calls.length > 0 || answer.text === "")) problem = "it has used up its tokens; set answerTokens higher";
    else if (!answer.whole && !problem) return {why: "its answer broke off", status: hasStreamed ? 200 : 0};
    else if (answer.text === "" && answer.calls.length === 0 && !answer.ended && !answer.paused) problem ||= "its answer is empty";
    if (problem) return {why: problem, status: hasStreamed ? 200 : problemStatus, error};
    const calls = answer.calls.map(({id, name: tool, input}, i) => ({
      id: id && answer.calls.findIndex((one) => one.id === id) === i ? id : `call_${i}_${tool}`, name: tool, input: input || "{}",
    }));
    const {text, cut, parts, container} = answer, totalTokens = begun.tokens + answer.input + answer.output;
    if (answer.paused && calls.length === 0) return {paused: {text, tokens: totalTokens, parts, container}, status};
    if (begun.parts.length === 0) this.#quirks.warnOfDroppedMessages(said, answer.input);
    return {answer: {text, calls, tokens: totalTokens, cut, thoughts: form.thoughts(answer)}, status};
  }
}

/** @param {ModelPlan} plan @returns {import("./models.d.ts").Model} */
export function createModel(plan) {
  if (typeof plan === "string") throw new TypeError("plan: want an object, such as {url}");  // assertOptions() would quote the address.
  assertOptions(plan, ["url", "key", "name", "form", "settings", "calls", "tries", "headers"], "plan");
  const {url, key = "", name = "", form = "openai", settings = {}, calls = 16, tries = 5, headers = {}} = plan;
  assertOneOf(Object.keys(forms), form, "form");
  if (!(calls >= 1 && tries >= 1)) throw new RangeError("calls, tries: want at least 1");
  return new Model({endpoint: endpointOf({url, key, headers}, forms[form]), name, settings, calls, tries, form: forms[form]});
}
