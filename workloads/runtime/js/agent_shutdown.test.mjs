// Tests that close() handles or counts the accepted messages, lets agents clean up, and always returns.
import assert from "node:assert/strict";
import {spawnSync} from "node:child_process";
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from "node:fs";
import {tmpdir} from "node:os";
import {join} from "node:path";
import {after, test} from "node:test";
import {setEnvironmentData} from "node:worker_threads";

import {createAgents} from "#swarmperf";
import {openSteps} from "#swarmperf/models";
import {begun, finished, gate, sharedCounters, until} from "./fixture/messaging_agents.mjs";
import {call, packageUrl, script as messagingScript, withAgents} from "./fixture/with_agents.mjs";

const script = new URL("fixture/outage_agents.mjs", import.meta.url), folder = mkdtempSync(join(tmpdir(), "shutdown-"));
// With this, a close() that waits for nothing would hang its test.
const cleanupTimeout = Infinity;
setEnvironmentData("server", sharedCounters());
after(() => rmSync(folder, {recursive: true}));

const dropsIn = (reports) => reports.map(({source, dropped}) => [source, dropped]);

test("a plain close() handles the accepted messages, also if it's called twice", withAgents({workers: 2}, async (agents, counters, reports) => {
  const agent = await agents.spawn("gated", counters);
  for (let i = 0; i < 500; ++i) await agents.sendWhenRoom(agent, i);
  const answer = agents.ask(agent, "last"), closed = Promise.all([agents.close(), agents.close()]);
  Atomics.store(counters, gate, 1);
  await closed;
  assert.deepEqual([counters[finished], await answer, reports], [501, "last", []]);
}));

test("a plain close() has a deadline, and prints how many messages it dropped", () => {
  const program = `const agents = await (await import("${packageUrl}")).createAgents({script: "${messagingScript}"});
    const agent = await agents.spawn("evaluator");
    for (let i = 0; i < 7; ++i) agents.send(agent, {code: "() => new Promise(() => {})"});
    await agents.close();`;
  const {status, stderr} = spawnSync(process.execPath, ["--input-type=module", "--eval", program], {timeout: 120_000, encoding: "utf8"});
  assert.equal(status, 0);
  assert.match(stderr, /close\(\) dropped 7 messages that the agents hadn't finished/);
});

// An agent that has read its signal makes close() wait for its worker, so these counts don't depend on the load.
for (const plan of [{}, {mailboxCapacity: 100}, {memoryLimit: 16e6}]) {
  test(`close() counts each thread's sent messages, but no asks (${JSON.stringify(plan)})`, withAgents({workers: 2, cleanupTimeout, ...plan}, async (agents, counters, reports) => {
    const receiver = await agents.spawn("gated", counters, {worker: 0});
    for (const worker of [0, 1]) {
      const sends = (self, to) => void [self.signal, self.send(to, 1), self.send(to, {}), self.send(to, "text")];
      await agents.ask(await agents.spawn("evaluator", counters, {worker}), call(sends, receiver));
    }
    const asked = assert.rejects(agents.ask(receiver, 0), {message: "these agents are closed"});
    for (let i = 0; i < 20; ++i) assert.ok(agents.send(receiver, new Uint8Array(100_000)));  // With a memoryLimit, most of these wait here.
    await agents.close({drain: 1});
    await asked;
    assert.deepEqual(dropsIn(reports), [["close", 26]]);
  }));
}

test("each message is handled or counted, even if it's on its way between workers", withAgents({workers: 3, cleanupTimeout}, async (agents, counters, reports) => {
  const route = [];
  for (const worker of [0, 1, 2]) {
    route.push(await agents.spawn("relay", counters, {worker}));
    await agents.ask(await agents.spawn("evaluator", counters, {worker}), call((self) => void self.signal));
  }
  for (let ball = 0; ball < 50; ++ball) agents.send(route[ball % 3], {route, hops: 1e9});
  await until(() => Atomics.load(counters, finished) > 1000);
  await agents.close({drain: false});
  assert.deepEqual(dropsIn(reports), [["close", 50]]);
}));

test("the senders count the messages of a blocked worker", withAgents({}, async (agents, counters, reports) => {
  const agent = await agents.spawn("blocking", counters);
  for (let i = 0; i < 10; ++i) agents.send(agent, i);
  await until(() => Atomics.load(counters, begun) === 1);
  await assert.rejects(agents.close({drain: -1}), /^RangeError: drain: -1; want milliseconds/);
  await agents.close({drain: 1});
  assert.deepEqual(dropsIn(reports), [["close", 10]]);
  assert.match(reports[0].error.message, /dropped at least 10 messages/);
}));

for (const drain of [true, false]) {
  test(`every agent finishes its cleaning up, even if a neighbour's fails (drain: ${drain})`, withAgents({script, workers: 2, cleanupTimeout}, async (agents, _, reports) => {
    const path = join(folder, `${drain}.txt`);
    for (const habit of ["throws", "", "", ""]) await agents.spawn("journal", {path, habit});
    await Promise.all([agents.close({drain}), agents.close({drain})]);
    assert.equal(readFileSync(path, "utf8"), "these agents are closed\n".repeat(3));
    assert.deepEqual(reports.map(({source, error}) => [source, error.message]), [["cleanup", "no disk"]]);
  }));
}

test("a running handler's signal aborts, whether it waits or computes, and no further message begins", withAgents({workers: 3, cleanupTimeout}, async (agents, counters, reports) => {
  const shop = await agents.spawn("evaluator"), waits = async (self, to, shared) => {
    const {signal} = self;
    Atomics.add(shared, 0, 1);
    await self.ask(to, {code: "() => new Promise(() => {})"}, {signal}).catch(() => new Promise(setImmediate));
    Atomics.add(shared, 2, 1);
  };
  const computes = (self, _, shared) => {
    for (let count = 0; !self.signal.aborted; ++count) if (count === 0) Atomics.add(shared, 0, 1);
    Atomics.add(shared, 2, 1);
  };
  for (const handler of [waits, computes]) {
    const agent = await agents.spawn("evaluator", counters);
    for (let i = 0; i < 3; ++i) agents.send(agent, call(handler, shop));
  }
  await until(() => Atomics.load(counters, begun) === 2);
  await agents.close({drain: false});
  assert.deepEqual([counters[begun], counters[finished], reports.map(({source}) => source)], [2, 2, ["close"]]);
  assert.ok([4, 5].includes(reports[0].dropped), "four messages never begin, and the handler that waits may still be running");
}));

test("cleanupTimeout ends a worker whose agents keep timers, or never return", withAgents({script, workers: 2, cleanupTimeout: 50}, async (agents, counters) => {
  for (const habit of ["keeps a timer", ""]) await agents.spawn("journal", {path: join(folder, "late.txt"), habit});
  agents.send(await agents.spawn("evaluator", counters, {worker: 1}), call((_self, _input, shared) => { for (Atomics.add(shared, 0, 1); ;); }));
  await until(() => Atomics.load(counters, begun) === 1);
  await agents.close({drain: false});
  await assert.rejects(createAgents({script, cleanupTimeout: -1}), /^RangeError: cleanupTimeout: -1; want milliseconds/);
}));

test("close() doesn't wait for the timers of agents that listen to no signal", withAgents({cleanupTimeout}, async (agents) => {
  await agents.ask(await agents.spawn("evaluator"), call((self) => void [self.signal, setInterval(() => {}, 1000)]));
  await agents.close();
}));

test("an agent can still write to a shared file of steps while it cleans up", async () => {
  const [path, keeper] = ["last.steps", "keeper.mjs"].map((name) => join(folder, name));
  writeFileSync(keeper, `import {openSteps} from "${new URL("node_models.mjs", packageUrl)}";
    export async function keeper(path, {signal}) {
      const steps = await openSteps(path);
      signal.onabort = async () => { for (const count of [0, 1]) await steps.append("log", count, ["bye"]); };
      return () => {};
    }`);
  await withAgents({script: keeper, cleanupTimeout}, (agents) => agents.spawn("keeper", path))();
  const steps = await openSteps(path);
  assert.deepEqual(await steps.read("log"), ["bye", "bye"]);
  await steps.close();
});

test("a drain returns if close() cuts it short", () => {
  const program = `const {createAgents} = await import("${packageUrl}");
    for (let round = 0; round < 8; ++round) {
      const agents = await createAgents({script: "${messagingScript}", workers: 1});
      agents.send(await agents.spawn("evaluator"), {code: "() => new Promise(() => {})"});
      setTimeout(() => agents.close(), 60 + 7 * round);
      await agents.close({drain: true});
    }`;
  const {status, stderr} = spawnSync(process.execPath, ["--input-type=module", "--eval", program], {timeout: 120_000, encoding: "utf8"});
  assert.equal(status, 0);
  assert.equal(stderr.match(/close\(\) dropped (1|at least \d+) message/g).length, 8);
});
