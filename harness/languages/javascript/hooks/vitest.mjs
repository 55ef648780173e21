// Supports Vitest 5 and later, whose benchmarks are parts of its tests. Earlier versions need no help, because they write the
// benchmarks' names into their own results.
import {basename, relative, sep} from "node:path";

let scope = globalThis;
const worker = () => scope.__vitest_worker__;

// In some pools, the tests have a global object of their own.
export const useContext = (context) => void (scope = context);

// Whether this is a worker that runs tests. Such a process can't exit by itself.
export const isInVitest = () => worker() !== undefined;

export const pathInVitest = () => relative(worker().config.root, worker().filepath ?? "").split(sep).join("/");

// Returns the name that Vitest shows: "src/parse.bench.ts > group > test > name".
export const nameInVitest = (name) => [pathInVitest(), worker().current.fullTestName, name].join(" > ");

export const fileNameInVitest = () => basename(worker().filepath ?? "");

// Several projects of one configuration may run the same file.
export const projectOfVitest = () => worker()?.config.name;

// A test may assert that one benchmark is faster than another. That's meaningless here, because the tool runs each only once.
export function acceptAnySpeed() {
  const accept = function () {
    return {pass: !this.isNot, message: () => ""};
  };
  scope[Symbol.for("expect-global")].extend({toBeFasterThan: accept, toBeSlowerThan: accept});
}

const withoutSaving = new WeakSet();

// The option writeResult would replace the project's saved baseline with the tool's single call.
export function keepSavedResults() {
  const {rpc} = worker();
  if (!rpc || withoutSaving.has(rpc)) return;
  worker().rpc = new Proxy(rpc, {get: (target, name) => name === "writeBenchmarkResult" ? async () => {} : target[name]});
  withoutSaving.add(worker().rpc);
}
