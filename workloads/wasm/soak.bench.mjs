// The load of the native memory/soak, with createAgents(): each of 50 agents is asked 100 times a second, and 20 a second fail.
// An operation takes a fifth of a second. If SOAK_FOLDER is set, its memory.csv gets a line every five seconds, for ci/studies/soak.py.
import {appendFileSync} from "node:fs";
import {setTimeout as sleep} from "node:timers/promises";
import {setFlagsFromString} from "node:v8";
import {runInNewContext} from "node:vm";

import {sendOrThrow} from "./checked_send.mjs";
import {prepareClassifiers, repeated} from "./classifiers.mjs";
import {spawnProbes, sum} from "./each_worker.mjs";

const agentCount = 50, turns = 20, turnMs = 10, operationsPerSample = 25;

/** @param {import("./classifiers.mjs").Context} context */
async function make(context) {
  setFlagsFromString("--expose-gc");
  const collectGarbage = runInNewContext("gc"), folder = process.env.SOAK_FOLDER;
  const {agents, tally, spawn, classify, check, close} = await prepareClassifiers(context, agentCount);
  const members = await Promise.all(Array.from({length: agentCount}, spawn)), askProbes = await spawnProbes(agents, "memoryProbe");
  let operations = 0, failing = 0;

  async function liveBytes() {
    // The first collection only begins to free buffers.
    await askProbes({collects: true});
    collectGarbage();
    const workers = await askProbes({collects: true});
    collectGarbage();
    const {heapUsed, external} = process.memoryUsage();
    return sum(workers.map((worker) => worker.liveBytes)) + heapUsed + external;
  }

  const run = repeated(async () => {
    const startMs = performance.now();
    for (let turn = 0; turn < turns; ++turn) {
      if (turn % 5 === 0) sendOrThrow(agents, members[(failing += 7) % agentCount], "throw");
      await Promise.all(members.map(classify));
      const spareMs = startMs + (turn + 1) * turnMs - performance.now();
      if (spareMs >= 1) await sleep(spareMs);
    }
    if (++operations % operationsPerSample !== 0 || !folder) return;
    const live = await liveBytes();
    appendFileSync(`${folder}/memory.csv`, `${[performance.now() / 1000, operations * turns * agentCount, tally.failures, process.memoryUsage.rss(), live]}\n`);
  });
  return {run, close, check: () => (tally.failures > 0 ? check() : "no agent failed"), metrics: {resident_bytes: process.memoryUsage.rss, live_bytes: liveBytes}};
}

export default [{
  name: "memory/soak", version: 2, tags: ["on-demand"], clock: "wall", threads: "multi", make,
  metrics: [{name: "resident_bytes", unit: "B", kind: "bytes", primary: true}, {name: "live_bytes", unit: "B", kind: "bytes"}],
}];
