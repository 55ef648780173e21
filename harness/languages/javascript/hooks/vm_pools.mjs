// Supports Vitest's pools vmThreads and vmForks. They load every module into a context of node:vm, where Node's loader hooks don't
// see it.
import vm from "node:vm";
import {tinybenchFile} from "./loader.mjs";
import {observeTinybench} from "./tinybench.mjs";
import {useContext} from "./vitest.mjs";

// The class only exists with --experimental-vm-modules.
export function observeContexts() {
  const internal = /** @type {any} */ (vm), unobserved = new Set();
  if (!internal.SourceTextModule) return;
  internal.SourceTextModule = class extends internal.SourceTextModule {
    constructor(source, options) {
      super(source, options);
      if (tinybenchFile.test(this.identifier)) unobserved.add(this);
    }

    // Node evaluates a module's imports without calling this method for them.
    async evaluate(options) {
      const result = await super.evaluate(options);
      for (const module of unobserved) {
        if (module.status !== "evaluated") continue;
        unobserved.delete(module);
        useContext(module.context);
        observeTinybench(module.namespace);
      }
      return result;
    }
  };
}
