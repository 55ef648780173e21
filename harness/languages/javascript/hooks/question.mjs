// Reads swarmperf's request, and writes the results as a line of JSON for each benchmark. The request's file is named in the
// environment, since commands such as `npm run bench` pass on nothing else.
import {appendFileSync, existsSync, readFileSync} from "node:fs";
import {reportTimedPart} from "./beside.mjs";
import {tellFunctions} from "./functions.mjs";
import {fileNameInVitest, isInVitest, pathInVitest, projectOfVitest} from "./vitest.mjs";

const question = JSON.parse(readFileSync(process.env.SWARMPERF_QUESTION, "utf8"));
const {wanted, seconds, answer, is_plain: isPlain, is_short: isShort, is_in_pair: isInPair, left_out: leftOut = []} = question;
export const ownLengthLimit = question.own_length_limit ?? 0;
const remaining = new Set(wanted), nameCounts = new Map();

// Whether each benchmark runs only once, so that it's listed.
export const isQuick = seconds === 0;
export {isInPair, isPlain, isShort, seconds};

// Returns the name of a newly declared benchmark. Duplicates are numbered, as they are in imported files.
export function nameOf(...parts) {
  const name = parts.filter((part) => part !== undefined && part !== null && part !== "").join("/");
  nameCounts.set(name, (nameCounts.get(name) ?? 0) + 1);
  return nameCounts.get(name) === 1 ? name : `${name} #${nameCounts.get(name)}`;
}

export const isLeftOut = (name) => leftOut.includes(name);
export const wants = (name) => (wanted.length === 0 ? !isLeftOut(name) : remaining.has(name));
export const wantsExactly = (name) => remaining.has(name);

// Vitest applies one pattern to all files, so it also runs benchmarks that only share their name with a wanted one. Before version 5,
// a task doesn't know its groups, so this only compares its file and its own name.
export const mayWantInVitest = (name) => wanted.length === 0 || wanted.some((full) => full.includes(fileNameInVitest()) && full.includes(name));

// Sorts benchmarks into the order that both versions of a pair were given. Outside a pair, the suite's own order is kept.
export function inAskedOrder(benchmarks, nameOfOne) {
  if (!isInPair) return benchmarks;
  return [...benchmarks].sort((a, b) => wanted.indexOf(nameOfOne(a)) - wanted.indexOf(nameOfOne(b)));
}

// If a benchmark fails or ends the process during a listing, swarmperf lists the others without it.
function recordProgress(event) {
  if (wanted.length === 0) appendFileSync(answer + ".started", JSON.stringify(event) + "\n");
}

// Hooks call this before they first call a benchmark.
export function announce(name) {
  running = name;
  recordProgress({started: name});
}

// Wraps a call of a benchmark that yields no result.
export function announcing(name, action) {
  recordProgress({started: name});
  const result = action();
  recordProgress({finished: name});
  return result;
}

// Before version 5, Vitest names its benchmarks itself, so a crash of its worker can only be put down to the file.
export async function announcingFile(action) {
  const file = pathInVitest();
  recordProgress({started: file});
  const result = await action();
  recordProgress({finished: file});
  return result;
}

export function writeResult(name, result) {
  hasWrittenResult = true;
  running = undefined;
  if (!("error" in result)) recordProgress({finished: name});
  tellFunctions(name);
  reportTimedPart(name);
  appendFileSync(answer, JSON.stringify({name, project: projectOfVitest(), ...result}) + "\n");
}

// Writes a result, and exits after the last one, since the suite's own reporting isn't needed. Vitest forbids exiting, but ends
// soon anyway.
export function tell(name, result) {
  writeResult(name, result);
  remaining.delete(name);
  if (wanted.length > 0 && remaining.size === 0 && !isInVitest()) process.exit(0);
}

// A suite may exit with an error if its own checks reject the results, which is likely after a single run. That isn't a
// failure, unless a benchmark is still running.
let hasWrittenResult = false, hasCrashed = false, running;
process.on("uncaughtExceptionMonitor", () => void (hasCrashed = true));
process.on("exit", () => {
  if (hasWrittenResult && !hasCrashed && running === undefined) process.exitCode = 0;
});

// In a worker, process.exit() ends only that thread.
process.on("worker", (worker) => worker.once("exit", () => {
  const answers = existsSync(answer) ? readFileSync(answer, "utf8").split("\n").length - 1 : 0;
  if (wanted.length > 0 && answers >= wanted.length) process.exit(0);
}));

export const skip = (reason) => ({skipped: reason});

export function failure(error) {
  if (process.env.SWARMPERF_TRACE) appendFileSync(process.env.SWARMPERF_TRACE, `${error?.stack}\n`);
  return {error: String(error?.message ?? error).split("\n")[0]};
}
