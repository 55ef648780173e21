// Tests that the quick copy of a message can't be told apart from structuredClone()'s.
import assert from "node:assert/strict";
import {test} from "node:test";

import {copyOf} from "./message_copy.mjs";

test("copies equal those of structuredClone()", () => {
  const sparse = Object.assign(new Array(3), {1: "a", note: "b"});
  for (const value of [
    1, -0, "a", 2n, null, undefined, {}, [], sparse, {a: {b: [1, {c: Float32Array.of(1)}]}}, new Uint8Array(0), Buffer.from("ab"), new Date(5),
    {map: new Map([[1, 2]])}, new (class Point { x = 1; })(), Object.create(null), JSON.parse('{"__proto__": {"a": 1}}'), {[Symbol("s")]: 1},
    {get computed() { return 1; }}, Array.from({length: 100}, (_, i) => ({i})),
  ]) {
    assert.deepEqual(copyOf(value), structuredClone(value));
    if (typeof value === "object" && value !== null) assert.notEqual(copyOf(value), value);
  }
});

test("objects and buffers that occur twice stay one, and shared memory stays shared", () => {
  const inner = {}, values = new Float32Array(4), cycle = {}, shared = new Int32Array(new SharedArrayBuffer(4));
  cycle.self = cycle;
  const [twice, views, part, loop] = [[inner, inner], [values, new Uint8Array(values.buffer)], values.subarray(1), cycle].map(copyOf);
  assert.ok(twice[0] === twice[1] && views[0].buffer === views[1].buffer && loop.self === loop);
  assert.equal(part.byteOffset, 4);
  copyOf({shared}).shared[0] = 7;
  assert.equal(shared[0], 7);
});

test("functions and symbols are refused", () => {
  for (const value of [() => {}, Symbol("s"), {a: [() => {}]}]) assert.throws(() => copyOf(value), {name: "DataCloneError"});
});
