// Profiles a benchmark, if SWARMPERF_STACKS asks for that (harness/profile/stack_sampler.h). V8 only takes samples while
// batches are measured.
import {appendFileSync} from "node:fs";
import {SourceMap, createRequire} from "node:module";
import {dirname, relative, resolve} from "node:path";
import {fileURLToPath} from "node:url";
import {setFlagsFromString} from "node:v8";
import {findImporters} from "./importers.mjs";
import {useNamedModules} from "./named_modules.mjs";

const {SWARMPERF_STACKS: file, SWARMPERF_SERVER: isServer, SWARMPERF_NAMED_MODULES: namedModules} = process.env;
if (namedModules) useNamedModules(namedModules);
const interval = 500;  // microseconds
// V8 inlines small functions into their callers, which would then be charged for their time.
if (file) for (const engine of ["turbo", "maglev"]) setFlagsFromString(`--no-${engine}-inlining`);
// Since Node 24, it does that in any WebAssembly module. It crashes if only the second of these flags is set.
if (file && parseInt(process.versions.node) >= 24) setFlagsFromString("--no-wasm-inlining-call-indirect --no-wasm-inlining");
const maxLineLength = 400;  // A longer line is assumed to hold several statements of the original source.
const ownFolder = new URL(".", import.meta.url).href;
// Matches these hooks and the tool that they wrap.
const isFramework = ({url}) => url.slice(0, url.lastIndexOf("/") + 1) === ownFolder || url.includes("observed-by-swarmperf");

// Wraps a function that runs between the timed calls, so that its samples can be left out.
export const outsideTimer = (hook) => (file && hook ? function untimedHook(...given) { return hook.apply(this, given); } : hook);

const engineWork = (name) => ({"(garbage collector)": "[garbage collector]", "(idle)": "[waiting]"})[name] ?? "[native code]";
const pathOf = (url) => (url.startsWith("file:") ? fileURLToPath(url) : url);

// Maps a function to its location in the original source, using source maps.
export class Locations {
  #maps = new Map();  // by script

  constructor(session) {
    session.on("Debugger.scriptParsed", ({params: {scriptId, url, sourceMapURL}}) => {
      if (sourceMapURL) this.#maps.set(scriptId, {url, sourceMapURL});
    });
    session.post("Debugger.enable");
    session.post("Debugger.disable");
  }

  of({scriptId, url, lineNumber, columnNumber}) {
    const script = pathOf(url), entry = this.#mapOf(scriptId)?.findEntry(lineNumber, columnNumber);
    if (entry?.originalSource === undefined) return [relative(".", script), lineNumber + 1];
    return [relative(".", resolve(dirname(script), pathOf(entry.originalSource))), entry.originalLine + 1];
  }

  // Maps a line of a script to its original file and line. The line is 0 if it's unknown, as in minified code.
  ofLine(frame, line, text) {
    const map = this.#mapOf(frame.scriptId), [source] = this.of(frame);
    if (!map || line === 0) return [resolve(source), text.length > maxLineLength ? 0 : line];
    const entries = [Math.max(text.search(/\S/), 0), text.length].map((column) => map.findEntry(line - 1, column));
    const [first, last = first] = entries.filter((entry) => entry.generatedLine === line - 1);
    const isOneLine = first && first.originalSource === last.originalSource && text.length <= maxLineLength;
    return [resolve(source), isOneLine ? first.originalLine + 1 : 0];
  }

  #mapOf(scriptId) {
    const known = this.#maps.get(scriptId);
    if (known && !("map" in known)) {
      try {
        known.map = new SourceMap(JSON.parse(textAt(known.sourceMapURL, pathOf(known.url))));
      } catch {
        known.map = undefined;  // without a map, the location in the generated script is used
      }
    }
    return known?.map;
  }
}

const require = createRequire(import.meta.url);

function textAt(address, script) {
  const [, base64, data] = /^data:[^,]*?(;base64)?,(.*)$/s.exec(address) ?? [];
  if (data !== undefined) return base64 ? Buffer.from(data, "base64").toString() : decodeURIComponent(data);
  return require("node:fs").readFileSync(resolve(dirname(script), address), "utf8");
}

// Returns the index of the line after a function's body, which is found by its indentation.
function endOfBody(lines, {lineNumber}) {
  const opensBlock = (line) => /[{(,>]\s*$/.test(line), start = lines[lineNumber] ?? "", indentation = start.search(/\S/);
  const isInside = (line) => !/\S/.test(line) || line.search(/\S/) > indentation || opensBlock(line);
  let end = lineNumber + 1;
  while (opensBlock(start) && end < lines.length && isInside(lines[end])) ++end;
  return end;
}

const isTopLevel = ({functionName, lineNumber, columnNumber}) => functionName === "" && lineNumber === 0 && columnNumber === 0;

// V8 only reports line numbers for the innermost function. For a caller, this returns the line of its body that mentions the
// callee, or 0 unless there is exactly one such line.
function lineOfCall(lines, caller, callee) {
  const name = callee.functionName.split(/[. ]/).at(-1), start = lines[caller.lineNumber] ?? "", isModule = isTopLevel(caller);
  if (!/^[\w$]+$/.test(name)) return 0;
  if (!isModule && !/[{(,>]\s*$/.test(start)) return start.includes(name) ? caller.lineNumber + 1 : 0;  // The function has only this line.
  const call = new RegExp(`(?<![\\w$])${name.replaceAll("$", "\\$")}(?![\\w$])${isModule ? "\\s*\\(" : ""}`), found = [];
  for (let at = isModule ? 0 : caller.lineNumber + 1, end = isModule ? lines.length : endOfBody(lines, caller); at < end; ++at) {
    const isDefinition = callee.scriptId === caller.scriptId && at === callee.lineNumber;
    if (call.test(lines[at]) && !isDefinition && !/^\s*(\/\/|\/?\*)/.test(lines[at])) found.push(at + 1);
  }
  return found.length === 1 ? found[0] : 0;
}

const isScript = (frame) => frame.url !== "" && !frame.url.startsWith("node:") && !isFramework(frame);
const isWasm = (frame) => frame.url.startsWith("wasm:");
const isLoader = (frame) => /^node:internal\/modules\/(esm|cjs|helpers|package_json_reader)/.test(frame.url);

// Turns V8's tree of calls into stacks of [function, file, line], innermost first.
class Stacks {
  #session;
  #locations;
  #parents = new Map();
  #lines = new Map();  // by script
  #scripts = [];  // the loaded modules, if their imports count
  #importers = new Map();

  constructor(session, nodes, countsImports) {
    this.#session = session;
    for (const node of nodes) for (const child of node.children ?? []) this.#parents.set(child, node);
    this.#locations = new Locations(session);
    const loaded = [];
    session.on("Debugger.scriptParsed", ({params}) => loaded.push(params));
    session.post("Debugger.enable");
    if (!countsImports) return;
    this.#scripts = loaded.filter((script) => isScript(script) && /^(file:|\/)/.test(script.url)).sort((a, b) => a.scriptId - b.scriptId);
    this.#importers = findImporters(this.#scripts.map(({scriptId, url}) => ({id: scriptId, path: pathOf(url), lines: this.#linesOf({scriptId})})));
  }

  // Returns the stacks of a node's own samples, each with its number of samples.
  of(node) {
    const callers = this.#callersOf(node);
    const known = node.positionTicks ?? [], others = node.hitCount - known.reduce((sum, {ticks}) => sum + ticks, 0);
    return (others > 0 ? [...known, {line: 0, ticks: others}] : known).map(({line, ticks}) =>
      ({ticks, frames: isScript(node.callFrame) ? [this.#frameAt(node, line), ...callers] : [...this.#builtIn(node), ...callers]}));
  }

  // Node's and the engine's own functions have no file.
  #builtIn({callFrame: frame}) {
    if (frame.functionName === "" || isFramework(frame)) return [];
    return [[/^\(.*\)$/.test(frame.functionName) ? engineWork(frame.functionName) : frame.functionName, "", 0]];
  }

  isUntimed(node) {
    for (let at = node; at; at = this.#parents.get(at.id)) if (at.callFrame.functionName === "untimedHook" && isFramework(at.callFrame)) return true;
    return false;
  }

  // Whether Node was finding, reading or compiling a module. V8 doesn't say which one.
  isLoading(node) {
    if (this.#scripts.length === 0) return false;
    for (let at = node; at && !isScript(at.callFrame) && !isFramework(at.callFrame); at = this.#parents.get(at.id)) {
      if (isLoader(at.callFrame)) return true;
    }
    return false;
  }

  // Divides the loader's samples among the imports, by the size of each module.
  ofLoading(ticks) {
    const bytesPerFile = 5000;  // Finding and opening a file takes about as long as compiling this much.
    const costOf = ({length}) => bytesPerFile + length, total = this.#scripts.reduce((sum, script) => sum + costOf(script), 0);
    return this.#scripts.map((script) => ({ticks: ticks * costOf(script) / total, frames: this.#importsOf(script.scriptId)}));
  }

  #linesOf({scriptId}) {
    if (!this.#lines.has(scriptId)) {
      this.#session.post("Debugger.getScriptSource", {scriptId},
        (error, result) => this.#lines.set(scriptId, error ? [] : result.scriptSource.split("\n")));
    }
    return this.#lines.get(scriptId) ?? [];
  }

  // A callback without a name counts for its caller if it's written there.
  #nameOf({id, callFrame: own}) {
    if (own.functionName || isTopLevel(own)) return own.functionName || "the top level";
    let caller = this.#parents.get(id);
    while (caller && !isScript(caller.callFrame)) caller = this.#parents.get(caller.id);
    const outer = caller?.callFrame;
    const isNested = outer?.scriptId === own.scriptId && outer.lineNumber <= own.lineNumber && own.lineNumber < endOfBody(this.#linesOf(outer), outer);
    return isNested ? this.#nameOf(caller) : "an anonymous function";
  }

  #frameAt(node, line) {
    const frame = node.callFrame;
    if (isWasm(frame)) return [frame.functionName, frame.url, 0];
    return [this.#nameOf(node), ...this.#locations.ofLine(frame, line, this.#linesOf(frame)[line - 1] ?? "")];
  }

  // Returns the chain of imports that led to a module. An ES module is evaluated without its importer on the stack.
  #importsOf(scriptId) {
    const frames = [];
    for (let at = this.#importers.get(scriptId); at; at = this.#importers.get(at.id)) {
      frames.push(this.#frameAt({callFrame: {functionName: "", scriptId: at.id, url: at.path, lineNumber: 0, columnNumber: 0}}, at.line));
    }
    return frames;
  }

  #callersOf(node) {
    const callers = [];
    let script = isScript(node.callFrame) ? node.callFrame : undefined;  // the outermost so far
    for (let callee = node, at = this.#parents.get(node.id); at && !isFramework(at.callFrame); callee = at, at = this.#parents.get(at.id)) {
      const frame = at.callFrame;
      if (!isScript(frame)) continue;
      const importer = script && isTopLevel(script) ? this.#importers.get(script.scriptId) : undefined;
      const line = importer?.id === frame.scriptId ? importer.line : isWasm(frame) ? 0 : lineOfCall(this.#linesOf(frame), frame, callee.callFrame);
      callers.push(this.#frameAt(at, line));
      script = frame;
    }
    return script && isTopLevel(script) ? [...callers, ...this.#importsOf(script.scriptId)] : callers;
  }
}

function writeStacks(session, {nodes, startTime, endTime}, isWholeProgram) {
  const stacks = new Stacks(session, nodes, isWholeProgram), sampled = nodes.filter((node) => node.hitCount);
  const ticksOf = (some) => some.reduce((sum, node) => sum + node.hitCount, 0);
  // A whole program's samples are compared with its elapsed time, and V8 takes fewer than it's asked for: on a busy machine, perhaps none.
  const tickSeconds = (isWholeProgram ? (endTime - startTime) / (ticksOf(sampled) || 1) : interval) / 1e6;
  const loading = new Set(sampled.filter((node) => stacks.isLoading(node)));
  const isLeftOut = (node) => loading.has(node) || stacks.isUntimed(node) || (isServer && node.callFrame.functionName === "(idle)");
  const all = [...sampled.flatMap((node) => (isLeftOut(node) ? [] : stacks.of(node))), ...isServer ? [] : stacks.ofLoading(ticksOf([...loading]))];
  const lines = all.map(({ticks, frames}) => JSON.stringify({seconds: ticks * tickSeconds, count: Math.round(ticks), frames}) + "\n");
  appendFileSync(file, lines.join(""));
}

// Starts the profiler, and returns a function that stops it. In a whole program, the time of imports goes to their lines.
export function startProfile(isWholeProgram = false) {
  if (!file) return () => {};
  const {Session} = require("node:inspector");
  const session = new Session();
  session.connect();
  session.post("Profiler.enable");
  session.post("Profiler.setSamplingInterval", {interval});
  session.post("Profiler.start");
  return () => {
    session.post("Profiler.stop", (error, result) => {
      if (!error) writeStacks(session, result.profile, isWholeProgram);
    });
    session.disconnect();
  };
}
