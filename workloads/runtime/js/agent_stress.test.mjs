// A seeded stress test. Agents on three workers send, ask, cancel, throw and deadlock at random, with small mailboxes, while their
// workers are killed. The seed fixes the choices but not the threads' interleaving, so the checks hold for every interleaving.
// STRESS_SEED and STRESS_ROUNDS select another or a longer run.
import assert from "node:assert/strict";
import {test} from "node:test";
import {setImmediate as nextTurn} from "node:timers/promises";
import {setFlagsFromString} from "node:v8";
import {runInNewContext} from "node:vm";

import {until} from "./fixture/messaging_agents.mjs";
import {act, agentCount, randomNumbers, sharedTables, totals} from "./fixture/stress_agents.mjs";
import {createAgents} from "#swarmperf";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc");
const seed = Number(process.env.STRESS_SEED ?? 1), rounds = Number(process.env.STRESS_ROUNDS ?? 8), workers = 3;
const expectedOutcomes = ["answered", "TimeoutError", "AbortError", "MailboxFullError", "TypeError", "agent N asks agent N, which waits for its answer",
  "the worker died of this message, twice: it ended with code N"];

test(`every ask settles, sends arrive once and in order, and memory stays bounded (seed ${seed})`, async (t) => {
  const tables = sharedTables(), random = randomNumbers(seed), outcomes = new Set(), sources = new Set();
  const agents = await createAgents({
    script: new URL("fixture/stress_agents.mjs", import.meta.url), workers, mailboxCapacity: 8, maxRestarts: Infinity, onError: (_, {source}) => sources.add(source),
  });
  t.after(() => agents.close());
  for (let agent = 1; agent <= agentCount; ++agent) assert.equal(await agents.spawn("member", tables), agent);

  async function round(kills) {
    const pending = [], killAt = kills ? random(200) : -1, restarts = agents.restarts;
    for (let i = 0; i < 300; ++i) {
      pending.push(act(agents, 0, tables, random, random(3)));
      if (i === killAt) pending.push(agents.sendWhenRoom(1 + random(agentCount), "kill"));
      if (random(20) === 0) await nextTurn();
      if (random(60) === 0) await Promise.all(pending);
    }
    for (const outcome of await Promise.all(pending)) if (outcome !== undefined) outcomes.add(outcome);
    if (kills) await until(() => agents.restarts > restarts);
  }
  async function heapSizes() {
    const sizes = Array(workers).fill(null);
    for (const i of sizes.keys()) await until(async () => (sizes[i] = await agents.ask(i + 1, "heap").catch(() => null)));
    collectGarbage();
    return [process.memoryUsage().heapUsed, ...sizes];
  }

  for (let i = 0; i < rounds; ++i) await round(true);
  // A kill resets a worker's heap, so leaks are measured without kills, over 6,000 messages of 2 KB.
  const before = await heapSizes(), settledAndReceived = () => tables.total[totals.settled] + tables.total[totals.received];
  for (const goal = settledAndReceived() + 6000; settledAndReceived() < goal;) await round(false);
  const growth = (await heapSizes()).map((size, i) => size - before[i]);
  // Draining ends only if every agent's asks have settled, and all room has been given back.
  await agents.close({drain: true});

  assert.deepEqual([tables.total[totals.misordered], tables.total[totals.wrongAnswers], agents.restarts], [0, 0, rounds]);
  assert.ok(tables.total[totals.received] > 100 && outcomes.has("answered") && outcomes.has("MailboxFullError"));
  assert.deepEqual([...outcomes].filter((outcome) => !expectedOutcomes.includes(outcome)), []);
  assert.deepEqual([...sources].filter((source) => !["worker", "handler", "cancelledHandler"].includes(source)), []);
  assert.ok(Math.max(...growth) < 1.5e6, `the heaps grew by ${growth} bytes`);
  t.diagnostic(`${tables.total[totals.received]} sends, ${tables.total[totals.settled]} asks; the heaps grew by ${growth} bytes`);
});
