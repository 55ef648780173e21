// The Node side of three native benchmarks that must-haves are judged by: messages at a fixed rate, the soak, and work under memory pressure.
import {scriptedLoad} from "./scripted_load.mjs";

const latency = {unit: "ns", kind: "time", tail: true}, moreIsBetter = {unit: "1", better: "more"};
const messageMetrics = [{name: "latency_p99_ns", ...latency, primary: true}, {name: "latency_p50_ns", ...latency}];
const soakMetrics = [
  {name: "available", ...moreIsBetter, kind: "share", primary: true}, {name: "answered_in_time", ...moreIsBetter, kind: "share"},
  {name: "processor", unit: "1", kind: "share"}, {name: "answering", ...moreIsBetter}, {name: "resident_bytes", unit: "B", kind: "bytes"},
];
const answered = {name: "answered", ...moreIsBetter, kind: "share"};

export default [
  // This is the busiest of the native cases. Here the messages cross between two workers, because the package has no NATS.
  scriptedLoad({
    name: "scalability/messages/paced/agents=50/rate=200", version: 2, tags: ["two-cores"], metrics: messageMetrics, script: "message_load.mjs", argv: [50, 200],
  }),
  scriptedLoad({name: "scalability/soak", version: 2, tags: ["two-cores"], metrics: soakMetrics, script: "soak_load.mjs"}),
  scriptedLoad({name: "scalability/degraded", version: 2, metrics: [answered], script: "pressure_load.mjs"}),
];
