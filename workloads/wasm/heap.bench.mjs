// The JavaScript heap of a busy program under Node, in processes of their own: as it is, with the flags for large heaps,
// and with the monitor that looks how full it is. gc_ns is what the collector had of one run, look_ns what one look took.
import {heapFlags} from "../runtime/js/heap_monitor.mjs";
import {processes} from "./ordinary_node.mjs";

const benchmark = (arm, argv, flags, names) => ({
  name: "wasm/heap", ...arm, clock: "wall", freshProcess: true, maxBatches: 1,
  make: (context) => processes(context, "heap_churn.mjs", argv, {check: ({problem}) => problem, names, flags}),
  metrics: names.map((name) => ({name, unit: "ns", kind: "time", tail: true})),
});

export default [
  benchmark({}, ["watched"], heapFlags, ["gc_ns", "look_ns"]),
  benchmark({impl: "unwatched"}, [], heapFlags, ["gc_ns"]),
  benchmark({impl: "default"}, [], [], ["gc_ns"]),
];
