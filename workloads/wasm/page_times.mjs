// Measures the npm package's start-up time in a page, and the speed-up from a second worker in Chromium and under Node. Prints a table.
//   scripts/package_npm && node workloads/wasm/page_times.mjs [ROUNDS]
import {cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync} from "node:fs";
import {tmpdir} from "node:os";
import {join} from "node:path";
import {fileURLToPath, pathToFileURL} from "node:url";

import {openBrowser, serveFolder} from "../runtime/js/fixture/static_server.mjs";

const rounds = Number(process.argv[2] ?? 10);
const built = fileURLToPath(new URL("../../build/npm/swarmperf", import.meta.url));
const agents = fileURLToPath(new URL("../runtime/js/fixture/agents.mjs", import.meta.url));
const isolation = {"Cross-Origin-Opener-Policy": "same-origin", "Cross-Origin-Embedder-Policy": "require-corp"};

const median = (values) => values.slice().sort((a, b) => a - b)[values.length >> 1];
const printRow = (what, values, unit) => console.log(`${what.padEnd(64)} ${median(values).toFixed(1).padStart(7)} ${unit}   least ${Math.min(...values).toFixed(1)}, most ${Math.max(...values).toFixed(1)}`);

// Times the same work alternately on one worker and on two, and returns [one, two] in milliseconds for each round. This function runs
// under Node, and its source is also evaluated in the page.
async function timeOneAndTwoWorkers({createAgents, createMultiplier}, script, count) {
  const tasks = 32, work = 4_000_000;
  const teams = [];
  for (const size of [1, 2]) {
    const team = await createAgents({script, workers: size});
    teams.push({team, ids: [await team.spawn("worker"), await team.spawn("worker")]});
  }
  const sizes = {m: 1024, n: 1024, k: 1024};
  const products = [await createMultiplier({...sizes, threads: 1}), await createMultiplier({...sizes, threads: 2})];
  const timed = async (task) => {
    const startMs = performance.now();
    await task();
    return performance.now() - startMs;
  };
  const times = {agents: [], products: []};
  for (let i = 0; i <= count; ++i) {
    const agentTimes = [], productTimes = [];
    for (const {team, ids} of teams) {
      agentTimes.push(await timed(() => Promise.all(Array.from({length: tasks}, (_, task) => team.ask(ids[task % 2], work)))));
    }
    for (const product of products) productTimes.push(await timed(() => product.run()));
    if (i === 0) continue;  // warm-up, during which the code is compiled
    times.agents.push(agentTimes);
    times.products.push(productTimes);
  }
  await Promise.all([...teams.map(({team}) => team), ...products].map((one) => one.close()));
  return times;
}

function report(where, {agents: agentTimings, products}) {
  printRow(`${where}: agents on two workers, compared with one`, agentTimings.map(([one, two]) => one / two), "times");
  printRow(`${where}: product of 1024 x 1024 on two threads, compared with one`, products.map(([one, two]) => one / two), "times");
}

const site = mkdtempSync(join(tmpdir(), "times-"));
const browser = await openBrowser();
const server = await serveFolder(site, (_, {headers}) => Object.assign(headers, isolation));
try {
  mkdirSync(join(site, "page"));
  cpSync(built, join(site, "swarmperf"), {recursive: true});
  cpSync(agents, join(site, "agents.mjs"));
  writeFileSync(join(site, "page/index.html"), `<!doctype html><link rel="icon" href="data:,"><script type="module">
    const begin = performance.now();
    const {createNetwork} = await import("../swarmperf/index.mjs");
    const net = await createNetwork({widths: [784, 128, 10]});
    net.predict(new Float32Array(784).fill(0.5));
    window.times = [performance.now(), performance.now() - begin];
  </script>`);
  const starts = [];
  for (let i = 0; i <= rounds; ++i) {
    const context = await browser.newContext();  // with an empty cache
    const page = await context.newPage();
    await page.goto(`${server.url}page/`);
    await page.waitForFunction("window.times");
    if (i > 0) starts.push(await page.evaluate("window.times"));
    await context.close();
  }
  printRow("Chromium: first prediction, since the page was asked for", starts.map(([all]) => all), "ms");
  printRow("Chromium: first prediction, of that the package", starts.map(([, ours]) => ours), "ms");
  const page = await browser.newPage();
  await page.goto(`${server.url}page/`);
  report("Chromium", await page.evaluate(`import("../swarmperf/index.mjs").then((s) => (${timeOneAndTwoWorkers})(s, "../agents.mjs", ${rounds}))`));
  report("Node", await timeOneAndTwoWorkers(await import(pathToFileURL(join(built, "node.mjs")).href), pathToFileURL(agents), rounds));
} finally {
  await browser.close();
  await server.close();
  rmSync(site, {recursive: true});
}
