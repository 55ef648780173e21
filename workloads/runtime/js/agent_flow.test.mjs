// Tests that send() only refuses a full mailbox, and that messages wait with their senders before they fill a worker.
import assert from "node:assert/strict";
import {test} from "node:test";

import {begun, finished, gate, until} from "./fixture/messaging_agents.mjs";
import {call, withAgents} from "./fixture/with_agents.mjs";

const script = new URL("fixture/flow_agents.mjs", import.meta.url), memoryLimit = 32e6, chunks = 200;
const range = (length) => Array.from({length}, (_, i) => i);
const limited = (plan, work) => withAgents({script, memoryLimit, ...plan}, work);

for (const [workers, balls, ball, plan] of [[2, 1, 3000], [3, 1, 3000], [3, 1, "1000"], [3, 4, {hops: 1000}], [2, 1, {hops: 20, load: new Uint8Array(9e6)}, {memoryLimit}]]) {
  test(`${balls} ball(s) always fit a mailbox of that size: ${typeof ball}, ${workers} workers${plan ? ", large" : ""}`, withAgents({script, workers, mailboxCapacity: balls, ...plan},
    async (agents, counters) => {
      const route = await Promise.all(range(workers).map(() => agents.spawn("player", counters)));
      for (const agent of route) await agents.ask(agent, route);
      for (let i = 0; i < balls; ++i) assert.ok(agents.send(route[0], ball));
      await until(() => Atomics.load(counters, finished) + Atomics.load(counters, begun) === balls);
      assert.equal(counters[begun], 0, "send() refused a ball");
    }));
}

test("the main thread finds room that no report has brought yet", withAgents({script, mailboxCapacity: 1}, async (agents, counters) => {
  const agent = await agents.spawn("player", counters);
  await new Promise(setImmediate);  // Only a turn's first message leaves at once.
  assert.ok(agents.send(agent, 0));
  while (Atomics.load(counters, finished) === 0) Atomics.wait(counters, gate, 0, 1);
  assert.equal(agents.send(agent, 0), false, "a turn's own messages count until it ends");
  await null;
  assert.ok(agents.send(agent, 0));
}));

const bodies = {bytes: () => new Uint8Array(4e5), text: () => "x".repeat(4e5), objects: () => Array.from({length: 50}, (_, id) => ({id, values: new Float64Array(1000)}))};

for (const [method, body] of [["sendWhenRoom", "bytes"], ["sendWhenRoom", "text"], ["send", "objects"], ["ask", "bytes"]]) {
  test(`${body} that the main thread passes to ${method} wait there, and arrive in order`, limited({}, async (agents, counters, reports) => {
    const writer = await agents.spawn("writer", counters), results = range(chunks).map((i) => agents[method](writer, [i, bodies[body]()]));
    await until(async () => (await agents.stats()).agents[0].mailbox === chunks - 1);
    counters[gate] = 1;
    assert.ok(!(await Promise.all(results)).includes(false));
    await agents.close({drain: true});
    assert.deepEqual([counters[finished], reports], [chunks, []]);
  }));
}

for (const workers of [1, 2]) {
  test(`an agent that awaits sendWhenRoom, or retries send, loses nothing on ${workers} worker(s)`, limited({workers}, async (agents, counters, reports) => {
    const [producer, writer] = [await agents.spawn("evaluator", counters), await agents.spawn("writer", counters)];
    const refusedAt = await agents.ask(producer, call(async (self, [to, count], shared) => {
      let next = 0;
      while (self.send(to, [next, new Uint8Array(4e5)])) ++next;
      const accepted = next;
      Atomics.store(shared, 1, 1);
      for (; next < count; ++next) await self.sendWhenRoom(to, [next, new Uint8Array(4e5)]);
      return accepted;
    }, [writer, chunks]));
    await agents.close({drain: true});
    assert.deepEqual([refusedAt, counters[finished], reports], [40 / workers, chunks, []]);
  }));
}

test("asks to many agents wait, too, but a stuck backlog doesn't hold up a neighbour", limited({}, async (agents, counters, reports) => {
  const writers = await Promise.all(range(100).map(() => agents.spawn("writer", counters))), neighbour = await agents.spawn("recorder");
  const asks = writers.map((writer) => agents.ask(writer, [-1, new Uint8Array(1e6)]));
  // These handlers can't finish, so the later ones only begin because the worker has found that it has the memory.
  await until(() => counters[begun] >= 10);
  assert.deepEqual(await agents.ask(neighbour, "list"), []);
  counters[gate] = 1;
  await Promise.all(asks);
  assert.deepEqual([counters[finished], reports], [100, []]);
}));

test("repeated asks don't fill the new worker, and keep their order", limited({mailboxCapacity: chunks}, async (agents, counters, reports) => {
  const [writer, killer] = [await agents.spawn("writer", counters), await agents.spawn("evaluator")];
  const asks = range(chunks).map((i) => agents.ask(writer, [i, new Uint8Array(4e5)]));
  await until(async () => (await agents.stats()).workers[0].memory > 0.4 * memoryLimit);
  agents.send(killer, call(() => process.exit(1)));
  await until(() => counters[begun] === 2);
  counters[gate] = 1;
  await Promise.all(asks);
  assert.deepEqual([counters[finished], reports.map(({error}) => error.message)], [chunks, ["it ended with code 1"]]);
}));

test("a cycle is found even if its ask waits for bytes", limited({}, async (agents) => {
  const [first, second] = [await agents.spawn("evaluator"), await agents.spawn("evaluator")];
  const askBack = call((self, to) => {
    for (let i = 0; i < 3; ++i) self.send(to, {code: "() => {}", input: new Uint8Array(6e6)});
    return self.ask(to, {code: "() => {}", input: new Uint8Array(1e5)});
  }, first);
  await assert.rejects(agents.ask(first, call((self, [to, message]) => self.ask(to, message), [second, askBack])), /which waits for its answer/);
  await agents.close({drain: true});
}));

test("messages that wait on the main thread are reported if their agent is retired", limited({}, async (agents, counters, reports) => {
  const writer = await agents.spawn("writer", counters);
  for (const i of range(chunks)) assert.ok(agents.send(writer, [i, new Uint8Array(4e5)]));
  await until(() => counters[begun] === 1);
  agents.retire(writer);
  await agents.close({drain: true});
  assert.equal(reports.reduce((sum, {dropped}) => sum + dropped, 0), chunks - 1);
}));

test("a message that's larger than the limit is refused with its size, and kills nobody", limited({}, async (agents, _, reports) => {
  const viewer = await agents.spawn("viewer"), huge = new Uint8Array(40e6);
  for (const method of ["ask", "sendWhenRoom"]) await assert.rejects(agents[method](viewer, huge), /^MemoryLimitError: the message takes 41 MB, but memoryLimit allows 32 MB/);
  agents.send(viewer, huge);
  await agents.ask(viewer, huge.subarray(0, 1000));
  assert.deepEqual([reports.map(({source, dropped, error}) => [source, dropped, error.name]), agents.restarts], [[["undeliverable", 1, "MemoryLimitError"]], 0]);
}));

// A waiting ask is only excused four times, unless the death is traced to other code. A hidden request kills two workers in each round.
for (const [what, rounds, request] of [["allocate", 8, 50e6], ["bring", 8, new Uint8Array(31e6)], ["hide", 5, [new Uint8Array(4e6), Object("x".repeat(40e6))]]]) {
  test(`requests that ${what} too much memory don't stop their neighbours`, limited({}, async (agents, counters) => {
    const [viewer, writer] = [await agents.spawn("viewer"), await agents.spawn("writer", counters)], slowCall = agents.ask(writer, [-1]);
    for (let round = 0; round < rounds; ++round) {
      const {restarts} = agents;
      await agents.ask(viewer, request).catch(({message}) => assert.match(message, /the worker died of this message, twice/));
      await until(() => agents.restarts > restarts);
    }
    counters[gate] = 1;
    await slowCall;
  }));
}
