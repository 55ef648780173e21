// Measures what a process holds: V8's live heap, resident memory, files, sockets and threads. Our suite and the hooks for other tools
// share this file.
import {readdirSync, readFileSync, readlinkSync} from "node:fs";
import timers from "node:timers/promises";
import v8 from "node:v8";
import {runInNewContext} from "node:vm";

/** @typedef {Record<string, number>} Levels the figures by the names of their metrics */

const {setImmediate: nextTurn, setTimeout: sleep} = timers;  // A test may replace them with fakes.
export {nextTurn};
/** @type {(() => void) | undefined} */
let exposedCollector;

function collect() {
  if (!exposedCollector) v8.setFlagsFromString("--expose-gc");
  (exposedCollector ??= runInNewContext("gc"))();
}

/** @param {string} descriptor */
function isSocket(descriptor) {
  try {
    return readlinkSync(`/proc/self/fd/${descriptor}`).startsWith("socket:");
  } catch {
    return false;  // The listing's own descriptor is closed by now.
  }
}

function countHandles() {
  const descriptors = readdirSync("/proc/self/fd"), sockets = descriptors.filter(isSocket).length;
  return {"open files": descriptors.length - sockets, "open sockets": sockets, "running threads": readdirSync("/proc/self/task").length};
}

// The kernel also sees what an addon or a worker keeps. The pages of this thread's heap are left out, because they grow with its garbage.
function residentBytes() {
  const sizes = [...readFileSync("/proc/self/status", "latin1").matchAll(/^Rss(?:Anon|Shmem):\s*(\d+)/gm)];
  return sizes.reduce((sum, [, kibibytes]) => sum + 1024 * Number(kibibytes), 0) - v8.getHeapStatistics().total_physical_size;
}

/** @returns {Levels} The bytes are those of all live objects and buffers, without compiled code. */
export function readLevels(handles = countHandles()) {
  collect();
  collect();  // The first collection only begins to free buffers.
  const spaces = v8.getHeapSpaceStatistics().filter((space) => !/code|trusted/.test(space.space_name));
  const live = spaces.reduce((sum, space) => sum + space.space_used_size, process.memoryUsage().external);
  return {...handles, "retained bytes": live, "resident growth": residentBytes()};
}

/** Lets the event loop run first, because short timers, weak references and pending output hold memory until it does. */
export async function readSettledLevels() {
  await sleep(60);
  const handles = countHandles();  // A collection would close a forgotten FileHandle.
  collect();
  await sleep(1);  // The callbacks of a FinalizationRegistry run now.
  return readLevels(handles);
}

/** @param {Levels} before @param {Levels} after @returns {Levels} */
export const growthBetween = (before, after) => Object.fromEntries(Object.keys(after).map((name) => [name, Math.max(0, after[name] - before[name])]));
