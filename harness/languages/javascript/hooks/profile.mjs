// Profiles a benchmark, if swarmperf asks for that. V8 only takes samples while batches are measured. Each line of the output
// has a number of samples and a call stack, outermost frame first.
import {appendFileSync} from "node:fs";
import {SourceMap, createRequire} from "node:module";
import {dirname, relative, resolve} from "node:path";
import {fileURLToPath} from "node:url";
import {setFlagsFromString} from "node:v8";

const file = process.env.SWARMPERF_PROFILE;
const interval = 500;  // microseconds
// V8 inlines small functions into their callers, which would be blamed for them.
if (file) for (const engine of ["turbo", "maglev"]) setFlagsFromString(`--no-${engine}-inlining`);
const ownFolder = new URL(".", import.meta.url).href;
// Matches these hooks and the tool that they wrap.
const isFramework = ({url}) => url.slice(0, url.lastIndexOf("/") + 1) === ownFolder || url.includes("observed-by-swarmperf");

const pathOf = (url) => (url.startsWith("file:") ? fileURLToPath(url) : url);

// Maps a function to its location in the original source, using source maps.
class Places {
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

// Returns the names of the frames that lead to a node. The engine's own work is in brackets. The framework's frames around the
// benchmark are omitted, apart from its self time.
function chainOf(node, parents, places) {
  const chain = [];
  for (let at = node; at; at = parents.get(at.id)) chain.unshift(at.callFrame);
  const isProject = ({url}) => url !== "" && !url.startsWith("node:");
  const names = [];
  let caller = "";
  for (const frame of chain.slice(chain.map(isFramework).lastIndexOf(true) + 1)) {
    const {functionName, url} = frame;
    if (functionName === "(root)") continue;
    if (/^\(.*\)$/.test(functionName) && url === "") {
      names.push({"(garbage collector)": "[garbage collector]", "(idle)": "[waiting]"}[functionName] ?? "[native code]");
    } else if (isProject(frame)) {
      const [source, line] = places.of(frame);
      const name = functionName || (caller === "" ? "the benchmark" : `callback in ${caller}`);
      if (functionName !== "" || caller === "") caller = name;
      names.push(`${name} (${source}:${line})`);
    } else if (url === "" && functionName === "" && names.length === 0) {
      continue;  // the loop around the benchmark
    } else {
      names.push(`${functionName || "(anonymous)"}${url === "" ? " (built in)" : ` (${url})`}`);
    }
  }
  return names.length === 0 ? ["[loop around the benchmark]"] : names;
}

function write(session, {nodes}) {
  const parents = new Map(), places = new Places(session), hits = new Map();
  for (const node of nodes) for (const child of node.children ?? []) parents.set(child, node);
  for (const node of nodes) {
    if (!node.hitCount) continue;
    const chain = chainOf(node, parents, places).map((name) => name.replaceAll(";", ",").replaceAll("\n", " ")).join(";");
    hits.set(chain, (hits.get(chain) ?? 0) + node.hitCount);
  }
  appendFileSync(file, [...hits].map(([chain, count]) => `${count} ${chain}\n`).join(""));
}

// Starts the profiler, and returns a function that stops it.
export function startProfile() {
  if (!file) return () => {};
  const {Session} = require("node:inspector");
  const session = new Session();
  session.connect();
  session.post("Profiler.enable");
  session.post("Profiler.setSamplingInterval", {interval});
  session.post("Profiler.start");
  return () => {
    session.post("Profiler.stop", (error, result) => {
      if (!error) write(session, result.profile);
    });
    session.disconnect();
  };
}
