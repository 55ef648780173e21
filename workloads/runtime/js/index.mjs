// `import "swarmperf"` in a browser. Modules are fetched as streams, and checked against the hashes in modules.mjs.
import {entry} from "./entry.mjs";

// fetch() gives no reason when the integrity check fails, so this requests the file again to find the cause.
async function reason(url, name) {
  const again = await fetch(url, {cache: "reload"}).catch(() => null);
  if (again === null) return "the server cannot be reached, or does not let this page read the file";
  if (!again.ok) return `the server answered ${again.status}; copy the package's folder to it as a whole`;
  return `it is not the ${name}.wasm of this version; copy the package's folder to the server as a whole`;
}

async function compile(url, integrity, name) {
  let response;
  try {
    response = await fetch(url, integrity ? {integrity} : {});
    if (!response.ok) throw new Error(`status ${response.status}`);
  } catch (problem) {
    throw new Error(`swarmperf cannot load ${url.href}: ${await reason(url, name)}`, {cause: problem});
  }
  // Streaming compilation needs the right MIME type. If the server doesn't send it, the file is buffered instead.
  const streams = (response.headers.get("content-type") || "").startsWith("application/wasm");
  return streams ? WebAssembly.compileStreaming(response) : WebAssembly.compile(await response.arrayBuffer());
}

const lastMessagesMs = 1000;  // a fallback, because a worker that fails to load never answers the ping

function startWorker(own, hear, ended) {
  let worker;
  try {
    worker = own ? own() : new Worker(new URL("./worker.mjs", import.meta.url), {type: "module", name: "swarmperf agents"});
  } catch (problem) {
    throw new Error(`swarmperf cannot start a worker: ${problem.message}`, {cause: problem});
  }
  // After an uncaught exception, a worker keeps running in a browser, but exits under Node. This makes it end in browsers, too, but
  // only after its last messages have arrived, which the answer to a ping confirms.
  let reason = null;
  worker.addEventListener("message", ({data}) => {
    hear(data);
    if (reason !== null && data.kind === "pong") ended(reason);
  });
  worker.addEventListener("error", (event) => {
    event.preventDefault();
    reason = new Error(event.message || "its script cannot be loaded");
    worker.postMessage({kind: "ping"});
    setTimeout(ended, lastMessagesMs, reason);
  });
  return {post: (message) => worker.postMessage(message), stop: () => worker.terminate(), hold() {}, release() {}};
}

export const {createNetwork, loadNetwork, createArrays, createLedger, createHashes, createSwarm, createAgents, createMultiplier, configure, support} = entry({
  compile, startWorker, allowRelaxed() {},
  matmulTeam: () => null,  // A page's thread may not wait for others.
  cores: () => navigator.hardwareConcurrency || 1,
  base: () => (globalThis.document ? document.baseURI : globalThis.location.href),
  threads: () => (globalThis.crossOriginIsolated ? "" : "this page is not cross-origin isolated: its server has to send the headers "
    + "Cross-Origin-Opener-Policy: same-origin and Cross-Origin-Embedder-Policy: require-corp"),
});
