// The agent that runs on each thread of multiplier.mjs. It computes the blocks of rows that it receives.
import {Multiplier} from "./matmul_share.mjs";

/** @type {(job: any) => (message: {block: {first: number, rows: number}, round: number}) => unknown} */
export function multiplier(job) {
  const worker = new Multiplier(job);
  return ({block, round}) => worker.multiply(block, round);
}
