// Tests agents in the surroundings that real programs have: mocks, tracing, Node's options, timers that ask, and deep data.
import assert from "node:assert/strict";
import {spawnSync} from "node:child_process";
import {mkdtempSync, rmSync, writeFileSync} from "node:fs";
import {tmpdir} from "node:os";
import {join} from "node:path";
import {test} from "node:test";

import {begun, gate, until} from "./fixture/messaging_agents.mjs";
import {call, packageUrl, script, withAgents} from "./fixture/with_agents.mjs";

const range = (length) => Array.from({length}, (_, i) => i);

function outputOf(body, before = "") {
  const program = `${before}
    const {createAgents} = await import("${packageUrl}");
    const start = (plan) => createAgents({script: "${script}", workers: 2, onError() {}, ...plan});
    ${body}`;
  const {status, stdout, stderr} = spawnSync(process.execPath, ["--input-type=module", "--eval", program], {encoding: "utf8", timeout: 120_000});
  assert.equal(status, 0, stderr);
  return stdout;
}

for (const method of ["ask", "send"]) {
  test(`a program without close() waits for the work that an agent has passed on with ${method}`, () => {
    assert.equal(outputOf(`const agents = await start(), [desk, writer] = [await agents.spawn("evaluator"), await agents.spawn("evaluator")];
      const write = {code: "() => new Promise((done) => setTimeout(done, 30)).then(() => console.log('written'))"};
      await agents.ask(desk, {code: "(self, [to, work]) => [1, 2, 3].forEach(() => self.${method}(to, work))", input: [writer, write]});`), "written\n".repeat(3));
  });
}

const canMockDate = process.versions.node.localeCompare("20.11", "en", {numeric: true}) >= 0;
const enableMocks = 'const {mock} = await import("node:test"); mock.timers.enable({now: 0});';
for (const when of ["before", "after"]) {
  test(`timers and dates that are mocked ${when} the import do no harm`, {skip: !canMockDate && "this Node can't mock dates"}, () => {
    assert.equal(outputOf(`${when === "after" ? enableMocks : ""}
      const agents = await start(), [account, other] = [await agents.spawn("account", 0), await agents.spawn("evaluator")];
      const totals = await Promise.all([1, 2, 3].map((amount) => agents.ask(account, amount, {timeout: 100_000})));
      for (const message of ["fail", "fail", 4]) agents.send(account, message);
      totals.push(await agents.ask(account, 0));
      const stuck = agents.ask(other, {code: "({signal}) => new Promise((done) => { signal.onabort = done; })"}, {timeout: 500_000});
      mock.timers.tick(600_000);
      console.log(totals.join(), await stuck.catch(({name}) => name), agents.restarts);
      await agents.close({drain: true});`, when === "before" ? enableMocks : ""), "1,3,6,10 TimeoutError 0\n");
  });
}

for (const method of ["run", "enterWith"]) {
  test(`a message doesn't inherit the AsyncLocalStorage that another has set with ${method}()`, withAgents({}, async (agents) => {
    const [front, log] = [await agents.spawn("evaluator"), await agents.spawn("evaluator")];
    await agents.ask(front, call(async () => { globalThis.storage = new (await import("node:async_hooks")).AsyncLocalStorage(); }));
    const look = call(() => { (globalThis.seen ??= []).push(globalThis.storage.getStore()); });
    const work = {
      run: (self, [to, message]) => new Promise((done) => { setTimeout(() => done(void globalThis.storage.run("ann", () => self.send(to, message)))); }),
      enterWith: (self, [to, message]) => void [globalThis.storage.enterWith("ann"), self.send(to, message)],
    }[method];
    for (let i = 0; i < 50; ++i) await agents.ask(front, call(work, [log, look]));
    assert.deepEqual(await agents.ask(log, call(() => globalThis.seen)), Array(50).fill(undefined));
  }));
}

test("self.ask can be passed to map()", withAgents({}, async (agents) => {
  const [asker, accounts] = [await agents.spawn("evaluator"), await Promise.all([10, 20].map((start) => agents.spawn("account", start)))];
  assert.deepEqual(await agents.ask(asker, call((self, ids) => Promise.all(ids.map(self.ask)), accounts)), [10, 21]);
}));

for (const workers of [1, 2]) {
  test(`an ask stays behind messages that wait for room, also if one is cancelled, on ${workers} worker(s)`, withAgents({workers}, async (agents) => {
    const [sender, recorder] = [await agents.spawn("evaluator"), await agents.spawn("recorder")];
    assert.deepEqual(await agents.ask(sender, call((self, to) => {
      const stop = new AbortController();
      for (let i = 0; i < 3000; ++i) self.sendWhenRoom(to, i % 100 === 0 ? [i] : i);
      self.sendWhenRoom(to, "cancelled", {signal: stop.signal}).catch(() => {});
      const list = self.ask(to, "list");
      stop.abort();
      return list.then((messages) => messages.flat());
    }, recorder)), range(3000));
  }));

  test(`a cycle is no deadlock while its handler waits for something else, on ${workers} worker(s)`, withAgents({workers}, async (agents, counters) => {
    const [service, monitor] = [await agents.spawn("evaluator", counters), await agents.spawn("evaluator", counters)];
    const askBack = call((self, [to, message], shared) => [self.ask(to, message), Atomics.add(shared, 0, 1)][0], [service, call(() => "fine")]);
    const handling = agents.ask(service, call(async (self, [to, message], shared) => {
      globalThis.status = self.ask(to, message).catch((error) => error.message);
      while (Atomics.load(shared, 1) === 0) await new Promise((resolve) => { setTimeout(resolve, 1); });
    }, [monitor, askBack]));
    await until(() => counters[begun] === 1);
    for (let i = 0; i < 20; ++i) agents.retire(await agents.spawn("recorder"));  // The probes get time to go round.
    counters[gate] = 1;
    await handling;
    assert.equal(await agents.ask(await agents.spawn("evaluator", null, {near: service}), call(() => globalThis.status)), "fine");
  }));
}

test("a value that's too deep for the main thread gives an error, and takes no other answer with it", withAgents({}, async (agents, _, reports) => {
  const agent = await agents.spawn("evaluator");
  const deep = (self, how) => {
    const tree = Array(4000).fill().reduce((left) => ({left}), {});
    if (how === "throw") throw Object.assign(new Error("deep"), {tree});
    return how === "save" ? self.save(tree) : how === "return" ? tree : how;
  };
  const outcomes = await Promise.all(["return", "throw", "save", "plain"].map((how) => agents.ask(agent, call(deep, how)).catch(({message}) => message)));
  assert.match(outcomes[0], /^the answer cannot be sent/);
  assert.deepEqual([outcomes.slice(1), reports.map(({source}) => source), agents.restarts], [["deep", undefined, "plain"], ["save"], 0]);
}));

const threadsOf = (agents, members) => Promise.all(members.map((agent) => agents.ask(agent, call((self) => globalThis.firstAgent ??= self.agent))));

test("spawn() takes a worker, or an agent to be near", withAgents({workers: 3}, async (agents) => {
  const first = await agents.spawn("evaluator", null, {worker: 2});
  const others = await Promise.all([{worker: 2}, {near: first}, {worker: 1}].map((place) => agents.spawn("evaluator", null, place)));
  assert.deepEqual(await threadsOf(agents, [first, ...others]), [first, first, first, others[2]]);
  for (const [place, error] of [[{worker: 3}, /^RangeError: worker: 3; want 0 to 2/], [{near: 99}, /^RangeError: agent: 99/], [{near: first, worker: 0}, /either/], [{at: 1}, /no "at"/]]) {
    await assert.rejects(agents.spawn("evaluator", null, place), error);
  }
}));

test("by default, each agent goes to the worker that has the fewest, so the first agents of a pool use all workers", withAgents({workers: 4}, async (agents) => {
  const pool = await Promise.all(range(16).map(() => agents.spawn("evaluator")));
  while (pool.length < 32) pool.push(await agents.spawn("evaluator"));
  assert.deepEqual(await threadsOf(agents, pool), range(32).map((i) => pool[i % 4]));
  agents.retire(pool[6]);
  assert.deepEqual(await threadsOf(agents, [await agents.spawn("evaluator")]), [pool[2]]);
}));

for (const [name, text] of [
  ["kinds.cjs", "module.exports = {doubler: () => (number) => 2 * number};"], ["named.cjs", "exports.doubler = () => (number) => 2 * number;"],
  ["default.mjs", "export default {doubler: () => (number) => 2 * number};"],
]) {
  test(`kinds are found in ${name}`, async (t) => {
    const folder = mkdtempSync(join(tmpdir(), "kinds-"));
    t.after(() => rmSync(folder, {recursive: true}));
    writeFileSync(join(folder, name), text);
    await withAgents({script: join(folder, name)}, async (agents) => {
      assert.equal(await agents.ask(await agents.spawn("doubler"), 21), 42);
      await assert.rejects(agents.spawn("toString"), /the script exports doubler$/);
    })();
  });
}

for (const workers of [1, 2]) {
  test(`Buffers stay Buffers, and slices travel without the rest of their buffer, on ${workers} worker(s)`, withAgents({workers}, async (agents) => {
    const [relay, echo] = [await agents.spawn("evaluator"), await agents.spawn("evaluator")], whole = Buffer.alloc(1e6, "abc");
    for (const input of [whole.subarray(1, 4), {list: range(100).map((i) => whole.subarray(3 * i, 3 * i + 2)), map: new Map([["a", Uint8Array.of(1, 2).subarray(1)]])}]) {
      const back = await agents.ask(relay, call((self, [to, message]) => self.ask(to, message), [echo, call((_, value) => value, input)]));
      assert.deepEqual(back, input);
      assert.ok((back.list ?? [back]).every(({buffer, length}) => buffer.byteLength === length));
    }
    const answer = await agents.ask(echo, call(() => Buffer.alloc(1e6, "tea").subarray(3, 6)));
    assert.deepEqual([answer, answer.buffer.byteLength], [Buffer.from("tea"), 3]);
    await assert.rejects(agents.ask(echo, call(() => { throw Object.assign(new Error(), {body: Buffer.from("no")}); })), {body: Buffer.from("no")});
  }));
}

test("a Buffer also stays one in an agent's data and saved state, and if it's moved", withAgents({}, async (agents) => {
  const agent = await agents.spawn("evaluator", Buffer.from("data")), moved = Buffer.alloc(3, "abc");
  agents.send(agent, call((self, input) => { self.save({input}); process.exit(1); }, moved), {transfer: [moved.buffer]});
  await until(() => agents.restarts === 1);
  assert.deepEqual([await agents.ask(agent, call((self, _, data) => `${data} ${self.saved.input}`)), moved.length], ["data abc", 0]);
}));
