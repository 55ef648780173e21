// Runs in a process of its own for wasm/load/package. It imports the npm package, creates one object of each module, and prints as JSON
// how long that took. Usage: node package_start.mjs VARIANT
const variant = /** @type {any} */ (process.argv[2]);
const startNs = process.hrtime.bigint(), startCpu = process.cpuUsage();

const swarmperf = await import("#swarmperf");
swarmperf.configure({variant});
const [hashes] = await Promise.all([
  swarmperf.createHashes(), swarmperf.createSwarm(), swarmperf.createArrays(), swarmperf.createLedger(), swarmperf.createNetwork({widths: [2, 8, 2]}),
]);

const load_ns = Number(process.hrtime.bigint() - startNs), {user, system} = process.cpuUsage(startCpu);
const digest = Buffer.from(hashes.sha256(new Uint8Array())).toString("hex");
console.log(JSON.stringify({load_ns, cpu_ns: 1000 * (user + system), problem: digest.startsWith("e3b0c442") ? "" : `the empty text's hash is ${digest}`}));
