// Measures V8's live heap. Only a run that looks for leaks imports this file, because it changes a flag of V8.
import v8 from "node:v8";
import {runInNewContext} from "node:vm";

v8.setFlagsFromString("--expose-gc");
const collect = runInNewContext("gc");

/** @returns {number} the bytes of all live objects and buffers, without compiled code */
export function liveBytes() {
  collect();
  collect();  // The first collection only begins to free buffers.
  const spaces = v8.getHeapSpaceStatistics().filter((space) => !/code|trusted/.test(space.space_name));
  return spaces.reduce((sum, space) => sum + space.space_used_size, process.memoryUsage().external);
}
