import assert from "node:assert/strict";
import {test} from "node:test";

import {RestartPolicy} from "./agent_restart_policy.mjs";

test("the pauses before restarts double up to five seconds, and start again after progress", () => {
  const policy = new RestartPolicy(null);
  assert.deepEqual(Array.from({length: 12}, () => policy.nextPauseMs(false)), [0, 10, 20, 40, 80, 160, 320, 640, 1280, 2560, 5000, 5000]);
  assert.deepEqual([policy.nextPauseMs(true), policy.nextPauseMs(false)], [0, 10]);
});
