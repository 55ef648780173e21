// A conversation with a language model that may call tools before it answers. Every answer, call and result is saved before
// the next step begins. A restarted program asks the same questions, gets the saved answers, and continues from there.
import {assertOptions} from "./arrays.mjs";
import {halveHistory, historySize} from "./history.mjs";
import {ContextFull, ModelError, ReasoningExpired, timerMax} from "./model_client.mjs";
import {parseArguments} from "./schema.mjs";
import {maskUrls} from "./secrets.mjs";

/**
 * @typedef {import("./models.d.ts").ConversationPlan} ConversationPlan
 * @typedef {import("./models.d.ts").Limits & {signal?: AbortSignal, hear?: (piece: string) => void}} Options the options for one question
 * @typedef {Required<import("./models.d.ts").Tool> & {name: string}} Tool
 * @typedef {import("./models.d.ts").Said & {role: "user" | "assistant" | "tool", tokens?: number}} Said
 * @typedef {import("./models.d.ts").Step | {question: string, key?: string} | {begun: number[]} | {shortened: Message[]}} Step a step in its saved form
 * @typedef {import("./models.d.ts").Said} Message
 * @typedef {Options & {signal: AbortSignal, deadline: number}} Attempt
 * @typedef {{begun: boolean, result: {text: string, failed: boolean} | null, running?: Promise<void>}} OpenCall
 */

// Thrown when a limit is reached. The conversation so far is kept: ask again with higher limits, or ask something else.
export class LimitReached extends ModelError {
  /** @param {string} message */
  constructor(message) {
    super(message);
    this.name = "LimitReached";
  }
}

const interruptedResult = "Error: This call was interrupted, so nobody knows whether it was carried out. It was not repeated.";
const abandonedResult = "Error: Nobody waited for the result of this call.";
/** @type {import("./models.d.ts").Steps} */
const noStorage = {read: async () => [], append: async () => {}, forget: async () => {}};

/** Describes what a tool threw. fetch() only throws "fetch failed", and puts the reason in `cause`. @param {unknown} problem */
function describeError(problem) {
  const {message = problem, cause} = /** @type {{message?: unknown, cause?: {message?: string, code?: string}}} */ (Object(problem));
  const text = String(message), why = cause?.message || cause?.code || "";
  return maskUrls(text.includes(why) ? text : `${text}: ${why}`);  // The model gets this, and it's saved.
}

/** Converts a tool's result to text for the model. @param {unknown} result */
function resultToText(result) {
  if (typeof result === "string") return result;
  if (result instanceof Uint8Array) return new TextDecoder().decode(result);  // for example from readFile()
  try {
    return JSON.stringify(result, (_, value) => (typeof value === "bigint" ? String(value) : value)) ?? "done";
  } catch (problem) {
    throw new Error("the call was carried out, but its result can't be written as JSON", {cause: problem});
  }
}

/**
 * Rejects as soon as the signal is aborted, even if the work ignores it.
 * @template T @param {AbortSignal} signal @param {() => T | Promise<T>} work @returns {Promise<T>}
 */
function untilAborted(signal, work) {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const stop = () => reject(signal.reason);
    signal.addEventListener("abort", stop);
    (async () => work())().then(resolve, reject).finally(() => signal.removeEventListener("abort", stop));
  });
}

/** @param {string} text @param {number} limit */
const truncate = (text, limit) => (text.length <= limit ? text : `${text.slice(0, limit)}\n[These are the first ${limit} of ${text.length} characters. Ask for less.]`);

/**
 * Throws if a limit isn't a number. NaN, which Number() returns for a missing setting, would disable the limit. null, "" and false
 * would count as 0, and so allow nothing.
 * @param {Record<string, unknown>} limits @param {string} where
 */
function assertLimits(limits, where = "") {
  const invalid = Object.entries(limits).find(([, limit]) => limit !== undefined && !(Number(String(limit).trim() || NaN) >= 0));
  if (invalid) throw new RangeError(`${where}${invalid[0]}: ${invalid[1]}; want a number from 0 on`);
}

/** @param {Record<string, import("./models.d.ts").Tool>} tools @returns {Tool[]} */
function validatedTools(tools) {
  return Object.entries(tools).map(([name, tool]) => {
    if (!/^[\w-]+$/.test(name)) throw new TypeError(`tools: "${name}"; want letters, digits, _ and -`);
    assertOptions(tool, ["about", "schema", "run", "repeatable", "within"], `tools.${name}`);
    const {about = "", schema = {type: "object", properties: {}}, run, repeatable = false, within = 300_000} = tool;
    if (typeof run !== "function") throw new TypeError(`tools.${name}.run: want a function`);
    assertLimits({within}, `tools.${name}.`);
    return {name, about, schema, run, repeatable, within};
  });
}

class Conversation {
  #options;
  #tools;
  /** @type {Said[]} */
  #messages = [];
  /** The tool calls of the latest answer. Cleared once they all have a result. @type {OpenCall[]} */
  #openCalls = [];
  /** The shortened history, which is sent instead of the first #replacedCount messages. @type {Message[]} */
  #shortened = [];
  #replacedCount = 0;
  #savedStepCount = 0;
  #nextQuestion = 0;  // the index in #messages of the next question
  #key = "";  // a random suffix that makes the keys of this conversation's tool calls unique
  #busy = false;

  /** @param {Required<Omit<ConversationPlan, "onStep">> & {onStep: ConversationPlan["onStep"] | null}} plan */
  constructor(plan) {
    this.#options = plan;
    this.#tools = validatedTools(plan.tools);
  }

  get said() { return this.#messages.map(({role, text, calls = []}) => ({role, text, calls})); }
  get tokens() { return this.#messages.reduce((sum, {tokens = 0}) => sum + tokens, 0); }

  async read() {
    const steps = /** @type {Step[]} */ (await this.#options.steps.read(this.#options.record));
    for (const step of steps) this.#apply(step);
  }

  /** @param {Step} step */
  #apply(step) {
    ++this.#savedStepCount;
    const calls = this.#messages.at(-1)?.calls ?? [];
    const closeOpenCalls = () => {
      this.#openCalls.forEach(({result}, i) => this.#messages.push({role: "tool", call: calls[i].id, ...(result ?? {text: abandonedResult, failed: true})}));
      this.#openCalls = [];
    };
    if ("shortened" in step) {
      this.#shortened = step.shortened;
      this.#replacedCount = this.#messages.length;
    } else if ("begun" in step) {
      for (const call of step.begun) this.#openCalls[call].begun = true;
    } else if ("result" in step) {
      this.#openCalls[step.call].result = {text: step.result, failed: step.failed ?? false};
      if (this.#openCalls.every(({result}) => result)) closeOpenCalls();
    } else {
      closeOpenCalls();  // models require a result for each call
      if ("question" in step) {
        if (this.#messages.length === 0) this.#key = step.key ?? "";
        this.#messages.push({role: "user", text: step.question});
      }
      if ("answer" in step) {
        this.#messages.push({role: "assistant", text: step.answer, calls: step.calls ?? [], tokens: step.tokens, thoughts: step.thoughts});
        this.#openCalls = (step.calls ?? []).map(() => ({begun: false, result: null}));
      }
    }
  }

  /** @param {Step[]} steps */
  async #save(...steps) {
    const {steps: store, record} = this.#options;
    // If a power failure erased the note that a call has begun, a tool that isn't repeatable would run again.
    await store.append(record, this.#savedStepCount, steps, {sync: steps.some((step) => "begun" in step)});
    for (const step of steps) this.#apply(step);
  }

  /** Calls onStep. It may throw, so apply all the steps that were saved together before calling this. @param {Step[]} steps */
  #notify(...steps) {
    const {onStep} = this.#options;
    for (const step of steps) {
      if (onStep && ("answer" in step || "result" in step)) onStep(step);
    }
  }

  #isAnswered() { return this.#messages.at(-1)?.role === "assistant" && this.#openCalls.length === 0; }

  /** Returns the answer. After an error, asking the same question again resumes it. @param {string} question @param {Options} options */
  async ask(question, options = {}) {
    assertOptions(options, ["steps", "tokens", "time", "signal", "hear"], "options");
    const {limits} = this.#options, {steps = limits.steps, tokens = limits.tokens, time = limits.time ?? Infinity, signal, hear} = options;
    assertLimits({steps, tokens, time}, "options.");
    if (typeof question !== "string") throw new TypeError("question: want a text");
    if (this.#busy) throw new Error("this conversation has a question that has no answer yet; await it first");
    this.#busy = true;
    const stop = new AbortController();
    const cancel = () => stop.abort(signal?.reason);
    const timer = time <= timerMax ? setTimeout(() => stop.abort(new LimitReached("the time for this question is over (time)")), time) : undefined;
    if (signal?.aborted) cancel();
    signal?.addEventListener("abort", cancel);
    try {
      return await this.#answer(question, {steps, tokens, hear, signal: stop.signal, deadline: Date.now() + Number(time)});
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener("abort", cancel);
      this.#busy = false;
    }
  }

  /** @param {string} question @param {Attempt} options */
  async #answer(question, options) {
    const recorded = this.#messages[this.#nextQuestion];
    const next = this.#messages.findIndex(({role}, i) => role === "user" && i > this.#nextQuestion);
    if (recorded && recorded.text !== question && (next >= 0 || this.#isAnswered())) {
      throw new Error(`the record "${this.#options.record}" has "${recorded.text}" where "${question}" is asked; use another record, forget() this one, or goToEnd() first`);
    }
    if (recorded?.text === question && next >= 0) {  // answered or abandoned by an earlier process
      this.#nextQuestion = next;
      const last = this.#messages[next - 1];
      if (last.role !== "assistant") throw new ModelError(`there was no answer to "${question}" before`);
      return last.text;
    }
    if (recorded?.text !== question) {
      await this.#save({question, ...(this.#messages.length === 0 && {key: `-${Math.random().toString(36).slice(2)}`})});
      this.#nextQuestion = this.#messages.length - 1;
    }
    while (!this.#isAnswered()) {
      options.signal.throwIfAborted();
      if (this.#openCalls.length > 0) await this.#runCalls(options.signal);
      else await this.#step(options);
    }
    this.#nextQuestion = this.#messages.length;
    return /** @type {Said} */ (this.#messages.at(-1)).text;
  }

  /**
   * Calls the `shorten` option after the context has overflowed, and returns the shorter history.
   * @param {Message[]} history @param {ContextFull} problem @param {AbortSignal} signal
   */
  async #shorten(history, problem, signal) {
    const {shorten} = this.#options;
    const shorter = shorten && await untilAborted(signal, () => shorten(structuredClone(history), {signal}));
    if (shorter && shorter.length > 0 && historySize(shorter) < historySize(history)) return shorter;
    const message = `${problem.message}; the conversation can't be shortened further: ask a shorter question, offer fewer tools, lower answerTokens, or set another shorten`;
    throw problem.status === 200 ? new LimitReached(message) : new ContextFull(message, problem.status);  // status 200 means that the answer was truncated
  }

  /**
   * Asks the model, and shortens the history until it fits. A shortened history is only saved together with the answer (by the caller), so that a
   * question that can never fit doesn't discard earlier messages. @param {Attempt} options
   */
  async #askModel({signal, hear, deadline}) {
    const {model, instructions, answerTokens} = this.#options;
    /** @type {Message[]} */
    let history = [...this.#shortened, ...this.#messages.slice(this.#replacedCount)];
    let hasStreamed = false;
    const onText = hear && ((/** @type {string} */ piece) => { hasStreamed = true; hear(piece); });
    for (let isChanged = false; ; isChanged = true) {
      /** @type {Message[]} */
      const said = instructions ? [{role: "system", text: instructions}, ...history] : history;
      const question = {said, tools: this.#tools, tokens: answerTokens, hear: onText, signal, inConversation: true, ...(deadline < Infinity && {maxWait: deadline - Date.now()})};
      try {
        return {answer: await untilAborted(signal, () => model.ask(question)), said, change: isChanged ? [{shortened: history}] : []};
      } catch (problem) {
        if (problem instanceof ReasoningExpired && history.some(({thoughts}) => thoughts)) {
          history = history.map((message) => ({...message, thoughts: undefined}));
          continue;
        }
        if (!(problem instanceof ContextFull)) throw problem;
        history = await this.#shorten(history, problem, signal);
        if (!hasStreamed) continue;
        await this.#save({shortened: history});  // an automatic retry would stream a second answer to the listener
        throw new ContextFull(`${problem.message}; the conversation has been shortened, so ask the same question again`, problem.status);
      }
    }
  }

  /** @param {Attempt} options */
  async #step(options) {
    const sinceQuestion = this.#messages.slice(this.#nextQuestion), {answerTokens} = this.#options, {steps = 50, tokens = Infinity} = options;
    const stepCount = sinceQuestion.filter(({role}) => role === "assistant").length, tokensUsed = sinceQuestion.reduce((sum, one) => sum + (one.tokens ?? 0), 0);
    if (stepCount >= steps) throw new LimitReached(`the model has taken ${stepCount} steps and has not answered (steps); ask again with more, or ask something else`);
    if (tokensUsed >= tokens) throw new LimitReached(`the question has taken ${tokensUsed} tokens and has no answer (tokens); ask again with more, or ask something else`);
    const {answer, said, change} = await this.#askModel(options);
    if (answer.cut) throw new LimitReached(`the answer is longer than ${answerTokens} tokens; set answerTokens higher`);
    const characters = said.reduce((sum, {text}) => sum + text.length, answer.text.length);
    const step = {answer: answer.text, tokens: answer.tokens || Math.ceil(characters / 4), thoughts: answer.thoughts, ...(answer.calls.length > 0 && {calls: answer.calls})};
    await this.#save(...change, step);
    this.#notify(step);
  }

  /** @param {AbortSignal} signal */
  async #runCalls(signal) {
    const {calls = []} = /** @type {Said} */ (this.#messages.at(-1));
    /** @type {Step[]} */
    const errorResults = [];
    /** @type {[number, Tool][]} */
    const callsToRun = [];
    /** @type {number[]} */
    const begun = [];
    for (const [i, {result, begun: hasBegun}] of this.#openCalls.entries()) {
      const tool = this.#tools.find(({name}) => name === calls[i].name);
      if (result) continue;
      if (!tool) {
        errorResults.push({result: `Error: there is no tool ${calls[i].name}; there are ${this.#tools.map(({name}) => name).join(", ")}`, call: i, failed: true});
      } else if (hasBegun && !tool.repeatable) {
        errorResults.push({result: interruptedResult, call: i, failed: true});
      } else {
        callsToRun.push([i, tool]);
        if (!tool.repeatable) begun.push(i);
      }
    }
    const messageIndex = this.#messages.length - 1;
    if (errorResults.length > 0) await this.#save(...errorResults);
    this.#notify(...errorResults);  // onStep may throw, so it runs before any call starts
    if (begun.length > 0) await this.#save({begun});
    // The record already marks these calls as started. Clear the flag in memory until they really start, in case we return first.
    for (const [i] of callsToRun) this.#openCalls[i].begun = false;
    if (signal.aborted) return;  // the loop in #answer() then throws
    // Results are saved as they arrive, but one at a time, because steps are numbered consecutively.
    let saved = Promise.resolve();
    const outcomes = await Promise.allSettled(callsToRun.map(async ([i, tool]) => {
      signal.throwIfAborted();  // an earlier tool may have cancelled the question
      this.#openCalls[i].begun = true;
      const {result, ...rest} = await this.#run(tool, calls[i].input, `${this.#options.record}${this.#key}/${messageIndex}/${i}`, signal, this.#openCalls[i]);
      const step = {result: truncate(result, this.#options.resultLength), ...rest, call: i};
      saved = saved.catch(() => {}).then(() => this.#save(step));  // even if the previous save failed
      await saved;
      this.#notify(step);
    }));
    const failed = outcomes.find(({status}) => status === "rejected");
    if (failed) throw /** @type {PromiseRejectedResult} */ (failed).reason;
  }

  /**
   * Runs a call, and returns its result for the model. Rejects only if the question is cancelled, in which case the tool may keep running
   * for a while. If the call is then retried, the retry waits for the first attempt to end, because both have the same key.
   * @param {Tool} tool @param {string} text @param {string} call @param {AbortSignal} signal @param {OpenCall} open
   */
  async #run({name, schema, run, repeatable, within}, text, call, signal, open) {
    const stop = new AbortController();
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    let timer;
    let cancel = () => {};
    const interrupted = new Promise((_, reject) => {
      cancel = () => { stop.abort(signal.reason); reject(signal.reason); };
      if (signal.aborted) cancel();
      signal.addEventListener("abort", cancel);
      if (within > timerMax) return;
      timer = setTimeout(() => {
        const problem = new Error(`${name} has not answered within ${within} ms${repeatable ? "" : "; nobody knows whether it does what it was asked to"}`);
        stop.abort(problem);
        reject(problem);
      }, within);
    });
    interrupted.catch(() => {});
    try {
      const input = parseArguments(schema, text);
      if (open.running) await Promise.race([open.running, interrupted]);
      stop.signal.throwIfAborted();
      const running = (async () => run(input, {signal: stop.signal, call}))();
      open.running = running.then(() => {}, () => {});
      return {result: resultToText(await Promise.race([running, interrupted]))};
    } catch (problem) {
      if (signal.aborted) throw signal.reason;
      return {result: `Error: ${describeError(problem)}`, failed: true};
    } finally {
      clearTimeout(timer);
      signal.removeEventListener("abort", cancel);
    }
  }

  // Skips to the end of a saved conversation, so that a user can continue it without repeating its questions. Returns the last
  // question if it's unanswered, and null otherwise.
  goToEnd() {
    this.#nextQuestion = this.#messages.length;
    if (this.#nextQuestion === 0 || this.#isAnswered()) return null;
    this.#nextQuestion = this.#messages.map(({role}) => role).lastIndexOf("user");
    return this.#messages[this.#nextQuestion].text;
  }

  async forget() {
    await this.#options.steps.forget(this.#options.record);
    this.#messages = [];
    this.#openCalls = [];
    this.#shortened = [];
    this.#savedStepCount = this.#nextQuestion = this.#replacedCount = 0;
  }
}

/** @param {ConversationPlan} plan @returns {Promise<import("./models.d.ts").Conversation>} */
export async function createConversation(plan) {
  assertOptions(plan, ["model", "tools", "instructions", "steps", "record", "limits", "answerTokens", "resultLength", "onStep", "shorten"], "plan");
  const {model, tools = {}, instructions = "", steps = noStorage, record = "", limits = {}, answerTokens = 4096, resultLength = 400_000, onStep = null, shorten = halveHistory} = plan;
  if (typeof model?.ask !== "function") throw new TypeError("model: want what createModel() returned");
  if (shorten !== null && typeof shorten !== "function") throw new TypeError("shorten: want a function, or null");
  if (steps !== noStorage && record === "") throw new TypeError("record: want the name that the steps are saved under");
  assertOptions(limits, ["steps", "tokens", "time"], "limits");
  assertLimits({...limits, time: limits.time ?? Infinity}, "limits.");
  assertLimits({answerTokens, resultLength});
  const conversation = new Conversation({model, tools, instructions, steps, record, limits, answerTokens, resultLength, onStep, shorten});
  await conversation.read();
  return conversation;
}
