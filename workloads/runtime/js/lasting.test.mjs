// Tests that conversations survive a full context, a killed process and an upgrade, and that every wait can be cancelled.
import assert from "node:assert/strict";
import {spawn} from "node:child_process";
import {once} from "node:events";
import {existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from "node:fs";
import files from "node:fs/promises";
import {createServer} from "node:http";
import {syncBuiltinESMExports} from "node:module";
import {tmpdir} from "node:os";
import {join} from "node:path";
import {json} from "node:stream/consumers";
import {after, test} from "node:test";

import {ContextFull, createConversation, createModel, mcpTools, openSteps} from "./node_models.mjs";

const folder = mkdtempSync(join(tmpdir(), "lasting-"));
after(() => rmSync(folder, {recursive: true}));
const never = new Promise(() => {});
const answer = (text, ...tools) => ({text, calls: tools.map((name) => ({id: name, name, input: "{}"})), tokens: 1, cut: false});

// This model has room for four messages, and repeats the first one.
const smallModel = {async ask({said}) {
  if (said.length > 4) throw new ContextFull("prompt is too long", 400);
  return answer(said[0].text);
}};

async function serve(t, respond) {
  const server = createServer(async (request, response) => respond(await json(request), response));
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => { server.close(); server.closeAllConnections(); });
  return `http://127.0.0.1:${server.address().port}/v1`;
}

test("a custom shorten function runs once, and its result is saved", async () => {
  let summaries = 0;
  const shorten = async () => { ++summaries; return [{role: "user", text: "summary"}]; };
  for (const questions of [["one", "two", "three"], ["one", "two", "three", "four"]]) {
    const steps = await openSteps(join(folder, "policy.steps"));
    const conversation = await createConversation({model: smallModel, steps, record: "a", shorten});
    for (const [i, question] of questions.entries()) assert.equal(await conversation.ask(question), i < 2 ? "one" : "summary");
    assert.equal(conversation.said.length, 2 * questions.length);
    await steps.close();
  }
  assert.equal(summaries, 1);
});

test("a full context is an error if shorten doesn't help", async () => {
  for (const shorten of [null, (history) => history, () => []]) {
    const conversation = await createConversation({model: smallModel, shorten});
    for (const question of ["one", "two"]) await conversation.ask(question);
    await assert.rejects(conversation.ask("three"), {name: "ContextFull", status: 400, message: /set another shorten/});
  }
});

test("a partly streamed answer isn't retried automatically", async (t) => {
  const url = await serve(t, ({messages}, response) => response.end(JSON.stringify({choices: [{message: {content: "word "}, finish_reason: messages.length > 1 ? "model_length" : "stop"}]})));
  const conversation = await createConversation({model: createModel({url})}), chunks = [], hear = (piece) => chunks.push(piece);
  await conversation.ask("one");
  await assert.rejects(conversation.ask("two", {hear}), /has been shortened, so ask the same question again/);
  assert.equal(await conversation.ask("two", {hear}), "word ");
  assert.equal(chunks.length, 2);
});

test("steps saved by earlier versions can be resumed in every API format", async (t) => {
  const thinking = {type: "thinking", thinking: "three", signature: "s"}, path = join(folder, "older.steps"), asked = [];
  const saved = ["one", {reasoning: "two"}, [thinking]].flatMap((thoughts) => [{answer: "", tokens: 5, thoughts, calls: [{id: "a", name: "read", input: "{}"}]}, {result: "page", call: 0}]);
  writeFileSync(path, [{question: "?", key: "-1"}, ...saved].map((step, i) => `${JSON.stringify(["a", i, step])}\n`).join(""));
  const url = await serve(t, (body, response) => { asked.push(body); response.writeHead(401).end(); });
  const steps = await openSteps(path);
  for (const form of ["openai", "anthropic", "responses"]) await assert.rejects((await createConversation({model: createModel({url, form}), steps, record: "a"})).ask("?"), {status: 401});
  await steps.close();
  assert.deepEqual([asked[0].messages[1].reasoning_content, asked[0].messages[3].reasoning, Object.keys(asked[0].messages[5]).length], ["one", "two", 3]);
  assert.deepEqual(asked[1].messages[5].content, [thinking, {type: "tool_use", id: "a_2", name: "read", input: {}}]);
  assert.deepEqual(asked[2].input[5], {type: "function_call", call_id: "a_2", name: "read", arguments: "{}"});
});

test("a lock is stale if its owner was killed or its pid was reused", {skip: !existsSync("/proc/self/stat")}, async (t) => {
  const path = join(folder, "killed.steps");
  const program = `import {openSteps} from ${JSON.stringify(new URL("node_models.mjs", import.meta.url).href)};
    await openSteps(${JSON.stringify(path)}); console.log(process.pid); setInterval(() => {}, 1000);`;
  // The parent becomes cat, which never reaps its child.
  const parent = spawn("sh", ["-c", '"$0" --input-type=module -e "$1" & exec cat', process.execPath, program], {stdio: ["pipe", "pipe", "inherit"]});
  t.after(() => parent.stdin.end());
  const pid = Number(String(await once(parent.stdout, "data")));
  const refusal = await openSteps(path).catch(({message}) => message);
  process.kill(pid, "SIGKILL");
  assert.match(refusal, new RegExp(`process ${pid} uses the same file`));
  await (await openSteps(path)).close();
  writeFileSync(`${path}.lock`, `${parent.pid} earlier/1`);
  await (await openSteps(path)).close();
});

test("an abort signal cancels waiting for an answer, a free slot or a busy server", async (t) => {
  const stop = new AbortController(), asked = [];
  let arrived;
  const url = await serve(t, ({messages: [{content}]}, response) => {
    if (content === "busy") response.writeHead(429, {"Retry-After": "3600"}).end();
    if (asked.push(content) === 2) arrived();
  });
  const both = new Promise((resolve) => { arrived = resolve; }), model = createModel({url, calls: 2});
  const ask = async (question, signal) => (await createConversation({model})).ask(question, {signal, time: 7_200_000});
  const waits = ["busy", "hang", "queued"].map((question) => assert.rejects(ask(question, stop.signal), /stopped/));
  await both;
  await assert.rejects(model.ask({said: [], signal: AbortSignal.abort(new Error("stopped"))}), /stopped/);
  stop.abort(new Error("stopped"));
  await Promise.all(waits);
  assert.deepEqual(asked.sort(), ["busy", "hang"]);
});

test("the time limit applies even if a model, tool or shorten function ignores its signal", async () => {
  for (const plan of [
    {model: {ask: () => never}},
    {model: {ask: async () => answer("", "hang")}, tools: {hang: {run: () => never, within: Infinity}}},
    {model: {ask: async () => { throw new ContextFull("too long", 400); }}, shorten: () => never},
  ]) await assert.rejects((await createConversation(plan)).ask("?", {time: 5}), {name: "LimitReached"});
});

test("no tool starts after its question was cancelled", async () => {
  const stop = new AbortController();
  let orders = 0;
  const model = {ask: async ({said}) => (said.length === 1 ? answer("", "cancel", "order") : answer(said.at(-1).text))};
  const conversation = await createConversation({model, tools: {cancel: {run: () => stop.abort(new Error("stopped"))}, order: {run: () => ++orders}}});
  await assert.rejects(conversation.ask("?", {signal: stop.signal}), /stopped/);
  assert.equal(orders, 0);
  assert.equal(await conversation.ask("?"), "1");
});

test("both versions of the MCP client get the signal, with their own timeout disabled", async () => {
  const {signal} = new AbortController(), given = [], name = "a".repeat(100);
  const note = (options) => { given.push(options); return {content: []}; };
  for (const callTool of [(_, schema = null, options = {}) => note(schema ?? options), (_, options) => note(options)]) {
    const tools = await mcpTools({listTools: async () => ({tools: [{name, inputSchema: {}}]}), callTool});
    assert.deepEqual(Object.keys(tools), [`${"a".repeat(55)}_0a0bb1d9`]);  // as in llm/mcp_headers.test.cpp
    await Object.values(tools)[0].run({}, {signal});
  }
  assert.deepEqual(given, Array(2).fill({signal, timeout: 2 ** 31 - 1}));
});

test("headers are never sent in the clear", () => {
  assert.throws(() => createModel({url: "http://models.example/v1", headers: {"api-key": "secret"}}), /could read the headers/);
  assert.throws(() => createModel({url: "http://127.0.0.1/v1", headers: {a: "b\r\nc: d"}}), TypeError);
});

test("keys and headers follow a redirect only within their origin", async (t) => {
  let leaks = 0;
  const other = await serve(t, (_, response) => { ++leaks; response.writeHead(401).end(); });
  const url = await serve(t, ({model}, response) => {
    if (response.req.url === "/moved") response.writeHead(401).end(response.req.headers["x-api-key"] ?? response.req.headers["api-key"]);
    else response.writeHead(307, {Location: model === "near" ? "/moved" : other}).end();
  });
  for (const plan of [{form: "anthropic", key: "secret"}, {headers: {"api-key": "secret"}}]) {
    await assert.rejects(createModel({url, name: "near", ...plan}).ask({said: []}), /401: secret/);
    await assert.rejects(createModel({url, name: "far", ...plan}).ask({said: []}), {status: 307, message: /redirects to http:.*if you trust/});
  }
  assert.equal(leaks, 0);
});

test("a tool that isn't repeatable only starts once its step is on the disk", async (t) => {
  const path = join(folder, "synced.steps"), {open} = files, synced = new Map(), seen = [];
  t.mock.method(files, "open", async (name, flags) => {
    const note = async () => void synced.set(name, name === folder ? "" : readFileSync(name, "utf8"));
    return Object.assign(await open(name, flags), {sync: note, datasync: note});
  });
  syncBuiltinESMExports();
  t.after(() => { t.mock.restoreAll(); syncBuiltinESMExports(); });
  writeFileSync(path, '["old",0,{"question":"?"}]\n["cut');
  const steps = await openSteps(path), run = () => void seen.push([synced.get(path)?.includes('"begun"'), synced.has(folder)]);
  assert.equal(synced.get(`${path}.new`), '["old",0,{"question":"?"}]\n');
  const model = {ask: async ({said}) => (said.at(-1).role === "user" ? answer("", said.at(-1).text) : answer("Done."))};
  const conversation = await createConversation({model, steps, record: "a", tools: {look: {run, repeatable: true}, order: {run}}});
  for (const tool of ["look", "order"]) await conversation.ask(tool);
  assert.deepEqual(seen, [[undefined, false], [true, true]]);
  await steps.close();
});
