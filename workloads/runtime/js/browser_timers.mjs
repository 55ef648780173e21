// A browser's timers for the agents' runtime. They're read once, so mocks that a test installs later don't affect them.

const realSetTimeout = setTimeout;
/** @type {(() => void)[]} */
const callbacks = [];
/** @type {MessageChannel | null} */
let loop = null;

/** Browsers have no setImmediate(), and their setTimeout() would wait for 4 ms. @param {() => void} callback */
function defer(callback) {
  if (loop === null) {
    loop = new MessageChannel();
    loop.port1.onmessage = () => callbacks.shift()?.();
  }
  callbacks.push(callback);
  loop.port2.postMessage(null);
}

/** @type {import("./agent_timers.mjs").Timers} */
export const browserTimers = {
  // Only the date is the same on all threads. If it's mocked already, this thread's messages get no deadline that a worker could misread.
  now: String(Date.now).includes("[native code]") ? Date.now : () => Infinity,
  defer,
  sleep: (ms) => new Promise((resolve) => { realSetTimeout(resolve, ms); }),
  setTimeout,
};
