// Runs unchanged suites of the real tools, each in a process that loads the hooks in the same way as under swarmperf.
import assert from "node:assert/strict";
import {spawnSync} from "node:child_process";
import {mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync} from "node:fs";
import {createRequire} from "node:module";
import {tmpdir} from "node:os";
import {join} from "node:path";
import test from "node:test";
import {fileURLToPath, pathToFileURL} from "node:url";

const require = createRequire(import.meta.url);

function skipReason(tool) {
  try {
    require.resolve(tool);
    return false;
  } catch (error) {
    return error.code === "MODULE_NOT_FOUND" ? `${tool} is not installed: npm ci` : false;
  }
}

function runSuite(suite, wanted, seconds, environment = {}, extraFields = {}) {
  const folder = mkdtempSync(join(tmpdir(), "observed-"));
  try {
    const [question, answer] = ["question", "answer"].map((name) => join(folder, name));
    writeFileSync(question, JSON.stringify({wanted, seconds, answer, ...extraFields}));
    writeFileSync(answer, "");
    const run = spawnSync(process.execPath, [fileURLToPath(new URL(suite, new URL("fixture/", import.meta.url)))], {
      encoding: "utf8", env: {...process.env, ...environment, SWARMPERF_QUESTION: question,
        NODE_OPTIONS: `${environment.NODE_OPTIONS ?? ""} --import=${new URL("preload.mjs", import.meta.url)}`}});
    assert.equal(run.status, 0, run.stderr);
    return readFileSync(answer, "utf8").split("\n").filter(Boolean).map((line) => JSON.parse(line));
  } finally {
    rmSync(folder, {recursive: true});
  }
}

const suites = {
  "tinybench.mjs": ["sort/copy", "sort/later", "sort/prepared", "sort/told", "sort/broken"],
  "mitata.mjs": ["copy", "sorted/of 10", "sorted/of 50", "sorted/in place/side=left/deep=1", "sorted/in place/side=right/deep=1", "sorted/told", "steps"],
  "vitest.mjs": ["fixture/vitest.mjs > sort > both > of 50", "fixture/vitest.mjs > sort > both > of 500"],
  "benchmarkjs.cjs": ["sort/copy", "sort/with setup", "sort/broken", "sort/later", "search/next"],
};

for (const [suite, names] of Object.entries(suites)) {
  const tool = suite === "vitest.mjs" ? "tinybench" : suite.replace(/js\.cjs|\.mjs/, "");
  const options = {skip: skipReason(tool)};

  test(`${suite}: a plain pair has one value per benchmark, in the requested order`, options, () => {
    const wanted = names.filter((name) => !/broken|next/.test(name)).reverse();
    const records = runSuite(suite, wanted, 0.01, {}, {is_plain: true, is_in_pair: true});
    assert.deepEqual(records.map(({name, values}) => [name, values?.length]), wanted.map((name) => [name, 1]));
  });

  // e2e/test_forms_javascript.py measures the other forms, and Vitest 5 once a week.
  for (const name of names.filter((each) => /broken|told|next|vitest/.test(each))) {
    test(`${suite}: measures ${name} alone`, options, () => {
      const records = runSuite(suite, [name], 0.01);
      assert.equal(records.length, 1);
      assert.equal(records[0].name, name);
      if (name.endsWith("broken")) return assert.equal(records[0].error, "wrong result");
      assert.ok(records[0].values.length >= 4 && records[0].values.every((value) => value > 0), JSON.stringify(records[0]));
      if (name.endsWith("told")) assert.ok(records[0].values.every((value) => Math.abs(value - 0.002) < 1e-9), "an operation that tells its own time took 2 ms");
    });
  }
}

test("a profile has source lines", {skip: skipReason("tinybench")}, () => {
  const folder = mkdtempSync(join(tmpdir(), "profiled-"));
  try {
    const file = join(folder, "profile");
    runSuite("tinybench.mjs", ["sort/copy"], 0.05, {SWARMPERF_STACKS: file});
    assert.match(readFileSync(file, "utf8"), /fixture\/tinybench\.mjs",7\]/);
  } finally {
    rmSync(folder, {recursive: true});
  }
});

test("a leak in compiled code is at the line of its source", {skip: skipReason("tinybench")}, () => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "leak-")));
  try {
    const [suite, stacks] = ["bench.mjs", "stacks"].map((name) => join(folder, name));
    const map = {version: 3, sources: ["shop.ts"], names: [], mappings: ";AASA"};  // The second line comes from line 10.
    writeFileSync(suite, `import {Bench} from "${pathToFileURL(require.resolve("tinybench"))}"; globalThis.kept = [];
      await new Bench().add("one", () => void kept.push(new Array(50).fill(0))).run();
      //# ${"sourceMappingURL"}=data:application/json;base64,${Buffer.from(JSON.stringify(map)).toString("base64")}`);
    runSuite(String(pathToFileURL(suite)), ["one"], 0, {SWARMPERF_RETENTION_S: "0.1", SWARMPERF_RETAINING_STACKS: stacks});
    const lines = JSON.parse(readFileSync(stacks, "utf8")).flatMap((stack) => stack.lines.map(String));
    assert.ok(lines.includes(`${join(folder, "shop.ts")},10`), lines.join("\n"));
  } finally {
    rmSync(folder, {recursive: true});
  }
});

// Runs a suite, and returns what its threads report about their functions: one object for each line.
function functionsOf(suite, wanted, environment = {}) {
  const folder = mkdtempSync(join(tmpdir(), "functions-"));
  try {
    const file = join(folder, "functions");
    runSuite(suite, wanted, 0, {SWARMPERF_FUNCTIONS: file, ...environment});
    return readFileSync(file, "utf8").split("\n").filter(Boolean).map((line) => JSON.parse(line));
  } finally {
    rmSync(folder, {recursive: true});
  }
}

// Like functionsOf(), for a project that consists of these files. Its suite is bench.mjs.
function functionsOfProject(files, {wanted = ["one"], required = ""} = {}) {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "project-")));
  try {
    const tool = `import {Bench} from "${pathToFileURL(require.resolve("tinybench"))}";\n`;
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), name === "bench.mjs" ? tool + text : text);
    return functionsOf(String(pathToFileURL(join(folder, "bench.mjs"))), wanted,
      {SWARMPERF_ROOT: folder, NODE_OPTIONS: required && `--require=${join(folder, required)}`});
  } finally {
    rmSync(folder, {recursive: true});
  }
}

const textsOf = (records) => Object.assign({}, ...records.map(({texts}) => texts));
const one = 'await new Bench().add("one", () => 1).run();';

test("functions: each benchmark reports the functions that it ran, and their text", {skip: skipReason("tinybench")}, () => {
  const records = functionsOf("tinybench.mjs", ["sort/copy", "sort/prepared"]);
  assert.deepEqual(records.map(({benchmark}) => benchmark), [undefined, "sort/copy", "sort/prepared"]);
  const [, copy, prepared] = records, ofProject = (functions) => functions.filter((name) => name.includes("fixture/tinybench.mjs "));
  assert.equal(ofProject(copy.measured).length, 1);
  assert.notDeepEqual(ofProject(prepared.measured), ofProject(copy.measured));
  assert.ok(ofProject(copy.before).some((name) => name.endsWith(" ")), "the module itself ran before");
  const [name, text] = copy.texts[ofProject(copy.measured)[0]];
  assert.equal(name, "");
  assert.match(text, /^\(\) => /);
});

test("functions: a function's name and kind belong to the enclosing code", {skip: skipReason("tinybench")}, () => {
  const pairs = [
    ["class A { parse(x) { return x; } }", "class A { parse(y) { return 2 * y; } }"],
    ["function structuredClone(x) {}", "function copied(x) {}"],  // a call goes to the global function now
    ["class A { size = 1; parse() {} toString() {} }", "class A { size = 1; parse() {} toText() {} }"],
    ["class A { size = 1; [Symbol.iterator]() {} }", "class A { size = 1; [Symbol.asyncIterator]() {} }"],
    ["class A extends Object.assign(class {}, {a: 1}) { size = 1; }", "class A extends Object.assign(class {}, {a: 2}) { size = 1; }"],
  ];
  const files = Object.fromEntries(pairs.flatMap((pair, i) => pair.map((text, j) => [`${i}-${j}.mjs`, text])));
  const imports = Object.keys(files).map((name) => `import "./${name}";\n`).join("");
  const texts = textsOf(functionsOfProject({...files, "bench.mjs": imports + one}));
  const differs = pairs.map((_, i) => texts[`${i}-0.mjs `][1] !== texts[`${i}-1.mjs `][1]);
  assert.deepEqual(differs, [false, true, true, true, true]);
});

test("functions: the folder of a version and source maps don't count", {skip: skipReason("tinybench")}, () => {
  const textsWith = (map) => textsOf(functionsOfProject({"bench.mjs": `eval(\`"\${import.meta.url}"\`);\n${one}\n//# sourceMappingURL=data:${map}\n`}));
  assert.deepEqual(textsWith("AA"), textsWith("AAAA"));
});

test("functions: a thread that reports nothing is still recorded", {skip: skipReason("tinybench")}, () => {
  const records = functionsOfProject({"bench.mjs": `import {Worker} from "node:worker_threads";
    await new Promise((end) => new Worker("1", {eval: true}).on("exit", end));\n${one}`});
  assert.equal(new Set(records.map(({thread}) => thread)).size, 2, JSON.stringify(records));
});

test("functions: code that ran before a failed benchmark counts for the next one", {skip: skipReason("tinybench")}, () => {
  const records = functionsOfProject({"bench.mjs": `let calls = 0;
    await new Bench().add("one", () => { if (++calls > 2) throw new Error("wrong"); }).add("two", () => 2).run();`}, {wanted: ["one", "two"]});
  const [two, ...others] = records.filter(({benchmark}) => benchmark);
  assert.deepEqual([two.benchmark, others], ["two", []]);
  assert.ok(two.before.includes("bench.mjs "), two.before.join());
});

test("functions: none are reported if project code ran before the hooks", {skip: skipReason("tinybench")}, () => {
  const records = functionsOfProject({"bench.mjs": one, "early.cjs": "globalThis.isFast = true;"}, {required: "early.cjs"});
  assert.ok(records.length > 0 && records.every((line) => !line.texts), JSON.stringify(records));
});

test("an old Vitest doesn't measure a benchmark that only has the name of one in another file", () => {
  const file = "fixture/old_vitest.mjs";
  runSuite("old_vitest.mjs", [`${file} > group > first`, "other.mjs > group > second"], 0, {EXPECTED: "first"});
  runSuite("old_vitest.mjs", [`${file} > second #2`], 0, {EXPECTED: "second"});
  runSuite("old_vitest.mjs", [], 0, {EXPECTED: "first,second"});
});
