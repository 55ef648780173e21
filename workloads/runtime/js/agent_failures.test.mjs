// Tests that a failure stays with its agent, is reported, and loses no information on its way.
import assert from "node:assert/strict";
import {mkdtempSync, readdirSync, rmSync} from "node:fs";
import {tmpdir} from "node:os";
import {join} from "node:path";
import {test} from "node:test";

import {begun, gate, until} from "./fixture/messaging_agents.mjs";
import {call, withAgents} from "./fixture/with_agents.mjs";
import {openSteps} from "#swarmperf/models";

const sources = (reports) => reports.map(({source}) => source);
const exit = call(() => process.exit(1));

test("an unhandled rejection is reported, and restarts nobody", withAgents({}, async (agents, _, reports) => {
  const [recorder, careless] = [await agents.spawn("recorder"), await agents.spawn("evaluator")];
  agents.send(recorder, "kept");
  await agents.ask(careless, call(() => { Promise.reject(new Error("forgot to await")); }));
  await until(() => reports.length > 0);
  assert.deepEqual([sources(reports), reports[0].error.message], [["unhandledRejection"], "forgot to await"]);
  assert.deepEqual([await agents.ask(recorder, "list"), agents.restarts], [["kept"], 0]);
}));

test("an agent that throws on a sent message restarts from its saved state, up to maxRestarts", withAgents({maxRestarts: 2}, async (agents, _, reports) => {
  const [account, neighbour] = [await agents.spawn("account", 100), await agents.spawn("evaluator")];
  for (const message of [1, "fail", 2, "fail", 3]) agents.send(account, message);
  assert.equal(await agents.ask(account, 0), 106);
  agents.send(account, "fail");
  const isLost = ({message, cause}) => message === `agent ${account} could not be started again` && cause.code === "E_AMOUNT";
  await assert.rejects(agents.ask(account, 0), isLost);
  await assert.rejects(agents.ask(neighbour, call((self, to) => self.ask(to, 0), account)), isLost);
  assert.throws(() => agents.send(account, 0), isLost);
  assert.deepEqual(reports.map(({source, agent, error}) => [source, agent, error.code]), Array(3).fill(["handler", account, "E_AMOUNT"]));
  assert.match(reports[2].description, /has been stopped, because maxRestarts allows only 2/);
  assert.equal(agents.restarts, 0);
}));

test("handlerTimeout restarts an agent that waits for ever, and its old instance can't save", withAgents({handlerTimeout: 20}, async (agents, _, reports) => {
  const [account, killer] = [await agents.spawn("account", 0), await agents.spawn("evaluator")];
  const asks = [5, "hang", 1].map((message) => agents.ask(account, message).catch(({name}) => name));
  assert.deepEqual(await Promise.all(asks), [5, "TimeoutError", 6]);
  await assert.rejects(agents.ask(account, "hang"), /didn't finish a message within 20 ms \(handlerTimeout\)/);
  agents.send(killer, exit);
  await until(() => agents.restarts === 1);
  assert.equal(await agents.ask(account, 0), 6);
  assert.deepEqual(sources(reports), ["handlerTimeout", "handlerTimeout", "worker"]);
}));

test("self.signal aborts when its agent is retired, even if it's only read afterwards", withAgents({}, async (agents) => {
  const [agent, witness] = [await agents.spawn("evaluator"), await agents.spawn("evaluator")];
  await agents.ask(agent, call((self) => { globalThis.retiredSelf = self; }));
  agents.retire(agent);
  assert.equal(await agents.ask(witness, call(() => globalThis.retiredSelf.signal.reason.message)), `agent ${agent} was retired`);
}));

test("turnLimit ends an endless loop for which nobody waits", withAgents({turnLimit: 200}, async (agents, counters, reports) => {
  const stop = new AbortController(), asked = agents.ask(await agents.spawn("blocking", counters), 1, {signal: stop.signal});
  await until(() => counters[begun] > 0);
  const restarts = agents.restarts;
  stop.abort();
  await assert.rejects(asked);
  await until(() => agents.restarts > restarts);
  assert.match(reports[0].error.message, /did not react for 200 ms/);
}));

test("an error of a handler whose ask was cancelled is reported", withAgents({}, async (agents, counters, reports) => {
  const stop = new AbortController(), asked = agents.ask(await agents.spawn("evaluator", counters), call(async ({signal}, _, shared) => {
    Atomics.add(shared, 0, 1);
    await new Promise((resolve) => { signal.onabort = resolve; });
    throw new Error("cleaning up failed");
  }), {signal: stop.signal});
  await until(() => counters[begun] > 0);
  stop.abort();
  await assert.rejects(asked, {name: "AbortError"});
  await until(() => reports.length > 0);
  assert.deepEqual([sources(reports), reports[0].error.message], [["cancelledHandler"], "cleaning up failed"]);
}));

test("errors keep their name, code, cause and other fields, also through another agent", withAgents({workers: 2}, async (agents) => {
  const [relay, thrower] = [await agents.spawn("evaluator"), await agents.spawn("evaluator")];
  const thrownBy = (work) => agents.ask(relay, call((self, [to, message]) => self.ask(to, message), [thrower, call(work)])).then(assert.fail, (error) => error);
  const custom = await thrownBy(() => {
    const cause = Object.assign(new TypeError("no shelf"), {errno: -2});
    const error = Object.assign(new RangeError("no tea", {cause}), {name: "OutOfStock", code: "E_STOCK", items: ["tea"], retry() {}});
    throw Object.assign(error, {again: error});
  });
  assert.ok(custom instanceof RangeError && custom.cause instanceof TypeError);
  assert.deepEqual([custom.name, custom.message, custom.code, custom.items, custom.cause.errno], ["OutOfStock", "no tea", "E_STOCK", ["tea"], -2]);
  assert.match(custom.stack, /messaging_agents\.mjs/);
  const aborted = await thrownBy(() => AbortSignal.abort().throwIfAborted());
  assert.deepEqual([aborted instanceof DOMException, aborted.name, aborted.code], [true, "AbortError", 20]);
  const several = await thrownBy(() => Promise.any([Promise.reject(Object.assign(new Error("one"), {code: 1}))]));
  assert.deepEqual([several instanceof AggregateError, several.errors[0].code], [true, 1]);
  const [object, text, nothing] = [await thrownBy(() => { throw {status: 404}; }), await thrownBy(() => { throw "text"; }), await thrownBy(() => Promise.reject())];
  assert.deepEqual([object.status, object.message, text.message, nothing.message], [404, '{"status":404}', "text", "undefined"]);
}));

test("a repeated ask keeps its messageId, and other messages have other ones", withAgents({workers: 2}, async (agents) => {
  const [asker, first, , second] = [await agents.spawn("evaluator"), await agents.spawn("crashOnce"), await agents.spawn("recorder"), await agents.spawn("crashOnce")];
  const ids = [await agents.ask(first), await agents.ask(asker, call((self, to) => self.ask(to), second))];
  for (const [before, after] of ids) assert.equal(after, before);
  assert.equal(new Set([ids[0][0], ids[1][0], (await agents.ask(first))[1]]).size, 3);
}));

test("of several agents' asks to another worker, only the one that kills it is rejected", withAgents({workers: 2}, async (agents, counters) => {
  const [asker, killer, , innocent] = [await agents.spawn("evaluator"), await agents.spawn("evaluator"), await agents.spawn("recorder"), await agents.spawn("gated", counters)];
  const asked = agents.ask(asker, call((self, asks) => Promise.all(asks.map(([to, message]) => self.ask(to, message).catch((error) => error.message))),
    [[innocent, "before"], [killer, exit], [innocent, "after"]]));
  await until(() => agents.restarts === 1);
  counters[gate] = 1;
  assert.deepEqual(await asked, ["before", "the worker died of this message, twice: it ended with code 1", "after"]);
  assert.equal(agents.restarts, 2);
}));

test("a worker's death frees the room in its mailboxes, and repeats no sent message", withAgents({mailboxCapacity: 1}, async (agents, counters) => {
  const [shop, killer] = [await agents.spawn("gated", counters), await agents.spawn("evaluator")];
  await agents.sendWhenRoom(shop, "running");
  await agents.sendWhenRoom(shop, "lost");
  const waiting = agents.sendWhenRoom(shop, "delivered");
  agents.send(killer, exit);
  await waiting;
  counters[gate] = 1;
  await agents.close({drain: true});
  assert.deepEqual([counters[begun], agents.restarts], [2, 1]);
}));

test("agents share a file of steps, across workers and restarts, and release it", withAgents({workers: 2}, async (agents) => {
  const folder = mkdtempSync(join(tmpdir(), "agent-steps-")), path = join(folder, "shared.steps");
  try {
    const diarists = [await agents.spawn("diarist", path), await agents.spawn("diarist", path), await agents.spawn("diarist", path)];
    const writeAll = (step) => Promise.all(diarists.map((agent) => agents.ask(agent, step)));
    await writeAll("one");
    await assert.rejects(agents.ask(await agents.spawn("evaluator"), exit), /the worker died/);
    assert.deepEqual(await writeAll("two"), Array(3).fill(["one", "two"]));
    await agents.ask(diarists[0], "close");
    await assert.rejects(agents.ask(diarists[0], "three"), /has been closed/);
    await agents.ask(diarists[2], "three");
    await assert.rejects(agents.spawn("diarist", join(folder, "missing/file")), /the steps cannot be kept: ENOENT/);
    await agents.close();
    assert.deepEqual(readdirSync(folder), ["shared.steps"]);
    const steps = await openSteps(path);
    assert.deepEqual(await steps.read(`agent ${diarists[2]}`), ["one", "two", "three"]);
    await steps.close();
  } finally {
    rmSync(folder, {recursive: true});
  }
}));
