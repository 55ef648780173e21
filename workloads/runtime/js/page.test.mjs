// Tests the package in Chromium, served from a subfolder by a plain file server.
import assert from "node:assert/strict";
import {cpSync, mkdirSync, writeFileSync} from "node:fs";
import {join} from "node:path";
import {after, before, test} from "node:test";
import {fileURLToPath} from "node:url";

import {installedPackage, readmeExamples} from "./fixture/package.mjs";
import {openBrowser, serveFolder, skip} from "./fixture/static_server.mjs";

let installed, site, browser, remove = () => {};
before(async () => {
  if (skip) return;
  let project;
  ({project, installed, remove} = installedPackage());
  site = join(project, "site");
  mkdirSync(join(site, "deep/er"), {recursive: true});
  cpSync(installed, join(site, "deep/er/swarmperf"), {recursive: true});
  for (const name of ["agents.mjs", "messaging_agents.mjs"]) cpSync(fileURLToPath(new URL(`fixture/${name}`, import.meta.url)), join(site, "deep", name));
  writeFileSync(join(site, "deep/index.html"), '<!doctype html><link rel="icon" href="data:,"><script type="module">import * as s from "./er/swarmperf/index.mjs"; window.s = s;</script>');
  browser = await openBrowser();
});
after(async () => {
  await browser?.close();
  remove();
});

// Runs `work` in a page. `change` alters the server's responses. Returns the result of `work`, and the requests that were made.
async function inPage(work, change) {
  const server = await serveFolder(site, change);
  const page = await (await browser.newContext()).newPage();
  const pageErrors = [];
  page.on("pageerror", (error) => pageErrors.push(String(error)));
  try {
    await page.goto(`${server.url}deep/`);
    await page.waitForFunction(() => window.s !== undefined);
    const got = await page.evaluate(work);
    assert.deepEqual(pageErrors, []);
    return {got, asked: server.asked};
  } finally {
    await page.context().close();
    await server.close();
  }
}

test("a network works in a page, and only its own module is fetched", {skip}, async () => {
  const {got, asked} = await inPage(async () => {
    const {s} = window;
    const net = await s.createNetwork({widths: [2, 8, 2]});
    for (let i = 0; i < 500; ++i) net.train([0, 0, 0, 1, 1, 0, 1, 1], [0, 1, 1, 0], {rate: 0.5});
    const copy = await s.loadNetwork(net.save());
    const learned = copy.predict([1, 0])[1] > 0.9;
    net.close();
    return {learned, support: s.support()};
  });
  assert.equal(got.learned, true);
  assert.equal(got.support.variant, "relaxed");
  assert.equal(got.support.threads, false);
  assert.match(got.support.reason, /not cross-origin isolated.*Cross-Origin-Opener-Policy/);
  const modules = asked.filter((path) => path.endsWith(".wasm"));
  assert.equal(modules.length, 1);
  assert.match(modules[0], /^\/deep\/er\/swarmperf\/wasm\/mlp_relaxed\.[0-9a-f]{8}\.wasm$/);
});

test("networks and arrays work in browsers without at()", {skip}, async () => {
  const {got} = await inPage(async () => {
    const {s} = window;
    for (const kind of [Array, Object.getPrototypeOf(Float32Array)]) delete kind.prototype.at;
    const [net, arrays] = await Promise.all([s.createNetwork({widths: [2, 3], batchMax: 1}), s.createArrays()]);
    net.train([1, 2], [0]);
    return [net.predict([1, 2, 3, 4]).length, arrays.map([7], "relu")[0]];
  });
  assert.deepEqual(got, [6, 7]);
});

test("the other modules work in the scalar variant, even if the server sends the wrong MIME type", {skip}, async () => {
  const {got, asked} = await inPage(async () => {
    const {s} = window;
    s.configure({variant: "scalar"});
    const [arrays, hashes, ledger, swarm] = await Promise.all([s.createArrays(), s.createHashes(), s.createLedger(), s.createSwarm({seats: 2})]);
    const agents = [swarm.spawn(), swarm.spawn()];
    return [arrays.reduce([1, 2, 3], "sum"), hashes.sha256(new TextEncoder().encode("abc"))[0], String(ledger.balance(ledger.open(5n))),
            swarm.ask(agents, new Float32Array(1568)).length];
  }, (path, answer) => { if (path.endsWith(".wasm")) answer.headers["Content-Type"] = "application/octet-stream"; });
  assert.deepEqual(got, [6, 0xba, "5", 20]);
  assert.equal(asked.filter((path) => /_scalar\.\w+\.wasm$/.test(path)).length, 4);
});

test("agents behave as they do under Node, and a dead worker is restarted", {skip}, async () => {
  const {got} = await inPage(async () => {
    const agents = await window.s.createAgents({script: "agents.mjs", workers: 2});
    const [counter, fragile, servant] = [await agents.spawn("counter", 1), await agents.spawn("fragile"), await agents.spawn("servant")];
    const found = [await agents.ask(counter, 4), await agents.ask(fragile, "a"), await agents.ask(servant, {pass: counter, on: 1})];
    const died = await agents.ask(servant, "die").catch((problem) => problem.message);
    await agents.close();
    return [...found, died, agents.restarts];
  });
  assert.deepEqual(got.slice(0, 3), [5, "a", 6]);
  assert.match(got[3], /the worker died of this message, twice: .*out of order/);
  assert.equal(got[4], 3);
});

test("memoryLimit is refused, and stats() has no memory", {skip}, async () => {
  const {got} = await inPage(async () => {
    const refusal = await window.s.createAgents({script: "agents.mjs", memoryLimit: 1e8}).catch(({message}) => message);
    const agents = await window.s.createAgents({script: "agents.mjs", workers: 1});
    await agents.spawn("counter", 1);
    const {workers, agents: [{kind}]} = await agents.stats();
    await agents.close();
    return [refusal, workers, kind];
  });
  assert.deepEqual(got, ["memoryLimit: a browser can't measure a worker's memory; leave this option out there", [{memory: null, restarts: 0}], "counter"]);
});

test("every example in the README prints the output shown in its comments", {skip}, async () => {
  const {files, programs: all} = readmeExamples(installed), programs = all.filter(({isNodeOnly}) => !isNodeOnly);
  for (const [name, code] of files) writeFileSync(join(site, "deep", name), code);
  const scripts = programs.map(({code}, i) => {
    const print = "export const lines = [];\nconst console = {log: (...values) => lines.push(values.map((v) => (typeof v === 'bigint' ? `${v}n` : v)).join(' '))};\n";
    writeFileSync(join(site, `deep/example${i}.mjs`), print + code.replace('"swarmperf"', '"./er/swarmperf/index.mjs"'));
    return `import("/deep/example${i}.mjs")`;
  });
  const {got} = await inPage(`Promise.all([${scripts}]).then((examples) => examples.map(({lines}) => lines))`);
  assert.deepEqual(got, programs.map(({output}) => output));
});

test("sending, limits, cancelling and reports work without shared memory", {skip}, async () => {
  const {got} = await inPage(async () => {
    const sources = [];
    const agents = await window.s.createAgents({script: "messaging_agents.mjs", workers: 2, mailboxCapacity: 3, onError: (_, {source}) => sources.push(source)});
    const [agent, account] = [await agents.spawn("evaluator"), await agents.spawn("account", 1)];
    const run = (work, options) => agents.ask(agent, {code: String(work), input: account}, options);
    const accepted = await run((self, to) => [2, "fail", 3, 4].map((amount) => self.send(to, amount)));
    const total = await run(async (self, to) => {
      for (let i = 0; i < 3; ++i) await self.sendWhenRoom(to, 0);
      for (;;) {
        const answer = await self.ask(to, 0).catch(() => new Promise((resolve) => { setTimeout(resolve, 1); }));
        if (answer) return answer;
      }
    });
    const timedOut = await run(({signal}) => new Promise((resolve) => { signal.onabort = resolve; }), {timeout: 20}).catch(({name}) => name);
    const thrown = await run(() => AbortSignal.abort().throwIfAborted()).catch(({name}) => name);
    await run(() => { Promise.reject(new Error("forgot to await")); });
    while (sources.length < 2) await new Promise((resolve) => { setTimeout(resolve, 1); });
    await agents.close({drain: true});
    return [accepted, total, timedOut, thrown, sources, agents.restarts];
  });
  assert.deepEqual(got, [[true, true, true, false], 6, "TimeoutError", "AbortError", ["handler", "unhandledRejection"], 0]);
});

test("close() aborts the agents' signals in a page, too", {skip}, async () => {
  const {got} = await inPage(async () => {
    const agents = await window.s.createAgents({script: "messaging_agents.mjs", workers: 1, cleanupTimeout: 60_000}), channel = new window.BroadcastChannel("farewell");
    const farewell = new Promise((resolve) => { channel.onmessage = ({data}) => resolve(data); });
    const waitForAbort = ({signal}) => new Promise(() => {
      signal.onabort = () => setTimeout(() => new globalThis.BroadcastChannel("farewell").postMessage(signal.reason.message), 5);
    });
    agents.send(await agents.spawn("evaluator"), {code: String(waitForAbort)});
    await agents.ask(await agents.spawn("recorder"), "list");
    await agents.close({drain: false});
    return farewell;
  });
  assert.equal(got, "these agents are closed");
});

const multiply = async () => {
  const product = await window.s.createMultiplier({m: 130, n: 20, k: 30, threads: 2}).catch((problem) => problem.message);
  if (typeof product === "string") return product;
  product.a.fill(2);
  const found = [];
  for (const value of [1, 3]) {
    product.b.fill(value);
    await product.run();
    found.push(new Set(product.c));
  }
  await product.close();
  return [window.s.support(), ...found.map((values) => [...values])];
};

test("a cross-origin isolated page has threads, and any other page reports the missing headers", {skip}, async () => {
  const {got} = await inPage(multiply, (_, {headers}) => Object.assign(headers, {
    "Cross-Origin-Opener-Policy": "same-origin", "Cross-Origin-Embedder-Policy": "require-corp"}));
  assert.deepEqual(got, [{variant: "relaxed", threads: true, reason: ""}, [60], [180]]);
  assert.match((await inPage(multiply)).got, /^createMultiplier: no threads, because this page is not cross-origin isolated: its server has to send/);
});

test("`using` closes a network, and the browser caches modules if the server allows it", {skip}, async () => {
  const {got, asked} = await inPage(async () => {
    const closes = `(async () => {
      let kept;
      { using net = await window.s.createNetwork({widths: [2, 2]}); kept = net; }
      try { kept.predict([1, 2]); } catch (problem) { return problem.message; }
    })()`;
    const frame = Object.assign(document.createElement("iframe"), {src: location.href});
    const message = await (0, eval)(closes);
    await new Promise((resolve) => { frame.onload = resolve; document.body.append(frame); });
    while (!frame.contentWindow.s) await new Promise((resolve) => { setTimeout(resolve, 5); });
    await frame.contentWindow.s.createNetwork({widths: [2, 2]});
    return message;
  }, (path, {headers}) => { if (path.endsWith(".wasm")) headers["Cache-Control"] = "max-age=31536000, immutable"; });
  assert.equal(got, "this network is closed");
  assert.equal(asked.filter((path) => path.endsWith(".wasm")).length, 1);
});

const create = () => window.s.createHashes().then(() => "no error", (problem) => `${problem.name}: ${problem.message}`);
const isModule = (path) => path.endsWith(".wasm");
for (const [what, change, message] of [
  ["a file that is missing", (path, answer) => { if (isModule(path)) answer.status = 404; }, /^Error: swarmperf cannot load http.*crypto\.\w+\.wasm: the server answered 404; copy the package's folder/],
  ["a file that was changed", (path, answer) => { if (isModule(path)) answer.body = Buffer.concat([answer.body, Buffer.alloc(1)]); }, /it is not the crypto\.wasm of this version/],
  ["a page instead of a file", (path, answer) => { if (isModule(path)) answer.body = "<!doctype html>"; }, /it is not the crypto\.wasm of this version/],
  ["a browser that cannot read the scripts", (path, answer) => { if (path.endsWith("hashes.mjs")) answer.body = "class Old { #x() { }"; }, /^Error: swarmperf needs a browser with.*Chrome 85/],
]) test(`one clear error: ${what}`, {skip}, async () => assert.match((await inPage(create, change)).got, message));

test("missing WebAssembly support is reported clearly", {skip}, async () => {
  const {got} = await inPage(() => {
    delete window.WebAssembly;
    return window.s.createHashes().catch((problem) => problem.message);
  });
  assert.match(got, /needs a browser with WebAssembly/);
});

test("the example learns digits without contacting any other server", {skip}, async () => {
  const server = await serveFolder(installed);
  const page = await (await browser.newContext()).newPage();
  const pageErrors = [], externalRequests = [];
  page.on("pageerror", (error) => pageErrors.push(String(error)));
  page.on("console", (message) => pageErrors.push(message.text()));
  page.on("request", (request) => { if (!request.url().startsWith(server.url) && !request.url().startsWith("data:")) externalRequests.push(request.url()); });
  try {
    await page.goto(`${server.url}example/`);
    await page.waitForFunction(() => Number(document.getElementById("own-right")?.textContent) > 85);
    assert.ok(Number((await page.textContent("#own-rate")).replace(",", "")) > 0);
    await page.mouse.move(0, 0);
    const box = await page.locator("#pad").boundingBox();
    await page.mouse.move(box.x + 96, box.y + 20);
    await page.mouse.down();
    await page.mouse.move(box.x + 96, box.y + 170, {steps: 8});
    await page.mouse.up();
    await page.waitForFunction(() => /^\d$/.test(document.getElementById("read").textContent));
    assert.deepEqual([pageErrors, externalRequests], [[], []]);
  } finally {
    await page.context().close();
    await server.close();
  }
});
