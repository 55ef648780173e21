// Operations of the npm package's createArrays(): products with a packed matrix, whose inputs and check are in vector_product.mjs, and
// merging the changes of ten agents, as in a campaign (campaign.mjs).
import {configure, createArrays} from "#swarmperf";
import {settingsOf} from "./swarm_agent.mjs";
import {vectorProduct} from "./vector_product.mjs";

const agents = 10, parameters = 101_770;  // as in the campaign's network

/** @param {Parameters<typeof settingsOf>[0]} context @param {"mean" | "median"} how */
async function merging(context, how) {
  configure(settingsOf(context));
  const arrays = await createArrays({threads: 1});
  // At each position, the agents have the numbers 0 to 9 in another order, plus an offset.
  const changes = Array.from({length: agents}, (_, agent) => Float32Array.from({length: parameters}, (__, i) => (3 * agent + i) % agents + i % 7));
  /** @type {Float32Array} */
  let merged = new Float32Array();
  return {
    /** @param {number} operations */
    run(operations) {
      for (let i = 0; i < operations; ++i) merged = arrays.merge(changes, how);
      return operations;
    },
    check: () => (merged.length === parameters && merged.every((value, i) => Math.abs(value - 4.5 - i % 7) < 1e-5) ? "" : `the ${how} is wrong`),
    itemsPerOp: agents * parameters,
    close: () => arrays.close(),
  };
}

const merges = /** @type {const} */ (["mean", "median"]).map((how) => ({
  name: `wasm/arrays/merge/how=${how}`, make: (/** @type {Parameters<typeof settingsOf>[0]} */ context) => merging(context, how),
}));

export default [...merges, vectorProduct(async (context, x, b, n) => {
  configure(settingsOf(context));
  const arrays = await createArrays({threads: 1}), packed = arrays.pack(b, {k: n, n});
  /** @type {Float32Array} */
  let last = new Float32Array();
  return {
    /** @param {number} operations */
    run(operations) {
      for (let i = 0; i < operations; ++i) last = arrays.multiply(x, packed);
      return operations;
    },
    result: () => last,
    close: () => arrays.close(),
  };
})];
