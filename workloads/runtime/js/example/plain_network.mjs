// The page's baseline: the same network in plain JavaScript, written for speed. It uses typed arrays, allocates nothing during
// training, and accesses memory sequentially.

export class PlainNetwork {
  #widths;
  #layers;

  // `layers` is [{weights, bias}], and is copied. The weights have a row for each input.
  /** @param {number[]} widths @param {{weights: Float32Array, bias: Float32Array}[]} layers @param {number} batchMax */
  constructor(widths, layers, batchMax) {
    this.#widths = widths;
    this.#layers = layers.map(({weights, bias}, i) => ({
      weights: Float32Array.from(weights), bias: Float32Array.from(bias),
      out: new Float32Array(batchMax * widths[i + 1]), gradient: new Float32Array(batchMax * widths[i + 1]),
      step: new Float32Array(weights.length),
    }));
  }

  // Returns the probabilities, as a view that the next call overwrites.
  /** @param {Float32Array} inputs */
  predict(inputs) {
    const rows = inputs.length / this.#widths[0];
    let x = inputs;
    this.#layers.forEach(({weights, bias, out}, layer) => {
      const [inputWidth, outputWidth] = [this.#widths[layer], this.#widths[layer + 1]];
      const isLast = layer === this.#layers.length - 1;
      for (let r = 0; r < rows; ++r) {
        const y = r * outputWidth;
        for (let j = 0; j < outputWidth; ++j) out[y + j] = bias[j];
        for (let i = 0; i < inputWidth; ++i) {
          const value = x[r * inputWidth + i];
          if (value === 0) continue;
          const row = i * outputWidth;
          for (let j = 0; j < outputWidth; ++j) out[y + j] += value * weights[row + j];
        }
        if (!isLast) for (let j = 0; j < outputWidth; ++j) if (out[y + j] < 0) out[y + j] = 0;
        if (isLast) softmax(out, y, outputWidth);
      }
      x = out;
    });
    return x.subarray(0, rows * this.#widths[this.#layers.length]);
  }

  /** @param {Float32Array} inputs @param {Uint32Array} labels @param {number} rate */
  train(inputs, labels, rate) {
    const probabilities = this.predict(inputs);
    const [rows, classes] = [labels.length, this.#widths[this.#layers.length]];
    const outputGradient = this.#layers[this.#layers.length - 1].gradient;
    for (let r = 0; r < rows; ++r) {
      for (let j = 0; j < classes; ++j) outputGradient[r * classes + j] = (probabilities[r * classes + j] - (labels[r] === j ? 1 : 0)) / rows;
    }
    for (let layer = this.#layers.length - 1; layer >= 0; --layer) this.#backward(layer, layer === 0 ? inputs : this.#layers[layer - 1].out, rows, rate);
  }

  /** @param {number} layer @param {Float32Array} x @param {number} rows @param {number} rate */
  #backward(layer, x, rows, rate) {
    const {weights, bias, gradient, step} = this.#layers[layer];
    const [inputWidth, outputWidth] = [this.#widths[layer], this.#widths[layer + 1]];
    const inputGradient = layer === 0 ? null : this.#layers[layer - 1].gradient;
    step.fill(0);
    for (let r = 0; r < rows; ++r) {
      const g = r * outputWidth;
      for (let i = 0; i < inputWidth; ++i) {
        const value = x[r * inputWidth + i];
        const row = i * outputWidth;
        if (value !== 0) for (let j = 0; j < outputWidth; ++j) step[row + j] += value * gradient[g + j];
        if (inputGradient === null) continue;
        let sum = 0;
        if (value > 0) for (let j = 0; j < outputWidth; ++j) sum += weights[row + j] * gradient[g + j];
        inputGradient[r * inputWidth + i] = sum;
      }
    }
    for (let i = 0; i < weights.length; ++i) weights[i] -= rate * step[i];
    for (let r = 0; r < rows; ++r) for (let j = 0; j < outputWidth; ++j) bias[j] -= rate * gradient[r * outputWidth + j];
  }
}

/** @param {Float32Array} values @param {number} at @param {number} count */
function softmax(values, at, count) {
  let max = -Infinity;
  for (let j = 0; j < count; ++j) max = Math.max(max, values[at + j]);
  let sum = 0;
  for (let j = 0; j < count; ++j) sum += values[at + j] = Math.exp(values[at + j] - max);
  for (let j = 0; j < count; ++j) values[at + j] /= sum;
}
