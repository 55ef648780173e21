// Tests how long a run that looks for leaks is.
import assert from "node:assert/strict";
import {execFileSync, spawn} from "node:child_process";
import {readFileSync} from "node:fs";
import test from "node:test";

const core = readFileSync("/proc/self/status", "utf8").match(/Cpus_allowed_list:\s*(\d+)/)[1];

// Returns the number of calls in a run of 0.2 s.
function callsOf(call) {
  const program = `import {RetentionBatches} from "${new URL("retention.mjs", import.meta.url)}";
    const cpuMs = () => Object.values(process.cpuUsage()).reduce((user, system) => user + system) / 1000;
    let calls = 0;
    await new RetentionBatches().runWithEventLoop(async (operations) => { for (; operations > 0; --operations, ++calls) { ${call} } });
    console.log(String(calls));`;
  const env = {...process.env, SWARMPERF_RETENTION_S: "0.2"};
  return Number(execFileSync("taskset", ["--cpu-list", core, process.execPath, "--input-type=module", "--eval", program], {env}));
}

test("neighbours on the core don't take calls away", (context) => {
  const neighbours = Array.from({length: 4}, () => spawn("taskset", ["--cpu-list", core, "timeout", "60", "sh", "-c", "while :; do :; done"]));
  context.after(() => neighbours.forEach((neighbour) => neighbour.kill()));
  const calls = callsOf("for (const end = cpuMs() + 1; cpuMs() < end;);");
  assert.ok(calls > 100, `${calls} calls`);
});

test("a benchmark that sleeps isn't run for longer", () => {
  const calls = callsOf("await new Promise((resolve) => setTimeout(resolve, 20));");
  assert.ok(calls < 40, `${calls} calls`);
});
