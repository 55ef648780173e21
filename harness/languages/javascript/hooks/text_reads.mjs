// Finds the modules that are read as text, or whose size is asked for. A parser that gets the project's own source as its
// input depends on all of it, even on comments and on functions that never run.
import childProcess from "node:child_process";
import fs from "node:fs";
import {syncBuiltinESMExports} from "node:module";
import {fileURLToPath} from "node:url";

// These packages load and measure modules, and don't read them as data.
const tools = /[\\/]node_modules[\\/](@?vitest|vite|vite-node|@?rolldown|@?rollup|microtime)[\\/]/;

/** @returns {NodeJS.CallSite[]} */
function callers() {
  const {prepareStackTrace, stackTraceLimit} = Error;
  Object.assign(Error, {prepareStackTrace: (/** @type {Error} */ _, /** @type {unknown} */ sites) => sites, stackTraceLimit: 30});
  const sites = /** @type {any} */ (new Error().stack);
  Object.assign(Error, {prepareStackTrace, stackTraceLimit});
  return sites;
}

/** @returns {boolean} */
function isCalledByLoader() {
  const fileOf = (/** @type {NodeJS.CallSite=} */ site) => site?.getFileName() ?? "";
  const isInNodeLoader = (/** @type {NodeJS.CallSite=} */ site) => fileOf(site).startsWith("node:internal/modules/");
  const sites = callers().filter((site) => fileOf(site) !== import.meta.url && !/^node:(internal\/)?fs/.test(fileOf(site)));
  // Hooks that compile TypeScript are called from Module.load(), whereas a module's own code is called from elsewhere.
  return isInNodeLoader(sites[0]) || tools.test(fileOf(sites[0])) || /(^|\.)_?load$/.test(sites.find(isInNodeLoader)?.getFunctionName() ?? "");
}

/**
 * Calls `observer` with the arguments of each of these functions.
 * @param {any} owner
 * @param {string[]} names
 * @param {(...given: any[]) => void} observer
 */
function observe(owner, names, observer) {
  for (const name of names.filter((one) => one in owner)) {
    owner[name] = new Proxy(owner[name], {
      apply(original, self, given) {
        observer(...given);
        return Reflect.apply(original, self, given);
      },
    });
  }
}

/**
 * Returns an object that stays up to date. It can't list the files that an addon or another process reads.
 * @returns {{files: Set<string>, hasUnseenReader: boolean}}
 */
export function watchTextReads() {
  const reads = {files: new Set(), hasUnseenReader: false}, known = new Set();
  const onRead = (/** @type {unknown} */ given) => {
    const path = given instanceof URL && given.protocol === "file:" ? fileURLToPath(given) : String(given);
    if (!/\.[cm]?[jt]sx?$/.test(path) || known.has(path) || !fs.existsSync(path) || isCalledByLoader()) return;
    known.add(path);
    reads.files.add(fs.realpathSync(path));
  };
  const onUnseenReader = () => void (reads.hasUnseenReader = true);
  observe(fs, ["lstat", "lstatSync", "open", "openAsBlob", "openSync", "readFile", "readFileSync", "stat", "statSync"], onRead);
  observe(fs.promises, ["lstat", "open", "readFile", "stat"], onRead);
  observe(childProcess, ["execFileSync", "execSync", "spawnSync"], onUnseenReader);
  observe(childProcess.ChildProcess.prototype, ["spawn"], onUnseenReader);
  observe(process, ["dlopen"], (_, path) => tools.test(path) || onUnseenReader());
  syncBuiltinESMExports();
  return reads;
}
