// The browser entry point of "swarmperf". Modules are fetched as streams, and checked against the hashes in modules.mjs.
import {entry} from "./entry.mjs";

// fetch() gives no reason when the integrity check fails, so this requests the file again to find the cause.
async function diagnoseFetchFailure(url, name) {
  const retry = await fetch(url, {cache: "reload"}).catch(() => null);
  if (retry === null) return "the server cannot be reached, or does not let this page read the file";
  if (!retry.ok) return `the server answered ${retry.status}; copy the package's folder to it as a whole`;
  return `it is not the ${name}.wasm of this version; copy the package's folder to the server as a whole`;
}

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

const drainTimeoutMs = 1000;  // a fallback, because a worker that fails to load never answers the ping

function startWorker(createWorker, onMessage, onExit) {
  let worker;
  try {
    worker = createWorker ? createWorker() : new Worker(new URL("./worker.mjs", import.meta.url), {type: "module", name: "swarmperf agents"});
  } catch (problem) {
    throw new Error(`swarmperf cannot start a worker: ${problem.message}`, {cause: problem});
  }
  // After an uncaught exception, a worker keeps running in a browser, but exits under Node. To match Node, we report the exit
  // here too, but only after the worker's remaining messages have arrived. The reply to a ping confirms that they have.
  let reason = null;
  worker.addEventListener("message", ({data}) => {
    onMessage(data);
    if (reason !== null && data && data.kind === "pong") onExit(reason);
  });
  worker.addEventListener("error", (event) => {
    event.preventDefault();
    reason = new Error(event.message || "its script cannot be loaded");
    worker.postMessage({kind: "ping"});
    setTimeout(onExit, drainTimeoutMs, reason);
  });
  return {post: (message, transfer) => worker.postMessage(message, transfer), stop: () => worker.terminate()};
}

export const {createNetwork, loadNetwork, createArrays, createLedger, createHashes, createSwarm, createAgents, createMultiplier, configure, support} = entry({
  compile, startWorker, allowRelaxed() {},
  matmulTeam: () => null,  // A page's main thread isn't allowed to block on other threads.
  cores: () => navigator.hardwareConcurrency || 1,
  base: () => (globalThis.document ? document.baseURI : globalThis.location.href),
  threads: () => (globalThis.crossOriginIsolated ? "" : "this page is not cross-origin isolated: its server has to send the headers "
    + "Cross-Origin-Opener-Policy: same-origin and Cross-Origin-Embedder-Policy: require-corp"),
});
