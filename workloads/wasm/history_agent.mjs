// The agents of memory/gc. Each ask adds 100 entries to an agent's history, and these replace its oldest ones.
import {PerformanceObserver, constants} from "node:perf_hooks";
import {setImmediate as nextTurn} from "node:timers/promises";
import {getHeapStatistics} from "node:v8";

import {nodeWorkerMemory} from "../runtime/js/node_worker_memory.mjs";

/**
 * @typedef {{role: string, text: string, values: number[]}} Entry
 * @typedef {{set: (slot: number, entry: Entry) => void, get: (slot: number) => Entry}} History
 */

export const entriesPerAsk = 100;
const roles = ["user", "assistant"], textBytes = 32;

/** @param {number} number @returns {Entry} */
export const entryOf = (number) => ({role: roles[number % 2], text: `message ${number} of this talk`, values: [number, number % 100, number / 2]});

/** @param {number} slots @returns {History} */
function objectHistory(slots) {
  /** @type {Entry[]} */
  const entries = new Array(slots);
  return {set: (slot, entry) => { entries[slot] = entry; }, get: (slot) => entries[slot]};
}

/** @param {number} slots @returns {History} */
function arrayHistory(slots) {
  const heads = new Uint8Array(2 * slots), texts = new Uint8Array(textBytes * slots), numbers = new Float64Array(3 * slots);
  return {
    set(slot, {role, text, values}) {
      heads[2 * slot] = roles.indexOf(role);
      heads[2 * slot + 1] = text.length;
      for (let i = 0; i < text.length; ++i) texts[textBytes * slot + i] = text.charCodeAt(i);
      for (let i = 0; i < 3; ++i) numbers[3 * slot + i] = values[i];
    },
    get: (slot) => ({
      role: roles[heads[2 * slot]], text: String.fromCharCode(...texts.subarray(textBytes * slot, textBytes * slot + heads[2 * slot + 1])),
      values: [...numbers.subarray(3 * slot, 3 * slot + 3)],
    }),
  };
}

/** For each way to keep a history, the bytes of an entry; gc_load.mjs checks the sum. An agent that keeps nothing has only its newest entry. */
const ways = {
  objects: {create: objectHistory, entryBytes: 192},
  arrays: {create: arrayHistory, entryBytes: 2 + textBytes + 3 * 8},
  nothing: {create: objectHistory, entryBytes: Infinity},
};
export const waysToKeep = Object.keys(ways);

/** It starts with a full history. It answers "oldest" with that entry and its number, and anything else with the number of its entries. */
export function chatter(/** @type {{kept: keyof typeof ways, bytes: number}} */ {kept, bytes}) {
  const slots = Math.max(1, Math.ceil(bytes / ways[kept].entryBytes)), history = ways[kept].create(slots);
  let count = 0;
  const add = (/** @type {number} */ entries) => {
    for (const end = count + entries; count < end; ++count) history.set(count % slots, entryOf(count));
    return count;
  };
  add(slots);
  return (/** @type {unknown} */ message) => (message === "oldest" ? {number: count - slots, entry: history.get(count % slots)} : add(entriesPerAsk) - slots);
}

/** Records its worker's collections between "begin" and "end". Meanwhile, it answers with the number of full ones. */
export function collectionRecorder() {
  /** @type {number[]} */
  const pausesMs = [];
  /** @type {number[]} */
  const reservedBytes = [];
  let fullCollections = 0;
  const reserved = () => getHeapStatistics().total_heap_size + getHeapStatistics().external_memory;
  const observer = new PerformanceObserver((list) => {
    pausesMs.push(...list.getEntries().map(({duration}) => duration));
    fullCollections += list.getEntries().filter((entry) => /** @type {any} */ (entry).detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR).length;
    reservedBytes.push(reserved());
  });
  return async (/** @type {string} */ command) => {
    if (command === "begin") return observer.observe({entryTypes: ["gc"]});
    if (command !== "end") return fullCollections;
    // Node reports a collection two turns of the event loop later.
    await nextTurn();
    await nextTurn();
    observer.disconnect();
    reservedBytes.push(reserved());
    nodeWorkerMemory.collect("major");
    return {pausesMs, fullCollections, reservedBytes, liveBytes: nodeWorkerMemory.read()};
  };
}
