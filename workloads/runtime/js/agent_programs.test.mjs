// Tests agents in the surroundings that real programs have: mocks, tracing, Node's options, timers that ask, and deep data.
import assert from "node:assert/strict";
import {spawnSync} from "node:child_process";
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
const crossings = (threads) => threads.filter((thread, i) => i > 0 && thread !== threads[i - 1]).length;

test("spawn() takes a worker, or an agent to be near", withAgents({workers: 3}, async (agents) => {
  const first = await agents.spawn("evaluator", null, {worker: 2});
  const others = await Promise.all([{worker: 2}, {near: first}, {worker: 1}].map((place) => agents.spawn("evaluator", null, place)));
  assert.deepEqual(await threadsOf(agents, [first, ...others]), [first, first, first, others[2]]);
  for (const [place, error] of [[{worker: 3}, /^RangeError: worker: 3; want 0 to 2/], [{near: 99}, /^RangeError: agent: 99/], [{near: first, worker: 0}, /either/], [{at: 1}, /no "at"/]]) {
    await assert.rejects(agents.spawn("evaluator", null, place), error);
  }
}));

test("by default, a few agents are spread, and many are placed in blocks", withAgents({workers: 2}, async (agents) => {
  const series = [];
  while (series.length < 50) series.push(await agents.spawn("evaluator"));
  const threads = await threadsOf(agents, series), onFirst = threads.filter((thread) => thread === threads[0]).length;
  assert.equal(crossings(threads.slice(0, 6)), 5);
  assert.ok(crossings(threads) <= 14 && Math.abs(onFirst - 25) <= 4, threads.join());
  series.forEach((agent) => agents.retire(agent));
  const together = await threadsOf(agents, await Promise.all(range(50).map(() => agents.spawn("evaluator"))));
  assert.deepEqual([crossings(together), together[24] === together[25]], [1, false]);
}));
