// Tests that the quick copy of a message can't be told apart from structuredClone()'s, except for slices and Buffers.
import assert from "node:assert/strict";
import {test} from "node:test";

import * as fc from "fast-check";

import {BatchReader, Channel, Frame, flushChannels} from "./agent_channel.mjs";
import {timers} from "./agent_timers.mjs";
import {copyForChannel, copyOf} from "./message_copy.mjs";
import {estimateBytes} from "./message_size.mjs";
import {packTree, unpackTree} from "./message_tree.mjs";
import {nodeTimers} from "./node_timers.mjs";

Object.assign(timers, nodeTimers);

test("copies equal those of structuredClone()", () => {
  const sparse = Object.assign(new Array(3), {1: "a", note: "b"});
  for (const value of [
    1, -0, "a", 2n, null, undefined, {}, [], sparse, {a: {b: [1, {c: Float32Array.of(1)}]}}, new Uint8Array(0), new Date(5),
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
  assert.deepEqual([part.length, part.buffer.byteLength], [3, 12]);
  copyOf({shared}).shared[0] = 7;
  assert.equal(shared[0], 7);
});

test("views keep their types, contents and overlaps, wherever they are, and take no unused bytes along", async () => {
  const view = fc.record({Type: fc.constantFrom(Uint8Array, Buffer, Int16Array, Float64Array, DataView), start: fc.nat(30), length: fc.nat(4)});
  const containers = [(views) => views, (views) => new Map(views.entries()), (views) => new (class Box { list = [views]; })(), (views) => ({members: new Set(views)})];
  const listOf = (copy) => [...(copy.list?.[0] ?? copy.members ?? copy).values()], bytesOf = (one) => new Uint8Array(one.buffer, one.byteOffset, one.byteLength);
  await fc.assert(fc.property(fc.array(view, {minLength: 1, maxLength: 5}), fc.constantFrom(...containers), (shapes, contain) => {
    const {buffer} = Uint8Array.from({length: 4096}, (_, i) => i);
    const views = shapes.map(({Type, start, length}) => (Type === Buffer ? Buffer.from(buffer, start, length) : new Type(buffer, start * (Type.BYTES_PER_ELEMENT ?? 1), length)));
    const copies = listOf(copyOf(contain(views)));
    assert.ok(copies.every((copy) => copy.buffer.byteLength <= 8 + views.reduce((sum, {byteLength}) => sum + byteLength, 0)));
    assert.deepEqual(copies, views);
    for (const all of [views, copies]) bytesOf(all[0]).fill(255);
    assert.deepEqual(copies, views);
  }), {seed: 1, numRuns: 500});
});

test("a slice stays a part of a buffer that's in the message, too, and a cycle keeps its slice", () => {
  const whole = new Uint8Array(100), cycle = {part: whole.subarray(10, 12)};
  cycle.self = [cycle];
  const [part, buffer] = copyOf([cycle.part, whole.buffer]), copy = copyOf(cycle);
  assert.deepEqual([part.buffer === buffer, part.byteOffset, copy.self[0] === copy, copy.part.buffer.byteLength, cycle.part.byteOffset], [true, 10, true, 2, 10]);
});

test("sizes count each copied byte once", () => {
  const bytes = new Uint8Array(1e6), cycle = {text: "x".repeat(1e6)};
  cycle.self = cycle;
  const megabytes = (value, transfer) => Math.round(estimateBytes(value, transfer) / 1e6);
  assert.deepEqual([[bytes, bytes.buffer], cycle, new Map([[1, Array(125_000).fill(0.5)]]), "€".repeat(5e5)].map((value) => megabytes(value)), [1, 1, 1, 1]);
  assert.deepEqual([megabytes(bytes.subarray(0, 9)), megabytes(bytes.subarray(0, 9), [bytes.buffer]), megabytes(new SharedArrayBuffer(1e6))], [0, 1, 0]);
});

test("functions and symbols are refused", () => {
  for (const value of [() => {}, Symbol("s"), {a: [() => {}]}]) assert.throws(() => copyOf(value), {name: "DataCloneError"});
});

test("a large value crosses a channel as postMessage() would carry it, whether or not it's a plain tree", async () => {
  const shared = {a: 1}, rows = (odd) => [...Array.from({length: 40}, (_, id) => ({id, half: -id / 2, text: `row ${id}`})), odd];
  const anything = fc.anything({withBigInt: true, withDate: true, withMap: true, withSparseArray: true, withNullPrototype: true, withTypedArray: true, withUnicodeString: true});
  const odd = [[shared, shared], Object.assign([1, 2], {total: 3}), Object.assign(new Array(2), {0: 1, total: 3}), JSON.parse('{"__proto__": 1}'), [undefined, NaN, -0]];
  const check = (value) => {
    const received = [], reader = new BatchReader((type, _agent, _id, carried) => received.push(carried));
    const channel = new Channel((batch) => reader.read(structuredClone(batch)));
    channel.write(Frame.ask, 1, 1, copyForChannel(value), null);
    channel.writeNow(Frame.answer, 1, 1, value, [Frame.failure, 1, 1, null, null]);
    flushChannels();
    assert.deepEqual(received, [structuredClone(value), structuredClone(value)]);
    assert.deepEqual(copyOf(value), received[0]);
    assert.equal(received[0][40]?.[0] === received[0][40]?.[1], value[40]?.[0] === value[40]?.[1]);
  };
  await fc.assert(fc.property(anything.map(rows), check), {seed: 1, numRuns: 300, examples: odd.map((value) => [rows(value)])});
  assert.notEqual(packTree(rows([undefined, 1n, {}])), null);
});

test("a closed channel gives back the large messages that it hasn't posted", () => {
  const channel = new Channel(() => false), rows = Array.from({length: 100}, (_, id) => ({id}));
  channel.send({agent: 1}, 7, copyForChannel(rows), null, 0);
  assert.deepEqual(channel.close().map(({position, value}) => [position, unpackTree(value)]), [[7, rows]]);
  flushChannels();
});
