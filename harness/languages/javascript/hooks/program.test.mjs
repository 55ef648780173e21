// Tests that the time of a whole program's imports goes to the lines that ask for them.
import assert from "node:assert/strict";
import {execFileSync} from "node:child_process";
import {mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync} from "node:fs";
import {tmpdir} from "node:os";
import {basename, dirname, join} from "node:path";
import {test} from "node:test";

const work = "for (let i = 0; i < 3e7; ++i) globalThis.sink ^= i;\n";

// Runs the first file, and returns the records of its stacks.
function profileOf(files) {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "program-")));
  try {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), {recursive: true});
      writeFileSync(join(folder, name), text);
    }
    const env = {...process.env, SWARMPERF_STACKS: join(folder, "stacks"), NODE_OPTIONS: `--import=${new URL("program.mjs", import.meta.url)}`};
    execFileSync(process.execPath, [Object.keys(files)[0]], {cwd: folder, env});
    return readFileSync(env.SWARMPERF_STACKS, "utf8").trim().split("\n").map((line) => JSON.parse(line)).filter(({frames}) => frames);
  } finally {
    rmSync(folder, {recursive: true});
  }
}

// Returns each stack of main.mjs or main.cjs as a text such as "index.js:1 main.mjs:2".
const stacksOf = (files) => profileOf(files).map(({frames}) => frames.map(([, file, number]) => `${basename(file)}:${number}`).join(" "));

const heavy = {"node_modules/heavy/index.js": "// An entry point\nrequire('./tables');\n", "node_modules/heavy/tables.js": work};

test("an ES module's work goes to the chain of its imports", () => {
  const stacks = stacksOf({"main.mjs": "// import 'heavy';\nimport './shop.mjs';\n", "shop.mjs": "import 'node:fs';\n\nimport 'heavy';\n", ...heavy});
  assert.ok(stacks.includes("tables.js:1 index.js:2 shop.mjs:3 main.mjs:2"), stacks.join("\n"));
});

test("one of several calls of require() is named", () => {
  const stacks = stacksOf({"main.cjs": "require('node:fs');\nrequire('heavy');\nrequire('node:os');\n", ...heavy});
  assert.ok(stacks.includes("tables.js:1 index.js:2 main.cjs:2"), stacks.join("\n"));
});

test("a call at the top level has its line, even if the program exits by itself", () => {
  const stacks = stacksOf({"main.mjs": `function total() {\n  ${work}}\ntotal();\nprocess.exit(0);\n`});
  assert.ok(stacks.includes("main.mjs:2 main.mjs:4"), stacks.join("\n"));
});

test("a program that ends before its first sample has stacks of no time", () => {
  const dropsSamples = `import {Session} from "node:inspector";
    import "./shop.mjs";
    const {post} = Session.prototype;
    Session.prototype.post = function (method, ...rest) {
      if (method !== "Profiler.stop") return post.call(this, method, ...rest);
      return post.call(this, method, (error, {profile}) => rest[0](error, {profile: {...profile, nodes: []}}));
    };`;
  assert.deepEqual(profileOf({"main.mjs": dropsSamples, "shop.mjs": ""}).map(({seconds}) => seconds), [0, 0]);
});
