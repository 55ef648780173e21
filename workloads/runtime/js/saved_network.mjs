// Saves and loads networks in the safetensors format (https://github.com/huggingface/safetensors), which Python reads with
// safetensors.numpy.load_file(). The first eight bytes hold the length of a JSON header, which describes the tensors that follow.
// layers.0.weight has a row for each input, and layers.0.bias a value for each output. The optimiser's state isn't saved.
import {assertOneOf} from "./arrays.mjs";

const formatName = "swarmperf network";
const activations = ["identity", "relu", "sigmoid", "tanh"];
const maxHeaderBytes = 2 ** 20;

/** @param {{widths: number[], hidden: string}} plan @param {{weights: Float32Array, bias: Float32Array}[]} layers */
export function savedNetwork({widths, hidden}, layers) {
  /** @type {Record<string, object>} */
  const header = {__metadata__: {format: formatName, hidden}};
  let size = 0;
  /** @param {string} name @param {number[]} shape @param {Float32Array} values */
  const addTensor = (name, shape, values) => {
    header[name] = {dtype: "F32", shape, data_offsets: [size, size + 4 * values.length]};
    size += 4 * values.length;
  };
  layers.forEach(({weights, bias}, i) => {
    addTensor(`layers.${i}.weight`, [widths[i], widths[i + 1]], weights);
    addTensor(`layers.${i}.bias`, [widths[i + 1]], bias);
  });
  const text = JSON.stringify(header);
  const headerBytes = new TextEncoder().encode(text.padEnd(Math.ceil(text.length / 8) * 8));
  const bytes = new Uint8Array(8 + headerBytes.length + size);
  new DataView(bytes.buffer).setBigUint64(0, BigInt(headerBytes.length), true);
  bytes.set(headerBytes, 8);
  const floats = new Float32Array(bytes.buffer, 8 + headerBytes.length);
  let at = 0;
  for (const {weights, bias} of layers) {
    floats.set(weights, at);
    floats.set(bias, at + weights.length);
    at += weights.length + bias.length;
  }
  return bytes;
}

/** @param {Uint8Array} bytes */
function parseHeader(bytes) {
  const length = bytes.length < 8 ? 0 : Number(new DataView(bytes.buffer).getBigUint64(0, true));
  if (length < 2 || length > Math.min(maxHeaderBytes, bytes.length - 8)) throw new RangeError("bytes: this is no safetensors file");
  try {
    return {header: JSON.parse(new TextDecoder().decode(bytes.subarray(8, 8 + length))), data: bytes.subarray(8 + length)};
  } catch (problem) {
    throw new RangeError("bytes: the header of this safetensors file is damaged", {cause: problem});
  }
}

/** @param {ReturnType<typeof parseHeader>} file @param {string} name */
function readTensor({header, data}, name) {
  const {dtype, shape, data_offsets: offsets} = header[name] ?? {};
  /** @param {unknown} values @param {number} count */
  const areSizes = (values, count) => Array.isArray(values) && values.length === count && values.every((value) => Number.isSafeInteger(value) && value >= 0);
  if (dtype !== "F32" || !areSizes(shape, name.endsWith("bias") ? 1 : 2) || !areSizes(offsets, 2)) throw new RangeError(`bytes: ${name} is damaged`);
  const [begin, end] = offsets;
  if (end > data.length) throw new RangeError(`bytes: ${name} ends after the file, which was cut off`);
  if (end - begin !== 4 * /** @type {number[]} */ (shape).reduce((product, size) => product * size, 1)) throw new RangeError(`bytes: ${name} is damaged`);
  return {shape, values: new Float32Array(data.slice(begin, end).buffer)};
}

// Returns {plan: {widths, hidden}, layers: [{weights, bias}]}, or throws a RangeError that describes the problem.
/** @param {unknown} input */
export function networkOf(input) {
  const isView = ArrayBuffer.isView(input);
  if (!isView && !(input instanceof ArrayBuffer)) throw new TypeError("bytes: want a Uint8Array or an ArrayBuffer, as save() returned or a file has it");
  const bytes = (isView ? new Uint8Array(input.buffer, input.byteOffset, input.byteLength) : new Uint8Array(input)).slice();
  const file = parseHeader(bytes);
  const {format, hidden} = file.header?.__metadata__ ?? {};
  if (format !== formatName) throw new RangeError("bytes: this safetensors file was not saved by a network of swarmperf");
  assertOneOf(activations, hidden, "bytes: hidden");
  const layers = [];
  for (let i = 0; `layers.${i}.weight` in file.header; ++i) {
    const [weights, bias] = [readTensor(file, `layers.${i}.weight`), readTensor(file, `layers.${i}.bias`)];
    const fits = weights.shape[1] === bias.shape[0] && (i === 0 || weights.shape[0] === layers[i - 1].bias.length);
    if (!fits) throw new RangeError(`bytes: layer ${i} does not fit the others`);
    layers.push({weights: weights.values, bias: bias.values, inputs: weights.shape[0]});
  }
  if (layers.length === 0) throw new RangeError("bytes: this network has no layers");
  return {plan: {widths: [layers[0].inputs, ...layers.map(({bias}) => bias.length)], hidden}, layers};
}
