// The agents of campaign.mjs. Each trains the shared model on images that only it has, and votes on each merged step.
import {configure, createNetwork} from "#swarmperf";

/**
 * @typedef {import("../runtime/js/index.js").Network} Network
 * @typedef {{pixels: Float32Array, labels: Uint32Array}} Images
 */

export const widths = [784, 128, 10], batch = 32, stepsPerRound = 20;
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

let isConfigured = false;  // Each call of configure() would make the next agent compile the module again.

/** @typedef {{train: Float32Array} | {vote: Float32Array} | {accept: true}} Order */

/**
 * A faulty agent hands in changes that are a million times too large, and votes the wrong way round.
 * @param {{index: number, isFaulty: boolean, settings: import("./swarm_agent.mjs").ModuleSettings}} data
 */
export async function trainer({index, isFaulty, settings}) {
  if (!isConfigured) configure(settings);
  isConfigured = true;
  const network = await createNetwork({widths, batchMax: batch}), images = generateImages(imageCountOf(index), index + 1);
  let standingLoss = score(network, modelOf(network), images).loss, latestLoss = standingLoss, next = 0;

  /** Returns the change of the model. @param {Float32Array} model */
  function train(model) {
    load(network, model);
    for (let step = 0; step < stepsPerRound; ++step, next = (next + batch) % images.labels.length) {
      network.train(images.pixels.subarray(next * inputs, (next + batch) * inputs), images.labels.subarray(next, next + batch), {rate});
    }
    const change = modelOf(network), factor = isFaulty ? 1e6 : 1;
    for (let i = 0; i < change.length; ++i) change[i] = factor * (change[i] - model[i]);
    return change;
  }

  return (/** @type {Order} */ order) => {
    if ("train" in order) return train(order.train);
    if ("accept" in order) return void (standingLoss = latestLoss);
    latestLoss = score(network, order.vote, images).loss;
    return (latestLoss < standingLoss) !== isFaulty;
  };
}
