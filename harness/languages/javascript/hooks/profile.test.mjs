// Tests the stacks with source lines that profile.mjs writes for the cause of a slowdown.
import assert from "node:assert/strict";
import {execFileSync} from "node:child_process";
import {mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync} from "node:fs";
import {tmpdir} from "node:os";
import {join} from "node:path";
import {test} from "node:test";

test("a stack has the running line and the line of each call site", () => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "stacks-")));
  try {
    const file = join(folder, "stacks"), suite = join(folder, "bench.mjs");
    writeFileSync(suite, `import {startProfile} from "${new URL("profile.mjs", import.meta.url)}";
function inner() {
  for (let i = 0; i < 1e5; ++i) globalThis.sink ^= i;
}
function outer() {
  globalThis.sink = 0;
  inner();
  [1e5].forEach((n) => { for (let i = 0; i < n; ++i) globalThis.sink ^= i; });
}
const stop = startProfile();
for (let i = 0; i < 200; ++i) outer();
stop();`);
    execFileSync(process.execPath, [suite], {env: {...process.env, SWARMPERF_STACKS: file}});
    const stacks = readFileSync(file, "utf8").trim().split("\n").map((line) => JSON.stringify(JSON.parse(line).frames.slice(0, 2)));
    assert.ok(stacks.includes(JSON.stringify([["inner", suite, 3], ["outer", suite, 7]])), stacks.join("\n"));
    assert.ok(stacks.some((stack) => stack.startsWith(`[${JSON.stringify(["outer", suite, 8])},["outer"`)), "a callback has the name of its function");
  } finally {
    rmSync(folder, {recursive: true});
  }
});
