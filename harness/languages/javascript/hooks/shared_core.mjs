// Reports whether a benchmark's time is valid on a shared core. The fair clock excludes the time in which this thread waits for
// the core, but not the time in which it waits for other threads. The clock's own summary covers the whole process; this one
// covers only the batches, without the loading of modules.
import {appendFileSync, readFileSync, readdirSync} from "node:fs";
import {setFlagsFromString} from "node:v8";

const summary = process.env.SWARMPERF_CLOCK_SUMMARY;

// Without this flag, several threads would collect young objects on one core, while this one waits. The flag doesn't change the
// medians.
if (summary) setFlagsFromString("--no-parallel-scavenge");

// A thread or process may end at any moment.
function readOr(read, fallback) {
  try {
    return read();
  } catch {
    return fallback;
  }
}

const wordsOf = (file) => readOr(() => readFileSync(file, "utf8"), "").split(" ").filter(Boolean);
const threadsOf = (pid) => readOr(() => readdirSync(`/proc/${pid}/task`), []).map((thread) => `/proc/${pid}/task/${thread}`);
const cpuTimeOf = (thread) => Number(wordsOf(`${thread}/schedstat`)[0] ?? 0);  // nanoseconds
const waitingTimeOf = (thread) => Number(wordsOf(`${thread}/schedstat`)[1] ?? 0);

// Returns for how long the threads of this process have waited for a core, in seconds.
export const secondsWaitedForCore = () => threadsOf("self").reduce((sum, thread) => sum + waitingTimeOf(thread), 0) / 1e9;

// Returns the threads of all running processes that these threads have started, directly or not.
function descendantsOf(threads) {
  const started = threads.flatMap((thread) => wordsOf(`${thread}/children`)).flatMap(threadsOf);
  return started.length === 0 ? [] : [...started, ...descendantsOf(started)];
}

// Linux counts the CPU time of exited children in steps of 10 ms, so short-lived children are detected by their page faults
// instead.
const faultsOfEndedChildren = () => readFileSync("/proc/self/stat", "utf8").split(") ").at(-1).split(" ")[8];

const childrenNow = () => ({
  living: descendantsOf(threadsOf("self")).reduce((sum, thread) => sum + cpuTimeOf(thread), 0), faults: faultsOfEndedChildren()});

// V8 compiles and collects garbage on these threads. Older versions of Node don't name them, but start them right after the
// timer thread.
function threadsOfV8() {
  const age = (thread) => (Number(thread.split("/").at(-1)) - process.pid) >>> 0;
  const threads = threadsOf("self").sort((a, b) => age(a) - age(b));
  const named = threads.filter((thread) => wordsOf(`${thread}/comm`).join().includes("V8Worker"));
  return named.length > 0 ? named : threads.slice(2, 6);
}
let engineThreads;

function timesNow(now) {
  const engineTime = (engineThreads ??= threadsOfV8()).reduce((sum, thread) => sum + cpuTimeOf(thread), 0);
  const {user, system} = process.cpuUsage();  // This also refreshes the thread's own CPU time, which may be a tick old.
  return {all: 1000 * (user + system) - engineTime, at: 1e9 * now(), ran: cpuTimeOf("/proc/thread-self")};
}

// Returns a function that ends the summary. `now` is the clock that the batches are timed by, in seconds.
export function startSummary(now) {
  if (!summary) return () => {};
  const childrenBefore = childrenNow(), before = timesNow(now);
  return () => {
    const after = timesNow(now), children = childrenNow();
    const own = after.ran - before.ran, slept = Math.max(0, after.at - before.at - own);
    const endedChildTime = children.faults === childrenBefore.faults ? 0 : slept;
    const others = Math.max(0, after.all - before.all - own) + Math.max(0, children.living - childrenBefore.living) + endedChildTime;
    appendFileSync(`${summary}.measured`, `${own} ${Math.round(Math.min(slept, others))} ${Math.round(others)}\n`);
  };
}
