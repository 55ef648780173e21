// Tests that the packaged scripts save steps in a browser's database, in a page that forbids eval.
import assert from "node:assert/strict";
import {test} from "node:test";

import {installedPackage} from "./fixture/package.mjs";
import {openBrowser, serveFolder, skip} from "./fixture/static_server.mjs";

test("a reloaded page resumes its conversation", {skip}, async () => {
  const {installed, remove} = installedPackage();
  const server = await serveFolder(installed, (path, answer) => {
    if (path !== "/index.html") return;
    const headers = {"Content-Type": "text/html", "Content-Security-Policy": "script-src 'self'"};
    Object.assign(answer, {status: 200, headers, body: '<!doctype html><link rel="icon" href="data:,">'});
  });
  const browser = await openBrowser();
  try {
    const context = await browser.newContext(), page = await context.newPage();
    const visit = async () => {
      await page.goto(server.url);
      return page.evaluate(async () => {
        const {createConversation, openSteps} = await import(/** @type {any} */ ("/models.mjs"));
        let asked = 0;
        const model = {async ask({said}) { ++asked; return {text: `answer ${said.length}`, calls: said.length === 1 ? [{id: "a", name: "add", input: "{}"}] : [], tokens: 1}; }};
        const steps = await openSteps("test");
        const conversation = await createConversation({model, steps, record: "a", tools: {add: {schema: {required: ["a"]}, run: () => 5}}});
        const answer = await conversation.ask("?");
        const conflict = await steps.append("a", 0, [{question: "other"}]).then(() => "none", (problem) => problem.message);
        return {answer, asked, roles: conversation.said.map(({role}) => role).join(), result: conversation.said[2].text, conflict};
      });
    };
    const first = await visit(), second = await visit();
    assert.deepEqual([first.answer, first.asked, first.roles], ["answer 3", 2, "user,assistant,tool,assistant"]);
    assert.match(first.result, /don't fit the schema/);
    assert.equal(first.conflict, 'another conversation goes on with the record "a"');
    assert.deepEqual({...second, asked: 2}, first);
    assert.equal(second.asked, 0);
    const other = await context.newPage();
    await other.goto(server.url);
    const refusal = await other.evaluate(async () => {
      const steps = await (await import(/** @type {any} */ ("/models.mjs"))).openSteps("test");
      await steps.append("b", 0, [{question: "?"}]);
      return steps.append("a", 4, [{question: "!"}]).then(() => "none", (problem) => problem.message);
    });
    assert.match(refusal, /another page is using the record "a"/);
  } finally {
    await browser.close();
    await server.close();
    remove();
  }
});
