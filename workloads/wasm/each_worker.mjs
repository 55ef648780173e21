// The benchmarks use the default number of workers, so a figure of memory is the sum over a probe on each.

/**
 * Starts an agent of this kind on each worker. The returned function asks all of them, and returns their answers.
 * @param {import("../runtime/js/index.js").Agents} agents @param {string} kind
 */
export async function spawnProbes(agents, kind) {
  const probes = await Promise.all(Array.from({length: agents.workers}, (_, worker) => agents.spawn(kind, null, {worker})));
  return (/** @type {unknown} */ message) => Promise.all(probes.map((probe) => agents.ask(probe, message)));
}

/** @param {number[]} values */
export const sum = (values) => values.reduce((total, value) => total + value, 0);
