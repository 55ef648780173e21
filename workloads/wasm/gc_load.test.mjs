// The collector's benchmark sees full collections, with and without a memory limit, and its agents keep their data.
import assert from "node:assert/strict";
import {existsSync} from "node:fs";
import {test} from "node:test";

import {ordinaryNode} from "./ordinary_node.mjs";

const built = new URL("../../build/wasm/", import.meta.url);
const skip = existsSync(new URL("package", built)) ? false : "build/wasm is not built: scripts/build wasm";

for (const limit of [Infinity, 200e6]) {
  test(`50 agents that keep objects have a full collection, with a limit of ${limit} bytes`, {skip}, () => {
    const {problem, full_collections, live_bytes} = ordinaryNode({variant: "simd"}, "gc_load.mjs", built.href, "simd", "50", "objects", "1", String(limit));
    assert.equal(problem, "");
    assert.ok(full_collections >= 1 && live_bytes >= 100e6, `${full_collections} full collections, ${live_bytes} live bytes`);
  });
}
