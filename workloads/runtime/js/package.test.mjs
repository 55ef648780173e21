// Tests the package under Node as a user gets it: installed into a project, with its README's examples and its types.
import assert from "node:assert/strict";
import {spawnSync} from "node:child_process";
import {cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, renameSync, rmSync, statSync, symlinkSync, writeFileSync} from "node:fs";
import {tmpdir} from "node:os";
import {basename, join} from "node:path";
import {after, before, test} from "node:test";
import {fileURLToPath} from "node:url";

import {installedPackage, readmeExamples, skip} from "./fixture/package.mjs";

let project, installed, remove = () => {};
before(() => { if (!skip) ({project, installed, remove} = installedPackage()); });
after(() => remove());

const run = (name, code, flags = []) => {
  writeFileSync(join(project, name), code);
  return spawnSync(process.execPath, [...flags, name], {cwd: project, encoding: "utf8"});
};
const outputLines = (code, flags) => {
  const {stdout, stderr, status} = run("program.mjs", code, flags);
  assert.equal(status, 0, stderr);
  return stdout.trim().split("\n");
};

test("every example in the README prints the output shown in its comments", {skip}, () => {
  const {files, programs} = readmeExamples(installed);
  assert.ok(programs.length >= 4);
  for (const [name, code] of files) writeFileSync(join(project, name), code);
  for (const {code, output} of programs) {
    assert.ok(output.length > 0, code);
    assert.deepEqual(outputLines(code), output);
  }
});

test("swarmperf/models works when packaged, and has the same exports in browsers", {skip}, () => {
  assert.deepEqual(outputLines(`import * as models from "swarmperf/models";
    import * as inBrowsers from "./node_modules/swarmperf/models.mjs";
    const model = {ask: async ({said}) => ({text: "answer " + said.length, calls: said.length === 1 ? [{id: "a", name: "add", input: '{"a":2}'}] : [], tokens: 1, cut: false})};
    const steps = await models.openSteps("talk.steps");
    const talk = await models.createConversation({model, steps, record: "a", tools: {add: {run: ({a}) => a + 1}}});
    console.log(await talk.ask("?"), talk.said[2].text);
    await steps.close();
    console.log(Object.keys(inBrowsers).join() === Object.keys(models).join());`),
  ["answer 3 3", "true"]);
});

test("preload() reads the core first, no module twice, and no tier that wasn't asked for", {skip}, () => {
  assert.deepEqual(outputLines(`import fs from "node:fs/promises";
    import {syncBuiltinESMExports} from "node:module";
    import * as s from "swarmperf";
    const {readFile} = fs, {compile} = WebAssembly, events = [];
    let broken = "crypto";
    fs.readFile = async (url, ...rest) => {
      const name = String(url).match(/([a-z]+)(_[a-z]+)?\\.\\w+\\.wasm$/)?.[1];
      if (name) events.push(name);
      if (name === broken) throw new Error("no such file");
      return readFile(url, ...rest);
    };
    syncBuiltinESMExports();
    WebAssembly.compile = async (bytes) => [await compile(bytes), events.push("+")][0];
    console.log((await s.preload(["neural"])).loaded.join(), events.splice(0).join(" "));
    await Promise.all([s.createNetwork({widths: [2, 2]}), s.createArrays(), s.createSwarm()]);
    const {loaded, failed} = await s.preload(["advanced", "neural"]);
    console.log(loaded.join(), failed.advanced.message, events.filter((event) => event !== "+").join(" "));
    broken = "daa";
    console.log((await s.preload(["advanced"])).loaded.join());
    s.configure({});
    await s.preload().catch(({message}) => console.log(message));`), [
    "core,neural daa coordination + + neural mlp + +",
    "core,neural swarmperf cannot read crypto.wasm: no such file; install the package again crypto economics",
    "core,advanced",
    "swarmperf cannot read daa.wasm: no such file; install the package again",
  ]);
});

test("the package is small, and includes the types and the license", {skip}, () => {
  const files = readdirSync(installed, {recursive: true}).map((name) => join(installed, name));
  const bytes = files.reduce((sum, name) => sum + (statSync(name).isFile() ? statSync(name).size : 0), 0);
  assert.ok(bytes < 2e6, `${bytes} bytes`);
  for (const name of ["LICENSE", "index.d.ts", "models.d.ts", "worker.d.ts"]) assert.ok(existsSync(join(installed, name)), name);
  const nodeOnlyFiles = readdirSync(installed).filter((name) => name.endsWith(".mjs") && / from "node:/.test(readFileSync(join(installed, name), "utf8")));
  assert.deepEqual(nodeOnlyFiles, ["matmul_helper.mjs", "matmul_team.mjs", "node.mjs", "node_models.mjs", "node_worker.mjs"], "what a browser loads imports nothing of Node");
});

test("the README's esbuild instructions copy every file that a page loads by URL", {skip}, () => {
  const [, paths] = readFileSync(join(installed, "README.md"), "utf8").match(/^ +cp -r (.*) dist\/$/m);
  const copied = paths.split(" ").map((path) => basename(path));
  for (const name of readdirSync(installed).filter((file) => file.endsWith(".mjs") && !/^(node|matmul_)/.test(file))) {
    const text = readFileSync(join(installed, name), "utf8");
    const loaded = [...text.matchAll(/new URL\("\.\/([\w.]+)/g)];
    if (copied.includes(name)) loaded.push(...text.matchAll(/\bimport\("\.\/([\w.]+)"(?!\)\.[A-Z])/g));  // the other scripts' imports are in the bundle
    for (const [, file] of loaded) assert.ok(copied.includes(file), `${name} loads ${file}`);
  }
});

const tsc = (...args) => spawnSync(fileURLToPath(new URL("../../../node_modules/.bin/tsc", import.meta.url)),
  ["--noEmit", "--strict", "--target", "es2022", "--module", "nodenext", ...args], {cwd: project, encoding: "utf8"});
const check = (code) => {
  writeFileSync(join(project, "program.mts"), code);
  return tsc("program.mts");
};

test("the README's examples pass tsc --strict", {skip}, () => {
  const {files, programs} = readmeExamples(installed);
  const scripts = [...files, ...programs.map(({code}, i) => [`example${i}.mjs`, code])];
  for (const [name, code] of scripts) writeFileSync(join(project, name), code);
  const {status, stdout} = tsc("--allowJs", "--checkJs", ...scripts.map(([name]) => name));
  assert.equal(status, 0, stdout);
});

test("a type parameter makes TypeScript check kinds, data, messages and answers", {skip}, () => {
  const {status, stdout} = check(`import {createAgents, type Agents, type AgentsPlan, type Self} from "swarmperf";
    type Kinds = {counter(start: number, self: Self<number>): (more: number) => number, clock(): Promise<() => Promise<Date>>};
    declare const plan: AgentsPlan;
    export const untyped: Agents[] = [await createAgents(plan), await createAgents({script: "x.mjs"})];
    await using agents = await createAgents<Kinds>({script: "x.mjs"});
    const counter = await agents.spawn("counter", 10);
    export const answers: [number, Date, boolean] = [await agents.ask(counter, 1, {timeout: 5}), await agents.ask(await agents.spawn("clock")), agents.send(counter, 1)];
    ${["await createAgents<Kinds>({})", 'await agents.spawn("countre", 10)', 'await agents.spawn("counter", "ten")', 'await agents.spawn("counter")',
    "await agents.ask(counter + 1, 1)", "agents.send(counter, {})", "export const total: Date = await agents.ask(counter, 1)",
  ].map((line) => `// @ts-expect-error\n${line};`).join("\n")}`);
  assert.equal(status, 0, stdout);
});

test("TypeScript resolves the types, and reports misuse", {skip}, () => {
  const right = check(`import {createNetwork, createAgents, type Network} from "swarmperf";
    import {createConversation, createModel, openSteps, type Tool} from "swarmperf/models";
    import {serve} from "swarmperf/worker";
    const order: Tool = {run: ({item}: {item: string}) => item};
    async function talk(): Promise<string> {
      const steps = await openSteps("x"), model = createModel({url: "http://127.0.0.1/v1"});
      return (await createConversation({model, steps, record: "a", tools: {order}})).ask("?");
    }
    void talk;
    async function use(): Promise<number> {
      using net: Network = await createNetwork({widths: [2, 2]});
      await using agents = await createAgents({script: "x.mjs"});
      serve({echo: () => (message: string) => message});
      return net.predict([1, 2])[0]! + await agents.ask(1, "x");
    }
    void use;`);
  assert.equal(right.status, 0, right.stdout);
  const wrong = check('import {createNetwork} from "swarmperf";\nawait createNetwork({widths: "2"});\n');
  assert.match(wrong.stdout, /program\.mts\(2,\d+\): error TS2322/);
});

const errorLine = (code) => {
  const {stderr, status} = run("program.mjs", code);
  assert.notEqual(status, 0);
  return stderr.match(/^\w*Error.*$/m)?.[0];
};
const importLine = 'import * as s from "swarmperf";\n';
for (const [what, code, message] of [
  ["a tier that doesn't exist", "await s.preload(['nueral'])", /^RangeError: tiers: \["nueral"\]; want an array of "core", /],
  ["a heap monitor with a function instead of an array", "(await import('swarmperf/heap')).nodeMonitor(() => {})", /^TypeError: release: want an array of functions$/],
  ["a crew with a relative path", "new (await import('swarmperf/crew')).Crew({size: 1, handler: './a.mjs'})", /^TypeError: handler: \.\/a\.mjs; want a URL, /],
  ["missing widths", "await s.createNetwork({})", /^RangeError: widths: want two or more sizes from 1 to 65536$/],
  ["null options", "await s.createNetwork(null)", /^TypeError: plan: null; want an object with widths, /],
  ["an option that is misspelt", "await s.createNetwork({width: [1, 2]})", /^TypeError: plan: there is no "width"; want widths, hidden, batchMax, seed$/],
  ["a rate instead of an options object", "(await s.createNetwork({widths: [1, 2]})).train([1], [0], 0.01)", /^TypeError: training: 0\.01; want an object with rate, rule$/],
  ["a seed that isn't a number", "await s.createNetwork({widths: [1, 2], seed: 'x'})", /^RangeError: seed: x; want a whole number from 0 to 4294967295$/],
  ["inputs that aren't an array", "(await s.createNetwork({widths: [1, 2]})).predict('x')", /^TypeError: inputs: String is no array$/],
  ["a closed network", "const net = await s.createNetwork({widths: [1, 2]}); net.close(); net.close(); net.predict([1])", /^Error: this network is closed$/],
  ["closed arrays", "const a = await s.createArrays(); a.close(); a.close(); a.map([1], 'relu')", /^Error: this set of array operations is closed$/],
  ["sizes that are missing", "(await s.createArrays()).multiply([1], [1])", /^RangeError: a: 1 values are not 1 x undefined x undefined$/],
  ["no threads", "await s.createArrays({threads: 0})", /^RangeError: threads: 0; want 1 to 64$/],
  ["a large matrix that is too short", "(await s.createArrays({threads: 2})).multiply([1], [1], {m: 512, n: 512, k: 512})", /^RangeError: a: 1 values are not 1 x 512 x 512$/],
  ["a message that is text", "(await s.createHashes()).sha256('abc')", /^TypeError: message: String is no Uint8Array$/],
  ["an amount that isn't a BigInt", "(await s.createLedger()).open(5)", /^RangeError: amount: 5; want a BigInt/],
  ["no transfer", "(await s.createLedger()).perform()", /^RangeError: account: undefined; want what open\(\) returned$/],
  ["bytes that aren't a saved network", "await s.loadNetwork(new Uint8Array(99))", /^RangeError: bytes: this is no safetensors file$/],
  ["an unknown variant", "s.configure({variant: 'mmx'})", /^RangeError: variant: mmx; want "relaxed", "simd" or "scalar"$/],
  ["a folder without modules", "s.configure({folder: 'nowhere'}); await s.createHashes()", /^Error: swarmperf cannot read crypto\.wasm: ENOENT.*nowhere\/crypto.*; install the package again$/],
]) test(`one clear error: ${what}`, {skip}, () => assert.match(errorLine(importLine + code), message));

test("the fastest variant that this Node runs is chosen", {skip}, () => {
  const relaxed = Number(process.versions.node.split(".")[0]) >= 20;
  assert.deepEqual(outputLines(`${importLine}console.log(s.support().variant);`), [relaxed ? "relaxed" : "simd"]);
});

test("all variants give the same answers", {skip}, () => {
  const code = (variant) => `${importLine}s.configure({variant: "${variant}"});
    const net = await s.createNetwork({widths: [64, 32, 10], batchMax: 3});
    const x = Float32Array.from({length: 64 * 8}, (_, i) => i % 7 / 7);
    for (let i = 0; i < 20; ++i) net.train(x.subarray(0, 192), [1, 2, 3], {rate: 0.1, rule: "adam"});
    console.log(s.support().variant, Array.from(net.predict(x), (p) => p.toFixed(3)).join());`;
  const [simd, scalar, best] = ["simd", "scalar", ""].map((variant) => outputLines(code(variant).replace('{variant: ""}', ""))[0].split(" "));
  assert.deepEqual([simd[0], scalar[0]], ["simd", "scalar"]);
  assert.equal(best[1], simd[1]);
  assert.equal(simd[1].split(",").length, 80, "more rows than fit at once");
  assert.equal(simd[1], scalar[1]);
});

test("hashing an empty message and multithreaded products work", {skip}, () => {
  assert.deepEqual(outputLines(`${importLine}
    const hashes = await s.createHashes();
    console.log(Buffer.from(hashes.sha256(new Uint8Array())).toString("hex"));
    const product = await s.createMultiplier({m: 130, n: 20, k: 30, threads: 2});
    product.a.fill(2);
    product.b.fill(3);
    await product.run();
    console.log([...new Set(product.c)].join());
    await product.close();
    await s.createMultiplier({m: 0, n: 1, k: 1}).catch((problem) => console.log(problem.message));`),
  ["e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855", "180", "m, n, k: 0, 1, 1; want sizes from 1 to 16384"]);
});

// Defines right(arrays, n, count), which multiplies integer matrices, and checks the result against a single thread's.
const largeProducts = `${importLine}const alone = await s.createArrays({threads: 1});
  function right(arrays, n, count = 1) {
    const [a, b] = [7, 11].map((period) => Float32Array.from({length: count * n * n}, (_, i) => i % period - 3));
    const [got, want] = [arrays, alone].map((one) => one.multiply(a, b, {m: n, n, k: n, count}));
    return got.buffer instanceof ArrayBuffer && Buffer.from(got.buffer).equals(Buffer.from(want.buffer));
  }
  const workers = [];
  process.on("worker", (worker) => workers.push(worker));
  const until = async (isDone) => { while (!isDone()) await new Promise((resolve) => setTimeout(resolve, 5)); };\n`;

test("only large products start threads, and close() or garbage collection stops them", {skip}, () => {
  assert.deepEqual(outputLines(`${largeProducts}
    let [closed, forgotten] = [await s.createArrays({threads: 2}), await s.createArrays({threads: 2})];
    console.log(right(closed, 200), await new Promise(setImmediate).then(() => workers.length));
    console.log(right(closed, 410), right(closed, 421, 2), right(forgotten, 410), closed.threads);
    await until(() => workers.length === 2);
    const codes = [];
    for (const worker of workers) worker.on("error", console.log).on("exit", (code) => codes.push(code));
    closed.close();
    forgotten = null;
    await until(() => { gc(); return codes.length === 2; });`, ["--expose-gc"]), ["true 0", "true true true 2"]);
});

test("a large product is still correct if the helper script is missing, as in a bundle", {skip}, () => {
  const helper = join(installed, "matmul_helper.mjs");
  renameSync(helper, `${helper}.away`);
  try {
    assert.deepEqual(outputLines(`${largeProducts}
      const arrays = await s.createArrays({threads: 2});
      console.log(right(arrays, 410));
      await until(() => workers[0]?.threadId === -1);
      console.log(right(arrays, 421), arrays.threads);`), ["true", "true 1"]);
  } finally {
    renameSync(`${helper}.away`, helper);
  }
});

test("the memory of unclosed networks is garbage collected", {skip}, () => {
  const [grown] = outputLines(`${importLine}
    const use = async (count) => { for (let i = 0; i < count; ++i) (await s.createNetwork({widths: [784, 256, 10]})).predict(new Float32Array(784).fill(1)); };
    await use(20);
    const before = process.memoryUsage.rss();
    await use(300);
    console.log(process.memoryUsage.rss() - before);`);
  assert.ok(Number(grown) < 300e6, `${grown} bytes more for 300 networks of 4 MB`);
});

test("unclosed agents don't keep a program alive, and can be garbage collected", {skip}, () => {
  const code = `${importLine}import {setTimeout} from "node:timers/promises";
    const start = () => s.createAgents({workers: 1, script: "data:text/javascript,export const echo = () => (x) => x;"});
    let agents = await start();
    const echo = await agents.spawn("echo");
    console.log(await agents.ask(echo, 7));
    const gone = new WeakRef(agents);
    agents = null;
    for (let i = 0; i < 200 && gone.deref(); ++i) { await setTimeout(5); gc(); }
    console.log(gone.deref() === undefined);`;
  assert.deepEqual(outputLines(code, ["--expose-gc"]), ["7", "true"]);
});

test("running package_npm by hand lists the missing tools", () => {
  const root = fileURLToPath(new URL("../../../", import.meta.url));
  const environment = {PATH: "/nowhere", npm_lifecycle_event: "prepare"};
  const prepare = (more) => spawnSync("/bin/bash", [join(root, "scripts/package_npm")], {cwd: root, encoding: "utf8", env: {...environment, ...more}});
  assert.equal(prepare({}).status, 0, "npm ci in a clone builds nothing");
  const {status, stderr} = prepare({npm_lifecycle_event: ""});
  assert.equal(status, 2);
  assert.match(stderr, /^package_npm: emcc cmake ninja not found\. .*scripts\/setup package/);
});

test("without Emscripten, a git install provides swarmperf/models, and the rest reports the missing tools", (t) => {
  const root = fileURLToPath(new URL("../../../", import.meta.url));
  const clone = mkdtempSync(join(tmpdir(), "clone-"));
  t.after(() => rmSync(clone, {recursive: true}));
  for (const path of ["LICENSE", "package.json", "packaging", "scripts/package_npm", "scripts/environment.sh", "docs/examples/digits", "workloads/runtime/js"]) {
    cpSync(join(root, path), join(clone, path), {recursive: true});
  }
  symlinkSync(join(root, "node_modules"), join(clone, "node_modules"));
  mkdirSync(join(clone, "bin"));
  for (const program of ["/bin/mkdir", "/bin/rm"]) symlinkSync(program, join(clone, program));
  symlinkSync(process.execPath, join(clone, "bin/node"));
  const env = {PATH: join(clone, "bin"), npm_lifecycle_event: "prepare", npm_package_resolved: clone};
  const prepared = spawnSync("/bin/bash", [join(clone, "scripts/package_npm")], {encoding: "utf8", env});
  assert.equal(prepared.status, 0, prepared.stderr);
  writeFileSync(join(clone, "program.mjs"), `${importLine}import {createConversation, openSteps} from "swarmperf/models";
    const steps = await openSteps("talk.steps");
    const model = {ask: async () => ({text: "hello", calls: [], tokens: 1, cut: false})};
    console.log(await (await createConversation({model, steps, record: "a"})).ask("?"));
    await steps.close();
    const agents = await s.createAgents({workers: 1, script: "data:text/javascript,export const echo = () => (x) => x;"});
    console.log(await agents.ask(await agents.spawn("echo"), 7));
    await s.createArrays().catch((problem) => console.log(problem.message));`);
  const {stdout, stderr} = spawnSync(process.execPath, ["program.mjs"], {cwd: clone, encoding: "utf8"});
  assert.match(stdout, /^hello\n7\nswarmperf was installed from git without Emscripten.* apt-get install emscripten /, stderr);
});
