// The agent that runs on each thread of multiplier.mjs. It computes the blocks of rows that it receives.
import {Multiplier} from "./matmul_share.mjs";

export function multiplier(job) {
  const worker = new Multiplier(job);
  return ({block, round}) => worker.multiply(block, round);
}
