// Tests whom a worker's death is blamed on. Real workers only reach these states through a race.
import assert from "node:assert/strict";
import {test} from "node:test";

import {SuspectTracker} from "./agent_blame.mjs";
import {timers} from "./agent_timers.mjs";

timers.now = () => 1;

const exit = {wasInHandler: true, runningCount: 1, hasProgressed: true};
const waitingAsk = {key: "waiting", agent: 1, sender: "main", id: 1, state: "waiting", tag: 1};

/** Returns the first culprit of ten deaths, each in code that a finished suspect has left behind. */
function culpritAfter(sender) {
  let tracker = new SuspectTracker();
  for (let id = 2; id < 12; ++id) {
    tracker.update(waitingAsk);
    for (const state of ["executing", "done"]) tracker.update({key: `finished ${id}`, agent: 2, sender, id, state, tag: 2});
    const {culprit, next} = tracker.judge(exit, 2);
    if (culprit !== null) return culprit.key;
    tracker = next;
  }
  return null;
}

test("a waiting ask isn't blamed for what answered asks have left behind", () => assert.equal(culpritAfter("main"), null));

test("a waiting ask is blamed in the end if the worker dies in a start's callback, such as a socket's", () => assert.equal(culpritAfter(null), "waiting"));
