// The clock and timers of the agents' runtime. Users' tests replace the global ones with mocks, so each platform supplies its own
// (node_timers.mjs and browser_timers.mjs).

/**
 * @typedef {object} Timers
 * @property {() => number} now returns milliseconds on a clock that all threads share
 * @property {(callback: () => void) => void} defer calls a function after the event loop has had a turn
 * @property {(ms: number) => Promise<unknown>} sleep doesn't keep the program alive
 * @property {unknown} setTimeout the global function, as it was when the package was imported
 */

export const maxTimerMs = 2 ** 31 - 1;  // A longer timer would fire immediately.

/** Each thread fills this in before it creates or serves agents. */
export const timers = /** @type {Timers} */ ({});

/**
 * Starts the timer of a user's time limit, and returns a function that stops it. If a test has mocked the timers, the limit expires
 * on the mocked clock or on the real one, whichever comes first.
 * @param {number} ms @param {() => void} callback
 */
export function startTimeout(ms, callback) {
  if (setTimeout !== timers.setTimeout) return startMockedTimeout(ms, callback);
  const clear = clearTimeout, timer = setTimeout(callback, ms);
  return () => clear(timer);
}

/** @param {number} ms @param {() => void} callback */
function startMockedTimeout(ms, callback) {
  /** @type {(() => void) | null} */
  let pending = callback;
  const expire = () => {
    const call = pending;
    stop();
    call?.();
  };
  const clear = clearTimeout, timer = setTimeout(expire, ms);
  const stop = () => {
    pending = null;
    if (clear === clearTimeout) clear(timer);  // A mock that has been removed may confuse this timer with a newer one.
  };
  timers.sleep(ms).then(expire);
  return stop;
}
