// Tests how messages travel between agents: order, copies, limits, cancelling and draining.
import assert from "node:assert/strict";
import {spawnSync} from "node:child_process";
import {test} from "node:test";

import {begun, finished, gate, until} from "./fixture/messaging_agents.mjs";
import {call, packageUrl, script, withAgents} from "./fixture/with_agents.mjs";

const range = (length) => Array.from({length}, (_, i) => i);
const outcome = (promise) => promise.then(() => "answered", ({name}) => name);

// With one worker, the first two agents are neighbours. With two, every message crosses a thread.
for (const workers of [1, 2]) {
  const on = `on ${workers} worker(s)`;

  test(`sends and asks arrive in order, ${on}`, withAgents({workers, mailboxCapacity: 2000}, async (agents) => {
    const [sender, recorder] = [await agents.spawn("evaluator"), await agents.spawn("recorder")];
    const sendAll = (self, to) => {
      for (let i = 0; i < 1000; ++i) self[i % 7 ? "send" : "ask"](to, i);
      return self.ask(to, "list");
    };
    assert.deepEqual(await agents.ask(sender, call(sendAll, recorder)), range(1000));
    for (let i = 1000; i < 2000; ++i) assert.equal(agents.send(recorder, i), true);
    assert.deepEqual(await agents.ask(recorder, "list"), range(2000));
  }));

  test(`messages and answers are copies, unless they are transferred, ${on}`, withAgents({workers}, async (agents) => {
    const [sender, recorder] = [await agents.spawn("evaluator"), await agents.spawn("recorder")];
    const got = await agents.ask(sender, call(async (self, to) => {
      const copied = {values: Float32Array.of(1)}, moved = [Float32Array.of(2), Float32Array.of(3)];
      self.send(to, "first");
      self.send(to, copied);
      self.send(to, moved[0], {transfer: [moved[0].buffer]});
      self.sendWhenRoom(to, moved[1], {transfer: [moved[1].buffer]});
      const lengths = moved.map(({length}) => length);
      copied.values[0] = 9;
      (await self.ask(to, "list")).pop();
      return [lengths, await self.ask(to, "list")];
    }, recorder));
    assert.deepEqual(got, [[0, 0], ["first", {values: Float32Array.of(1)}, Float32Array.of(2), Float32Array.of(3)]]);
  }));

  test(`an agent's messages wait for room, ${on}`, withAgents({workers, mailboxCapacity: 3}, async (agents) => {
    const [sender, recorder] = [await agents.spawn("evaluator"), await agents.spawn("recorder")];
    const accepted = await agents.ask(sender, call(async (self, to) => {
      const results = [0, 1, 2, -1].map((i) => self.send(to, i));
      await Promise.all(Array.from({length: 97}, (_, i) => self.sendWhenRoom(to, 3 + i)));
      return results;
    }, recorder));
    assert.deepEqual(accepted, [true, true, true, false]);
    await until(async () => (await agents.ask(recorder, "list")).length === 100);
    assert.deepEqual(await agents.ask(recorder, "list"), range(100));
  }));

  test(`an agent's cancelled and timed-out asks never run, ${on}`, withAgents({workers}, async (agents, counters) => {
    const [asker, shop] = [await agents.spawn("evaluator"), await agents.spawn("gated", counters)];
    agents.send(shop, "first");
    await until(() => counters[begun] === 1);
    assert.deepEqual(await agents.ask(asker, call((self, to) => {
      const stop = new AbortController();
      const asks = [self.ask(to, 1, {timeout: 5}), self.ask(to, 2, {signal: stop.signal})];
      stop.abort();
      return Promise.all(asks.map((ask) => ask.catch(({name}) => name)));
    }, shop)), ["TimeoutError", "AbortError"]);
    counters[gate] = 1;
    await agents.ask(shop, "last");
    assert.equal(counters[begun], 2);
  }));

  test(`close({drain: true}) finishes the messages that agents send to each other, ${on}`, withAgents({workers}, async (agents, counters) => {
    const route = await Promise.all(range(3).map(() => agents.spawn("relay", counters)));
    const shop = await agents.spawn("gated", counters), order = agents.ask(shop, "tea");
    agents.send(route[0], {route, hops: 2000});
    const closed = agents.close({drain: true});
    assert.throws(() => agents.send(shop, 1), {message: "these agents are closed"});
    counters[gate] = 1;
    await closed;
    assert.deepEqual([await order, counters[finished]], ["tea", 2001]);
  }));
}

test("agents on different workers talk while the main thread is blocked", withAgents({workers: 2}, async (agents, counters) => {
  const route = [await agents.spawn("relay", counters), await agents.spawn("relay", counters)];
  const asker = await agents.spawn("evaluator");
  agents.ask(asker, call(async (self, [a, b]) => {
    await self.ask(b, {route: [a, b], hops: 1});
    self.send(a, {route: [a, b], hops: 99});
  }, route)).catch(() => {});
  while (Atomics.load(counters, finished) < 100) Atomics.wait(counters, gate, 0, 1);
  assert.equal(counters[finished], 100);
}));

test("a message of the main thread doesn't overtake those that an agent sent before its answer", withAgents({workers: 2}, async (agents) => {
  const [sender, recorder] = [await agents.spawn("evaluator"), await agents.spawn("recorder")];
  for (let round = 1; round <= 100; ++round) {
    await agents.ask(sender, call((self, to) => [1, 2, 3].map((i) => self.send(to, i)), recorder));
    assert.equal((await agents.ask(recorder, "list")).length, 3 * round);
  }
}));

test("an agent that never runs out of messages starves neither its neighbour nor timers", withAgents({}, async (agents, counters) => {
  const [busy, neighbour] = [await agents.spawn("relay", counters), await agents.spawn("evaluator")];
  agents.send(busy, {route: [busy], hops: Number.MAX_SAFE_INTEGER});
  await until(() => counters[finished] > 1000);
  assert.equal(await agents.ask(neighbour, call(() => new Promise((resolve) => { setTimeout(resolve, 1, "rang"); }))), "rang");
}));

test("an answer doesn't wait for a neighbour's long turn", withAgents({}, async (agents, counters) => {
  const [other, quick, slow] = [await agents.spawn("recorder"), await agents.spawn("evaluator"), await agents.spawn("blocking", counters)];
  for (const work of [() => 1, async () => await await 1]) {
    counters[gate] = 0;
    // The first message leaves alone, and the other two arrive in one batch.
    const asks = [agents.ask(other, 0), agents.ask(quick, call(work)), agents.ask(slow, 2)];
    assert.equal(await asks[1], 1);
    counters[gate] = 1;
    await Promise.all(asks);
  }
}));

test("a full mailbox refuses send and ask, and sendWhenRoom waits", withAgents({mailboxCapacity: 2}, async (agents, counters) => {
  const shop = await agents.spawn("gated", counters), kept = new ArrayBuffer(8);
  agents.send(shop, 0);
  await agents.sendWhenRoom(shop, 1);
  await agents.sendWhenRoom(shop, 2);
  assert.deepEqual([agents.send(shop, kept, {transfer: [kept]}), kept.byteLength], [false, 8]);
  await assert.rejects(agents.ask(shop, 3), {name: "MailboxFullError", message: /raise mailboxCapacity \(2\)/});
  await assert.rejects(agents.sendWhenRoom(shop, 3, {timeout: 1}), {name: "TimeoutError"});
  const waiting = agents.sendWhenRoom(shop, 3);
  counters[gate] = 1;
  await waiting;
  await agents.close({drain: true});
  assert.equal(counters[finished], 4);
}));

test("a loop that retries a refused ask at once gets through", withAgents({mailboxCapacity: 1}, async (agents) => {
  const recorder = await agents.spawn("recorder");
  agents.send(recorder, 1);
  let list;
  while (!list) list = await agents.ask(recorder, "list").catch(() => null);
  assert.deepEqual(list, [1]);
}));

test("by default, only send is limited", withAgents({}, async (agents) => {
  const recorder = await agents.spawn("recorder");
  assert.equal(range(2000).filter((i) => agents.send(recorder, i)).length, 1024);
  await Promise.all(range(2000).map((i) => agents.ask(recorder, i)));
  assert.equal((await agents.ask(recorder, "list")).length, 3024);
}));

test("cancelled, timed-out and retired messages never run, even if their worker is too busy to hear of it", withAgents({}, async (agents, counters) => {
  const [shop, retired] = [await agents.spawn("blocking", counters), await agents.spawn("blocking", counters)];
  const stop = new AbortController(), first = agents.ask(shop, "first");
  const asks = [agents.ask(shop, 1, {timeout: 5}), agents.ask(retired, 2), ...range(20).map((i) => agents.ask(shop, i, {signal: stop.signal}))].map(outcome);
  agents.send(retired, 3);
  await until(() => counters[begun] === 1);
  stop.abort();
  agents.retire(retired);
  assert.deepEqual(await Promise.all(asks), ["TimeoutError", "Error", ...Array(20).fill("AbortError")]);
  await assert.rejects(agents.ask(shop, 4, {signal: AbortSignal.abort("too late")}), (reason) => reason === "too late");
  counters[gate] = 1;
  await Promise.all([first, agents.ask(shop, "last")]);
  assert.equal(counters[begun], 2);
}));

test("a running handler sees self.signal abort, whether it waits or computes", withAgents({}, async (agents, counters, reports) => {
  const agent = await agents.spawn("evaluator", counters);
  const waits = async ({signal}, _, shared) => {
    Atomics.add(shared, 0, 1);
    await new Promise((resolve) => { signal.onabort = resolve; });
    globalThis.reason = signal.reason.message;
    signal.throwIfAborted();
  };
  const computes = (self, _, shared) => {
    Atomics.add(shared, 0, 1);
    while (!self.signal.aborted);
  };
  for (const [i, handler] of [waits, computes].entries()) {
    const stop = new AbortController(), asked = agents.ask(agent, call(handler), {signal: stop.signal});
    await until(() => counters[begun] === i + 1);
    stop.abort(new Error("never mind"));
    await assert.rejects(asked, {message: "never mind"});
  }
  assert.deepEqual(await agents.ask(agent, call((self) => [globalThis.reason, self.signal.aborted])), ["never mind", false]);
  assert.deepEqual(reports, []);
}));

test("a message to an agent that doesn't exist is refused or reported", withAgents({mailboxCapacity: 1}, async (agents, _, reports) => {
  const [sender, gone] = [await agents.spawn("evaluator"), await agents.spawn("recorder")];
  await agents.ask(sender, call(async (self, to) => {
    let hasRung = false;
    setTimeout(() => { hasRung = true; }, 5);
    while (!hasRung) await self.sendWhenRoom(to, 1);
  }, gone + 5));
  agents.retire(gone);
  assert.throws(() => agents.send(gone, 1), RangeError);
  await assert.rejects(agents.ask(sender, call((self, to) => self.ask(to, 1), gone)), RangeError);
  await assert.rejects(agents.ask(sender, call((self) => self.send("1", 1))), /^RangeError: agent: 1; want what spawn/);
  assert.deepEqual(reports.map(({source, agent}) => [source, agent]), [["undeliverable", gone + 5]]);
}));

test("wrong options are refused", withAgents({}, async (agents) => {
  const agent = await agents.spawn("recorder");
  assert.throws(() => agents.send(agent, 1, {timeout: 5}), /^TypeError: options: there is no "timeout"; want transfer/);
  assert.throws(() => agents.send(agent, 1, {transfer: new ArrayBuffer(1)}), /^TypeError: transfer: /);
  assert.throws(() => agents.send(agent, () => {}), {name: "DataCloneError"});
  await assert.rejects(agents.ask(agent, 1, {signal: true}), /^TypeError: signal: /);
  await assert.rejects(agents.sendWhenRoom(agent, 1, {timeout: 0}), /^RangeError: timeout: /);
  await assert.rejects(agents.close({drian: true}), /there is no "drian"/);
  assert.deepEqual(await agents.ask(agent, "list"), []);
}));

const outputOf = (body, ...flags) => {
  const program = `import("${packageUrl}").then(async ({createAgents}) => {
    const start = () => createAgents({script: "${script}", workers: 1});
    ${body}
  });`;
  const {status, stdout, stderr} = spawnSync(process.execPath, [...flags, "--eval", program], {encoding: "utf8", timeout: 120_000});
  assert.equal(status, 0, stderr);
  return stdout + stderr;
};

test("close() loses none of an agent's output", () => {
  assert.equal(outputOf(`const agents = await start();
    await agents.ask(await agents.spawn("evaluator"), {code: "() => { for (let i = 0; i < 5; ++i) console.log(String(i)); }"});
    await agents.close();`), "0\n1\n2\n3\n4\n");
});

test("a program without close() ends when its sent messages have been handled", () => {
  assert.equal(outputOf(`const agents = await start();
    agents.send(await agents.spawn("evaluator"), {code: "() => new Promise((done) => setTimeout(done, 200)).then(() => console.log('handled'))"});`), "handled\n");
});

test("garbage collection doesn't close agents that are working", () => {
  assert.equal(outputOf(`const counters = new Int32Array(new SharedArrayBuffer(12));
    let isCollected = false;
    globalThis.registry = new FinalizationRegistry(() => { isCollected = true; });
    async function order() {
      const agents = await start();
      registry.register(agents);
      return [agents.ask(await agents.spawn("gated", counters), "tea")];
    }
    const [answer] = await order();
    for (let after = 0; after < 3; after += isCollected) await new Promise((resolve) => setTimeout(resolve, 1)).then(() => gc());
    counters[${gate}] = 1;
    console.log(await answer);`, "--expose-gc"), "tea\n");
});

test("without onError, a failure is printed", () => {
  assert.match(outputOf(`const agents = await start();
    agents.send(await agents.spawn("account", 0), "fail");`), /^swarmperf: agent 1 threw on a sent message, and is restarted from its saved state\n Error: bad amount/);
});
