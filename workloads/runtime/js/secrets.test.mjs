// Gives the installed package made-up secrets in generated places, lets its servers fail and quote them, and searches all that it threw, printed,
// saved and told the model. llm/secrets.test.cpp does the same in C++.
import assert from "node:assert/strict";
import {once} from "node:events";
import {mkdtempSync, readFileSync, readdirSync, rmSync} from "node:fs";
import {createServer} from "node:http";
import {tmpdir} from "node:os";
import {join} from "node:path";
import {test} from "node:test";
import {text} from "node:stream/consumers";
import {inspect} from "node:util";

import * as fc from "fast-check";

const {createConversation, createModel, openSteps} = await import(process.env.SECRETS_PACKAGE ?? "#swarmperf/models");

// Each half of a secret begins with this, so that a part of one is found, too.
const mark = "zq9";
const answer = (message) => JSON.stringify({choices: [{message, finish_reason: "stop"}]});

// These get all that the request had, as `quote`.
const responses = {
  refuses: (response, quote) => response.writeHead(401).end(JSON.stringify({error: {message: `Incorrect key: ${quote}`}})),
  isBusy: (response, quote) => response.writeHead(503).end(quote),
  showsPage: (response, quote) => response.end(`<html>${quote}`),
  failsInStream: (response, quote) => response.end(`data: ${JSON.stringify({error: {message: quote}})}\n\n`),
  garblesStream: (response, quote) => response.end(`data: {${quote}\n\n`),
  redirects: (response, _, request) => response.writeHead(308, {Location: `http://ann:${mark}x@localhost:1${request.url}`}).end(),
  rejectsField: (response, quote) => response.writeHead(400).end(JSON.stringify({error: {message: `set reasoning_effort to 'none': ${quote}`}})),
  hangsUp: (response) => response.destroy(),
  callsTool: (response, _, __, body) => response.end(answer(body.includes('"role":"tool"') ? {content: "Done."}
    : {tool_calls: [{id: "1", function: {name: "get", arguments: "{}"}}]})),
};

const places = {
  password: (host, secret) => ({url: `http://ann:${encodeURIComponent(secret)}@${host}/v1`}),
  unescapedPassword: (host, secret) => ({url: `http://ann:${secret}@${host}/v1`}),
  token: (host, secret) => ({url: `http://${encodeURIComponent(secret)}@${host}/v1`}),
  query: (host, secret) => ({url: `http://${host}/v1?api-version=1&key=${encodeURIComponent(secret)}`}),
  key: (host, secret) => ({url: `http://${host}/v1`, key: secret}),
  anthropicKey: (host, secret) => ({url: `http://${host}/v1`, key: secret, form: "anthropic"}),
  header: (host, secret) => ({url: `http://${host}/v1`, headers: {"X-Gateway": `Token ${secret}`}}),
  brokenKey: (host, secret) => ({url: `http://${host}/v1`, key: `${secret}\nx`}),
  brokenHeader: (host, secret) => ({url: `http://${host}/v1`, headers: {"X-Gateway": `${secret}\nx`}}),
  noScheme: (host, secret) => ({url: `ann:${secret}@${host}/v1`}),
  noOptions: (host, secret) => `http://ann:${secret}@${host}/v1`,
};

async function serve(t, respond) {
  const server = createServer(async (request, response) => respond(request, response, await text(request)));
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close());
  return `127.0.0.1:${server.address().port}`;
}

test("no secret is thrown, printed, saved or sent to the model", async (t) => {
  let behave, padding, written;
  const host = await serve(t, (request, response, body) => {
    const {authorization = "", "x-api-key": key = "", "x-gateway": gateway = ""} = request.headers;
    const password = authorization.startsWith("Basic ") ? Buffer.from(authorization.slice(6), "base64") : "";
    written.push(body);
    response.setHeader("Connection", "close");
    behave(response, `${".".repeat(padding)} ${password} ${authorization} ${key} ${gateway} ${request.url} ${decodeURIComponent(request.url)}`, request, body);
  });
  for (const method of ["log", "warn", "error"]) t.mock.method(console, method, (...values) => written.push(inspect(values)));
  const secrets = fc.tuple(fc.stringMatching(/^[a-z0-9]{4,12}$/), fc.constantFrom("", "-", "/", "+", "@", "#", "?", ":")).map(([word, sign]) => `${mark}${word}${sign}${mark}${word}`);
  // The padding puts a secret where long errors are cut.
  const paddings = fc.oneof(fc.constant(0), fc.integer({min: 230, max: 295}));
  const leaks = new Map();
  let errors = 0, results = 0;
  for (const [place, planOf] of Object.entries(places)) {
    for (const [name, response] of Object.entries(responses)) {
      for (const [secret, length] of await fc.sample(fc.tuple(secrets, paddings), {seed: errors + results, numRuns: 3})) {
        [behave, padding, written] = [response, length, []];
        const folder = mkdtempSync(join(tmpdir(), "secrets-")), steps = await openSteps(join(folder, "steps")), plan = planOf(host, secret);
        const tools = {get: {repeatable: true, run: () => fetch(`${places.password(host, secret).url}?token=${encodeURIComponent(secret)}`)}};
        try {
          const model = createModel(typeof plan === "string" ? plan : {...plan, tries: 1});
          written.push(inspect(model, {showHidden: true, depth: null}));
          await (await createConversation({model, tools, steps, record: "a"})).ask("?");
          ++results;
        } catch (problem) {
          ++errors;
          written.push(inspect(problem, {showHidden: true, depth: null}));
        }
        await steps.close();
        written.push(...readdirSync(folder).map((file) => readFileSync(join(folder, file), "latin1")));
        rmSync(folder, {recursive: true});
        const encoded = Buffer.from(`ann:${secret}`).toString("base64").slice(0, 12);
        const leak = written.join("\n").split("\n").find((line) => line.includes(mark) || line.includes(encoded));
        if (leak) leaks.set(`${place}, ${name}`, leak);
      }
    }
  }
  assert.deepEqual(Object.fromEntries(leaks), {});
  assert.ok(errors > 200 && results > 10, `${errors} errors and ${results} answers`);
});

test("the server gets the address's query and password, and errors name the rest of it", async (t) => {
  const seen = [];
  const host = await serve(t, ({url, headers}, response) => {
    seen.push([url, headers.authorization]);
    response.writeHead(404, {Connection: "close"}).end("no version 2024-10-21");
  });
  const ask = (plan) => createModel({url: `http://ann:p%40ss@${host}/v1/?api-version=2024-10-21#top`, ...plan}).ask({said: []});
  await assert.rejects(ask(), {message: `http://${host}/v1 gives no answer: it answered 404: no version 2024-10-21`});
  await assert.rejects(ask({key: "k", form: "responses"}));
  assert.deepEqual(seen, [["/v1/chat/completions?api-version=2024-10-21", `Basic ${Buffer.from("ann:p@ss").toString("base64")}`], ["/v1/responses?api-version=2024-10-21", "Bearer k"]]);
  assert.throws(() => createModel({url: "http://ann:word@models.example/v1"}), {message: /read the password on its way to http:..models.example.v1;/});
  assert.throws(() => createModel({url: "http://localhost:80@models.example/v1", key: "k"}), /could read the key/);
});
