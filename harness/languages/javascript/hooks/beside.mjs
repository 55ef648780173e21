// Keeps both versions of a pair on the same benchmark. They share a core so that noise affects them alike. But each process
// measures a benchmark until its times are steady, so the two would soon drift apart. Each benchmark therefore continues until
// both are ready.
import {appendFileSync, existsSync, writeFileSync} from "node:fs";
import {dirname, join} from "node:path";

const maxWaitSeconds = 2;  // seconds; the other process may have started later, or have no such benchmark
const ownFolder = dirname(process.env.SWARMPERF_QUESTION ?? "."), otherFolder = process.env.SWARMPERF_BESIDE;
const aloneMarker = join(ownFolder, "alone");

// Returns the index of the current benchmark, including the benchmarks that other threads have run.
function benchmarkIndex() {
  let found = 0;
  while (existsSync(join(ownFolder, `ready-${found}`))) ++found;
  return found;
}

// Returns a function that checks whether the other version is still measuring the same benchmark. Its warm-up may be
// longer by `warmUpSeconds`.
export function startBeside(now, warmUpSeconds = 0) {
  if (!otherFolder) return () => false;
  const readyMarker = `ready-${benchmarkIndex()}`;
  let waitStart = 0;
  return () => {
    if (waitStart === 0) {
      writeFileSync(join(ownFolder, readyMarker), "");
      waitStart = now();
    }
    if (existsSync(aloneMarker) || existsSync(join(otherFolder, readyMarker))) return false;
    if (now() - waitStart < maxWaitSeconds + warmUpSeconds) return true;
    writeFileSync(aloneMarker, "");  // later benchmarks don't wait
    return false;
  };
}

// A plain run has a fixed length, so both versions begin it together instead.
export function waitForOther(now, warmUpSeconds) {
  const isOtherBusy = startBeside(now, warmUpSeconds), neverSet = new Int32Array(new SharedArrayBuffer(4));
  while (isOtherBusy()) Atomics.wait(neverSet, 0, 0, 0.25);
}

const timeOfDay = Date.now;  // A suite may replace it with a fake timer.
let timedPart = null;

export const beginTimedPart = () => void (timedPart = {begin: timeOfDay(), end: 0});
export const endTimedPart = () => void (timedPart &&= {...timedPart, end: timeOfDay()});

// Tells swarmperf when the last plain run was timed (process/clocks/timed_parts.h).
export function reportTimedPart(name) {
  if (otherFolder && timedPart?.end) appendFileSync(join(ownFolder, "timed"), `${timedPart.begin}e6 ${timedPart.end}e6 ${name}\n`);
  timedPart = null;
}
