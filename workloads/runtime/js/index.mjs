// The browser entry point of "swarmperf". Modules are fetched as streams, and checked against the hashes in modules.mjs.
import {browserTimers} from "./browser_timers.mjs";
import {entry} from "./entry.mjs";

// fetch() gives no reason when the integrity check fails, so this requests the file again to find the cause.
/** @param {URL} url @param {string} name */
async function diagnoseFetchFailure(url, name) {
  const retry = await fetch(url, {cache: "reload"}).catch(() => null);
  if (retry === null) return "the server cannot be reached, or does not let this page read the file";
  if (!retry.ok) return `the server answered ${retry.status}; copy the package's folder to it as a whole`;
  return `it is not the ${name}.wasm of this version; copy the package's folder to the server as a whole`;
}

/** @type {import("./entry.mjs").Platform["compile"]} */
async function compile(url, integrity, name) {
  let response;
  try {
    response = await fetch(url, integrity ? {integrity} : {});
    if (!response.ok) throw new Error(`status ${response.status}`);
  } catch (problem) {
    throw new Error(`swarmperf cannot load ${url.href}: ${await diagnoseFetchFailure(url, name)}`, {cause: problem});
  }
  // Streaming compilation needs the right MIME type. If the server doesn't send it, the file is buffered instead.
  const canStream = (response.headers.get("content-type") || "").startsWith("application/wasm");
  return canStream ? WebAssembly.compileStreaming(response) : WebAssembly.compile(await response.arrayBuffer());
}

const haltTimeoutMs = 1000;  // A worker that hangs, or has failed to load, never confirms that it has halted.

/** @type {import("./agent_thread.mjs").StartWorker} */
function startWorker(createWorker, {onMessage, onUnreadable, onExit}) {
  /** @type {Worker} */
  let worker;
  try {
    worker = createWorker ? /** @type {Worker} */ (createWorker()) : new Worker(new URL("./worker.mjs", import.meta.url), {type: "module", name: "swarmperf agents"});
  } catch (problem) {
    throw new Error(`swarmperf cannot start a worker: ${/** @type {Error} */ (problem).message}`, {cause: problem});
  }
  // After an uncaught exception, a worker keeps running in a browser, but exits under Node. To match Node, we ask it to halt, and
  // report the exit when it has confirmed that. By then, all its messages have arrived.
  /** @type {Error | null} */
  let reason = null;
  let isReady = false;
  /** @type {(error: Error, waits: boolean) => void} */
  const halt = (error, waits) => {
    reason = reason ?? error;
    worker.postMessage({kind: "halt"});
    if (!waits) browserTimers.sleep(haltTimeoutMs).then(() => onExit(reason));
  };
  worker.addEventListener("message", ({data}) => {
    onMessage(data);
    if (data?.kind === "ready") isReady = true;
    if (data?.kind === "halted" && reason !== null) onExit(reason);
  });
  worker.addEventListener("messageerror", onUnreadable);
  worker.addEventListener("error", (event) => {
    event.preventDefault();
    halt(new Error(event.message || "its script cannot be loaded"), isReady);
  });
  return {post: (message, transfer = []) => worker.postMessage(message, transfer), stop: () => worker.terminate(), kill: (error) => halt(error, false)};
}

export const {createNetwork, loadNetwork, createArrays, createLedger, loadLedger, createHashes, createSwarm, createAgents, createMultiplier,
  preload, configure, support} = entry({
  compile, startWorker, allowRelaxed() {}, timers: browserTimers, measuresMemory: false,
  matmulTeam: () => null,  // A page's main thread isn't allowed to block on other threads.
  cores: () => navigator.hardwareConcurrency || 1,
  base: () => (globalThis.document ? document.baseURI : globalThis.location.href),
  threads: () => (globalThis.crossOriginIsolated ? "" : "this page is not cross-origin isolated: its server has to send the headers "
    + "Cross-Origin-Opener-Policy: same-origin and Cross-Origin-Embedder-Policy: require-corp"),
});
