// An open loop: requests leave at a fixed rate, whatever becomes of the earlier ones.
import {setTimeout as sleep} from "node:timers/promises";

/** The strategy's upper rate, in messages a second for each agent. */
export const agentRate = 100;

/**
 * Calls `send` so many times at this rate, and resolves when all its promises have. Node's timers count in milliseconds, so the requests
 * of one millisecond leave together.
 * @param {number} count @param {number} perSecond @param {(index: number, dueMs: number) => Promise<unknown>} send
 * @param {number} [startMs] when the first request is due
 */
export async function paced(count, perSecond, send, startMs = performance.now()) {
  const dueMs = (/** @type {number} */ index) => startMs + 1000 * index / perSecond;
  let open = count;
  await new Promise((resolve, reject) => {
    const onDone = () => { if (--open === 0) resolve(undefined); };
    (async () => {
      for (let index = 0; index < count; ++index) {
        for (let leftMs; (leftMs = dueMs(index) - performance.now()) > 0;) await sleep(leftMs);
        send(index, dueMs(index)).then(onDone, reject);
      }
    })().catch(reject);
  });
}

/** @param {Float64Array | Float32Array} values are sorted in place @param {number} share */
export const percentile = (values, share) => values.sort()[Math.ceil(share * values.length) - 1];

/** Starts the clocks of a script that ordinary_node.mjs runs. The returned function reads them. */
export function startClocks() {
  const startNs = process.hrtime.bigint(), startCpu = process.cpuUsage();
  return () => {
    const {user, system} = process.cpuUsage(startCpu);
    return {load_ns: Number(process.hrtime.bigint() - startNs), cpu_ns: 1000 * (user + system)};
  };
}
