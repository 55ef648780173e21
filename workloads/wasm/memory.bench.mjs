// Memory of the runtime under Node, in processes of their own.
//
// wasm/memory/start: what it takes until agents answer, beyond a bare Node. memory_bytes is what the process grew by, and
// linear_bytes the size of the modules' memories, whether it's resident or not. The arm `eager` loads the
// package's other modules, too, at the start.
// wasm/memory/growth: by how much memory grows in an hour of load, which is run as fast as it goes.
// The two benchmarks that end in /createAgents measure the same for agents on the default number of worker threads.
import {processes} from "./ordinary_node.mjs";

const benchmark = ({figures, unit, kind, leastChanges = {}, script, argv = [], ...declared}) => ({
  clock: "wall", freshProcess: true, maxBatches: 3, ...declared,
  make: (context) => processes(context, script, [context.folder.href ?? context.folder, context.variant, ...argv],
    {check: ({problem}) => problem, names: figures}),
  metrics: figures.map((name) => ({name, unit, kind, least_change: leastChanges[name] ?? 0})),
});

const start = {name: "wasm/memory/start", version: 3, figures: ["memory_bytes", "linear_bytes"], unit: "B", kind: "bytes", script: "memory_start.mjs"};

const growth = {name: "wasm/memory/growth", figures: ["resident_growth", "live_growth"], unit: "B/h", kind: "count", script: "memory_soak.mjs", maxBatches: 1,
  leastChanges: {resident_growth: 2e6, live_growth: 1e5}};
const withAgents = (declared, argv, tags) => benchmark({...declared, name: `${declared.name}/createAgents`, version: (declared.version ?? 2) + 1, script: "agents_memory.mjs", argv, tags});

export default [
  benchmark({...start, argv: ["lazy"]}),
  benchmark({...start, impl: "eager", argv: ["eager"]}),
  benchmark({...growth, tags: ["untimed"]}),
  withAgents(start, ["start"], []),
  withAgents({...start, impl: "one_worker"}, ["start", "1"], []),
  benchmark({...start, name: "wasm/memory/further_worker", version: 1, figures: ["memory_bytes"], script: "agents_memory.mjs", argv: ["further_worker"]}),
  withAgents(growth, ["growth"], ["no-warm-up", "untimed"]),
];
