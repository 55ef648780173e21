// Replays the same recorded conversations as the C++ client's tests. llm/recordings/README.md describes them.
import assert from "node:assert/strict";
import {once} from "node:events";
import {readdirSync, readFileSync} from "node:fs";
import {createServer} from "node:http";
import {json} from "node:stream/consumers";
import {test} from "node:test";

import {createConversation, createModel} from "./node_models.mjs";

const folder = new URL("../llm/recordings/", import.meta.url);
const paths = {openai: "/v1/chat/completions", anthropic: "/v1/messages", responses: "/v1/responses"};

async function replay(t, {form, settings, headers, instructions, tools: results = {}, questions}, withRestarts) {
  const exchanges = questions.flatMap((question) => question.exchanges), requests = [], saved = [];
  const server = createServer(async (request, response) => {
    const {status = 200, headers: sent, body, events} = exchanges[requests.length] ?? {status: 404, body: "no more exchanges"};
    requests.push({path: request.url, headers: request.headers, body: await json(request)});
    const textOf = (value) => (typeof value === "string" ? value : JSON.stringify(value));
    response.writeHead(status, {...sent, Connection: "close"}).end(events ? events.map((event) => `data: ${textOf(event)}\n\n`).join("") : textOf(body));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close());
  const warn = t.mock.method(console, "warn", () => {});
  const model = createModel({url: `http://127.0.0.1:${server.address().port}/v1`, key: "secret", name: "large", tries: 2, form, settings, headers});
  const steps = {read: async () => saved.map((step) => JSON.parse(step)), append: async (_, first, more) => saved.push(...more.map((step) => JSON.stringify(step)))};
  const tools = Object.fromEntries(Object.entries(results).map(([name, result]) => [name, {run: () => result}]));
  const start = () => createConversation({model, steps, record: "a", tools, instructions, answerTokens: 100});
  let conversation = await start(), checked = 0;
  for (const {question, exchanges: expectedExchanges, answer, error, warning, tokens} of questions) {
    warn.mock.resetCalls();
    let outcome;
    for (let limit = withRestarts ? 1 : 50; !outcome || /has taken \d+ steps/.test(outcome.error); ++limit) {
      if (withRestarts) (conversation = await start()).goToEnd();
      outcome = await conversation.ask(question, {steps: limit}).then((text) => ({answer: text}), ({message}) => ({error: message}));
    }
    for (const {request, request_headers: expectedHeaders = {}} of expectedExchanges) {
      const {path, headers: got, body} = requests[checked++] ?? assert.fail(`a request is missing after ${JSON.stringify(outcome)}`);
      assert.equal(path, paths[form]);
      for (const [name, value] of Object.entries(request)) assert.deepEqual(body[name] ?? null, value);
      for (const [name, value] of Object.entries(expectedHeaders)) assert.equal(got[name], value);
    }
    assert.equal(requests.length, checked);
    if (error) assert.match(outcome.error, new RegExp(error));
    else assert.deepEqual(outcome, {answer});
    assert.match(warn.mock.calls.map((call) => call.arguments[0]).join(), new RegExp(warning ?? "^$"));
    if (tokens) assert.equal(conversation.tokens, tokens);
  }
}

for (const name of readdirSync(folder).filter((file) => file.endsWith(".json"))) {
  const text = readFileSync(new URL(name, folder), "utf8").replace(/<(\d+) (\w)>/g, (_, count, letter) => letter.repeat(count));
  test(name, (t) => replay(t, JSON.parse(text), false));
  test(`${name}, with restarts`, (t) => replay(t, JSON.parse(text), true));
}
