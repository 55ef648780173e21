// Tests memoryLimit and stats().
import assert from "node:assert/strict";
import {test} from "node:test";

import {megabyteOf} from "./fixture/memory_agents.mjs";
import {begun, gate, until} from "./fixture/messaging_agents.mjs";
import {withAgents} from "./fixture/with_agents.mjs";
import {createAgents} from "#swarmperf";

const memoryLimit = 32e6, script = new URL("fixture/memory_agents.mjs", import.meta.url);

/** `work` also gets the calls of onMemoryPressure. */
const withLimit = (plan, work) => () => {
  const warnings = [];
  const options = {script, memoryLimit, onMemoryPressure: (pressure) => warnings.push(pressure), ...plan};
  return withAgents(options, (agents, _, reports) => work(agents, warnings, reports))();
};

async function repeat(count, work) {
  for (let i = 0; i < count; ++i) await work();
}

// Node 26 doesn't report WebAssembly memories, as the README says.
for (const kind of Object.keys(megabyteOf).filter((name) => name !== "wasm" || parseInt(process.versions.node) <= 24)) {
  test(`an agent that drops its ${kind} at 85 % keeps its worker`, withLimit({}, async (agents, warnings, reports) => {
    const agent = await agents.spawn("hoarder", {kind, onPressure: "drop"});
    await repeat(70, () => agents.ask(agent, "keep"));
    assert.ok(warnings.length >= 2 && warnings.length <= 4, `${warnings.length} warnings`);
    for (const {worker, memory, limit} of warnings) assert.ok(worker === 0 && limit === memoryLimit && memory >= 0.85 * limit && memory < limit, `${memory}`);
    assert.deepEqual([agents.restarts, reports], [0, []]);
  }));

  test(`too many ${kind} restart only their worker, with its saved state`, withLimit({workers: 2}, async (agents, warnings, reports) => {
    const [other, agent] = await Promise.all([0, 1].map((worker) => agents.spawn("hoarder", {kind}, {worker})));
    let count = 0;
    while (agents.restarts === 0 && count < 40) assert.equal(await agents.ask(agent, "keep"), ++count);
    assert.ok(count > 20 && count < 40, `restarted after ${count} MB`);
    assert.deepEqual(reports.map(({source, error}) => [source, error.name]), [["worker", "MemoryLimitError"]]);
    assert.match(reports[0].error.message, /holds 3\d MB, but memoryLimit allows 32 MB/);
    assert.ok(warnings[0].memory < memoryLimit && warnings.every(({worker}) => worker === 1));
    assert.deepEqual((await agents.stats()).workers.map(({restarts}) => restarts), [0, 1]);
    assert.equal(await agents.ask(other, "count"), 1);
  }));

  test(`discarded ${kind} don't count`, withLimit({}, async (agents, warnings) => {
    const agent = await agents.spawn("hoarder", {kind});
    await repeat(15, () => agents.ask(agent, "keep"));
    await repeat(80, () => agents.ask(agent, "waste"));
    assert.deepEqual([agents.restarts, warnings], [0, []]);
  }));
}

for (const kind of ["objects", "buffers"]) {
  test(`a handler that keeps allocating ${kind} is stopped in its turn`, withLimit({turnLimit: 10_000}, async (agents) => {
    const agent = await agents.spawn("hoarder", {kind});
    await agents.ask(agent, "count");
    await assert.rejects(agents.ask(agent, "run away"), /the worker died of this message, twice: the worker holds \d+ MB/);
    assert.equal(await agents.ask(agent, "count"), 2);
  }));
}

test("the process survives one allocation far beyond the limit", withLimit({}, async (agents, _, reports) => {
  await agents.ask(await agents.spawn("glutton"), 1e7).catch(() => {});
  await until(() => reports.length > 0);
  assert.equal(reports[0].error.name, "MemoryLimitError");
}));

test("a timer's allocations count, and maxRestarts applies", withLimit({maxRestarts: 0}, async (agents, _, reports) => {
  const agent = await agents.spawn("hoarder", {kind: "buffers"});
  await agents.ask(agent, "timer");
  await until(() => reports.length > 0);
  await assert.rejects(agents.ask(agent, "count"), (error) => error.cause.name === "MemoryLimitError");
}));

test("a listener that throws is reported, and the others still run", withLimit({}, async (agents, warnings, reports) => {
  const [thrower, retired, agent] = await Promise.all(["throw", "throw", "drop"].map((onPressure) => agents.spawn("hoarder", {kind: "buffers", onPressure})));
  agents.retire(retired);
  await repeat(40, () => agents.ask(agent, "keep"));
  assert.deepEqual(reports.map(({source, agent: from, error}) => [source, from, error.message]), [["memoryPressure", thrower, "no way"]]);
  assert.deepEqual([agents.restarts, warnings.length], [0, 1]);
  await withAgents({script}, async (later) => assert.equal(await later.ask(await later.spawn("collectorProbe")), "undefined", "no flag stays set"))();
}));

test("wrong limits and listeners are refused", async () => {
  for (const limit of [512, NaN, -1, "100e6", 10n ** 9n, null]) await assert.rejects(createAgents({script, memoryLimit: limit}), /memoryLimit: .*; want a number of bytes/);
  await assert.rejects(createAgents({script, onMemoryPressure: true}), /onMemoryPressure: want a function/);
});

test("stats() has memory, mailboxes and restarts", withAgents({workers: 2}, async (agents, counters, reports) => {
  const [waiting, failing] = [await agents.spawn("gated", counters, {worker: 0}), await agents.spawn("account", 0, {worker: 1})];
  for (let i = 0; i < 4; ++i) agents.send(waiting, i);
  agents.send(failing, "fail");
  await until(() => counters[begun] === 1 && reports.length === 1);
  let stats;
  await until(async () => (stats = await agents.stats()).workers.every(({memory}) => memory !== null));
  assert.deepEqual(stats.agents, [
    {agent: waiting, kind: "gated", worker: 0, mailbox: 3, restarts: 0}, {agent: failing, kind: "account", worker: 1, mailbox: 0, restarts: 1},
  ]);
  assert.ok(stats.workers.every(({memory, restarts}) => memory > 1e6 && memory < 50e6 && restarts === 0));
  await agents.close({drain: false});
  await assert.rejects(agents.stats(), /these agents are closed/);
}));

test("stats() doesn't wait for a worker that hangs", withAgents({}, async (agents, counters) => {
  const agent = await agents.spawn("blocking", counters);
  agents.send(agent, 1);
  await until(() => counters[begun] === 1);
  assert.deepEqual(await agents.stats(), {workers: [{memory: null, restarts: 0}], agents: [{agent, kind: "blocking", worker: 0, mailbox: null, restarts: 0}]});
  counters[gate] = 1;
}));
