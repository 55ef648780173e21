// The Node entry point of "swarmperf/worker". worker.mjs is the browser's version.
import {parentPort, receiveMessageOnPort, workerData} from "node:worker_threads";

import {createAsyncScope} from "./node_async_scope.mjs";
import {nodeTimers} from "./node_timers.mjs";
import {createTracer} from "./node_tracer.mjs";
import {nodeWorkerMemory} from "./node_worker_memory.mjs";
import {serveAgents} from "./serve.mjs";
import {connectToSharedSteps} from "./shared_steps.mjs";

/** @typedef {import("./serve.mjs").WorkerPlatform} WorkerPlatform */

/** @type {WorkerPlatform["openInbox"]} */
function openInbox(webPort, onBatch, onUnreadable) {
  // Node's own interface saves creating an event for each batch.
  const port = /** @type {import("node:worker_threads").MessagePort} */ (/** @type {unknown} */ (webPort));
  port.on("message", onBatch).on("messageerror", onUnreadable);
  function readWaiting() {
    for (let received; ;) {
      try {
        received = receiveMessageOnPort(port);
      } catch {
        onUnreadable();
        continue;
      }
      if (received === undefined) return;
      onBatch(received.message);
    }
  }
  return {
    readWaiting,
    close(done) {
      readWaiting();
      port.close();
      done();
    },
  };
}

/**
 * A worker holds its output back until the main thread has confirmed the previous write, and loses it if it's stopped before.
 * This passes every write on at once.
 * @param {import("node:stream").Writable} stream
 */
function unbuffer(stream) {
  const writeAll = stream._writev;
  if (!writeAll) return;
  stream._writev = (chunks, done) => {
    writeAll.call(stream, chunks, () => {});
    done();
  };
}

/** @param {Record<string, any> | null} kinds */
export function serve(kinds) {
  const parent = /** @type {import("node:worker_threads").MessagePort} */ (parentPort);
  /** @type {WorkerPlatform} */
  const platform = {
    post: (message, transfer) => parent.postMessage(message, transfer ?? []),
    listen: (listener) => parent.on("message", listener),
    onUnhandledRejection: (listener) => process.on("unhandledRejection", listener),
    onExit: (listener) => process.on("exit", listener),
    catchExceptions: (listener) => process.on("uncaughtException", listener),
    // The thread ends by itself once its agents have no more timers, files or sockets to wait for.
    awaitCleanup() {
      parent.unref();
      process.on("beforeExit", () => { if (hasPendingSteps()) setTimeout(() => {}, 1); });
    },
    crash: (error) => process.nextTick(() => { throw error; }),
    openInbox, createTracer, memory: nodeWorkerMemory, scope: createAsyncScope(), timers: nodeTimers,
  };
  [process.stdout, process.stderr].forEach(unbuffer);
  const hasPendingSteps = connectToSharedSteps(platform);
  serveAgents(platform, kinds);
}

if (workerData === "swarmperf agents") serve(null);
