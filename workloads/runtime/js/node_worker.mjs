// The Node entry point of "swarmperf/worker". worker.mjs is the browser's version.
import {parentPort, workerData} from "node:worker_threads";

import {serveAgents} from "./serve.mjs";
import {connectToSharedSteps} from "./shared_steps.mjs";

/** @type {import("./serve.mjs").WorkerPlatform} */
const platform = {
  post: (message, transfer) => parentPort.postMessage(message, transfer),
  listen: (listener) => parentPort.on("message", listener),
  onUnhandledRejection: (listener) => process.on("unhandledRejection", listener),
};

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
  [process.stdout, process.stderr].forEach(unbuffer);
  connectToSharedSteps(platform);
  serveAgents(platform, kinds);
}

if (workerData === "swarmperf agents") serve(null);
