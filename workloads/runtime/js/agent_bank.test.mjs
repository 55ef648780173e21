// Runs the generated programs of a bank (fixture/bank/) under Node, in Chromium and on the C++ agents, and checks their effects.
// The seed fixes the programs, but not the threads' interleaving. BANK_SEED and BANK_PROGRAMS select another or a longer run, and
// BANK_PACKAGE another version's node.mjs.
import assert from "node:assert/strict";
import {execFileSync, spawnSync} from "node:child_process";
import {existsSync, readFileSync} from "node:fs";
import {test} from "node:test";
import {fileURLToPath} from "node:url";

import * as fc from "fast-check";

import {audit} from "./fixture/bank/audit.mjs";
import {programs, programsWithNats} from "./fixture/bank/programs.mjs";
import {Counter, Status} from "./fixture/bank/record.mjs";
import {runProgram} from "./fixture/bank/run.mjs";
import {openBrowser, serveFolder, skip as whyNoBrowser} from "./fixture/static_server.mjs";
import {packageUrl} from "./fixture/with_agents.mjs";

const {createAgents} = await import(process.env.BANK_PACKAGE ?? "#swarmperf");
const seed = Number(process.env.BANK_SEED ?? 1), count = Number(process.env.BANK_PROGRAMS ?? 40);
const driver = fileURLToPath(new URL("../../../build/release/bank_driver", import.meta.url));

// A fault may depend on the interleaving, so shrinking is only worth a few seconds.
async function assertNoFaults(t, run, numRuns, arbitrary) {
  const totals = {bookings: 0, failures: 0};
  let shrinkUntil = Infinity;
  await fc.assert(fc.property(arbitrary, async (program) => {
    if (performance.now() > shrinkUntil) return;
    const outcome = await run(program), faults = audit(program, outcome);
    totals.bookings += outcome.record.bookings.filter(Boolean).length;
    totals.failures += outcome.record.counters[Counter.deaths] + outcome.reports.filter(({source}) => source === "handler").length;
    if (faults.length > 0) shrinkUntil = Math.min(shrinkUntil, performance.now() + 20_000);
    assert.equal(faults.join("\n"), "");
  }), {seed, numRuns, includeErrorInReport: true});
  assert.ok(totals.bookings > 0 && totals.failures > 0, "the programs did nothing");
  t.diagnostic(`${numRuns} programs, ${totals.bookings} bookings, ${totals.failures} failures of workers or agents`);
}

const underNode = (program) => runProgram(createAgents, program);

test(`the bank's books are right while workers crash (seed ${seed})`, (t) => assertNoFaults(t, underNode, count, programs("node", false)));

test(`the bank's books are right while workers also hang (seed ${seed})`, (t) =>
  assertNoFaults(t, underNode, Math.ceil(count / 5), programs("node", true)));

test(`the bank's books are right in Chromium (seed ${seed})`, {skip: whyNoBrowser}, async (t) => {
  const server = await serveFolder(fileURLToPath(new URL(".", import.meta.url)), (path, answer) => {
    Object.assign(answer.headers, {"Cross-Origin-Opener-Policy": "same-origin", "Cross-Origin-Embedder-Policy": "require-corp"});
    if (path.startsWith("/package/")) Object.assign(answer, {status: 200, body: readFileSync(new URL(path.slice("/package/".length), packageUrl))});
    if (path === "/index.html") Object.assign(answer, {status: 200, body: "<!doctype html>"});
  });
  t.after(server.close);
  const browser = await openBrowser();
  t.after(() => browser.close());
  const page = await browser.newPage();
  await page.goto(server.url);
  const inPage = (program) => page.evaluate(async (plan) => {
    const [runtime, bank] = await Promise.all([import("/package/index.mjs"), import("/fixture/bank/run.mjs")]);
    return bank.runProgram(runtime.createAgents, plan);
  }, program);
  await assertNoFaults(t, inPage, Math.ceil(count / 5), programs("browser", false));
});

const inCpp = (program) => JSON.parse(execFileSync(driver, {input: JSON.stringify(program), timeout: 120_000}));
const whyNoDriver = !existsSync(driver) && "bank_driver is not built: scripts/build release";
const whyNoNats = whyNoDriver || (spawnSync(driver, ["--has-nats"]).status !== 0 && "the package nats-server is missing");

test(`the bank's books are right in C++ (seed ${seed})`, {skip: whyNoDriver}, (t) => assertNoFaults(t, inCpp, 2 * count, programs("c++", false)));

test(`the bank's books are right while NATS refuses payments (seed ${seed})`, {skip: whyNoNats}, async (t) => {
  const refusedSizes = new Set();
  await assertNoFaults(t, (program) => {
    const outcome = inCpp(program);
    for (const {id, how, size} of program.payments) if (how === "sendRemote" && outcome.record.status[id] === Status.refused) refusedSizes.add(size);
    return outcome;
  }, Math.max(20, Math.ceil(count / 2)), programsWithNats);
  assert.ok(refusedSizes.has(2_000_000) && refusedSizes.has(1_000_000), "the programs lack a message that's too large, or a long outage");
});
