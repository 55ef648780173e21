// Runs in a process of its own for wasm/memory/start: imports the npm package, lets eight agents answer, then prints as JSON
// what memory that took. Usage: node memory_start.mjs FOLDER VARIANT lazy|eager
const bareBytes = process.memoryUsage.rss();
const start_ns = process.hrtime.bigint();
const cpu = process.cpuUsage();

const swarmperf = await import("#swarmperf");
const inputs = 784, outputs = 10;

const [, variant, how] = process.argv.slice(2);
swarmperf.configure({variant});
const swarm = await swarmperf.createSwarm({seats: 8, warm: 8});
// V8 counts WebAssembly's memory as external, but Node doesn't count it as a buffer.
const linearBytes = ({external, arrayBuffers} = process.memoryUsage()) => external - arrayBuffers;
const linearBytesBefore = linearBytes();
const others = how !== "eager" ? [] : await Promise.all([
  swarmperf.createHashes(), swarmperf.createArrays(), swarmperf.createLedger(), swarmperf.createNetwork({widths: [2, 8, 2]}),
]);
const linearBytesOfOthers = linearBytes() - linearBytesBefore;
const agents = Array.from({length: 8}, () => swarm.spawn());
const answers = swarm.ask(agents, Float32Array.from({length: inputs * agents.length}, (_, i) => i % 97 / 97));

const load_ns = Number(process.hrtime.bigint() - start_ns);
const used = process.cpuUsage(cpu);
const memory_bytes = process.memoryUsage.rss() - bareBytes;
const linear_bytes = swarm.linearBytes + linearBytesOfOthers;
for (const other of others) other.close();
const sums = agents.map((_, i) => answers.subarray(i * outputs, (i + 1) * outputs).reduce((sum, p) => sum + p, 0));
console.log(JSON.stringify({
  memory_bytes,
  linear_bytes,
  load_ns,
  cpu_ns: 1000 * (used.user + used.system),
  problem: sums.every((sum) => Math.abs(sum - 1) < 1e-5) ? "" : `probabilities that add up to ${sums}`,
}));
