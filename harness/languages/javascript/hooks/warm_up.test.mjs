// Tests when a short run may end, with scripted times.
import assert from "node:assert/strict";
import test from "node:test";
import {WarmUp} from "./warm_up.mjs";

function isDoneAfter(milliseconds) {
  const warmUp = new WarmUp();
  for (const each of milliseconds) warmUp.add(each / 1000, 100);
  return warmUp.isDone();
}
const steady = (batches) => new Array(batches).fill(1);

test("a small function is warm early", () => assert.ok(isDoneAfter([3, 2, ...steady(55)])));
test("a steady stretch between long compilations doesn't end the warm-up", () => assert.ok(!isDoneAfter([8, ...steady(20), 15, ...steady(30)])));
test("a few calls that all include compilations aren't steady", () => assert.ok(!isDoneAfter([17, 17, 17, 17, 17, 17])));
