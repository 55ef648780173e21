// The package's networks. They wrap mlp.mjs, and also accept any number of rows, pack their weights automatically, and can be
// saved.
import {assertNumbers, assertOptions} from "./arrays.mjs";
import {dispose, planWithSeed} from "./closing.mjs";
import {instanceOf} from "./instance.mjs";
import {Mlp} from "./mlp.mjs";
import {networkOf, savedNetwork} from "./saved_network.mjs";

/**
 * @typedef {Float32Array | number[]} Numbers
 */

const predictionsBeforePacking = 2;  // with no training in between; packing costs as much as one unpacked prediction

class Network {
  #net;
  #widths;
  #hidden;
  #batchMax;
  #predictions = 0;
  #open = true;

  /** @param {WebAssembly.Instance} module @param {import("./index.js").NetworkPlan} plan */
  constructor(module, {widths, hidden = "relu", batchMax = 64, seed = 1}) {
    this.#net = new Mlp(module, {widths, hidden, batchMax, seed});
    this.#widths = Array.from(widths);
    this.#hidden = hidden;
    this.#batchMax = batchMax;
  }

  get widths() { return this.#widths.slice(); }

  /** @param {Numbers} inputs */
  predict(inputs) {
    if (++this.#predictions === predictionsBeforePacking) this.#pack();
    const valuesPerBatch = this.#batchMax * this.#widths[0];
    if (!(inputs?.length > valuesPerBatch)) return this.#net.forward(inputs);
    assertNumbers(inputs, "inputs");
    const rows = inputs.length / this.#widths[0];
    if (!Number.isInteger(rows)) throw new RangeError(`${inputs.length} inputs are no rows of ${this.#widths[0]}`);
    const outputs = new Float32Array(rows * this.#widths[this.#widths.length - 1]);
    for (let at = 0, out = 0; at < inputs.length; at += valuesPerBatch) {
      const batchOutputs = this.#net.forward(inputs.slice(at, at + valuesPerBatch));
      outputs.set(batchOutputs, out);
      out += batchOutputs.length;
    }
    return outputs;
  }

  // Packing is only an optimisation, so it's skipped if there isn't enough memory.
  #pack() {
    try {
      this.#net.pack();
    } catch (problem) {
      if (!(problem instanceof RangeError)) throw problem;
    }
  }

  /** @param {Numbers} inputs @param {ArrayLike<number>} labels @param {import("./index.js").Training} training */
  train(inputs, labels, training = {}) {
    assertOptions(training, ["rate", "rule"], "training");
    const {rate = 0.1, rule = "descent"} = training;
    this.#predictions = 0;
    return this.#net.train(inputs, labels, rate, rule);
  }

  /** @param {number} layer */
  weights(layer) { return this.#net.weights(layer); }
  /** @param {number} layer */
  bias(layer) { return this.#net.bias(layer); }
  /** @param {number} layer @param {Numbers} weights @param {Numbers} bias */
  setLayer(layer, weights, bias) {
    this.#predictions = 0;
    this.#net.setLayer(layer, weights, bias);
  }

  save() {
    const layers = this.#widths.slice(1).map((_, layer) => ({weights: this.#net.weights(layer), bias: this.#net.bias(layer)}));
    return savedNetwork({widths: this.#widths, hidden: this.#hidden}, layers);
  }

  close() {
    if (this.#open) this.#net.close();
    this.#open = false;
  }

  [dispose]() { this.close(); }
}

/** @param {WebAssembly.Module[]} modules @param {unknown} plan */
export const createNetwork = async ([mlp], plan) => new Network(await instanceOf(mlp), planWithSeed(plan, ["widths", "hidden", "batchMax"]));

/** @param {WebAssembly.Module[]} modules @param {unknown} bytes @param {{batchMax?: number}} options */
export async function loadNetwork([mlp], bytes, options = {}) {
  assertOptions(options, ["batchMax"], "options");
  const {plan, layers} = networkOf(bytes);
  const net = new Network(await instanceOf(mlp), {...plan, ...options});
  layers.forEach(({weights, bias}, layer) => net.setLayer(layer, weights, bias));
  return net;
}
