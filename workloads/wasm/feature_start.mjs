// Runs in a process of its own for wasm/load/features. It preloads every tier of the npm package, and prints as JSON how long that took.
// Usage: node feature_start.mjs VARIANT together|one_by_one
import {configure, preload} from "#swarmperf";

const [variant, how] = /** @type {any[]} */ (process.argv.slice(2));
configure({variant});
const begin = process.hrtime.bigint();
const cpu = process.cpuUsage();
if (how === "one_by_one") await preload(["neural"]);
const {loaded} = await preload(["neural", "advanced"]);
const load_ns = Number(process.hrtime.bigint() - begin);
const used = process.cpuUsage(cpu);

console.log(JSON.stringify({load_ns, cpu_ns: 1000 * (used.user + used.system), problem: loaded.length === 3 ? "" : `only these tiers were loaded: ${loaded}`}));
