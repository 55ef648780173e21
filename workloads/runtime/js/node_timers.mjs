// Node's timers for the agents' runtime. node:test, Jest and Sinon mock none of these functions, so they work even if the mocks
// were installed before the package was imported.
import {scheduler} from "node:timers/promises";

/** Nobody notifies this word, so a wait for it always takes its whole time. */
const silent = new Int32Array(new SharedArrayBuffer(4));

/** @type {import("./agent_timers.mjs").Timers} */
export const nodeTimers = {
  now: () => 1000 * process.uptime(),
  defer: (callback) => void scheduler.yield().then(callback),
  sleep: async (ms) => /** @type {any} */ (Atomics).waitAsync(silent, 0, 0, ms).value,
  setTimeout,
};
