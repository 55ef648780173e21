// The browser entry point of "swarmperf/worker". A bundled worker script imports serve() from here. If this file is itself
// the worker's script, it loads the agents' script by URL instead.
import {browserTimers} from "./browser_timers.mjs";
import {serveAgents} from "./serve.mjs";

const quietMs = 20;

/** @type {import("./serve.mjs").WorkerPlatform["openInbox"]} */
function openInbox(port, onBatch, onUnreadable) {
  let quietRounds = 0;
  port.onmessage = ({data}) => {
    quietRounds = 0;
    onBatch(data);
  };
  port.onmessageerror = onUnreadable;
  return {
    readWaiting: null,
    // A browser can't tell whether a port is empty. The dead worker's batches are all queued by now, and only need the event loop.
    async close(done) {
      for (quietRounds = 0; quietRounds < 2; ++quietRounds) await browserTimers.sleep(quietMs);
      port.close();
      done();
    },
  };
}

/** @type {import("./serve.mjs").WorkerPlatform} */
const platform = {
  post: (message, transfer) => globalThis.postMessage(message, {transfer}),
  listen: (listener) => globalThis.addEventListener("message", ({data}) => listener(data)),
  onUnhandledRejection: (listener) => globalThis.addEventListener("unhandledrejection", (event) => {
    event.preventDefault();
    listener(event.reason);
  }),
  // An uncaught exception doesn't end a worker in a browser, so the main thread asks it to stop (index.mjs).
  onExit: (listener) => platform.listen((message) => {
    if (message?.kind !== "halt") return;
    listener();
    platform.post({kind: "halted"});
    globalThis.close();
  }),
  catchExceptions: (listener) => globalThis.addEventListener("error", (event) => {
    event.preventDefault();
    listener(event.error);
  }),
  awaitCleanup: () => browserTimers.defer(() => platform.post({kind: "closed", lingers: true})),
  crash: (error) => browserTimers.defer(() => { throw error; }),
  openInbox, createTracer: null, memory: null, scope: {run: (work) => work(), isDirty: false}, timers: browserTimers,
};

/** @param {Record<string, any>} kinds */
export const serve = (kinds) => serveAgents(platform, kinds);

if (self.name === "swarmperf agents") serveAgents(platform);
