// The agents of message_load.mjs and pressure_load.mjs.
import {paced, percentile} from "./paced_load.mjs";

/** @typedef {import("../runtime/js/index.js").Self<any>} Self */

/** Unlike performance.now(), this clock is the same on all threads. */
export const sharedMs = () => 1000 * process.uptime();

/** Returns a status message of about 84 bytes, as natively. @param {number} number */
const statusText = (number) => `task=${number} state=${number % 5 ? "working" : "waiting"} loss=0.${number * 7919 % 1e6} tokens=${number % 9000} neighbours=1,2,5 queue=${number % 7}`;

/** Sends its messages at a fixed rate, each with the time at which it was due. @param {number} reader @param {Self} self */
export const statusSender = (reader, self) => (/** @type {{count: number, rate: number, startMs: number}} */ {count, rate, startMs}) => {
  const offsetMs = sharedMs() - performance.now();
  return paced(count, rate, (number, dueMs) => self.sendWhenRoom(reader, {number, text: statusText(number), dueMs: dueMs + offsetMs}), startMs - offsetMs);
};

/** Answers "figures" with those of the intact messages since the last time. */
export function statusReader() {
  /** @type {number[]} */
  const latenciesMs = [];
  return (/** @type {{number: number, text: string, dueMs: number} | "figures"} */ message) => {
    if (message !== "figures") return void (message.text === statusText(message.number) && latenciesMs.push(sharedMs() - message.dueMs));
    const values = Float64Array.from(latenciesMs.splice(0));
    return {intact: values.length, latency_p99_ns: 1e6 * percentile(values, 0.99), latency_p50_ns: 1e6 * percentile(values, 0.5)};
  };
}

export const tableBytes = 4 << 20;

/** Needs a table of 4 MiB to answer, which it drops under pressure and builds again. @param {number} index @param {Self} self */
export function tableKeeper(index, self) {
  /** @type {Uint8Array | null} */
  let table = null;
  self.onMemoryPressure(() => { table = null; });
  return (/** @type {number} */ position) => (table ??= new Uint8Array(tableBytes).fill(index % 256))[position] + position;
}
