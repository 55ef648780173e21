// Keeps both versions of a pair on the same benchmark. They share a core so that noise affects them alike. But each process
// measures a benchmark until its times are steady, so the two would soon drift apart. Each benchmark therefore continues until
// both are ready.
import {existsSync, writeFileSync} from "node:fs";
import {dirname, join} from "node:path";

const patience = 2;  // seconds; the other process may have started later, or have no such benchmark
const own = dirname(process.env.SWARMPERF_QUESTION ?? "."), other = process.env.SWARMPERF_BESIDE;
const alone = join(own, "alone");

// Returns the index of the current benchmark, counting those of other threads, too.
function number() {
  let found = 0;
  while (existsSync(join(own, `ready-${found}`))) ++found;
  return found;
}

// Returns a function that checks whether the other version is still measuring the same benchmark.
export function startBeside(now) {
  if (!other) return () => false;
  const mark = `ready-${number()}`;
  let since = 0;
  return () => {
    if (since === 0) {
      writeFileSync(join(own, mark), "");
      since = now();
    }
    if (existsSync(alone) || existsSync(join(other, mark))) return false;
    if (now() - since < patience) return true;
    writeFileSync(alone, "");  // later benchmarks don't wait
    return false;
  };
}

// A plain run has a fixed length, so both versions begin it together instead.
export function waitForOther(now) {
  const isOtherBusy = startBeside(now), neverSet = new Int32Array(new SharedArrayBuffer(4));
  while (isOtherBusy()) Atomics.wait(neverSet, 0, 0, 1);
}
