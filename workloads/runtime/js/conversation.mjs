// A conversation with a language model that may call tools before it answers. Every answer, call and result is saved before
// the next step begins. A restarted program asks the same questions, gets the saved answers, and continues from there.
import {assertOptions} from "./arrays.mjs";
import {halveHistory, historySize} from "./history.mjs";
import {ContextFull, ModelError, ReasoningExpired, timerMax} from "./model_client.mjs";
import {parseArguments} from "./schema.mjs";

/**
 * @typedef {import("./models.d.ts").ConversationPlan} ConversationPlan
 * @typedef {import("./models.d.ts").Limits & {signal?: AbortSignal, hear?: (piece: string) => void}} Options for one question
 * @typedef {Required<import("./models.d.ts").Tool> & {name: string}} Tool
 * @typedef {import("./models.d.ts").Said & {role: "user" | "assistant" | "tool", tokens?: number}} Said
 * @typedef {import("./models.d.ts").Step | {question: string, key?: string} | {begun: number[]} | {shortened: Message[]}} Step as it is saved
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

const outcomeUnknown = "Error: This call was interrupted, so nobody knows whether it was carried out. It was not repeated.";
const givenUp = "Error: Nobody waited for the result of this call.";
/** @type {import("./models.d.ts").Steps} */
const noSteps = {read: async () => [], append: async () => {}, forget: async () => {}};

/** Describes what a tool threw. fetch() only throws "fetch failed", and puts the reason in `cause`. @param {unknown} problem */
function reasonOf(problem) {
  const {message = problem, cause} = /** @type {{message?: unknown, cause?: {message?: string, code?: string}}} */ (Object(problem));
  const text = String(message), why = cause?.message || cause?.code || "";
  return text.includes(why) ? text : `${text}: ${why}`;
}

/** Converts a tool's result to text for the model. @param {unknown} result */
function textOf(result) {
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

/** @param {string} text @param {number} most */
const truncate = (text, most) => (text.length <= most ? text : `${text.slice(0, most)}\n[These are the first ${most} of ${text.length} characters. Ask for less.]`);

/**
 * Throws if a limit isn't a number. NaN would allow everything, and Number() returns it if a setting is missing. null, "" and false would
 * allow nothing, because they count as 0.
 * @param {Record<string, unknown>} limits @param {string} where
 */
function assertLimits(limits, where = "") {
  const wrong = Object.entries(limits).find(([, most]) => most !== undefined && !(Number(String(most).trim() || NaN) >= 0));
  if (wrong) throw new RangeError(`${where}${wrong[0]}: ${wrong[1]}; want a number from 0 on`);
}

/** @param {Record<string, import("./models.d.ts").Tool>} tools @returns {Tool[]} */
function toolsOf(tools) {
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
  #plan;
  #tools;
  /** @type {Said[]} */
  #messages = [];
  /** The calls of the last answer, until all have a result. @type {OpenCall[]} */
  #open = [];
  /** The model gets these instead of the first #replaced messages. @type {Message[]} */
  #shortened = [];
  #replaced = 0;
  #rows = 0;
  #next = 0;  // index of the next question
  #key = "";  // unique to this conversation
  #busy = false;

  /** @param {Required<Omit<ConversationPlan, "onStep">> & {onStep: ConversationPlan["onStep"] | null}} plan */
  constructor(plan) {
    this.#plan = plan;
    this.#tools = toolsOf(plan.tools);
  }

  get said() { return this.#messages.map(({role, text, calls = []}) => ({role, text, calls})); }
  get tokens() { return this.#messages.reduce((sum, {tokens = 0}) => sum + tokens, 0); }

  async read() {
    const steps = /** @type {Step[]} */ (await this.#plan.steps.read(this.#plan.record));
    for (const step of steps) this.#apply(step);
  }

  /** @param {Step} step */
  #apply(step) {
    ++this.#rows;
    const calls = this.#messages.at(-1)?.calls ?? [];
    const close = () => {
      this.#open.forEach(({result}, i) => this.#messages.push({role: "tool", call: calls[i].id, ...(result ?? {text: givenUp, failed: true})}));
      this.#open = [];
    };
    if ("shortened" in step) {
      this.#shortened = step.shortened;
      this.#replaced = this.#messages.length;
    } else if ("begun" in step) {
      for (const call of step.begun) this.#open[call].begun = true;
    } else if ("result" in step) {
      this.#open[step.call].result = {text: step.result, failed: step.failed ?? false};
      if (this.#open.every(({result}) => result)) close();
    } else {
      close();  // models require a result for each call
      if ("question" in step) {
        if (this.#messages.length === 0) this.#key = step.key ?? "";
        this.#messages.push({role: "user", text: step.question});
      }
      if ("answer" in step) {
        this.#messages.push({role: "assistant", text: step.answer, calls: step.calls ?? [], tokens: step.tokens, thoughts: step.thoughts});
        this.#open = (step.calls ?? []).map(() => ({begun: false, result: null}));
      }
    }
  }

  /** @param {Step[]} steps */
  async #save(...steps) {
    const {steps: store, record} = this.#plan;
    await store.append(record, this.#rows, steps);
    for (const step of steps) this.#apply(step);
  }

  /** Call this only after all steps that were saved together are applied, because onStep may throw. @param {Step[]} steps */
  #notify(...steps) {
    const {onStep} = this.#plan;
    for (const step of steps) {
      if (onStep && ("answer" in step || "result" in step)) onStep(step);
    }
  }

  #isAnswered() { return this.#messages.at(-1)?.role === "assistant" && this.#open.length === 0; }

  /** Returns the answer. After an error, asking the same question again resumes it. @param {string} question @param {Options} options */
  async ask(question, options = {}) {
    assertOptions(options, ["steps", "tokens", "time", "signal", "hear"], "options");
    const {limits} = this.#plan, {steps = limits.steps, tokens = limits.tokens, time = limits.time ?? Infinity, signal, hear} = options;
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
    const recorded = this.#messages[this.#next];
    const next = this.#messages.findIndex(({role}, i) => role === "user" && i > this.#next);
    if (recorded && recorded.text !== question && (next >= 0 || this.#isAnswered())) {
      throw new Error(`the record "${this.#plan.record}" has "${recorded.text}" where "${question}" is asked; use another record, forget() this one, or goToEnd() first`);
    }
    if (recorded?.text === question && next >= 0) {  // answered or abandoned by an earlier process
      this.#next = next;
      const last = this.#messages[next - 1];
      if (last.role !== "assistant") throw new ModelError(`there was no answer to "${question}" before`);
      return last.text;
    }
    if (recorded?.text !== question) {
      await this.#save({question, ...(this.#messages.length === 0 && {key: `-${Math.random().toString(36).slice(2)}`})});
      this.#next = this.#messages.length - 1;
    }
    while (!this.#isAnswered()) {
      options.signal.throwIfAborted();
      if (this.#open.length > 0) await this.#runCalls(options.signal);
      else await this.#step(options);
    }
    this.#next = this.#messages.length;
    return /** @type {Said} */ (this.#messages.at(-1)).text;
  }

  /**
   * Applies the policy for a full context, and returns the shorter history.
   * @param {Message[]} history @param {ContextFull} problem @param {AbortSignal} signal
   */
  async #shorten(history, problem, signal) {
    const {shorten} = this.#plan;
    const shorter = shorten && await untilAborted(signal, () => shorten(structuredClone(history), {signal}));
    if (shorter && shorter.length > 0 && historySize(shorter) < historySize(history)) return shorter;
    const message = `${problem.message}; the conversation can't be shortened further: ask a shorter question, offer fewer tools, lower answerTokens, or set another shorten`;
    throw problem.status === 200 ? new LimitReached(message) : new ContextFull(message, problem.status);  // with 200, the answer was truncated
  }

  /**
   * Asks the model, and shortens the history until it fits. The caller saves a changed history with the answer, so that a question that can
   * never fit doesn't cost the model its memory. @param {Attempt} options
   */
  async #askModel({signal, hear, deadline}) {
    const {model, instructions, answerTokens} = this.#plan;
    /** @type {Message[]} */
    let history = [...this.#shortened, ...this.#messages.slice(this.#replaced)];
    let wasHeard = false;
    const listen = hear && ((/** @type {string} */ piece) => { wasHeard = true; hear(piece); });
    for (let isChanged = false; ; isChanged = true) {
      /** @type {Message[]} */
      const said = instructions ? [{role: "system", text: instructions}, ...history] : history;
      const question = {said, tools: this.#tools, tokens: answerTokens, hear: listen, signal, inConversation: true, ...(deadline < Infinity && {maxWait: deadline - Date.now()})};
      try {
        return {answer: await untilAborted(signal, () => model.ask(question)), said, change: isChanged ? [{shortened: history}] : []};
      } catch (problem) {
        if (problem instanceof ReasoningExpired && history.some(({thoughts}) => thoughts)) {
          history = history.map((message) => ({...message, thoughts: undefined}));
          continue;
        }
        if (!(problem instanceof ContextFull)) throw problem;
        history = await this.#shorten(history, problem, signal);
        if (!wasHeard) continue;
        await this.#save({shortened: history});  // asking again by itself would make the listener hear two answers
        throw new ContextFull(`${problem.message}; the conversation has been shortened, so ask the same question again`, problem.status);
      }
    }
  }

  /** @param {Attempt} options */
  async #step(options) {
    const since = this.#messages.slice(this.#next), {answerTokens} = this.#plan, {steps = 50, tokens = Infinity} = options;
    const taken = since.filter(({role}) => role === "assistant").length, spent = since.reduce((sum, one) => sum + (one.tokens ?? 0), 0);
    if (taken >= steps) throw new LimitReached(`the model has taken ${taken} steps and has not answered (steps); ask again with more, or ask something else`);
    if (spent >= tokens) throw new LimitReached(`the question has taken ${spent} tokens and has no answer (tokens); ask again with more, or ask something else`);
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
    const ready = [];
    /** @type {[number, Tool][]} */
    const toRun = [];
    /** @type {number[]} */
    const begun = [];
    for (const [i, {result, begun: hasBegun}] of this.#open.entries()) {
      const tool = this.#tools.find(({name}) => name === calls[i].name);
      if (result) continue;
      if (!tool) {
        ready.push({result: `Error: there is no tool ${calls[i].name}; there are ${this.#tools.map(({name}) => name).join(", ")}`, call: i, failed: true});
      } else if (hasBegun && !tool.repeatable) {
        ready.push({result: outcomeUnknown, call: i, failed: true});
      } else {
        toRun.push([i, tool]);
        if (!tool.repeatable) begun.push(i);
      }
    }
    const place = this.#messages.length - 1;
    if (ready.length > 0) await this.#save(...ready);
    this.#notify(...ready);  // onStep may throw, so it runs before any call starts
    if (begun.length > 0) await this.#save({begun});
    for (const [i] of toRun) this.#open[i].begun = false;  // they're saved as begun, but only start below
    if (signal.aborted) return;  // #answer() rejects
    // Results are saved as they arrive, but one at a time, because steps are numbered consecutively.
    let saved = Promise.resolve();
    const done = await Promise.allSettled(toRun.map(async ([i, tool]) => {
      signal.throwIfAborted();  // an earlier tool may have cancelled the question
      this.#open[i].begun = true;
      const {result, ...rest} = await this.#run(tool, calls[i].input, `${this.#plan.record}${this.#key}/${place}/${i}`, signal, this.#open[i]);
      const step = {result: truncate(result, this.#plan.resultLength), ...rest, call: i};
      saved = saved.catch(() => {}).then(() => this.#save(step));  // even if the previous save failed
      await saved;
      this.#notify(step);
    }));
    const failed = done.find(({status}) => status === "rejected");
    if (failed) throw /** @type {PromiseRejectedResult} */ (failed).reason;
  }

  /**
   * Runs a call, and returns its result for the model. Rejects only if the question is cancelled, in which case the tool may keep running
   * for a while. A repeated call waits for the first one to end, because both have the same key.
   * @param {Tool} tool @param {string} text @param {string} call @param {AbortSignal} signal @param {OpenCall} open
   */
  async #run({name, schema, run, repeatable, within}, text, call, signal, open) {
    const stop = new AbortController();
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    let timer;
    let cancel = () => {};
    const late = new Promise((_, reject) => {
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
    late.catch(() => {});
    try {
      const input = parseArguments(schema, text);
      if (open.running) await Promise.race([open.running, late]);
      stop.signal.throwIfAborted();
      const running = (async () => run(input, {signal: stop.signal, call}))();
      open.running = running.then(() => {}, () => {});
      return {result: textOf(await Promise.race([running, late]))};
    } catch (problem) {
      if (signal.aborted) throw signal.reason;
      return {result: `Error: ${reasonOf(problem)}`, failed: true};
    } finally {
      clearTimeout(timer);
      signal.removeEventListener("abort", cancel);
    }
  }

  // Skips to the end of a saved conversation, so that a user can continue it without repeating its questions. Returns the last
  // question if it's unanswered, and null otherwise.
  goToEnd() {
    this.#next = this.#messages.length;
    if (this.#next === 0 || this.#isAnswered()) return null;
    this.#next = this.#messages.map(({role}) => role).lastIndexOf("user");
    return this.#messages[this.#next].text;
  }

  async forget() {
    await this.#plan.steps.forget(this.#plan.record);
    this.#messages = [];
    this.#open = [];
    this.#shortened = [];
    this.#rows = this.#next = this.#replaced = 0;
  }
}

/** @param {ConversationPlan} plan @returns {Promise<import("./models.d.ts").Conversation>} */
export async function createConversation(plan) {
  assertOptions(plan, ["model", "tools", "instructions", "steps", "record", "limits", "answerTokens", "resultLength", "onStep", "shorten"], "plan");
  const {model, tools = {}, instructions = "", steps = noSteps, record = "", limits = {}, answerTokens = 4096, resultLength = 400_000, onStep = null, shorten = halveHistory} = plan;
  if (typeof model?.ask !== "function") throw new TypeError("model: want what createModel() returned");
  if (shorten !== null && typeof shorten !== "function") throw new TypeError("shorten: want a function, or null");
  if (steps !== noSteps && record === "") throw new TypeError("record: want the name that the steps are saved under");
  assertOptions(limits, ["steps", "tokens", "time"], "limits");
  assertLimits({...limits, time: limits.time ?? Infinity}, "limits.");
  assertLimits({answerTokens, resultLength});
  const conversation = new Conversation({model, tools, instructions, steps, record, limits, answerTokens, resultLength, onStep, shorten});
  await conversation.read();
  return conversation;
}
