// The agent of agents.bench.mjs. Its task has the kernels and sizes of workloads/scalability/task.cpp.
import {configure, createArrays} from "../runtime/js/node.mjs";

/** @typedef {{folder: string, variant: string}} ModuleSettings */
/** @typedef {{number: number, product: Float32Array, chances: Float32Array, similarity: number}} HalfTask */

const side = 32, length = 2048, chanceCount = 1536;
const world = Float32Array.from({length: 16384}, (_, i) => Math.sin(i * i));

/** @type {(task: number, which: number, count: number) => Float32Array} */
const input = (task, which, count) => {
  const start = (task * 131 + which * 977) % 896 * 16;
  return world.subarray(start, start + count);
};

/** @type {Promise<any> | undefined} The agents of a thread share one instance of the modules. */
let loading;

/**
 * Returns a handler that does the first half of a task if it gets the task's number, and otherwise the second half.
 * @param {ModuleSettings} settings
 */
export async function member(settings) {
  if (!loading) configure(settings);
  const arrays = await (loading ??= createArrays());
  /** @type {(a: Float32Array, b: Float32Array) => number} */
  const dot = (a, b) => arrays.multiply(a, b, {m: 1, n: 1, k: a.length})[0];
  /** @param {number} number */
  const firstHalf = (number) => ({
    number,
    product: arrays.multiply(input(number, 0, side * side), input(number, 1, side * side), {m: side, n: side, k: side}),
    chances: arrays.map(input(number, 2, chanceCount), "sigmoid"),
    similarity: dot(input(number, 3, length), input(number, 4, length)),
  });
  /** @param {HalfTask} task */
  const secondHalf = ({number, product, chances, similarity}) => {
    const positive = arrays.map(input(number, 5, length), "relu").subarray(0, chanceCount);
    const mean = arrays.merge([chances, positive, input(number, 6, chanceCount), input(number, 7, chanceCount)]);
    return similarity + dot(mean, chances) + arrays.reduce(arrays.map(product, "tanh"), "sum");
  };
  return (/** @type {number | HalfTask} */ message) => (typeof message === "number" ? firstHalf(message) : secondHalf(message));
}
