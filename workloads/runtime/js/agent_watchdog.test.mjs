// Tests when the watchdog may end a worker, and whom it blames. Real workers only reach these states on a busy machine.
import assert from "node:assert/strict";
import {test} from "node:test";

import {MemoryBudget} from "./agent_memory.mjs";
import {timers} from "./agent_timers.mjs";
import {WorkerFlags} from "./agent_worker_flags.mjs";

timers.sleep = () => new Promise(() => {});  // The tests make all checks themselves.

const limit = 100, longMs = 1000, waitingTag = 1, allocatingTag = 2;

/** Returns a made-up worker that's beyond its limit. `measure()` is the watchdog's interruption. */
function overfullWorker() {
  const worker = {bytes: 2 * limit, cpuMs: 0, hasExited: false, begun: [], onCollect() {}, measure: null};
  worker.host = {
    flags: new WorkerFlags(), agents: new Map(), peers: {index: 0}, backlog: {largeWaiting: []}, tellMain() {},
    recovery: {begin: (message) => worker.begun.push(message)},
  };
  worker.budget = new MemoryBudget(worker.host, {
    read: () => worker.bytes,
    collect() {
      worker.cpuMs += longMs;
      worker.onCollect();
    },
    cpuMs: () => worker.cpuMs,
    offer(measure) { worker.measure = measure; },
    exit() { worker.hasExited = true; },
  }, limit);
  return worker;
}

/** Returns the watchdog's second finding, after the worker has computed for long, and has allocated so many bytes. */
function measureLongTurn(worker, bytes) {
  assert.equal(worker.measure().isStuck, false);
  worker.cpuMs += longMs;
  worker.bytes += bytes;
  return worker.measure();
}

test("a worker that gets no processor time isn't stuck, and blames the message that it was reading", () => {
  const worker = overfullWorker(), message = {bytes: 10};
  for (let i = 0; i < 10; ++i) assert.equal(worker.measure().isStuck, false);
  worker.host.backlog.largeWaiting.push(message);
  worker.budget.check();
  assert.deepEqual([worker.begun, worker.hasExited], [[message], true]);
});

test("a worker isn't stuck in its own check, however long that takes", () => {
  const worker = overfullWorker(), findings = new Set();
  worker.measure();
  worker.onCollect = () => findings.add(worker.measure());
  worker.budget.check();
  assert.deepEqual([[...findings], worker.hasExited], [[null], true]);
});

test("a listener can be stuck", () => {
  const worker = overfullWorker();
  let finding = null;
  worker.host.agents.set(1, {onMemoryPressure() { finding = measureLongTurn(worker, limit); }});
  worker.budget.check();
  assert.equal(finding.isStuck, true);
});

test("a worker that has dropped its data gets a new grace period", () => {
  for (const next of [(worker) => worker.budget.check(), (worker) => assert.equal(worker.measure(), null)]) {
    const worker = overfullWorker();
    worker.measure();
    Object.assign(worker, {bytes: 0, cpuMs: worker.cpuMs + longMs});
    next(worker);
    worker.bytes = 2 * limit;
    assert.equal(worker.measure().isStuck, false);
  }
});

test("a long turn isn't blamed for what the code before it has allocated", () => {
  const worker = overfullWorker();
  worker.budget.onSwitch(allocatingTag);
  worker.host.flags.activeTag = waitingTag;
  assert.deepEqual(measureLongTurn(worker, 0), {memory: 2 * limit, isStuck: true, tag: allocatingTag});
});

test("a turn that keeps allocating is blamed, even if another one's garbage had passed the limit", () => {
  const worker = overfullWorker();
  worker.budget.onSwitch(waitingTag);
  worker.host.flags.activeTag = allocatingTag;
  assert.deepEqual(measureLongTurn(worker, limit), {memory: 3 * limit, isStuck: true, tag: allocatingTag});
});
