// Follows a message through the timers, promises and callbacks that its handler starts, so that a worker's death can be traced to the
// message that caused it (agent_recovery.mjs). Node's hooks slow every promise down, so they're only on while a suspect runs.
import {createHook, executionAsyncResource} from "node:async_hooks";

const tagKey = Symbol("swarmperf.tag");

/** @type {import("./agent_recovery.mjs").CreateTracer} */
export function createTracer(onSwitch) {
  /** @type {number[]} */
  const outerTags = [];
  let current = 0;

  /** @param {number} tag */
  function switchTo(tag) {
    if (tag !== current) onSwitch(current, tag);
    current = tag;
  }
  /** @param {number} tag */
  function enter(tag) {
    outerTags.push(current);
    switchTo(tag);
  }
  const leave = () => switchTo(outerTags.pop() ?? 0);
  const hook = createHook({
    init: (_id, _type, _trigger, resource) => void Reflect.set(resource, tagKey, current),
    before: () => enter(Reflect.get(executionAsyncResource(), tagKey) ?? 0),
    after: leave,
  });
  return {
    enter(tag) {
      hook.enable();
      enter(tag);
    },
    leave,
    stop() {
      hook.disable();
      outerTags.length = 0;
      switchTo(0);
    },
  };
}
