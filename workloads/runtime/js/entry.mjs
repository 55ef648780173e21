// The exports of "swarmperf": functions that load what they need on their first call. Node (node.mjs) and browsers (index.mjs)
// share this code, and differ in how they read a file and start a worker.
//
// These three files use only ES2020, so that a browser that is too old for the rest can still parse them and report that clearly.
// Otherwise the user would see a syntax error in an unfamiliar file.
import {modules} from "./modules.mjs";

/**
 * @typedef {"relaxed" | "simd" | "scalar"} Variant
 * @typedef {object} Platform
 * @property {(url: URL, integrity: string, name: string) => Promise<WebAssembly.Module>} compile
 * @property {import("./agent_thread.mjs").StartWorker} startWorker
 * @property {import("./agent_timers.mjs").Timers} timers
 * @property {boolean} measuresMemory whether a worker can find out how much memory it holds
 * @property {() => void} allowRelaxed
 * @property {() => Promise<{MatmulTeam: import("./parallel_product.mjs").TeamClass, defaultThreads: () => number}> | null} matmulTeam
 * @property {(path: string) => Promise<unknown>} [openSteps]
 * @property {(message: Uint8Array) => Uint8Array} [sha256] with the processor's own instructions
 * @property {() => number} cores
 * @property {() => URL | string} base
 * @property {() => string} threads returns why threads can't share memory, or ""
 * @typedef {(importScript: () => Promise<any>, name: string, ...moduleNames: string[]) => (...args: any[]) => Promise<any>} Factory
 */

const browserTooOld = "swarmperf needs a browser with WebAssembly, 64-bit integers and private methods: Chrome 85, Firefox 90, Safari 15, or newer";
const modulesMissing = "swarmperf was installed from git without Emscripten, so only swarmperf/models and createAgents() work. "
  + "Run apt-get install emscripten binaryen cmake ninja-build libxsimd-dev and install it again, or install a .tgz that was built elsewhere";

// The smallest module that uses SIMD: one function that returns i8x16.popcnt of a vector (WebAssembly 2.0, section 5.4.8).
const simdProbe = Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0, 1, 5, 1, 96, 0, 1, 123, 3, 2, 1, 0, 10, 10, 1, 8, 0, 65, 0, 253, 15, 253, 98, 11);

// A module with one function, (a, b, c) => a * b + c, which uses the relaxed SIMD instruction f32x4.relaxed_madd.
const relaxedSimdProbe = Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0, 1, 8, 1, 96, 3, 125, 125, 125, 1, 125, 3, 2, 1, 0, 7, 5, 1, 1, 102, 0, 0,
  10, 22, 1, 20, 0, 32, 0, 253, 19, 32, 1, 253, 19, 32, 2, 253, 19, 253, 133, 2, 253, 31, 0, 11);

// Validating the probe isn't enough: an engine that implements a draft of the standard may use the opcode for another instruction.
function hasRelaxedSimd() {
  if (!WebAssembly.validate(relaxedSimdProbe)) return false;
  const {f} = /** @type {any} */ (new WebAssembly.Instance(new WebAssembly.Module(relaxedSimdProbe)).exports);
  return f(2, 3, 5) === 11 && f(3, 5, 2) === 17;
}

const variants = ["relaxed", "simd", "scalar"];  // fastest first

/** @type {Record<string, string[]>} the WebAssembly modules of each tier */
const tiers = {core: ["daa", "coordination"], neural: ["neural", "mlp"], advanced: ["crypto", "economics"]};

function assertEngine() {
  if (typeof WebAssembly !== "object" || typeof BigInt64Array !== "function") throw new Error(browserTooOld);
}

// Awaits an import, and turns a syntax error into the message that the browser is too old.
/** @param {Promise<any>} importing */
const explainSyntaxError = (importing) => importing.catch((problem) => {
  throw problem instanceof SyntaxError ? new Error(browserTooOld, {cause: problem}) : problem;
});

// `platform` compiles files, starts workers, and so on. index.mjs and node.mjs each provide one.
/** @param {Platform} platform */
export function entry(platform) {
  const loaded = new Map();
  /** @type {{folder: URL | null, variant: Variant | null}} */
  const settings = {folder: null, variant: null};

  /** @type {Variant | null} */
  let fastest = null;

  function variant() {
    if (settings.variant === "simd" || settings.variant === "scalar") return settings.variant;
    if (fastest === null) {
      platform.allowRelaxed();
      fastest = hasRelaxedSimd() ? "relaxed" : WebAssembly.validate(simdProbe) ? "simd" : "scalar";
    }
    return settings.variant || fastest;
  }

  /** @param {string} name */
  function module(name) {
    const cached = loaded.get(name);
    if (cached) return cached;
    if (!modules[name]) return Promise.reject(new Error(modulesMissing));
    const {url, integrity} = modules[name][variant()];
    const from = settings.folder === null ? url : new URL(url.pathname.replace(/.*\//, ""), settings.folder);
    const compiling = platform.compile(from, integrity, name);
    loaded.set(name, compiling);
    compiling.catch(() => loaded.delete(name));  // so that the next call tries again
    return compiling;
  }

  // `importScript` imports the script that exports `name`. The WebAssembly modules that it needs are fetched in parallel.
  /** @type {Factory} */
  const factory = (importScript, name, ...moduleNames) => async (...args) => {
    assertEngine();
    const [script, ...compiled] = await Promise.all([explainSyntaxError(importScript()), ...moduleNames.map(module)]);
    return script[name](compiled, ...args);
  };
  /** @type {Factory} */
  const platformFactory = (importScript, name, ...moduleNames) => factory(importScript, name, ...moduleNames).bind(null, platform);

  return {
    createNetwork: factory(() => import("./network.mjs"), "createNetwork", "mlp"),
    loadNetwork: factory(() => import("./network.mjs"), "loadNetwork", "mlp"),
    createArrays: platformFactory(() => import("./array_operations.mjs"), "createArrays", "neural", "daa"),
    createLedger: factory(() => import("./ledger.mjs"), "createLedger", "economics"),
    loadLedger: factory(() => import("./ledger.mjs"), "loadLedger", "economics"),
    createHashes: platformFactory(() => import("./hashes.mjs"), "createHashes", "crypto"),
    createSwarm: factory(() => import("./swarm.mjs"), "createSwarm", "coordination"),
    createAgents: platformFactory(() => import("./agents.mjs"), "createAgents"),
    createMultiplier: platformFactory(() => import("./multiplier.mjs"), "createMultiplier", "neural"),

    /** @param {string[]} wanted */
    async preload(wanted = []) {
      assertEngine();
      if (!Array.isArray(wanted) || !wanted.every((tier) => Object.keys(tiers).includes(tier))) {
        throw new RangeError(`tiers: ${JSON.stringify(wanted)}; want an array of "core", "neural" and "advanced"`);
      }
      const loadTier = (/** @type {string} */ tier) => Promise.all(tiers[tier].map(module));
      await loadTier("core");
      const names = [...new Set(["core", ...wanted])];
      /** @type {Record<string, unknown>} */
      const failed = {};
      await Promise.all(names.map((tier) => loadTier(tier).catch((problem) => { failed[tier] = problem; })));
      return {loaded: names.filter((tier) => !(tier in failed)), failed};
    },

    configure(options = {}) {
      const other = Object.keys(options).find((key) => key !== "folder" && key !== "variant");
      if (other !== undefined) throw new TypeError(`configure: there is no "${other}"; want folder, variant`);
      const {folder = null, variant: wanted = null} = /** @type {any} */ (options);
      if (wanted !== null && !variants.includes(wanted)) throw new RangeError(`variant: ${wanted}; want "relaxed", "simd" or "scalar"`);
      settings.folder = folder === null ? null : new URL(String(folder).replace(/\/?$/, "/"), platform.base());
      settings.variant = wanted;
      loaded.clear();
    },

    support() {
      assertEngine();
      const missing = platform.threads();
      return {variant: variant(), threads: missing === "", reason: missing};
    },
  };
}
