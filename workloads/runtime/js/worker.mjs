// The browser entry point of "swarmperf/worker". A bundled worker script imports serve() from here. If this file is itself
// the worker's script, it loads the agents' script by URL instead.
import {serveAgents} from "./serve.mjs";

const port = {
  post: (message) => globalThis.postMessage(message),
  hear: (listener) => globalThis.addEventListener("message", ({data}) => listener(data)),
};

export const serve = (kinds) => serveAgents(port, kinds);

if (self.name === "swarmperf agents") serveAgents(port);
