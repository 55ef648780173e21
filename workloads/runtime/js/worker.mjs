// The browser entry point of "swarmperf/worker". A bundled worker script imports serve() from here. If this file is itself
// the worker's script, it loads the agents' script by URL instead.
import {serveAgents} from "./serve.mjs";

/** @type {import("./serve.mjs").WorkerPlatform} */
const platform = {
  post: (message, transfer) => globalThis.postMessage(message, {transfer}),
  listen: (listener) => globalThis.addEventListener("message", ({data}) => listener(data)),
  onUnhandledRejection: (listener) => globalThis.addEventListener("unhandledrejection", (event) => {
    event.preventDefault();
    listener(event.reason);
  }),
};

/** @param {Record<string, any>} kinds */
export const serve = (kinds) => serveAgents(platform, kinds);

if (self.name === "swarmperf agents") serveAgents(platform);
