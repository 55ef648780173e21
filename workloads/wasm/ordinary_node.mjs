// What users meet in an ordinary Node is measured in a child that gets none of this process's V8 flags but the one
// without which it would refuse the module.
import {spawnSync} from "node:child_process";
import {readFileSync} from "node:fs";
import {fileURLToPath} from "node:url";

import {nodeFlags} from "../runtime/js/loader.mjs";

// A script may use a minute of processor time, which doesn't depend on the machine's load. The timeout only ends a hang.
const defaultCpuLimitMs = 60_000;
const timeoutMs = 600_000;
const unsettledAwait = 13;  // Node exits with this code if a script still awaits something, and Node 20 prints nothing then.

// Returns the processor time of all children that have ended. Linux counts it in ticks of 10 ms.
function childrenCpuMs() {
  const fields = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1).split(" ");
  return 10 * (Number(fields[13]) + Number(fields[14]));
}

const answers = new Map();

// Whether this Node knows the flag: V8 drops that of a feature which every engine has by now, and Node then refuses to start.
export function takes(flag) {
  if (!answers.has(flag)) answers.set(flag, spawnSync(process.execPath, [flag, "--version"], {timeout: timeoutMs}).status === 0);
  return answers.get(flag);
}

// Why tests of relaxed SIMD are left out here, or false.
export const withoutRelaxed = parseInt(process.versions.node) < 20 && "Node 18 has relaxed SIMD only as an early draft had it";

// Below the error Node writes the stack and its own version.
function reason(stderr) {
  const lines = stderr.trim().split("\n");
  return lines.findLast((line) => /^(FATAL ERROR|Uncaught|\w*Error\b).*: /.test(line)) ?? lines.at(-1);
}

// Returns what a script beside this file prints, and how long its process took.
export const ordinaryNode = (context, script, ...argv) => flaggedNode(context, [], script, ...argv);

function flaggedNode({variant, cpuLimitMs = defaultCpuLimitMs}, flags, script, ...argv) {
  const path = fileURLToPath(new URL(script, import.meta.url));
  const ofVariant = (nodeFlags[variant] ?? []).filter(takes);
  // Node parses all certificates at each start if this variable is set, which takes three times as long as the start itself.
  const env = {...process.env, NODE_EXTRA_CA_CERTS: undefined};
  const cpuBeforeMs = childrenCpuMs();
  const start = process.hrtime.bigint();
  const child = spawnSync(process.execPath, [...ofVariant, ...flags, path, ...argv], {encoding: "utf8", timeout: timeoutMs, env});
  const process_ns = Number(process.hrtime.bigint() - start);
  if (child.status === unsettledAwait) throw new Error(`${script}: Node's event loop ran empty before the work was done`);
  if (child.status !== 0) throw new Error(`${script}: ${child.error?.message ?? reason(child.stderr)}`);
  if (childrenCpuMs() - cpuBeforeMs > cpuLimitMs) throw new Error(`${script} used more than ${cpuLimitMs / 1000} s of processor time`);
  return {...JSON.parse(child.stdout), process_ns};
}

const median = (values) => values.slice().sort((a, b) => a - b)[values.length >> 1];

// What make() of a benchmark returns whose operation is a process that runs `script`, which prints load_ns, cpu_ns and
// the figures of `names`, of which the median is reported; `flags` are Node's. `check` returns "" or what is wrong with what one printed.
export function processes(context, script, argv, {check, names = [], flags = []}) {
  const starts = [];
  return {
    run(n) {
      let realNs = 0;
      let cpuNs = 0;
      for (let i = 0; i < n; ++i) {
        const start = flaggedNode(context, flags, script, ...argv);
        starts.push(start);
        realNs += start.load_ns;
        cpuNs += start.cpu_ns;
      }
      return {done: n, realNs, cpuNs};
    },
    check: () => starts.map(check).find((problem) => problem !== "") ?? "",
    metrics: Object.fromEntries(names.map((name) => [name, () => median(starts.map((start) => start[name]))])),
  };
}
