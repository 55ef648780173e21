import assert from "node:assert/strict";
import {spawn} from "node:child_process";
import {appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from "node:fs";
import files from "node:fs/promises";
import {createServer} from "node:http";
import {syncBuiltinESMExports} from "node:module";
import {tmpdir} from "node:os";
import {join} from "node:path";
import {after, test} from "node:test";

import {createConversation, createModel, LimitReached, mcpTools, openSteps} from "./node_models.mjs";

const folder = mkdtempSync(join(tmpdir(), "models-"));
const closers = [];
after(async () => {
  for (const close of closers) await close();
  rmSync(folder, {recursive: true});
});

// A fake model server. `answer(request, number)` returns a message, {status, body, headers}, or {events}. With `gone`, the stream
// stays open, and `gone` is called when the client disconnects. `broken` is sent verbatim after the events. Once `lost` resolves, the
// connection is dropped.
async function serve(answer) {
  const asked = [];
  const server = createServer(async (request, response) => {
    let text = "";
    for await (const part of request) text += part;
    const body = JSON.parse(text);
    asked.push({...body, path: request.url, headers: request.headers});
    const said = await answer(body, asked.length);
    if (said.status) return response.writeHead(said.status, said.headers).end(JSON.stringify(said.body));
    if (said.events) {
      const text = said.events.map((event) => `data: ${JSON.stringify(event)}\n\n`).join("") + (said.broken ? `data: ${said.broken}\n\ndata: [DONE]\n\n` : "");
      if (said.lost) {
        response.write(text);
        await said.lost;
        return response.destroy();
      }
      return said.gone ? response.once("close", said.gone).write(text) : response.end(text);
    }
    const choice = {message: said, finish_reason: said.tool_calls ? "tool_calls" : "stop"};
    return response.end(JSON.stringify(said.type ? said : {choices: [choice], usage: {prompt_tokens: 10, completion_tokens: 5}}));
  });
  await new Promise((resolve) => { server.listen(0, "127.0.0.1", () => resolve(null)); });
  closers.push(() => server.close());
  return {url: `http://127.0.0.1:${/** @type {any} */ (server.address()).port}/v1`, asked};
}
const textReply = (content) => ({content});
const toolCalls = (...tools) => ({content: null, tool_calls: tools.map(([name, input], i) => ({id: `id${i}`, function: {name, arguments: JSON.stringify(input)}}))});
const last = ({messages}) => messages.at(-1);

const city = {type: "object", properties: {name: {type: "string"}}, required: ["name"], additionalProperties: false};

test("tools run concurrently, and a restarted program replays the answer from the file", async () => {
  const server = await serve((request) => (last(request).role === "user" ? toolCalls(["weather", {name: "Oslo"}], ["order", {item: "tea"}]) : textReply("Done.")));
  const path = join(folder, "first.steps");
  let orders = 0;
  for (let program = 0; program < 3; ++program) {
    const steps = await openSteps(path), seen = [];
    const conversation = await createConversation({
      model: createModel({url: server.url}), steps, record: "tea", instructions: "You run a shop.", onStep: (step) => seen.push(Object.keys(step)[0]),
      tools: {weather: {about: "Tells the weather.", schema: city, repeatable: true, run: async ({name}) => ({sky: `sunny in ${name}`})}, order: {run: (_, {call}) => { ++orders; return call; }}},
    });
    assert.equal(await conversation.ask("Sell tea."), "Done.");
    assert.deepEqual(seen, program === 0 ? ["answer", "result", "result", "answer"] : []);
    assert.equal(conversation.tokens, 30);
    assert.match(conversation.said[3].text, /^tea-\w+\/1\/1$/);
    await steps.close();
    if (program === 1) appendFileSync(path, '["tea",6,{"quest');  // a partial line, as a kill may leave
  }
  assert.equal(orders, 1);
  const request = server.asked[1];
  assert.deepEqual(request.messages.map(({role}) => role), ["system", "user", "assistant", "tool", "tool"]);
  assert.equal(request.messages[3].content, '{"sky":"sunny in Oslo"}');
  assert.deepEqual(request.tools[0].function.parameters, city);
});

test("errors in tool calls are reported to the model, and the conversation continues", async () => {
  const cases = [
    [["weather", {name: 5}], `Error: the arguments don't fit the schema: name: Instance type "number" is invalid. Expected "string".`],
    [["weather", {}], `Error: the arguments don't fit the schema: Instance does not have required property "name".`],
    [["weather", {name: "x", colour: 1}], `Error: the arguments don't fit the schema: Property "colour" does not match additional properties schema.`],
    [["weather", {name: "Nowhere"}], "Error: no such city: the map is closed"],
    [["hangs", {}], "Error: hangs has not answered within 10 ms; nobody knows whether it does what it was asked to"],
    [["fly", {}], "Error: there is no tool fly; there are weather, hangs"],
  ];
  const server = await serve((request) => (last(request).role === "user" ? toolCalls(cases[Number(last(request).content)][0]) : textReply("sorry")));
  const tools = {weather: {schema: city, run() { throw new Error("no such city", {cause: new Error("the map is closed")}); }}, hangs: {within: 10, run: () => new Promise(() => {})}};
  const conversation = await createConversation({model: createModel({url: server.url}), tools});
  for (const [i, [, why]] of cases.entries()) {
    assert.equal(await conversation.ask(String(i)), "sorry");
    assert.equal(conversation.said.at(-2).text, why);
  }
});

test("invalid names, arguments and text are sanitised before they're sent back", async () => {
  const wanted = [["weather", '{"name":'], ["get weather", "{}"], ["weather", "{}"]].map(([name, input], i) => ({id: `x${i}`, function: {name, arguments: input}}));
  const server = await serve((request) => (last(request).role === "user" ? {content: null, tool_calls: wanted} : textReply("sorry")));
  const conversation = await createConversation({model: createModel({url: server.url}), tools: {weather: {run: () => "sunny 🌞".slice(0, 7)}}});
  assert.equal(await conversation.ask("?"), "sorry");
  assert.match(conversation.said[2].text, /^Error: .*JSON/);
  const {messages} = server.asked[1];
  assert.deepEqual(messages[1].tool_calls.map((call) => call.function), [["weather", "{}"], ["get_weather", "{}"], ["weather", "{}"]].map(([name, input]) => ({name, arguments: input})));
  assert.equal(messages[4].content, "sunny \ufffd");
});

test("the model gets results of any type", async () => {
  const circle = {};
  circle.self = circle;
  const results = [[undefined, "done"], [{a: 5n}, '{"a":"5"}'], [Buffer.from("caf\xe9", "latin1"), "caf\ufffd"], [circle, "Error: the call was carried out, but its result can't be written as JSON: "]];
  const server = await serve((request) => (last(request).role === "user" ? toolCalls(["get", {i: Number(last(request).content)}]) : textReply("Got it.")));
  const conversation = await createConversation({model: createModel({url: server.url}), tools: {get: {run: ({i}) => results[i][0]}}});
  for (const [i, [, text]] of results.entries()) {
    await conversation.ask(String(i));
    assert.equal(conversation.said.at(-2).text.slice(0, text.length), text);
  }
});

test("an oversized tool result is truncated", async () => {
  const server = await serve((request) => (last(request).role === "user" ? toolCalls(["read", {}]) : textReply("long")));
  const conversation = await createConversation({model: createModel({url: server.url}), tools: {read: {run: () => "x".repeat(10_000_000)}}});
  assert.equal(await conversation.ask("?"), "long");
  assert.equal(last(server.asked[1]).content, `${"x".repeat(400_000)}\n[These are the first 400000 of 10000000 characters. Ask for less.]`);
});

test("after onStep has thrown, no result is lost", async () => {
  const steps = await openSteps(join(folder, "thrown.steps"));
  for (const [tool, results] of [["order", ["tea will come", "milk will come"]], ["fly", Array(2).fill("Error: there is no tool fly; there are order")]]) {
    const server = await serve((request) => (last(request).role === "user" ? toolCalls([tool, {item: "tea"}], [tool, {item: "milk"}]) : textReply("Done.")));
    let seen = 0;
    const onStep = () => { if (++seen === 2) throw new Error("seen enough"); };
    const conversation = await createConversation({model: createModel({url: server.url}), steps, record: tool, onStep, tools: {order: {run: ({item}) => `${item} will come`}}});
    await assert.rejects(conversation.ask("?"), {message: "seen enough"});
    assert.equal(await conversation.ask("?"), "Done.");
    assert.deepEqual(conversation.said.slice(2, -1).map(({text}) => text), results);
  }
  await steps.close();
});

test("a call that never started runs when the question is resumed", async () => {
  const server = await serve((request) => (last(request).role === "user" ? toolCalls(["fly", {}], ["order", {}]) : textReply("Done.")));
  const stop = new AbortController(), seen = [];
  let orders = 0;
  const steps = {read: async () => [], append: async (_, first, [step]) => { if ("begun" in step) stop.abort(new Error("stopped")); }, forget: async () => {}};
  const onStep = (step) => { if (step.failed && seen.push(step) === 1) throw new Error("seen enough"); };
  const conversation = await createConversation({model: createModel({url: server.url}), steps, record: "a", onStep, tools: {order: {run: () => ++orders}}});
  await assert.rejects(conversation.ask("?"), /seen enough/);
  await assert.rejects(conversation.ask("?", {signal: stop.signal}), /stopped/);
  assert.equal(orders, 0);
  assert.equal(await conversation.ask("?"), "Done.");
  assert.equal(conversation.said[3].text, "1");
});

test("an exception from hear rejects the question and closes the stream", async () => {
  let gone;
  const ended = new Promise((resolve) => { gone = resolve; });
  const server = await serve((_, number) => (number === 1 ? {events: [{choices: [{delta: {content: "It was"}}]}], gone} : textReply("Once.")));
  const conversation = await createConversation({model: createModel({url: server.url})});
  await assert.rejects(conversation.ask("?", {hear() { throw new RangeError("heard enough"); }}), {name: "RangeError", message: "heard enough"});
  await ended;
  assert.equal(await conversation.ask("?"), "Once.");
});

test("a complete answer isn't requested again if the connection then breaks", async () => {
  let hear;
  const lost = new Promise((resolve) => { hear = resolve; });
  const server = await serve(() => ({events: [{choices: [{delta: {content: "good day"}, finish_reason: "stop"}]}], lost}));
  const conversation = await createConversation({model: createModel({url: server.url})});
  assert.equal(await conversation.ask("?", {hear}), "good day");
  assert.equal(server.asked.length, 1);
});

test("a response in an unexpected format gives one clear error, and the conversation continues", async () => {
  const forms = /** @type {const} */ ([
    [{message: {role: "assistant", content: "hello"}, done: true}, /does not answer as a model's server does: {"message"/],  // Ollama's native API
    ["<html>Sign in</html>", /does not answer as a model's server does: .*Sign in/],
    [{choices: [{message: {content: null}, finish_reason: "tool_calls"}]}, /it calls a tool that it does not name/],
    [{choices: [{message: {tool_calls: [{id: "x", function: {arguments: "{}"}}]}}]}, /it calls a tool that it does not name/],
    [{choices: []}, /does not answer as a model's server does: {"choices":\[\]}/],
    [{choices: [{message: {content: ""}}]}, /its answer is empty/],
    [{choices: [{finish_reason: "stop"}]}, /its answer is empty/],
    [{choices: [{message: {content: ""}, finish_reason: "length"}]}, /it has used up its tokens; set answerTokens higher/],
    [{choices: [{message: {tool_calls: {name: "add"}}}]}, /does not answer as a model's server does: {"choices":\[{"message"/],
  ]);
  const server = await serve((_, number) => (number <= forms.length ? {status: 200, body: forms[number - 1][0]} : textReply("Hello.")));
  const conversation = await createConversation({model: createModel({url: server.url})});
  for (const [, message] of forms) await assert.rejects(conversation.ask("?"), {name: "ModelError", message, status: 200});
  assert.equal(await conversation.ask("?"), "Hello.");
  assert.equal(server.asked.length, forms.length + 1, "asking again would not have helped");
});

test("an empty answer is accepted, and omitted from later requests", async () => {
  const message = (part) => ({type: "message", content: [part], stop_reason: "end_turn"});
  const forms = /** @type {const} */ ([
    ["openai", textReply(""), textReply("Hello."), [{role: "user", content: "?"}, {role: "user", content: "!"}]],
    ["anthropic", message({type: "thinking", thinking: "Hm.", signature: "abc"}), message({type: "text", text: "Hello."}),
      [{role: "user", content: [{type: "text", text: "?"}, {type: "text", text: "!"}]}]],
  ]);
  const steps = await openSteps(join(folder, "silent.steps"));
  for (const [form, nothing, hello, sent] of forms) {
    const server = await serve((_, number) => (number === 1 ? nothing : hello));
    for (let program = 0; program < 2; ++program) {
      const conversation = await createConversation({model: createModel({url: server.url, form}), steps, record: form});
      assert.equal(await conversation.ask("?"), "");
      assert.equal(await conversation.ask("!"), "Hello.");
    }
    assert.equal(server.asked.length, 2, "the second program has the answers");
    assert.deepEqual(server.asked[1].messages, sent);
  }
  await steps.close();
});

test("the parts of an answer are joined, and a corrupt chunk is an error", async () => {
  const parts = [{type: "thinking", thinking: [{type: "text", text: "Hm."}]}, {type: "text", text: "good "}, {type: "text", text: "day"}];
  const broken = '{"choices":[{"del\n\ndata: {"choices":[{"delta":{"content":"day"}}]}', pieces = [];
  const server = await serve((_, number) => (number === 1 ? textReply(parts) : {events: [], broken}));
  const conversation = await createConversation({model: createModel({url: server.url})});
  assert.equal(await conversation.ask("?"), "good day");
  await assert.rejects(conversation.ask("!", {hear: (piece) => pieces.push(piece)}), /it said: {"choices":\[{"del, which isn't JSON/);
  assert.deepEqual(pieces, ["day"], "what was heard isn't said again");
});

test("text isn't duplicated if every chunk also contains the answer so far", async () => {
  const choice = (piece, all, finish_reason = null) => ({choices: [{delta: {content: piece}, message: {content: all}, finish_reason}]});
  const pieces = [choice("good ", "good "), choice("day", "good day"), choice("", "good day", "stop")];
  const server = await serve((_, number) => (number === 1 ? {events: pieces} : {status: 200, body: choice("", "good day", "stop")}));
  const conversation = await createConversation({model: createModel({url: server.url})});
  for (const question of ["in pieces?", "at once?"]) assert.equal(await conversation.ask(question), "good day", question);
});

test("legacy formats work: a single function_call, and a stream without a finish reason", async () => {
  for (const tool_calls of [undefined, []]) {
    const call = {content: null, tool_calls, function_call: {name: "add", arguments: '{"a":2}'}};
    const server = await serve((request) => (last(request).role === "user" ? call : {events: [{choices: [{delta: {content: last(request).content}}]}, "[DONE]"]}));
    const conversation = await createConversation({model: createModel({url: server.url}), tools: {add: {run: ({a}) => a + 1}}});
    assert.equal(await conversation.ask("2 + 1?"), "3");
  }
});

test("chunks of the same call are joined, and separate calls stay separate", async () => {
  const piece = (id, name, input) => ({choices: [{delta: {tool_calls: [{index: 0, id, function: {name, arguments: input}}]}}]});
  const streams = [
    [piece("", "weather", '{"name":"Oslo"}'), piece("", "weather", '{"name":"Rome"}'), piece("", "wait", null), piece("", "add", "{}")],  // Gemini
    [piece("x", "weather", ""), piece(null, null, '{"name":'), piece(null, null, '"Oslo"}'), piece("y", "weather", '{"name":"Rome"}')],  // Ollama
    [piece(null, "weather", null), piece(null, "weather", '{"name":'), piece(null, "weather", '"Oslo"}')],
  ];
  const server = await serve((_, number) => ({events: [...streams[number - 1], {choices: [{delta: {}, finish_reason: "tool_calls"}]}]}));
  const model = createModel({url: server.url}), joined = [];
  while (joined.length < streams.length) joined.push((await model.ask({said: [{role: "user", text: "?"}]})).calls.map(({name, input}) => name + input));
  const [oslo, rome] = ["Oslo", "Rome"].map((name) => `weather{"name":"${name}"}`);
  assert.deepEqual(joined, [[oslo, rome, "wait{}", "add{}"], [oslo, rome], [oslo]]);
});

test("a truncated answer is rejected", async () => {
  const server = await serve(() => ({events: [{choices: [{delta: {content: "It was a dark and stormy"}, finish_reason: "length"}]}]}));
  const conversation = await createConversation({model: createModel({url: server.url}), answerTokens: 6});
  await assert.rejects(conversation.ask("?"), {name: "LimitReached", message: /longer than 6 tokens; set answerTokens higher/});
  const anthropic = await serve(() => ({type: "message", content: [{type: "text", text: "It was"}], stop_reason: "model_context_window_exceeded"}));
  await assert.rejects((await createConversation({model: createModel({url: anthropic.url, form: "anthropic"})})).ask("?"), {name: "LimitReached"});
});

test("an incomplete answer is rejected, whatever its finish reason", async () => {
  const reasons = /** @type {const} */ ([
    ["model_length", {name: "LimitReached"}],
    ["insufficient_system_resource", /it said: finish_reason insufficient_system_resource; 1 tries/],
    ["", /its answer broke off/],
    ["null", /its answer broke off/],
  ]);
  const server = await serve((_, number) => ({events: [{choices: [{delta: {content: "It was"}, finish_reason: reasons[number - 1][0]}]}]}));
  const conversation = await createConversation({model: createModel({url: server.url, tries: 1})});
  for (const [, problem] of reasons) await assert.rejects(conversation.ask("?"), problem);
});

test("limits and signals interrupt a question, and the conversation can continue", async () => {
  const server = await serve((request) => (request.messages.length < 10 ? toolCalls(["wait", {}]) : textReply("enough")));
  const tools = {wait: {run: () => "done"}};
  const conversation = await createConversation({model: createModel({url: server.url}), tools, limits: {steps: 2}});
  await assert.rejects(conversation.ask("?"), (problem) => problem instanceof LimitReached && /has taken 2 steps/.test(problem.message));
  await assert.rejects(conversation.ask("?", {steps: 9, tokens: 40}), /has taken 45 tokens/);
  await assert.rejects(conversation.ask("?", {signal: AbortSignal.abort(new Error("stopped"))}), /stopped/);
  await assert.rejects(conversation.ask("?", {time: 0, steps: 9}), /\(time\)|enough/);
  assert.equal(await conversation.ask("another", {steps: 9}), "enough");
});

test("limits must be numbers, and the conversation's limits apply unless a question overrides them", async () => {
  const model = {ask: async () => ({text: "", calls: [{id: "a", name: "wait", input: "{}"}], tokens: 5, cut: false})}, tools = {wait: {run: () => "done"}};
  for (const no of /** @type {any[]} */ ([NaN, null, "", false])) {
    for (const wrong of [{limits: {steps: no}}, {answerTokens: no}, {resultLength: no}, {tools: {wait: {...tools.wait, within: no}}}]) {
      await assert.rejects(createConversation({model, tools, ...wrong}), {name: "RangeError", message: new RegExp(`: ${no}; want a number from 0 on`)});
    }
  }
  const conversation = await createConversation({model, tools, limits: {steps: 2}});
  await assert.rejects(conversation.ask("?", {tokens: NaN}), /options.tokens: NaN; want a number from 0 on/);
  await assert.rejects(conversation.ask("?", {steps: undefined}), /has taken 2 steps/);
});

test("a call is only retried after the cancelled attempt has ended", async () => {
  const server = await serve((request) => (last(request).role === "user" ? toolCalls(["find", {}]) : textReply("found")));
  const stop = new AbortController(), seen = [];
  const run = async (_, {signal}) => {
    const turn = seen.push("begins");
    if (turn === 1) await new Promise((resolve) => { signal.onabort = () => setTimeout(resolve, 10); stop.abort(new Error("stopped")); });
    seen.push("ends");
  };
  const conversation = await createConversation({model: createModel({url: server.url}), tools: {find: {repeatable: true, run}}});
  await assert.rejects(conversation.ask("?", {signal: stop.signal}), /stopped/);
  assert.equal(await conversation.ask("?"), "found");
  assert.deepEqual(seen, ["begins", "ends", "begins", "ends"]);
});

test("tools may come from an MCP server", async () => {
  const pages = {
    first: {tools: [{name: "files.read", description: "Reads a file.", inputSchema: city, annotations: {readOnlyHint: true}}], nextCursor: "second"},
    second: {tools: [{name: "fail", inputSchema: {}}, {name: "files_read", inputSchema: {type: "object"}}]},
  };
  const results = {
    "files.read": {content: [{type: "text", text: "cold"}, {type: "image"}, {type: "resource", resource: {uri: "x"}}, {type: "resource_link", uri: "y"}]},
    fail: {content: [{type: "text", text: "no such file"}], isError: true},
  };
  const asked = [];
  const tools = await mcpTools({
    listTools: async ({cursor = "first"}) => pages[cursor],
    callTool: async (call, _, {signal}) => { asked.push(call); assert.equal(signal.aborted, false); return results[call.name]; },
  });
  assert.deepEqual(Object.entries(tools).map(([name, {repeatable}]) => [name, repeatable]), [["files_read_feef3122", true], ["fail", false], ["files_read", false]]);
  const server = await serve((request) => (last(request).role === "user" ? toolCalls(["files_read_feef3122", {name: "Oslo"}], ["fail", {}]) : textReply("Done.")));
  const conversation = await createConversation({model: createModel({url: server.url}), tools});
  assert.equal(await conversation.ask("?"), "Done.");
  assert.deepEqual(asked, [{name: "files.read", arguments: {name: "Oslo"}}, {name: "fail", arguments: {}}]);
  assert.deepEqual([conversation.said[2].text, conversation.said[3].text], ['cold\n(image)\n{"uri":"x"}\n{"type":"resource_link","uri":"y"}', "Error: no such file"]);
  assert.equal(server.asked[0].tools[0].function.description, "Reads a file.");
  assert.deepEqual(server.asked[0].tools[1].function.parameters, {type: "object", properties: {}}, "OpenAI's server wants both");
  await assert.rejects(mcpTools(/** @type {any} */ ({})), /want a Client of @modelcontextprotocol\/sdk/);
});

test("MCP tools get unique names that don't depend on the order in which they're listed", async () => {
  const wanted = {files_read: "files_read", files_read_feef3122: "files.read", ___dd4acd3f: "天气", ___c2aacf0a: "地图", _t_: "été"};  // as in llm/mcp.test.cpp
  const names = [...Object.values(wanted), "files_read"];  // one is listed twice
  for (const listed of [names, [...names].reverse()]) {
    const tools = await mcpTools({listTools: async () => ({tools: listed.map((name) => ({name, inputSchema: {}}))}), callTool: async ({name}) => ({content: [{type: "text", text: name}]})});
    const called = await Promise.all(Object.entries(tools).map(async ([known, {run}]) => [known, await run({})]));
    assert.deepEqual(Object.fromEntries(called), wanted);
  }
});

test("after a kill, only repeatable calls run again", async () => {
  const path = join(folder, "killed.steps");
  const server = await serve((request) => (last(request).role === "user" ? toolCalls(["find", {}], ["order", {}]) : textReply("done")));
  const program = `import {createConversation, createModel, openSteps} from ${JSON.stringify(new URL("node_models.mjs", import.meta.url).href)};
    const run = (tool) => (_, {call}) => { console.log(tool, call); return new Promise(() => setInterval(() => {}, 1000)); };
    const tools = {find: {repeatable: true, run: run("find")}, order: {run: run("order")}};
    const talk = await createConversation({model: createModel({url: "${server.url}"}), tools, steps: await openSteps(${JSON.stringify(path)}), record: "a"});
    await talk.ask("?");`;
  const child = spawn(process.execPath, ["--input-type=module", "-e", program], {stdio: ["ignore", "pipe", "inherit"]});
  let printed = "";
  for await (const part of child.stdout) if ((printed += part).split("\n").length === 3) child.kill("SIGKILL");
  const [, first] = printed.match(/^(find a-\w+\/1\/0)\norder a-\w+\/1\/1\n$/);
  const steps = await openSteps(path);
  const again = [];
  const run = (tool) => (_, {call}) => again.push(`${tool} ${call}`);
  const conversation = await createConversation({model: createModel({url: server.url}), tools: {find: {repeatable: true, run: run("find")}, order: {run: run("order")}}, steps, record: "a"});
  assert.equal(await conversation.ask("?"), "done");
  assert.deepEqual(again, [first], "a service can recognise the call");
  assert.match(conversation.said[3].text, /This call was interrupted, so nobody knows/);
  assert.equal(server.asked.length, 2, "the saved answer was not computed again");
  await steps.close();
});

test("conflicts, locks and damage in the steps file are reported", async () => {
  const path = join(folder, "damaged.steps");
  const steps = await openSteps(path);
  await assert.rejects(openSteps(path), /is open already/);
  await Promise.all([steps.append("a", 0, [{question: "?"}]), steps.append("b", 0, [{question: "!"}, {answer: ""}])]);
  await assert.rejects(steps.append("a", 0, [{}]), /another conversation goes on with the record "a"/);
  await steps.forget("b");
  await steps.close();
  assert.equal(readFileSync(path, "utf8").split("\n").length, 5);
  writeFileSync(`${path}.lock`, "1");
  if (process.getuid() !== 0 || process.pid !== 1) await assert.rejects(openSteps(path), /process 1 uses the same file/);
  writeFileSync(`${path}.lock`, "999999999");
  const again = await openSteps(path);
  assert.deepEqual(await again.read("a"), [{question: "?"}]);
  assert.deepEqual(await again.read("b"), []);
  await again.close();
  assert.equal(readFileSync(path, "utf8"), '["a",0,{"question":"?"}]\n');
  appendFileSync(path, "no line\n");
  await assert.rejects(openSteps(path), /damaged in line 2/);
  await assert.rejects(openSteps(join(folder, "none/steps")), /cannot be kept: ENOENT/);
});

test("a full disk gives one clear error, and later questions get the same error", async (t) => {
  const {open} = files;
  t.mock.method(files, "open", async (...given) => Object.assign(await open(...given), {appendFile: async () => { throw new Error("ENOSPC: no space left"); }}));
  syncBuiltinESMExports();
  const steps = await openSteps(join(folder, "full.steps"));
  t.mock.restoreAll();
  syncBuiltinESMExports();
  const conversation = await createConversation({model: {ask: () => assert.fail()}, steps, record: "a"});
  for (const question of ["?", "?", "!"]) await assert.rejects(conversation.ask(question), /the steps cannot be kept: ENOSPC: no space left; fix that, and start the program again/);
  await steps.close();
});

test("failing to save one result doesn't lose the others", async () => {
  const server = await serve((request) => (last(request).role === "user" ? toolCalls(["read", {}], ["order", {}]) : textReply("Done.")));
  let orders = 0, room = 5;
  const append = async (_, first, [step]) => { if (step.result?.length > room) throw new Error("no room"); };
  const tools = {read: {repeatable: true, run: () => "a long text"}, order: {run: () => ++orders}};
  const conversation = await createConversation({model: createModel({url: server.url}), tools, steps: {read: async () => [], append, forget: async () => {}}, record: "a"});
  await assert.rejects(conversation.ask("?"), /no room/);
  room = 20;
  assert.equal(await conversation.ask("?"), "Done.");
  assert.deepEqual(conversation.said.slice(2, 4).map(({text}) => text), ["a long text", "1"]);
});

test("the client adapts to rejected fields, and retries if the server is busy", async () => {
  const server = await serve((request, number) => {
    if ("max_tokens" in request) return {status: 400, body: {error: {message: "Use 'max_completion_tokens' instead."}}};
    if (number === 2) return {status: 503, body: {}, headers: {"Retry-After": "0"}};
    const usage = request.stream_options?.include_usage ? [{choices: [], usage: {prompt_tokens: 7, completion_tokens: 2}}] : [];
    if (number === 3) return {events: [{choices: [{delta: {content: "good "}}]}, {choices: [{delta: {content: "day"}, finish_reason: "stop"}]}, ...usage]};
    return {status: 401, body: {error: {message: "no such key"}}};
  });
  const conversation = await createConversation({model: createModel({url: server.url, key: "secret", settings: {temperature: 0}})});
  const pieces = [];
  assert.equal(await conversation.ask("?", {hear: (piece) => pieces.push(piece)}), "good day");
  assert.deepEqual(pieces, ["good ", "day"]);
  assert.equal(conversation.tokens, 9);
  assert.deepEqual([server.asked[2].temperature, server.asked[2].stream, server.asked[2].headers.authorization], [0, true, "Bearer secret"]);
  await assert.rejects(conversation.ask("!"), {name: "ModelError", status: 401, message: /it answered 401: no such key/});
  assert.throws(() => createModel({url: "http://models.example/v1", key: "secret"}), /all could read the key/);
});

test("concurrent questions all recover from a rejected field", async () => {
  const server = await serve((request) => ("max_tokens" in request ? {status: 400, body: {error: {message: "Use 'max_completion_tokens' instead."}}} : textReply("good day")));
  const model = createModel({url: server.url, tries: 1});
  const answers = await Promise.all([1, 2, 3].map(() => model.ask({said: [{role: "user", text: "?"}], tokens: 77})));
  assert.deepEqual(answers.map(({text}) => text), ["good day", "good day", "good day"]);
  assert.equal(server.asked.at(-1).max_completion_tokens, 77);
});

test("server-side tools are sent along with the program's tools", async () => {
  const server = await serve(() => textReply("good day"));
  const model = createModel({url: server.url, settings: {tools: [{type: "web_search"}]}});
  for (const tools of [{}, {wait: {run() {}}}]) await (await createConversation({model, tools})).ask("?");
  assert.deepEqual(server.asked.map(({tools}) => tools.map(({type}) => type)), [["web_search"], ["web_search", "function"]]);
});

test("the word 'upstream' in an error doesn't disable streaming", async () => {
  const server = await serve((_, number) => (number === 1 ? {status: 400, body: {error: {message: "upstream: no such model"}}} : textReply("good day")));
  const conversation = await createConversation({model: createModel({url: server.url})});
  await assert.rejects(conversation.ask("?"), {status: 400, message: /upstream: no such model/});
  assert.equal(await conversation.ask("?"), "good day");
  assert.deepEqual(server.asked.map(({stream}) => stream), [true, true]);
});

test("Anthropic's format is supported", async () => {
  const server = await serve((request, number) => (number === 1 ? {events: [{type: "error", error: {type: "overloaded_error", message: "Overloaded"}}]} : request.messages.length === 1
    ? {type: "message", content: [{type: "text", text: "\n"}, {type: "tool_use", id: "x:1", name: "add", input: {a: 2}}], stop_reason: "tool_use", usage: {input_tokens: 1, cache_read_input_tokens: 2, output_tokens: 4}}
    : {events: [{type: "message_start", message: {usage: {input_tokens: 30}}}, {type: "content_block_start", content_block: {type: "text", text: ""}},
      {type: "content_block_delta", delta: {type: "text_delta", text: "3"}}, {type: "message_delta", delta: {stop_reason: "end_turn"}, usage: {output_tokens: 1}}, {type: "message_stop"}]}));
  const conversation = await createConversation({model: createModel({url: server.url, form: "anthropic", key: "k"}), instructions: "Count.", tools: {add: {run: ({a}) => a + 1}}});
  assert.equal(await conversation.ask("2 + 1?", {hear() {}}), "3");
  assert.equal(conversation.tokens, 38);
  const {messages, system, path, headers} = server.asked[2];
  assert.deepEqual([system, path, headers["x-api-key"]], ["Count.", "/v1/messages", "k"]);
  assert.deepEqual(messages[1].content, [{type: "tool_use", id: "x_1", name: "add", input: {a: 2}}], "a blank text is refused");
  assert.deepEqual(messages[2], {role: "user", content: [{type: "tool_result", tool_use_id: "x_1", content: "3"}]});
});

test("Anthropic's server continues a turn that it has paused", async () => {
  const part = (content_block) => ({type: "content_block_start", content_block}), more = (delta) => ({type: "content_block_delta", delta});
  const pauses = [part({type: "text", text: ""}), more({text: "I'll look. "}), more({citation: {url: "x"}}), {type: "content_block_stop"},
    part({type: "server_tool_use", id: "s", name: "search", input: {}}), more({partial_json: '{"query":'}), more({partial_json: '"tea"}'}), {type: "content_block_stop"},
    {type: "message_delta", delta: {stop_reason: "pause_turn", container: {id: "c"}}, usage: {output_tokens: 4}}, {type: "message_stop"}];
  const ends = {type: "message", content: [{type: "text", text: "It's cheap."}], stop_reason: "end_turn", usage: {output_tokens: 2}};
  const server = await serve((_, number) => (number === 2 ? ends : {events: pauses}));
  const model = createModel({url: server.url, form: "anthropic", tries: 1}), said = /** @type {any} */ ([{role: "user", text: "?"}]);
  const {text, tokens} = await model.ask({said});
  assert.deepEqual([text, tokens, server.asked[1].container], ["I'll look. It's cheap.", 6, "c"]);
  assert.deepEqual(server.asked[1].messages[1], {role: "assistant", content: [{type: "text", text: "I'll look. ", citations: [{url: "x"}]},
    {type: "server_tool_use", id: "s", name: "search", input: {query: "tea"}}]});
  await assert.rejects(model.ask({said}), /it paused more than 10 times/);
  assert.equal(server.asked.length, 2 + 11);
});

test("Anthropic's servers get a different id for each call", async () => {
  const server = await serve(() => ({type: "message", content: [], stop_reason: "end_turn"}));
  const wanted = ["x:1", "x.1"].map((id) => ({id, name: "add", input: "{}"}));
  const turn = /** @type {const} */ ([{role: "assistant", text: "", calls: wanted}, ...wanted.map(({id}) => ({role: "tool", text: "3", call: id}))]);
  await createModel({url: server.url, form: "anthropic"}).ask({said: /** @type {any} */ ([{role: "user", text: "?"}, ...turn, ...turn])});
  const parts = server.asked[0].messages.flatMap(({content}) => content);
  const ids = ["x_1", "x_1_1", "x_1_2", "x_1_3"];
  assert.deepEqual(parts.filter(({type}) => type === "tool_use").map(({id}) => id), ids);
  assert.deepEqual(parts.filter(({type}) => type === "tool_result").map(({tool_use_id: id}) => id), ids);
});

test("reasoning is sent back to the model", async () => {
  const part = (content_block) => ({type: "content_block_start", content_block}), more = (delta) => ({type: "content_block_delta", delta});
  const thinks = [part({type: "thinking", thinking: "", signature: ""}), more({thinking: "It's "}), more({thinking: "cold."}), more({signature: "abc"}),
    part({type: "redacted_thinking", data: "xyz"}), part({type: "tool_use", id: "x", name: "order", input: {}}), more({partial_json: "{}"}), {type: "message_stop"}];
  const anthropic = await serve((request) => ({events: request.messages.length === 1 ? thinks : [part({type: "text", text: "Done."}), {type: "message_stop"}]}));
  const chat = await serve((request) => ({...(last(request).role === "user" ? toolCalls(["order", {}]) : textReply("Done.")), reasoning_content: "It's cold."}));
  for (const [server, form] of /** @type {const} */ ([[anthropic, "anthropic"], [chat, "openai"]])) {
    const conversation = await createConversation({model: createModel({url: server.url, form}), tools: {order: {run: () => "ordered"}}});
    assert.equal(await conversation.ask("Tea, please."), "Done.");
  }
  assert.deepEqual(anthropic.asked[1].messages[1].content, [{type: "thinking", thinking: "It's cold.", signature: "abc"}, {type: "redacted_thinking", data: "xyz"},
    {type: "tool_use", id: "x", name: "order", input: {}}]);
  assert.equal(chat.asked[1].messages[1].reasoning_content, "It's cold.");
});

test("reasoning is sent back under its original field name, unless the server rejects it", async () => {
  for (const strict of [false, true]) {
    const server = await serve(({messages}) => {
      if (messages.length === 1) return {...toolCalls(["order", {}]), reasoning: "It's cold."};
      return strict && messages[1].reasoning ? {status: 400, body: {error: {message: "property 'reasoning' is unsupported"}}} : textReply("Done.");
    });
    const conversation = await createConversation({model: createModel({url: server.url, tries: 1}), tools: {order: {run: () => "ordered"}}});
    assert.equal(await conversation.ask("Tea, please."), "Done.");
    assert.deepEqual(server.asked.slice(1).map(({messages}) => messages[1].reasoning), strict ? ["It's cold.", undefined] : ["It's cold."]);
  }
});

test("reasoning is still sent back after an error that merely mentions it", async () => {
  for (const message of ["The `reasoning_content` in the thinking mode must be passed back to the API.", "'temperature' is not supported with reasoning models"]) {
    const server = await serve(({messages}, number) => {
      if (messages.length === 1) return {...toolCalls(["order", {}]), reasoning_content: "It's cold."};
      return number === 2 ? {status: 400, body: {error: {message}}} : textReply("Done.");
    });
    const conversation = await createConversation({model: createModel({url: server.url}), tools: {order: {run: () => "ordered"}}});
    await assert.rejects(conversation.ask("Tea, please."), {status: 400});
    assert.equal(await conversation.ask("Tea, please."), "Done.");
    assert.equal(server.asked[2].messages[1].reasoning_content, "It's cold.");
  }
});

test("a request isn't repeated if the server refuses a setting", async () => {
  const server = await serve(() => ({status: 400, body: {error: {message: "reasoning is unsupported"}}}));
  const model = createModel({url: server.url, settings: {reasoning: {effort: "high"}}});
  await assert.rejects(model.ask({said: [{role: "user", text: "?"}]}), {status: 400});
  assert.equal(server.asked.length, 1);
});
