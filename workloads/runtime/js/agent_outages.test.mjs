// Tests that agents outlast an outage of their server, and that a failure costs only those who caused it.
import assert from "node:assert/strict";
import {test} from "node:test";
import {setEnvironmentData} from "node:worker_threads";

import {gate, sharedCounters, until} from "./fixture/messaging_agents.mjs";
import {failures, isDown} from "./fixture/outage_agents.mjs";
import {call, withAgents} from "./fixture/with_agents.mjs";

const script = new URL("fixture/outage_agents.mjs", import.meta.url), exit = call(() => process.exit(1)), answer = call(() => "here");

/** `work` also gets the server's counters. */
const withServer = (plan, work) => () => {
  const server = sharedCounters();
  setEnvironmentData("server", server);
  return withAgents({script, ...plan}, (agents, counters, reports) => work(agents, server, reports, counters))();
};

for (const connectsAtStart of [true, false]) {
  test(`by default, an agent outlasts many failures in a row (connectsAtStart: ${connectsAtStart})`, withServer({}, async (agents, server) => {
    const store = await agents.spawn("store", {connectsAtStart});
    server[isDown] = 1;
    for (let i = 0; i < (connectsAtStart ? 1 : 6); ++i) agents.send(store, "write");
    await until(() => Atomics.load(server, failures) >= 6);
    server[isDown] = 0;
    assert.equal(await agents.ask(store, "read"), "here");
  }));
}

test("a script that fails to load at a restart is tried again, and no message is lost meanwhile", withServer({workers: 2}, async (agents, server, reports) => {
  const [recorder, other, killer] = [await agents.spawn("recorder"), await agents.spawn("evaluator"), await agents.spawn("evaluator")];
  server[isDown] = 1;
  agents.send(killer, exit);
  await until(() => reports.length >= 2);
  assert.ok(agents.send(recorder, "from the main thread"));
  assert.ok(await agents.ask(other, call((self, to) => self.send(to, "from an agent"), recorder)));
  await until(() => reports.length >= 6);
  assert.equal(await agents.ask(await agents.spawn("evaluator"), answer), "here", "a new agent avoids that worker");
  server[isDown] = 0;
  await until(async () => (await agents.ask(recorder, "list")).length === 2);
  assert.match(`${reports[1].description}: ${reports[1].error.message}`, /tries again after a pause.*: the agents' script cannot be loaded: connection refused/);
  assert.equal(agents.restarts, 1);
}));

test("beyond maxRestarts, only that worker's agents are stopped, and nobody waits for it", withServer({workers: 2, maxRestarts: 2}, async (agents, server, reports) => {
  const [killer, other] = [await agents.spawn("evaluator"), await agents.spawn("evaluator")];
  server[isDown] = 1;
  agents.send(killer, exit);
  await until(() => reports.length > 0);
  const asks = [agents.ask(killer, answer), agents.ask(other, call((self, to) => [self.send(to, 1), self.ask(to, 1)][1], killer))];
  await Promise.all(asks.map((asked) => assert.rejects(asked, {message: `agent ${killer} could not be started again`})));
  assert.equal(await agents.ask(other, answer), "here");
  await agents.close({drain: true});
  assert.match(reports.at(-1).description, /failed to load the agents' script more often than maxRestarts allows, so its agents have been stopped/);
}));

test("an ask that only waits isn't blamed for a neighbour's timer", withServer({}, async (agents, _, reports, counters) => {
  const crashes = sharedCounters().fill(4, 0, 1), caller = await agents.spawn("gated", counters);
  await agents.spawn("poller", [crashes, counters]);
  const slowCall = agents.ask(caller, "tea");
  await until(() => reports.length === 4);
  counters[gate] = 1;
  assert.equal(await slowCall, "tea");
}));

test("an ask that only waits isn't blamed for a neighbour's hangs", withServer({turnLimit: 200}, async (agents, _, reports, counters) => {
  const [caller, neighbour] = [await agents.spawn("gated", counters), await agents.spawn("evaluator")], slowCall = agents.ask(caller, "tea");
  for (let hangs = 1; hangs <= 2; ++hangs) {
    await agents.ask(neighbour, answer);
    agents.send(neighbour, call(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)));
    await until(() => reports.length >= hangs);
  }
  counters[gate] = 1;
  assert.equal(await slowCall, "tea");
}));

test("an ask is blamed if it kills its worker through a neighbour, or through something that it didn't start", withServer({}, async (agents) => {
  const [asker, neighbour] = [await agents.spawn("evaluator"), await agents.spawn("evaluator")];
  await assert.rejects(agents.ask(asker, call((self, [to, message]) => self.ask(to, message), [neighbour, exit])), /the worker died of this message, twice/);
  assert.equal(agents.restarts, 2);
  const indirect = call(() => new Promise(() => { globalThis.tripwire.postMessage(null); }));
  await assert.rejects(agents.ask(asker, indirect), /the worker died of this message, probably/);
  assert.equal(await agents.ask(neighbour, answer), "here");
}));
