// Runs in a process of its own, and prints as JSON how much memory createAgents() takes.
//   node agents_memory.mjs FOLDER VARIANT start [WORKERS]        the growth over a bare Node, until eight agents have answered
//   node agents_memory.mjs FOLDER VARIANT further_worker         the growth after that, until eight more have answered on a new worker
//   node agents_memory.mjs FOLDER VARIANT growth [KEEP_BYTES]    the growth for each hour of load, with an optional planted leak in a worker
// Each round stands for a second, and we ignore the first twenty minutes for each worker, like memory_soak.mjs. Resident memory moves in steps,
// so the slope covers two hours. In a round, two agents start, answer and are retired, and two lasting ones exchange ten messages.
import {setFlagsFromString} from "node:v8";
import {runInNewContext} from "node:vm";

import {spawnProbes, sum} from "./each_worker.mjs";
import {slope} from "./slope.mjs";

const bareBytes = process.memoryUsage.rss(), startNs = process.hrtime.bigint(), startCpu = process.cpuUsage();
const [, variant, figure, setting] = process.argv.slice(2);
const hour = 3600, sampleEvery = 240, roundsAtOnce = 8;

if (figure === "growth") setFlagsFromString("--expose-gc");
const {createAgents} = await import("#swarmperf");
const script = new URL("swarm_agent.mjs", import.meta.url), keepBytes = Number(setting ?? 0);
const workers = figure === "further_worker" ? 1 : figure === "start" && setting ? Number(setting) : undefined;
const agents = await createAgents({script, workers});
const warmUp = 1200 * agents.workers, askProbes = await spawnProbes(agents, "memoryProbe");
const settings = {variant}, image = Float32Array.from({length: 784}, (_, i) => i % 97 / 97);
let problem = "";

async function spawnAndAsk(team = agents) {
  const agent = await team.spawn("classifier", settings);
  const total = sum(await team.ask(agent, image));
  if (!(Math.abs(total - 1) < 1e-5)) problem ||= `the probabilities add up to ${total}`;
  return agent;
}

const askEight = (team) => Promise.all(Array.from({length: 8}, () => spawnAndAsk(team)));

async function startFigures() {
  const linearBytes = async () => sum((await askProbes({})).map((worker) => worker.linearBytes)), before = await linearBytes();
  await askEight(agents);
  return {memory_bytes: process.memoryUsage.rss() - bareBytes, linear_bytes: await linearBytes() - before};
}

async function furtherWorkerFigures() {
  await askEight(agents);
  const before = process.memoryUsage.rss(), others = await createAgents({script, workers: 1});
  await askEight(others);
  const memory_bytes = process.memoryUsage.rss() - before;
  await others.close();
  return {memory_bytes};
}

async function growthFigures() {
  const collectGarbage = runInNewContext("gc"), samples = [];
  const [probe, partner] = [await agents.spawn("memoryProbe"), await agents.spawn("incrementer")];
  const round = () => Promise.all([
    ...[0, 1].map(async () => agents.retire(await spawnAndAsk())), agents.ask(probe, {partner, keepBytes}),
  ]);
  for (let i = 0; i < warmUp + 2 * hour; i += roundsAtOnce) {
    await Promise.all(Array.from({length: roundsAtOnce}, round));  // This saves the time that threads take to wake.
    if (i % sampleEvery !== 0) continue;
    const liveBytes = sum((await askProbes({collects: true})).map((worker) => worker.liveBytes));
    collectGarbage();
    const {rss, heapUsed, external} = process.memoryUsage();
    if (i >= warmUp) samples.push({hours: i / hour, rss, live: liveBytes + heapUsed + external});
  }
  return {resident_growth: slope(samples.map(({hours, rss}) => [hours, rss])), live_growth: slope(samples.map(({hours, live}) => [hours, live]))};
}

const figures = await {start: startFigures, further_worker: furtherWorkerFigures, growth: growthFigures}[figure]();
const {user, system} = process.cpuUsage(startCpu);
console.log(JSON.stringify({...figures, load_ns: Number(process.hrtime.bigint() - startNs), cpu_ns: 1000 * (user + system), problem}));
await agents.close();
