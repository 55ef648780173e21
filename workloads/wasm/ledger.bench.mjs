// A thousand payments between 1024 accounts, through the npm package's ledger. The same name natively is workloads/daa/tokens.bench.cpp.
import {configure, createLedger} from "#swarmperf";
import {percentile} from "./paced_load.mjs";
import {settingsOf} from "./swarm_agent.mjs";

const accounts = 1024, payments = 1000, startBalance = 10n ** 15n;

/** @param {Parameters<typeof settingsOf>[0]} context @param {boolean} timesEach */
async function make(context, timesEach) {
  configure(settingsOf(context));
  const ledger = await createLedger(), owners = Array.from({length: accounts}, () => ledger.open(startBalance));
  const transfers = Array.from({length: payments}, (_, i) => {
    const from = i * 7919 % accounts;
    return {from: owners[from], to: owners[(from + 1 + i % 97) % accounts], amount: BigInt(1 + i * 31 % 1000)};
  });
  const latenciesNs = new Float64Array(payments);
  let refused = 0;
  const payAll = () => { for (const transfer of transfers) if (ledger.perform(transfer) !== "none") ++refused; };
  const timeEach = () => transfers.forEach((transfer, i) => {
    const startMs = performance.now();
    if (ledger.perform(transfer) !== "none") ++refused;
    latenciesNs[i] = 1e6 * (performance.now() - startMs);
  });
  return {
    /** @param {number} operations */
    run(operations) {
      for (let i = 0; i < operations; ++i) (timesEach ? timeEach : payAll)();
      return operations;
    },
    check: () => (refused > 0 ? `${refused} payments were refused` : ledger.audit() === BigInt(accounts) * startBalance ? "" : "the supply has changed"),
    itemsPerOp: payments,
    metrics: timesEach ? {latency_p99_ns: () => percentile(latenciesNs, 0.99), latency_p50_ns: () => percentile(latenciesNs, 0.5)} : {},
    close: () => ledger.close(),
  };
}

export default [
  {name: "daa/token/operations", version: 3, make: (/** @type {any} */ context) => make(context, false)},
  {
    name: "daa/token/latency", version: 2, make: (/** @type {any} */ context) => make(context, true),
    metrics: ["latency_p99_ns", "latency_p50_ns"].map((name) => ({name, unit: "ns", kind: "time", tail: true})),
  },
];
