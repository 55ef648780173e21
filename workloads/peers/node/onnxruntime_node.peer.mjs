// onnxruntime-node, which is native code, on one thread. Both matrices are inputs of each call, as they are for our product.
import {createRequire} from "node:module";

import {asyncLoop, gemm} from "./cases.mjs";
import {onnxModel} from "./onnx.mjs";

export const packages = ["onnxruntime-node"];

export async function load() {
  process.env.ORT_DISABLE_TELEMETRY = "1";
  const ort = createRequire(import.meta.url)("onnxruntime-node");

  /** @param {number} n @param {Float32Array} a @param {Float32Array} b */
  async function product(n, a, b) {
    const shape = [n, n], inputs = [{name: "a", shape}, {name: "b", shape}];
    const model = onnxModel({nodes: [{type: "MatMul", inputs: ["a", "b"], outputs: ["c"]}], inputs, outputs: [{name: "c", shape}]});
    const session = await ort.InferenceSession.create(model, {executionProviders: ["cpu"], intraOpNumThreads: 1});
    const feeds = {a: new ort.Tensor(a, shape), b: new ort.Tensor(b, shape)};
    let last = new Float32Array();
    return {run: asyncLoop(async () => { last = (await session.run(feeds)).c.data; }), result: () => last, close: () => session.release()};
  }

  return {about: `onnxruntime-node ${ort.env.versions.node}, native code, 1 thread`, benchmarks: gemm([64, 256, 1000], product)};
}
