// Tests the campaign on JavaScript agents, and that its check notices what can go wrong.
import assert from "node:assert/strict";
import {test} from "node:test";

import {skip} from "../runtime/js/fixture/package.mjs";
import {campaignProblem, runCampaign} from "./campaign.mjs";
import {settingsOf} from "./swarm_agent.mjs";

const settings = settingsOf({variant: "simd"});

test("a faulty agent's steps are rejected and unpaid, until the median makes it harmless", {skip}, async () => {
  const outcome = await runCampaign(settings, {agents: 10, faulty: 1, workers: 2});
  assert.equal(campaignProblem(outcome, 1), "");
  assert.ok(outcome.merging === "median" && outcome.proposers.length <= outcome.rounds - 2 && outcome.accuracy > 0.85, JSON.stringify(outcome.accuracy));
  assert.match(campaignProblem({...outcome, earnings: [0n, ...outcome.earnings.slice(1)]}, 1), /member 0 has the wrong pay/);
  assert.match(campaignProblem({...outcome, isSupplyIntact: false}, 1), /made or lost/);
  assert.match(campaignProblem({...outcome, merging: "mean"}, 1), /weren't rejected/);
});

test("nothing stands if faulty agents hold more than a third of the stakes", {skip}, async () => {
  const outcome = await runCampaign(settings, {agents: 3, faulty: 2, rounds: 2});
  assert.match(campaignProblem(outcome, 2), /unfinished/);
  assert.deepEqual([outcome.proposers, outcome.earnings], [[], [0n, 0n, 0n]]);
});

test("the members pay the proposer, and learn the same on any number of workers", {skip}, async () => {
  const one = await runCampaign(settings, {agents: 3, rounds: 1, workers: 1});
  assert.deepEqual(one.earnings, [650n, 633n, 633n], "the wage is 640, the reward 5, and the fee 2");
  assert.deepEqual(await runCampaign(settings, {agents: 3, rounds: 1, workers: 3}), one);
});
