// The agents of campaign.mjs: the members, which train, merge, vote and pay, and the bank.
import {configure, createArrays, createLedger, createNetwork} from "#swarmperf";
import {sendOrThrow} from "./checked_send.mjs";

/**
 * @typedef {import("../runtime/js/index.js").Network} Network
 * @typedef {{pixels: Float32Array, labels: Uint32Array}} Images
 */

export const widths = [784, 128, 10], batch = 32, stepsPerRound = 20;
export const proposerReward = 5n;  // from each other member, for a step that stands
const [inputs, , classes] = widths, rate = 0.2;

/** Returns seeded numbers from -1 to 1, by Marsaglia's xorshift32. @param {number} seed */
function uniform(seed) {
  let state = Math.imul(seed + 1, 0x9e3779b1);
  return () => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return state / 2 ** 31;
  };
}

/** Each image is the faint picture of its class, with much noise, as in runtime/training/images.cpp. @param {number} count @param {number} seed */
export function generateImages(count, seed) {
  const drawing = uniform(1000), random = uniform(seed), faintness = 4.2 / Math.sqrt(inputs);
  const pictures = Float32Array.from({length: classes * inputs}, () => faintness * drawing());
  const pixels = new Float32Array(count * inputs), labels = new Uint32Array(count);
  for (let image = 0; image < count; ++image) {
    const label = labels[image] = Math.floor((random() + 1) / 2 * classes);
    for (let i = 0; i < inputs; ++i) pixels[image * inputs + i] = pictures[label * inputs + i] + random();
  }
  return {pixels, labels};
}

/** An agent has once, twice or three times as many images, in turn. That's also its stake. @param {number} index */
export const imageCountOf = (index) => 256 * (1 + index % 3);

/** Returns all weights and biases, layer by layer. @param {Network} network */
export function modelOf(network) {
  const parts = widths.slice(1).flatMap((_, layer) => [network.weights(layer), network.bias(layer)]);
  const model = new Float32Array(parts.reduce((length, part) => length + part.length, 0));
  let at = 0;
  for (const part of parts) {
    model.set(part, at);
    at += part.length;
  }
  return model;
}

/** @param {Network} network @param {Float32Array} model */
function load(network, model) {
  let at = 0;
  const next = (/** @type {number} */ length) => model.subarray(at, at += length);
  widths.slice(1).forEach((outputs, layer) => network.setLayer(layer, next(widths[layer] * outputs), next(outputs)));
}

/** The loss is infinite if the model has diverged. @param {Network} network @param {Float32Array} model @param {Images} images */
export function score(network, model, {pixels, labels}) {
  load(network, model);
  const probabilities = network.predict(pixels);
  let loss = 0, known = 0;
  labels.forEach((label, image) => {
    const row = probabilities.subarray(image * classes, (image + 1) * classes);
    loss -= Math.log(Math.max(row[label], 1e-30));
    if (row.every((other) => other <= row[label])) ++known;
  });
  return {loss: Number.isNaN(loss) ? Infinity : loss / labels.length, accuracy: known / labels.length};
}

/**
 * @typedef {import("./swarm_agent.mjs").ModuleSettings} ModuleSettings
 * @typedef {{from: number, to: number, amount: bigint, operation: "task" | "transfer"}} Payment
 * @typedef {{members: number[], proposer: number, bank: number}} Round
 * @typedef {{train: Round} | {propose: true} | {haveVoted: true} | {settle: true}} SponsorMessage
 * @typedef {{from: number, change: Float32Array} | {proposal: Float32Array} | {from: number, isFor: boolean}} MemberMessage
 */

/** @type {ReturnType<typeof createArrays> | undefined} */
let sharedArrays;

/** Configures each worker once, because configure() discards the compiled modules. @param {ModuleSettings} settings */
function arraysOfWorker(settings) {
  if (!sharedArrays) configure(settings);
  return sharedArrays ??= createArrays();
}

/** Carries out payments, and answers any other message with a statement. @param {{balances: bigint[], settings: ModuleSettings}} data */
export async function bank({balances, settings}) {
  await arraysOfWorker(settings);
  const ledger = await createLedger(), accounts = balances.map((balance) => ledger.open(balance));
  return (/** @type {Payment | "statement"} */ order) => {
    if (order === "statement") {
      return {earnings: accounts.map((account, i) => ledger.balance(account) - balances[i]), isSupplyIntact: ledger.audit() === ledger.supply()};
    }
    const refusal = ledger.perform({...order, from: accounts[order.from], to: accounts[order.to]});
    if (refusal !== "none") throw new Error(`the bank refused a payment: ${refusal}`);
    return undefined;
  };
}

/**
 * A faulty member hands in changes that are a million times too large, and votes the wrong way round.
 * @param {{index: number, stakes: number[], isFaulty: boolean, settings: ModuleSettings}} data
 * @param {import("../runtime/js/index.js").Self} self
 */
export async function member({index, stakes, isFaulty, settings}, self) {
  const arrays = await arraysOfWorker(settings);
  const network = await createNetwork({widths, batchMax: batch}), images = generateImages(stakes[index], index + 1);
  /** @type {Float32Array} */
  let model = modelOf(network), proposed = model;
  let loss = score(network, model, images).loss, proposedLoss = loss, next = 0, rejectedInARow = 0;
  /** @type {"mean" | "median"} */
  let merging = "mean";
  /** @type {Round} */
  let round;
  /** @type {Map<number, Float32Array>} */
  const changes = new Map();
  /** @type {Map<number, boolean>} */
  const votes = new Map();

  /** Empties `received`, and returns its values in the members' order. @template T @param {Map<number, T>} received */
  function takeAll(received) {
    if (received.size !== stakes.length) throw new Error(`member ${index} has heard from ${received.size} of ${stakes.length} members`);
    const values = stakes.map((_, from) => /** @type {T} */ (received.get(from)));
    received.clear();
    return values;
  }

  /** @param {MemberMessage} message */
  function broadcast(message) {
    for (const to of round.members) sendOrThrow(self, to, message);
  }

  function train() {
    load(network, model);
    for (let step = 0; step < stepsPerRound; ++step, next = (next + batch) % images.labels.length) {
      network.train(images.pixels.subarray(next * inputs, (next + batch) * inputs), images.labels.subarray(next, next + batch), {rate});
    }
    const change = modelOf(network), factor = isFaulty ? 1e6 : 1;
    for (let i = 0; i < change.length; ++i) change[i] = factor * (change[i] - model[i]);
    sendOrThrow(self, round.members[round.proposer], {from: index, change});
  }

  function propose() {
    const proposal = arrays.merge(takeAll(changes), merging);
    for (let i = 0; i < proposal.length; ++i) proposal[i] += model[i];
    broadcast({proposal});
    return {proposal, merging};
  }

  /** @param {Float32Array} proposal */
  function vote(proposal) {
    [proposed, proposedLoss] = [proposal, score(network, proposal, images).loss];
    broadcast({from: index, isFor: (proposedLoss < loss) !== isFaulty});
  }

  /** Returns whether the step stands. */
  async function settle() {
    const stands = 3 * arrays.tally(takeAll(votes), stakes) > 2 * stakes.reduce((sum, stake) => sum + stake);
    rejectedInARow = stands ? 0 : rejectedInARow + 1;
    if (rejectedInARow === 2) merging = "median";
    if (!stands) return false;
    [model, loss] = [proposed, proposedLoss];
    if (index !== round.proposer) await self.ask(round.bank, {from: index, to: round.proposer, amount: proposerReward, operation: "transfer"});
    return true;
  }

  return (/** @type {SponsorMessage | MemberMessage} */ message) => {
    if ("change" in message) return void changes.set(message.from, message.change);
    if ("isFor" in message) return void votes.set(message.from, message.isFor);
    if ("proposal" in message) return vote(message.proposal);
    if ("propose" in message) return propose();
    if ("settle" in message) return settle();
    if ("haveVoted" in message) return true;  // The proposal was ahead of this question.
    round = message.train;
    return train();
  };
}
