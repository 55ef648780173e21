// Tests agents on worker threads. The same agent script also runs in Chromium (package.test.mjs).
import assert from "node:assert/strict";
import {spawnSync} from "node:child_process";
import {test} from "node:test";

import {createAgents} from "#swarmperf";
import {packageUrl} from "./fixture/with_agents.mjs";

const script = new URL("fixture/agents.mjs", import.meta.url);

// Calls `work` with agents that are closed afterwards.
const withAgents = (plan, work) => async () => {
  const agents = await createAgents({script, workers: 1, onError() {}, ...plan});
  try {
    await work(agents);
  } finally {
    await agents.close({drain: false});
  }
};

test("an agent answers in order and keeps its state, and calls are rejected after close()", async () => {
  const agents = await createAgents({script, workers: 2});
  const [first, second] = [await agents.spawn("counter", 10), await agents.spawn("counter", 0)];
  assert.deepEqual(await Promise.all([1, 2, 3].map((more) => agents.ask(first, more))), [11, 13, 16]);
  assert.equal(await agents.ask(second, 5), 5);
  await agents.close();
  await agents.close();
  for (const call of [() => agents.ask(first, 1), () => agents.spawn("counter")]) await assert.rejects(call, {message: "these agents are closed"});
});

test("agents can ask each other across workers, and a cycle is an error instead of a deadlock", withAgents({workers: 2}, async (agents) => {
  const [a, b, c] = [await agents.spawn("servant"), await agents.spawn("servant"), await agents.spawn("servant")];
  assert.equal(await agents.ask(a, {pass: b, on: {pass: c, on: "hello"}}), "hello");
  await assert.rejects(agents.ask(a, {pass: b, on: {pass: c, on: {pass: a, on: 1}}}), {message: `agent ${c} asks agent ${a}, which waits for its answer`});
  await assert.rejects(agents.ask(a, {pass: a, on: 1}), /waits for its answer/);
  assert.equal(await agents.ask(a, "still there"), "still there");
}));

test("if concurrent questions form a cycle, one is rejected and the others are answered", withAgents({workers: 2}, async (agents) => {
  const [a, b, c] = [await agents.spawn("servant"), await agents.spawn("servant"), await agents.spawn("servant")];
  for (const ring of [[a, b], [a, b, c]]) {
    const meeting = {arrivals: new Int32Array(new SharedArrayBuffer(4)), size: ring.length};
    const asked = ring.map((agent, i) => agents.ask(agent, {meeting, pass: ring[(i + 1) % ring.length], on: "hello"}, {timeout: 60_000}));
    const outcomes = await Promise.all(asked.map((answer) => answer.catch(({message}) => message)));
    assert.equal(outcomes.filter((one) => one === "hello").length, ring.length - 1);
    assert.match(outcomes.find((one) => one !== "hello"), /^agent \d+ asks agent \d+, which waits for its answer$/);
  }
}));

test("a cycle is still detected after the original request has timed out", withAgents({}, async (agents) => {
  const [a, b, c] = [await agents.spawn("servant"), await agents.spawn("servant"), await agents.spawn("servant")];
  await assert.rejects(agents.ask(a, {later: true, pass: b, on: {pass: a, on: 1}}, {timeout: 5}), /no answer within/);
  await agents.ask(c, "open");
  assert.equal(await agents.ask(a, "still there", {timeout: 60_000}), "still there");
}));

test("agents can send messages without awaiting the answer, even to themselves", withAgents({workers: 2}, async (agents) => {
  const [a, b] = [await agents.spawn("teller"), await agents.spawn("teller")];
  await Promise.all([agents.ask(a, {tell: b}), agents.ask(b, {tell: a}), agents.ask(a, {tell: a})]);
  assert.deepEqual([await agents.ask(a), await agents.ask(b)], [2, 1]);
}));

test("an agent's exception reaches the caller, and the agent keeps running", withAgents({}, async (agents) => {
  const agent = await agents.spawn("servant");
  await assert.rejects(agents.ask(agent, "fail"), {name: "RangeError", message: "bad day"});
  await assert.rejects(agents.ask(agent, "function"), /the answer cannot be sent/);
  await assert.rejects(agents.ask(agent, () => {}), {name: "DataCloneError"});
  assert.deepEqual(await agents.ask(agent, {a: [1n, new Map([[1, 2]])]}), {a: [1n, new Map([[1, 2]])]});
  assert.equal(agents.restarts, 0);
}));

test("a dead worker is restarted with its agents, and nothing is lost", withAgents({}, async (agents) => {
  const [counter, fragile] = [await agents.spawn("counter", 1), await agents.spawn("fragile")];
  assert.equal(await agents.ask(counter, 1), 2);
  assert.deepEqual(await Promise.all([agents.ask(fragile, "a"), agents.ask(fragile, "b")]), ["a", "b"]);
  assert.equal(agents.restarts, 1);
  assert.equal(await agents.ask(counter, 1), 3, "what it saved is there");
}));

test("a message that kills its worker is found, and only that one is rejected", withAgents({}, async (agents) => {
  const [servant, counter] = [await agents.spawn("servant"), await agents.spawn("counter", 0)];
  const asked = [agents.ask(servant, "die"), agents.ask(counter, 1), agents.ask(counter, 2)];
  await assert.rejects(asked[0], /the worker died of this message, twice: out of order/);
  assert.deepEqual(await Promise.all(asked.slice(1)), [1, 3]);
  assert.equal(agents.restarts, 2);
  assert.equal(await agents.ask(servant, "back"), "back");
}));

test("a restarting agent may ask one that hasn't restarted yet", withAgents({}, async (agents) => {
  const [dependent, servant] = [await agents.spawn("dependent"), await agents.spawn("servant")];
  await agents.ask(dependent, servant);
  await assert.rejects(agents.ask(servant, "die"), /the worker died of this message, twice/);
  assert.equal(await agents.ask(dependent, servant), "still there");
}));

test("each agent is created only once if its worker dies again during a restart", withAgents({}, async (agents) => {
  const [shaky, numbered, fragile] = [await agents.spawn("shaky"), await agents.spawn("numbered"), await agents.spawn("fragile")];
  assert.equal(await agents.ask(fragile, "a"), "a");
  assert.equal(await agents.ask(numbered), 1);
  assert.equal(agents.restarts, 2);
  await assert.rejects(agents.ask(shaky), {message: `agent ${shaky} could not be started again`});
}));

test("agents that ask each other across workers continue after one worker dies", withAgents({workers: 2}, async (agents) => {
  const [here, fragile, , there] = [await agents.spawn("servant"), await agents.spawn("fragile"), await agents.spawn("servant"), await agents.spawn("servant")];
  const asked = [agents.ask(here, {pass: fragile, on: "a"}), agents.ask(there, {pass: here, on: "b"})];
  assert.deepEqual(await Promise.all(asked), ["a", "b"]);
  assert.equal(agents.restarts, 1);
}));

test("after a worker dies, a question isn't queued behind the requests that need its answer", withAgents({workers: 2}, async (agents) => {
  const [here, there, fragile, other] = [await agents.spawn("servant"), await agents.spawn("servant"), await agents.spawn("fragile"), await agents.spawn("servant")];
  const asked = [agents.ask(other, {pass: here, on: {pass: there, on: "a"}}, {timeout: 60_000}), agents.ask(there, {pass: fragile, on: "b"}, {timeout: 60_000})];
  assert.deepEqual(await Promise.all(asked), ["a", "b"]);
  assert.equal(agents.restarts, 1);
}));

test("a hung worker is terminated after turnLimit", withAgents({turnLimit: 200}, async (agents) => {
  const agent = await agents.spawn("servant");
  await assert.rejects(agents.ask(agent, "hang"), /did not react for 200 ms/);
}));

test("requests are rejected when they time out or their agent is retired", withAgents({}, async (agents) => {
  const agent = await agents.spawn("servant");
  await assert.rejects(agents.ask(agent, "wait", {timeout: 5}), {message: "no answer within 5 ms"});
  const waiting = assert.rejects(agents.ask(agent, "wait"), {message: `agent ${agent} was retired`});
  assert.equal(agents.retire(agent), true);
  await waiting;
  assert.equal(agents.retire(agent), false);
  for (const none of [agent, undefined, "1", {}]) await assert.rejects(agents.ask(none, 1), /^RangeError: agent: .*; want what spawn\(\) returned/);
}));

test("timeouts may be as large as MAX_SAFE_INTEGER", withAgents({turnLimit: Number.MAX_SAFE_INTEGER}, async (agents) => {
  assert.equal(typeof await agents.ask(await agents.spawn("worker"), 1e7, {timeout: Number.MAX_SAFE_INTEGER}), "number");
}));

test("a program exits without close(), even if an agent never answered", () => {
  const program = `import("${packageUrl}").then(async ({createAgents}) => {
    const agents = await createAgents({script: "${script}", workers: 1});
    await agents.ask(await agents.spawn("servant"), "wait", {timeout: 5}).catch(() => {});
  });`;
  assert.equal(spawnSync(process.execPath, ["--eval", program], {timeout: 60_000}).status, 0);
});

test("a failed spawn reports the reason", withAgents({}, async (agents) => {
  await assert.rejects(agents.spawn("nobody"), /^RangeError: kind: "nobody"; the script exports broken, counter, /);
  await assert.rejects(agents.spawn("broken"), {message: "no such luck"});
  await assert.rejects(agents.spawn("mute"), /mute\(\) returned no function/);
  await assert.rejects(agents.spawn(7), /^TypeError: kind: /);
}));

for (const [plan, message] of [
  [undefined, /want either script.*or worker/],
  [{script, worker: () => {}}, /want either/],
  [{script: 7}, /^TypeError: script: /],
  [{worker: 7}, /^TypeError: worker: /],
  [{script, workers: 0}, /^RangeError: workers: 0; want 1 to 64/],
  [{script, turnLimit: -1}, /^RangeError: turnLimit: /],
  [{script, handlerTimeout: 0}, /^RangeError: handlerTimeout: /],
  [{script, mailboxCapacity: 0}, /^RangeError: mailboxCapacity: /],
  [{script, maxRestarts: 0.5}, /^RangeError: maxRestarts: /],
  [{script, onError: "log"}, /^TypeError: onError: /],
  [{script: new URL("nowhere.mjs", import.meta.url)}, /the agents' script cannot be loaded: Cannot find module .*nowhere\.mjs/],
]) test(`refuses ${JSON.stringify(plan)}`, () => assert.rejects(createAgents(plan), message));
