// The Node entry point of "swarmperf/worker". worker.mjs is the browser's version.
import {parentPort, workerData} from "node:worker_threads";

import {serveAgents} from "./serve.mjs";

const port = {
  post: (message) => parentPort.postMessage(message),
  hear: (listener) => parentPort.on("message", listener),
};

export const serve = (kinds) => serveAgents(port, kinds);

if (workerData === "swarmperf agents") serveAgents(port);
