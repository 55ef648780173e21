// piscina, a pool of worker threads. It gets one worker, which may have all callers' tasks at once: that's faster than its default.
import {callers, lightAsks} from "../../wasm/light_asks.mjs";

export const packages = ["piscina"];

/** The pool's worker calls this. @param {number} number */
export const increment = (number) => number + 1;

export async function load() {
  const {Piscina, version} = await import(packages[0]);
  return {
    about: `piscina ${version}, 1 worker thread`,
    benchmarks: [lightAsks(async () => {
      const pool = new Piscina({filename: import.meta.url, name: "increment", minThreads: 1, maxThreads: 1, concurrentTasksPerWorker: callers});
      return {ask: (_, number) => pool.run(number), close: () => pool.destroy()};
    })],
  };
}
