// The swarm of daa/swarm_campaign.h, written with the npm package's public functions. The members send their changes, proposals and votes
// to each other, and pay through an agent that keeps the ledger. The main thread is the sponsor: it pays the wages, and calls each step
// of a round. That needs no further waiting, because whatever an agent sent before it answered is ahead of the sponsor's next message.
import {configure, createAgents, createNetwork} from "#swarmperf";
import {batch, generateImages, imageCountOf, proposerReward, score, stepsPerRound, widths} from "./campaign_agent.mjs";

const wantedLoss = 0.3, maxRounds = 50, judgedImages = 512, purse = 1_000_000n, transferFee = 2n;
const wage = BigInt(stepsPerRound * batch);  // one token for each image of a round

/**
 * The first `faulty` members hand in nonsense. `workers` defaults to the package's number.
 * @param {import("./swarm_agent.mjs").ModuleSettings} settings @param {{agents: number, faulty?: number, rounds?: number, workers?: number}} plan
 */
export async function runCampaign(settings, {agents: count, faulty = 0, rounds: roundLimit = maxRounds, workers}) {
  configure(settings);
  const [agents, network] = await Promise.all([createAgents({script: new URL("campaign_agent.mjs", import.meta.url), workers}), createNetwork({widths})]);
  const stakes = Array.from({length: count}, (_, index) => imageCountOf(index)), sponsor = count;  // The sponsor has the last account.
  const [members, bank, unseen] = await Promise.all([
    Promise.all(stakes.map((_, index) => agents.spawn("member", {index, stakes, isFaulty: index < faulty, settings}))),
    agents.spawn("bank", {balances: [...stakes.map(BigInt), purse], settings}), generateImages(judgedImages, 0),
  ]);
  const askAll = (/** @type {import("./campaign_agent.mjs").SponsorMessage} */ message) => Promise.all(members.map((to) => agents.ask(to, message)));

  /** @type {number[]} the proposers of the steps that stood */
  const proposers = [];
  let standing = {loss: Infinity, accuracy: 0}, merging = "mean", rounds = 0;
  for (; standing.loss > wantedLoss && rounds < roundLimit; ++rounds) {
    const proposer = rounds % count;
    await askAll({train: {members, proposer, bank}});
    const step = await agents.ask(members[proposer], {propose: true});
    merging = step.merging;
    await askAll({haveVoted: true});
    const decisions = await askAll({settle: true});
    if (new Set(decisions).size > 1) throw new Error("the members disagree about the result of a vote");
    if (!decisions[0]) continue;
    await Promise.all(members.map((_, to) => agents.ask(bank, {from: sponsor, to, amount: wage, operation: "task"})));
    standing = score(network, step.proposal, unseen);
    proposers.push(proposer);
  }
  /** @type {{earnings: bigint[], isSupplyIntact: boolean}} */
  const {earnings, isSupplyIntact} = await agents.ask(bank, "statement");
  network.close();
  await agents.close();
  return {...standing, rounds, proposers, merging, images: rounds * count * stepsPerRound * batch, earnings: earnings.slice(0, count), isSupplyIntact};
}

/** Returns what's wrong with an outcome, or "". @param {Awaited<ReturnType<typeof runCampaign>>} outcome @param {number} faulty */
export function campaignProblem({loss, proposers, merging, earnings, isSupplyIntact}, faulty) {
  if (!(loss <= wantedLoss)) return `the campaign is unfinished, at a loss of ${loss}`;
  const payForStep = (/** @type {boolean} */ isProposer) => wage + (isProposer ? BigInt(earnings.length - 1) * proposerReward : -proposerReward - transferFee);
  const wrong = earnings.findIndex((earned, index) => earned !== proposers.reduce((sum, proposer) => sum + payForStep(proposer === index), 0n));
  if (wrong >= 0) return `member ${wrong} has the wrong pay for ${proposers.length} steps`;
  if (!isSupplyIntact) return "tokens were made or lost";
  return faulty === 0 || merging === "median" ? "" : "the faulty agents' steps weren't rejected";
}
