// Products with a packed matrix, through the npm package's createArrays(). vector_product.mjs has the inputs and the check.
import {configure, createArrays} from "../runtime/js/node.mjs";
import {settingsOf} from "./swarm_agent.mjs";
import {vectorProduct} from "./vector_product.mjs";

export default [vectorProduct(async (context, x, b, n) => {
  configure(settingsOf(context));
  const arrays = await createArrays({threads: 1}), packed = arrays.pack(b, {k: n, n});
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
