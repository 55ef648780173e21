// The campaigns of workloads/daa/training.native.bench.cpp, on the npm package's agents. In daa/autonomy, two of ten agents are faulty.
import {scriptedLoad} from "./scripted_load.mjs";

const script = "campaign_load.mjs";
const metrics = [{name: "accuracy", unit: "1", better: "more", kind: "share"}, {name: "images_per_s", unit: "1/s", better: "more"}];
const rounds = {name: "rounds", unit: "1", exact: true};

export default [
  ...[5, 10, 20].map((agents) => scriptedLoad({name: `daa/campaign/agents=${agents}`, version: 2, tags: agents === 10 ? [] : ["grid"], metrics, script, argv: [agents, 0]})),
  scriptedLoad({name: "daa/autonomy", version: 2, metrics: [rounds], script, argv: [10, 2]}),
];
