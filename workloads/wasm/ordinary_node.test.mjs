import assert from "node:assert/strict";
import {mkdtempSync, rmSync, writeFileSync} from "node:fs";
import {tmpdir} from "node:os";
import {join} from "node:path";
import {test} from "node:test";

import {ordinaryNode, takes} from "./ordinary_node.mjs";

test("why a script failed is what it threw, and not what Node writes below", () => {
  assert.throws(() => ordinaryNode({variant: "scalar"}, "nowhere.mjs"), /^Error: nowhere\.mjs: Error: Cannot find module .*nowhere\.mjs'$/);
});

test("a script that uses too much processor time fails", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "script-"));
  t.after(() => rmSync(folder, {recursive: true}));
  const script = join(folder, "spins.mjs");
  writeFileSync(script, `while (process.cpuUsage().user + process.cpuUsage().system < 200_000); console.log('{"done": true}');`);
  assert.equal(ordinaryNode({variant: "scalar"}, script).done, true);
  assert.throws(() => ordinaryNode({variant: "scalar", cpuLimitMs: 100}, script), /used more than 0\.1 s of processor time/);
});

test("a script that waits for nothing fails, and says so", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "script-"));
  t.after(() => rmSync(folder, {recursive: true}));
  writeFileSync(join(folder, "stalls.mjs"), "await new Promise(() => {});");
  assert.throws(() => ordinaryNode({variant: "scalar"}, join(folder, "stalls.mjs")), /event loop ran empty before the work was done/);
});

test("only flags that this Node knows are passed on", () => {
  assert.equal(takes("--no-such-flag-of-any-engine"), false);
  assert.equal(takes("--single-threaded"), true);
});
