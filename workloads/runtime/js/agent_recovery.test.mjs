// Tests what follows a worker's death, beyond the balances that agent_bank.test.mjs checks: blame, limits, and waiting times.
import assert from "node:assert/strict";
import {test} from "node:test";

import {begun, finished, gate, until} from "./fixture/messaging_agents.mjs";
import {call, withAgents} from "./fixture/with_agents.mjs";

const range = (length) => Array.from({length}, (_, i) => i);
const exit = call(() => process.exit(1)), answer = call(() => "here");
const dieLater = call(() => new Promise(() => { setTimeout(() => { throw new Error("out of order"); }); }));

async function crash(agents, killer) {
  const {restarts} = agents;
  agents.send(killer, exit);
  await until(() => agents.restarts > restarts);
}

test("slow asks are repeated together, and neither they nor a stuck start hold up a neighbour", withAgents({}, async (agents, counters) => {
  const callers = await Promise.all(range(25).map(() => agents.spawn("gated", counters))), neighbour = await agents.spawn("evaluator");
  await agents.spawn("restarter", String(() => new Promise(() => {})));
  const calls = Promise.all(callers.map((agent) => agents.ask(agent, agent)));
  for (let round = 1; round <= 3; ++round) {
    await until(() => counters[begun] === 25 * round);
    await crash(agents, neighbour);
    assert.equal(await agents.ask(neighbour, answer), "here");
  }
  counters[gate] = 1;
  assert.deepEqual(await calls, callers);
}));

test("an ask that kills its worker later is found among asks that wait", withAgents({}, async (agents, counters) => {
  const [before, killer, after] = [await agents.spawn("gated", counters), await agents.spawn("evaluator"), await agents.spawn("gated", counters)];
  const first = agents.ask(before, 1);
  const poison = agents.ask(killer, call(async () => {
    await new Promise((resolve) => { setTimeout(resolve, 1); });
    process.exit(1);
  }));
  await assert.rejects(poison, /the worker died of this message/);
  counters[gate] = 1;
  assert.deepEqual([await first, await agents.ask(after, 2)], [1, 2]);
}));

test("an interrupted ask comes again before other senders' messages", withAgents({workers: 2}, async (agents, counters) => {
  const [account, client] = [await agents.spawn("forgetfulAccount", null, {worker: 0}), await agents.spawn("evaluator", counters, {worker: 1})];
  const asked = agents.ask(client, call((self, to, shared) => {
    const deposit = self.ask(to, "deposit and die");
    while (Atomics.load(shared, 1) === 0) Atomics.wait(shared, 1, 0, 1);
    return deposit;
  }, account));
  await until(() => agents.restarts === 1);
  const other = agents.ask(account, "deposit");
  await agents.ask(await agents.spawn("evaluator", null, {near: account}), answer);
  counters[gate] = 1;
  assert.deepEqual([await asked, await other], [1, 2]);
}));

test("a worker that hasn't heard of a restart loses no message to the new worker", withAgents({workers: 2}, async (agents, counters) => {
  const [recorder, sender, killer] = [await agents.spawn("recorder"), await agents.spawn("evaluator", counters), await agents.spawn("evaluator")];
  const sent = agents.ask(sender, call((self, [to, killer], shared) => {
    Atomics.add(shared, 0, 1);
    while (Atomics.load(shared, 1) === 0) Atomics.wait(shared, 1, 0, 1);
    const {port1} = new MessageChannel();
    [1, {two: 2}, 3].forEach((message) => self.send(to, message));
    self.send(killer, {code: "(self, port) => port.close()", input: port1}, {transfer: [port1]});
    return self.ask(to, "list");
  }, [recorder, killer]));
  await until(() => counters[begun] === 1);
  await crash(agents, killer);
  counters[gate] = 1;
  assert.deepEqual([await sent, agents.restarts], [[1, {two: 2}, 3], 1]);
}));

test("messages and asks outlive their sender's worker", withAgents({workers: 2}, async (agents, counters) => {
  const [sender, shop] = [await agents.spawn("evaluator"), await agents.spawn("gated", counters)];
  agents.send(sender, call((self, to) => {
    for (const method of ["send", "ask", "ask", "send"]) self[method](to, {});
    process.exit(1);
  }, shop));
  await until(() => agents.restarts === 1);
  counters[gate] = 1;
  await agents.close({drain: true});
  assert.equal(counters[finished], 4);
}));

for (const maxRestarts of [undefined, 1]) {
  test(`a timer that keeps killing its worker only stops that worker's agents (maxRestarts: ${maxRestarts})`, withAgents({workers: 2, maxRestarts}, async (agents, _, reports) => {
    const [poller, healthy] = [await agents.spawn("restarter", String(() => { setTimeout(() => JSON.parse("<")); })), await agents.spawn("evaluator")];
    agents.send(await agents.spawn("evaluator", null, {near: poller}), call(() => { setTimeout(() => JSON.parse("<")); }));
    await until(() => reports.some(({description}) => /more often than maxRestarts allows/.test(description)));
    assert.equal(agents.restarts, maxRestarts ?? 3);
    await assert.rejects(agents.ask(poller), {message: `agent ${poller} could not be started again`});
    assert.deepEqual([await agents.ask(healthy, answer), await agents.ask(await agents.spawn("evaluator", null, {worker: 0}), answer)], ["here", "here"]);
  }));
}

test("by default, bad messages don't use up a worker's restarts", withAgents({}, async (agents) => {
  const agent = await agents.spawn("evaluator");
  for (const poison of [exit, dieLater, exit]) await assert.rejects(agents.ask(agent, poison), /the worker died of this message/);
  assert.deepEqual([await agents.ask(agent, answer), agents.restarts], ["here", 6]);
}));

test("a stopped agent refuses sendWhenRoom, and every dropped message is counted", withAgents({workers: 2, maxRestarts: 0, mailboxCapacity: 8}, async (agents, _, reports) => {
  const [sender, account] = [await agents.spawn("evaluator"), await agents.spawn("account", 0)];
  const [sent, reason] = await agents.ask(sender, call(async (self, to) => {
    for (let count = 0; ; ++count) {
      const problem = await self.sendWhenRoom(to, "fail").catch((error) => error);
      if (problem) return [count, problem.message];
    }
  }, account));
  await agents.close({drain: true});
  assert.deepEqual([reports.reduce((sum, {dropped = 0}) => sum + dropped, 0), reason], [sent - 1, `agent ${account} could not be started again`]);
}));

test("only the reasons of the latest stopped agents are kept", withAgents({maxRestarts: 0}, async (agents, _, reports) => {
  const [witness, ...stopped] = await Promise.all(["evaluator", ...Array(40).fill("account")].map((kind) => agents.spawn(kind, 0)));
  for (const agent of stopped) agents.send(agent, "fail");
  await until(() => reports.length === stopped.length);
  for (const ask of [(to) => agents.ask(to), (to) => agents.ask(witness, call((self, agent) => self.ask(agent), to))]) {
    await assert.rejects(ask(stopped[0]), ({message, cause}) => /could not be started again/.test(message) && cause === undefined);
    await assert.rejects(ask(stopped.at(-1)), ({cause}) => cause.code === "E_AMOUNT");
  }
}));

test("a stopped agent's reason is kept without its large fields", withAgents({maxRestarts: 0}, async (agents, _, reports) => {
  const agent = await agents.spawn("evaluator");
  agents.send(agent, call(() => { throw Object.assign(new Error("no"), {where: {line: 3}, body: "x".repeat(1e5), bytes: new ArrayBuffer(1e5)}); }));
  await until(() => reports.length > 0);
  assert.deepEqual(Object.keys(reports[0].error), ["where", "body", "bytes"]);
  assert.deepEqual({...await agents.ask(agent).catch(({cause}) => cause)}, {where: {line: 3}});
}));

test("a retired agent sends nothing, even if its worker is too busy to hear of it", withAgents({mailboxCapacity: 1}, async (agents, counters) => {
  const [sender, recorder] = [await agents.spawn("evaluator", counters), await agents.spawn("recorder")];
  agents.send(sender, call((self, to, shared) => {
    Atomics.add(shared, 0, 1);
    while (Atomics.load(shared, 1) === 0) Atomics.wait(shared, 1, 0, 1);
    self.send(to, "too late");
  }, recorder));
  await until(() => counters[begun] === 1);
  agents.retire(sender);
  counters[gate] = 1;
  assert.deepEqual(await agents.ask(recorder, "list"), []);
}));

test("an ask to a retired agent gives its room back, even if it's cancelled first", withAgents({mailboxCapacity: 1}, async (agents) => {
  const [asker, gone] = [await agents.spawn("evaluator"), await agents.spawn("recorder")];
  agents.retire(gone);
  assert.equal(await agents.ask(asker, call(async (self, to) => {
    const stop = new AbortController(), asked = self.ask(to, 1, {signal: stop.signal}).catch(() => {});
    stop.abort();
    await asked;
    await new Promise(setImmediate);
    return self.ask(to, 2).catch(({name}) => name);
  }, gone)), "RangeError");
}));
