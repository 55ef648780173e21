// The campaign of runtime/training/campaign.h, written with the npm package's public functions. Agents train a network together, vote on
// each step with their stakes, and are paid for the steps that stand. After two rejected steps in a row, changes are merged by their median.
import {configure, createAgents, createArrays, createLedger, createNetwork} from "#swarmperf";
import {batch, generateImages, imageCountOf, modelOf, score, stepsPerRound, widths} from "./campaign_agent.mjs";
import {sendOrThrow} from "./checked_send.mjs";

const wantedLoss = 0.3, maxRounds = 50, judgedImages = 512, purse = 1_000_000n, treasury = 0;
const wage = BigInt(stepsPerRound * batch);  // one token for each image of a round

/**
 * Runs on one worker, like the native benchmark. The first `faulty` agents hand in nonsense.
 * @param {import("./swarm_agent.mjs").ModuleSettings} settings @param {{agents: number, faulty?: number, rounds?: number}} plan
 */
export async function runCampaign(settings, {agents: count, faulty = 0, rounds: roundLimit = maxRounds}) {
  configure(settings);
  const [agents, arrays, ledger, network] = await Promise.all([
    createAgents({script: new URL("campaign_agent.mjs", import.meta.url), workers: 1}), createArrays(), createLedger(), createNetwork({widths}),
  ]);
  const stakes = Array.from({length: count}, (_, index) => imageCountOf(index)), allStakes = stakes.reduce((sum, stake) => sum + stake);
  const sponsor = ledger.open(purse), accounts = stakes.map((stake) => ledger.open(BigInt(stake)));
  const members = await Promise.all(stakes.map((_, index) => agents.spawn("trainer", {index, isFaulty: index < faulty, settings})));
  const askAll = (/** @type {import("./campaign_agent.mjs").Order} */ order) => Promise.all(members.map((member) => agents.ask(member, order)));
  const unseen = generateImages(judgedImages, 0);

  /** @type {"mean" | "median"} */
  let merging = "mean";
  /** @type {Float32Array} */
  let model = modelOf(network);
  let standing = score(network, model, unseen), rounds = 0, accepted = 0, rejectedInARow = 0;
  for (; standing.loss > wantedLoss && rounds < roundLimit; ++rounds) {
    const proposal = arrays.merge(await askAll({train: model}), merging);
    for (let i = 0; i < proposal.length; ++i) proposal[i] += model[i];
    if (3 * arrays.tally(await askAll({vote: proposal}), stakes) <= 2 * allStakes) {
      if (++rejectedInARow === 2) merging = "median";
      continue;
    }
    for (const member of members) sendOrThrow(agents, member, {accept: true});
    for (const to of accounts) ledger.perform({from: sponsor, to, amount: wage, operation: "task"});
    [model, standing, rejectedInARow] = [proposal, score(network, proposal, unseen), 0];
    ++accepted;
  }
  const outcome = {
    ...standing, rounds, accepted, merging, images: rounds * count * stepsPerRound * batch, fees: ledger.balance(treasury),
    earnings: accounts.map((account, index) => ledger.balance(account) - BigInt(stakes[index])), isSupplyIntact: ledger.audit() === ledger.supply(),
  };
  for (const part of [arrays, ledger, network]) part.close();
  await agents.close();
  return outcome;
}

/** Returns what's wrong with an outcome, or "". @param {Awaited<ReturnType<typeof runCampaign>>} outcome @param {number} faulty */
export function campaignProblem({loss, accepted, merging, fees, earnings, isSupplyIntact}, faulty) {
  if (!(loss <= wantedLoss)) return `the campaign is unfinished, at a loss of ${loss}`;
  if (fees === 0n || earnings.some((earned) => earned !== BigInt(accepted) * wage)) return `the agents weren't paid for ${accepted} steps`;
  if (!isSupplyIntact) return "tokens were made or lost";
  return faulty === 0 || merging === "median" ? "" : "the faulty agents' steps weren't rejected";
}
