// Samples a whole Node program, including its imports. Every Node process of the command loads this file first (NODE_OPTIONS=--import).
import {appendFileSync} from "node:fs";
import {performance} from "node:perf_hooks";
import {isMainThread} from "node:worker_threads";
import {startProfile} from "./profile.mjs";

const isPackageManager = /\/(npm|npx|pnpm|yarn|corepack)(-cli)?(\.c?js)?$/.test(process.argv[1] ?? "");

function profileUntilExit() {
  const stop = startProfile(true);
  // Until Node has started, there's nothing to sample. The time since then was spent on loading these hooks.
  const startMs = performance.now() - Math.max(performance.nodeTiming.bootstrapComplete, 0);
  // swarmperf ends a server with this signal, which would skip the exit handlers.
  if (process.env.SWARMPERF_SERVER && isMainThread) process.on("SIGTERM", () => process.exit());
  process.on("exit", () => {
    const stopping = performance.now();
    stop();
    const overhead = (startMs + performance.now() - stopping) / 1000;
    if (isMainThread) appendFileSync(String(process.env.SWARMPERF_STACKS), JSON.stringify({overhead}) + "\n");
  });
}

if (!isPackageManager && process.env.SWARMPERF_STACKS) profileUntilExit();
