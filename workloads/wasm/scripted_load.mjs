// Declares a benchmark whose operation is a script in a Node of its own, with the package's defaults. The script warms itself up, and
// prints the metrics with the clocks of startClocks(), and a `problem` that's "" if its results were right.
import {processes} from "./ordinary_node.mjs";

/** @typedef {{folder: URL, variant: string}} Context */

/**
 * The script gets the suite's folder and variant, and then `argv`.
 * @param {{name: string, version?: number, tags?: string[], metrics: {name: string}[], script: string, argv?: unknown[]}} declaration
 */
export const scriptedLoad = ({script, argv = [], ...declared}) => ({
  ...declared, clock: "wall", threads: "multi", freshProcess: true, maxBatches: 1,
  make: (/** @type {Context} */ context) => processes(context, script, [context.folder, context.variant, ...argv].map(String), {
    check: (/** @type {{problem?: string}} */ {problem}) => problem ?? `${script} didn't check its results`,
    names: /** @type {any} */ (declared.metrics.map(({name}) => name)),
  }),
});
