// Both versions of a pair run on one core, so that what slows one down slows the other, too. A process measures one benchmark
// after the other, each until its times are steady, and soon wouldn't measure the same one as its neighbour. That's why each
// benchmark goes on until both are ready.
import {existsSync, writeFileSync} from "node:fs";
import {dirname, join} from "node:path";

const patience = 2;  // seconds; the other process may have started later, or have no such benchmark
const own = dirname(process.env.SWARMPERF_QUESTION ?? "."), other = process.env.SWARMPERF_BESIDE;
const alone = join(own, "alone");

// The number of the benchmark that is measured now: also those of other threads count.
function number() {
  let found = 0;
  while (existsSync(join(own, `ready-${found}`))) ++found;
  return found;
}

// Returns what says, whenever it is asked, whether the other version still measures the same benchmark.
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
    writeFileSync(alone, "");  // no benchmark after this one waits again
    return false;
  };
}

// A plain run has a fixed length, so both versions begin it together instead.
export function waitForOther(now) {
  const isOtherBusy = startBeside(now), neverSet = new Int32Array(new SharedArrayBuffer(4));
  while (isOtherBusy()) Atomics.wait(neverSet, 0, 0, 1);
}
