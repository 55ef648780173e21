// `import {serve} from "swarmperf/worker"` in a browser, for a worker whose script is bundled. When this file is itself the
// worker's script, it serves agents from a script that is loaded by URL.
import {serveAgents} from "./serve.mjs";

const port = {
  post: (message) => globalThis.postMessage(message),
  hear: (heard) => globalThis.addEventListener("message", ({data}) => heard(data)),
};

export const serve = (kinds) => serveAgents(port, kinds);

if (self.name === "swarmperf agents") serveAgents(port);
