// Tests the package when it's bundled by Vite and served from a subfolder.
import assert from "node:assert/strict";
import {mkdirSync, readdirSync, writeFileSync} from "node:fs";
import {join} from "node:path";
import {test} from "node:test";

import {installedPackage} from "./fixture/package.mjs";
import {openBrowser, serveFolder, skip} from "./fixture/static_server.mjs";

const main = `
  import {createAgents, createHashes, createNetwork} from "swarmperf";
  const net = await createNetwork({widths: [4, 3]});
  const hashes = await createHashes();
  const agents = await createAgents({workers: 1, worker: () => new Worker(new URL("./agents.js", import.meta.url), {type: "module"})});
  const plain = await createAgents({workers: 1, script: new URL("./plain.js", import.meta.url)});
  window.found = [net.predict([1, 2, 3, 4]).length, await agents.ask(await agents.spawn("hash"), "abc"), hashes.sha256(new Uint8Array(3)).length,
                  await plain.ask(await plain.spawn("double"), 4)];`;
const agents = `
  import {createHashes} from "swarmperf";
  import {serve} from "swarmperf/worker";
  serve({hash: async () => {
    const hashes = await createHashes();
    return (text) => hashes.sha256(new TextEncoder().encode(text))[0];
  }});`;

const vite = await import("vite").catch(() => null);

test("a page that Vite has bundled runs, with its agents", {skip: skip || (vite === null && "Vite is not installed, or needs a newer Node: npm install")}, async () => {
  const {project, remove} = installedPackage();
  const browser = await openBrowser();
  let server;
  try {
    const app = join(project, "app");
    mkdirSync(app);
    writeFileSync(join(app, "index.html"), '<!doctype html><link rel="icon" href="data:,"><script type="module" src="./main.js"></script>');
    writeFileSync(join(app, "main.js"), main);
    writeFileSync(join(app, "agents.js"), agents);
    writeFileSync(join(app, "plain.js"), "export const double = () => (x) => 2 * x;\n");
    await vite.build({root: app, base: "./", logLevel: "error", configFile: false, build: {outDir: join(project, "site/below"), target: "es2022"}});
    server = await serveFolder(join(project, "site"));
    const page = await browser.newPage();
    const pageErrors = [];
    page.on("pageerror", (error) => pageErrors.push(String(error)));
    await page.goto(`${server.url}below/`);
    await page.waitForFunction(() => window.found !== undefined, null, {timeout: 20_000}).catch((problem) => { throw new Error(`${pageErrors.join("; ")} ${problem.message}`); });
    assert.deepEqual(await page.evaluate(() => window.found), [3, 0xba, 32, 8]);
    assert.ok(readdirSync(join(project, "site/below/assets")).some((name) => name.endsWith(".wasm")));
  } finally {
    await server?.close();
    await browser.close();
    remove();
  }
});
