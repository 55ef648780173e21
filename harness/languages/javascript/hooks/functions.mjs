// Records which functions of the project each benchmark runs, if swarmperf asks for that. V8 counts their calls. A
// function is identified by its file and its position among the functions there.
import {createHash} from "node:crypto";
import {appendFileSync, realpathSync} from "node:fs";
import {createRequire} from "node:module";
import {fileURLToPath, pathToFileURL} from "node:url";
import {threadId} from "node:worker_threads";
import {watchTextReads} from "./text_reads.mjs";

const file = process.env.SWARMPERF_FUNCTIONS;
const ownFolder = new URL(".", import.meta.url).href;
const sharedHook = pathToFileURL(realpathSync(new URL("live_heap.mjs", ownFolder))).href;  // In the sources, it links to another folder.
const thread = `${process.pid}/${threadId}`;

const onlyFirstCalls = "SWARMPERF_FIRST_CALLS" in process.env;

// In a brief trial, each benchmark runs for this long, because later calls may take other paths than the first one.
export const trialSeconds = file ? 0.02 : 0;

const write = (record) => appendFileSync(file, JSON.stringify({thread, ...record}) + "\n");

// Removes the path of the version's folder, which tools write into the code that they generate.
const stripRoot = (text) => text.replaceAll(`${process.env.SWARMPERF_ROOT}/`, "");

// Code of Node and of installed tools doesn't count. All other code does, even if it was generated from a string. The last
// pattern matches the timestamped file that Vite writes its settings to and then loads.
const isToolCode = (url) => /^node:|^file:\/\/\/usr\/(lib|share)\/|[\\/](node_modules[\\/]|\.pnp\.)|\.timestamp-\d/.test(url)
  || url.slice(0, url.lastIndexOf("/") + 1) === ownFolder || url === sharedHook;

// Returns the beginning of a function: its kind, such as async, and its name. A name may be computed, as in
// "[Symbol.iterator]() {}".
const headOf = (text) => /^(?:(?:async|get|set)?\s*\*?\s*\[[^{]*|[^(=]*)/.exec(text)[0];

class Script {
  #known = new Map();  // its functions, by start and end offset
  #isSorted = true;

  constructor(path, source) {
    this.path = path;
    this.source = source;
  }

  // Returns the functions that ran. For the others, V8 only reports the position, and only if the enclosing code ran.
  ranOf(functions) {
    const keyOf = ({functionName, ranges: [{startOffset, endOffset}]}) => `${startOffset} ${endOffset} ${functionName}`;
    for (const one of functions) {
      if (this.#known.has(keyOf(one))) continue;
      const {functionName: name, ranges: [{startOffset: start, endOffset: end}]} = one;
      this.#known.set(keyOf(one), {name, start, end, inside: [], place: ""});
      this.#isSorted = false;
    }
    this.#sort();
    return functions.filter(({ranges: [{count}]}) => count > 0).map((one) => this.#known.get(keyOf(one)));
  }

  get all() {
    return this.#known.values();
  }

  // Returns the function's source, in which each inner function is reduced to its kind and name, because changing those may
  // redirect a call. V8 treats the code that sets a class's fields as a function, which may span the whole class, so that code
  // is kept in full.
  textOf({start, end, inside}) {
    let text = "", at = start;
    for (const inner of inside) {
      text += this.source.slice(at, inner.start);
      text += inner.name.startsWith("<") ? this.textOf(inner) : `${headOf(this.source.slice(inner.start, inner.end))}=>{}`;
      at = inner.end;
    }
    return text + this.source.slice(at, end);
  }

  #sort() {
    if (this.#isSorted) return;
    this.#isSorted = true;
    const enclosing = [];
    for (const one of [...this.#known.values()].sort((a, b) => a.start - b.start || b.end - a.end)) {
      one.inside = [];
      while (enclosing.length > 0 && enclosing.at(-1).end < one.end) enclosing.pop();
      const outer = enclosing.at(-1);
      one.place = outer ? `${outer.place}.${outer.inside.push(one)}` : "";
      enclosing.push(one);
    }
  }
}

class Functions {
  #scripts = new Map();  // by V8's script id
  #reportedTexts = new Set();
  #texts = {};
  #before = new Set();
  #measured = new Set();
  #announced = new Set();  // IDs of the functions that have been reported, whether they ran or not
  #hasPendingReport = false;
  #hasMeasured = false;
  #reads = watchTextReads();
  #session;

  constructor() {
    const {Session} = createRequire(import.meta.url)("node:inspector");
    this.#session = new Session();
    this.#session.connect();
    let hasRun = false;
    this.#session.on("Debugger.scriptParsed", ({params: {url}}) => {
      if (hasRun || isToolCode(url)) return;
      hasRun = true;
      write({});
    });
    this.#post("Debugger.enable");
    if (hasRun) throw new Error("part of the project ran before, as with node --require");
    this.#post("Profiler.enable");
    // Counting calls turns V8's optimiser off. In a full trial, a benchmark has to do as many operations as if nothing were
    // recorded, so a function only reports its first call.
    this.#post("Profiler.startPreciseCoverage", {callCount: !onlyFirstCalls, detailed: false});
  }

  #post(method, parameters) {
    let response;
    this.#session.post(method, parameters, (error, result) => {
      if (error) throw new Error(error.message);
      response = result;
    });
    return response;
  }

  // Adds the functions that have run since the last call.
  #collect(ran) {
    for (const {scriptId, url, functions} of this.#post("Profiler.takePreciseCoverage").result) {
      if (isToolCode(url)) continue;
      if (!this.#scripts.has(scriptId)) {
        const {scriptSource} = this.#post("Debugger.getScriptSource", {scriptId});
        this.#scripts.set(scriptId, new Script(url.startsWith("file:") ? fileURLToPath(url) : url, scriptSource));
      }
      const script = this.#scripts.get(scriptId);
      if (/^(file:|\/)/.test(url)) {
        for (const one of script.ranOf(functions)) this.#add(ran, `${stripRoot(script.path)} ${one.place}`, one.name, script.textOf(one));
      } else {
        // This code was generated from a string. benchmark.js puts a timestamp into the identifiers.
        const text = stripRoot(script.source.replace(/(?<=[a-z])\d{13,}/g, ""));
        this.#add(ran, `${createHash("sha1").update(text).digest("hex")} `, "", text);
      }
    }
  }

  #add(ran, id, name, text) {
    ran.add(id);
    this.#announced.add(id);
    if (this.#reportedTexts.has(id + text)) return;
    this.#reportedTexts.add(id + text);
    // Inline source maps change with any function in the file.
    (this.#texts[id] ??= []).push(name, stripRoot(text.replace(/^\/\/# source.*$/gm, "")));
  }

  // Returns the fields that every report has in addition to the functions that ran.
  #details() {
    const idle = {};
    for (const script of this.#scripts.values()) {
      for (const one of script.all) {
        const id = `${stripRoot(script.path)} ${one.place}`;
        if (this.#announced.has(id)) continue;
        this.#announced.add(id);
        idle[id] = [one.name, stripRoot(script.textOf(one))];
      }
    }
    return {texts: this.#texts, idle, read: [...this.#reads.files].map(stripRoot)};
  }

  startMeasuring() {
    this.#collect(this.#before);
  }

  endMeasuring() {
    this.#collect(this.#measured);
    this.#hasPendingReport = true;
  }

  // If a benchmark failed, the functions that it ran count for the next one.
  tell(benchmark) {
    if (!this.#hasPendingReport) return;
    if (this.#reads.hasUnseenReader) throw new Error("an addon or another process may have read any module as text");
    this.#hasPendingReport = false;
    this.#hasMeasured = true;
    write({benchmark, before: [...this.#before], measured: [...this.#measured], ...this.#details()});
    this.#before.clear();
    this.#measured.clear();
    this.#texts = {};
  }

  // A thread that measures nothing may start others or work for them, so it reports its functions, too.
  end() {
    if (this.#hasMeasured) return;
    this.#collect(this.#before);
    write({beside: [...this.#before], ...this.#details()});
  }
}

/** @type {Functions | undefined} */
let functions;

// If this fails, the suite still runs. Its thread doesn't report what ran, so swarmperf measures all benchmarks.
function attempt(action) {
  try {
    action();
  } catch {
    functions = undefined;
    write({});
  }
}

if (file) {
  attempt(() => void (functions = new Functions()));
  process.on("exit", () => attempt(() => functions?.end()));
  // Announces each thread, because some don't load this module, and a thread that's ended from outside can't report
  // what it ran. Node's internal threads don't count.
  process.on("worker", (worker) => {
    if (worker.constructor.name !== "InternalWorker") write({thread: `${process.pid}/${worker.threadId}`});
  });
}

// Starts recording a benchmark's functions, and returns a function that stops it. Afterwards, tellFunctions() reports
// which benchmark it was.
export function startFunctions() {
  attempt(() => functions?.startMeasuring());
  return () => attempt(() => functions?.endMeasuring());
}
// Counts the benchmark's calls so far as calls before it, unless V8 wouldn't report those functions again.
export const endWarmUp = () => attempt(() => onlyFirstCalls || functions?.startMeasuring());
export const tellFunctions = (benchmark) => attempt(() => functions?.tell(benchmark));
