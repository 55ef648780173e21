// Gives agents' code an empty AsyncLocalStorage. Otherwise, a message would run in the context of whoever woke the scheduler.
import {AsyncLocalStorage, AsyncResource} from "node:async_hooks";

/** Call this before any agent runs. @returns {import("./agent_scheduler.mjs").AsyncScope} */
export function createAsyncScope() {
  const root = new AsyncResource("swarmperf"), create = () => new AsyncResource("swarmperf");
  let resource = create();
  const scope = {
    isDirty: false,
    /** @param {() => void} work */
    run(work) {
      if (scope.isDirty) resource = root.runInAsyncScope(create);
      scope.isDirty = false;
      resource.runInAsyncScope(work);
    },
  };
  // A new context for each message would slow light ones down by a third. Only enterWith() changes a context for good.
  const {enterWith} = AsyncLocalStorage.prototype;
  AsyncLocalStorage.prototype.enterWith = function (store) {
    scope.isDirty = true;
    enterWith.call(this, store);
  };
  return scope;
}
