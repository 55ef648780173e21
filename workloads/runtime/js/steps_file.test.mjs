// Tests that only one program at a time has a file of steps open.
import assert from "node:assert/strict";
import {spawn} from "node:child_process";
import {once} from "node:events";
import {mkdtempSync, rmSync, writeFileSync} from "node:fs";
import files from "node:fs/promises";
import {syncBuiltinESMExports} from "node:module";
import {tmpdir} from "node:os";
import {join} from "node:path";
import {after, test} from "node:test";

import {openSteps} from "./node_models.mjs";

const folder = mkdtempSync(join(tmpdir(), "steps-"));
after(() => rmSync(folder, {recursive: true}));

test("a program can't open the same steps file twice", async () => {
  const path = join(folder, "once.steps");
  const opened = await Promise.allSettled([openSteps(path), openSteps(path)]);
  assert.deepEqual(opened.map(({status}) => status), ["fulfilled", "rejected"]);
  const [{value: first}] = /** @type {any} */ (opened);
  await first.close();
  const second = await openSteps(path);
  await first.close();
  await assert.rejects(openSteps(path), /is open already/);
  await second.close();
  writeFileSync(path, "no line\n");
  for (const turn of ["first", "second"]) await assert.rejects(openSteps(path), /damaged in line 1/, turn);
});

// The other program arrives just when this one has begun to write its lock, or is about to remove the stale one.
for (const call of /** @type {const} */ (["writeFile", "rm"])) test(`only one of two programs takes over a stale lock: ${call}`, async (t) => {
  const path = join(folder, `${call}.steps`);
  writeFileSync(`${path}.lock`, "999999999");
  const program = `import {openSteps} from ${JSON.stringify(new URL("node_models.mjs", import.meta.url).href)};
    console.log(await openSteps(${JSON.stringify(path)}).then(() => "open", ({message}) => message));
    setInterval(() => {}, 1000);`;
  let child = null, other = "";
  const startOtherProgram = async () => {
    if (child) return;
    child = spawn(process.execPath, ["--input-type=module", "-e", program], {stdio: ["ignore", "pipe", "inherit"]});
    other = String(await once(child.stdout, "data")).trim();
  };
  const {rm} = files;
  const slow = {
    async writeFile(name, text, {flag = "w"} = {}) {
      const file = await files.open(name, flag);
      await startOtherProgram();
      await file.writeFile(text);
      await file.close();
    },
    async rm(name, options) {
      if (name === `${path}.lock`) await startOtherProgram();
      await rm(name, options);
    },
  };
  t.mock.method(files, call, slow[call]);
  syncBuiltinESMExports();
  try {
    const steps = await openSteps(path).catch(({message}) => message);
    const refused = [other, steps].filter((one) => /^process \d+ uses the same file/.test(one));
    assert.equal(refused.length, 1, `the other program: ${other}`);
    if (steps.close) await steps.close();
  } finally {
    t.mock.restoreAll();
    syncBuiltinESMExports();
    child?.kill("SIGKILL");
  }
});

test("a program that drops its open steps survives a garbage collection", async () => {
  const program = `import {openSteps} from ${JSON.stringify(new URL("node_models.mjs", import.meta.url).href)};
    await openSteps(${JSON.stringify(join(folder, "dropped.steps"))}).then(() => {});
    for (let i = 0; i < 3; ++i) await new Promise((resolve) => setImmediate(resolve)).then(() => gc());`;
  const child = spawn(process.execPath, ["--expose-gc", "--input-type=module", "-e", program], {stdio: ["ignore", "ignore", "inherit"]});
  assert.deepEqual(await once(child, "exit"), [0, null]);
});
