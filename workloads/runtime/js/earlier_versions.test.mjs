// Runs the tests of the public API that earlier commits had, unchanged, against today's scripts. They stand for the programs that
// people wrote for those versions.
import assert from "node:assert/strict";
import {execFileSync, spawnSync} from "node:child_process";
import {cpSync, mkdtempSync, readdirSync, rmSync, symlinkSync} from "node:fs";
import {tmpdir} from "node:os";
import {basename, join} from "node:path";
import {test} from "node:test";
import {fileURLToPath} from "node:url";

import {skip} from "./fixture/package.mjs";

const root = fileURLToPath(new URL("../../../", import.meta.url)), folder = "workloads/runtime/js";
const common = ["agents", "package", "page", "models", "lasting"];
// This one isn't about the API: it knows which benchmarks npm_suite.mjs had at that commit. npm_suite.test.mjs checks today's.
const knowsBenchmarks = /the benchmark of the package's defaults/;
const versions = [
  {
    commit: "a20bcceb", names: common,
    // The first expects a cycle of asks, which no longer always forms, because agents ask each other directly (compat/README.md).
    // The other two aren't about the API: they know the message and the files of that commit's build script.
    mayFail: [/concurrent questions form a cycle|running package_npm by hand|without Emscripten, a git install/, knowsBenchmarks],
  },
  {commit: "1264f0a9", names: [...common, "agent_failures", "agent_messages", "agent_stress"], mayFail: [knowsBenchmarks]},
];

for (const {commit, names, mayFail} of versions) {
  test(`the tests of ${commit} pass`, {skip}, (t) => {
    const isInClone = spawnSync("git", ["cat-file", "-e", `${commit}^{commit}`], {cwd: root}).status === 0;
    if (!isInClone) return t.skip(`commit ${commit} is not in this clone: git fetch --unshallow`);
    const copy = mkdtempSync(join(tmpdir(), "earlier-tests-")), files = names.map((name) => `${folder}/${name}.test.mjs`);
    t.after(() => rmSync(copy, {recursive: true}));
    for (const name of readdirSync(root).filter((entry) => !entry.startsWith("."))) {
      if (name === "build" || name === "node_modules") symlinkSync(join(root, name), join(copy, name));
      else cpSync(join(root, name), join(copy, name), {recursive: true, filter: (path) => basename(path) !== "node_modules"});
    }
    execFileSync("tar", ["-x", "-C", copy], {input: execFileSync("git", ["archive", commit, `${folder}/fixture`, ...files], {cwd: root})});
    // With this variable, Node would report to our own test runner instead of printing.
    const env = {...process.env, NODE_TEST_CONTEXT: undefined};
    const {stdout, stderr} = spawnSync(process.execPath, ["--test", "--test-reporter=tap", ...files], {cwd: copy, env, encoding: "utf8", maxBuffer: 2 ** 26});
    const failures = [...stdout.matchAll(/^ *not ok \d+ - (.*)\n(?: .*\n)*/gm)]
      .filter(([, name]) => !mayFail.some((known) => known.test(name)) && !name.endsWith(".test.mjs"));
    const crashes = [...stdout.matchAll(/^not ok \d+ - .*\.test\.mjs\n(?: .*\n)*/gm)].filter(([text]) => !text.includes("subtestsFailed"));
    assert.equal([...failures, ...crashes].map(([text]) => text).join(""), "");
    const count = (name) => Number(stdout.match(new RegExp(`^# ${name} (\\d+)`, "m"))?.[1]);
    assert.ok(count("pass") >= names.length, `the tests didn't run: ${stderr}`);
    t.diagnostic(`${count("pass")} passed, ${count("fail")} failed as expected, ${count("skipped")} skipped`);
  });
}
