// A thread of a MatmulTeam, until it is ended from outside.
import {receiveMessageOnPort, workerData} from "node:worker_threads";

import {Control, Multiplier} from "./matmul_share.mjs";

const {port, index} = workerData;
let {job} = workerData;
let control = new Control(job.m, job.counters);
try {
  const multiplier = new Multiplier(job);
  for (;;) {
    for (let round = control.nextRound(0); !control.isRetired(); round = control.nextRound(round)) {
      if (index < job.threads) multiplier.take(control, round);
    }
    job = receiveMessageOnPort(port).message;  // The caller sends the next job before it retires this one.
    control = new Control(job.m, job.counters);
    multiplier.changeTo(job);
  }
} catch (error) {
  port.postMessage(error);  // before it is seen that there is one
  control.failed();
  throw error;
}
