"""Vitest's imports become plain values, and still behave as before. The suite checks that while it's listed, so nothing is timed."""
import pytest
from conftest import installed_tool

pytestmark = pytest.mark.extended

FILES = {
    "bits.js": """export const MASK = 255;
export function widen(x) { return x; }
export let count = 0, left = 1, right = 2;
export function step() { const count = 5; ++globalThis.steps; [left, right] = [right, left]; return count; }
export const bump = () => ++count;
export function replaced() { return "old"; }
export const replace = () => { replaced = () => "new"; };
export default class Box {}
""",
    "barrel.js": 'export * from "./bits.js";\nexport {widen as renamed} from "./bits.js";\n',
    "user.js": 'import {widen, renamed} from "./barrel.js";\nexport const use = () => [widen(1), renamed(1)];\n',
    "first.js": 'import "./second.js";\nexport const early = 1;\n',
    "second.js": 'export {early} from "./first.js";\n',
    "node_modules/common/package.json": '{"main": "index.js"}',
    "node_modules/common/index.js": "exports.twice = (x) => 2 * x;\nexports['un' + 'seen'] = 7;\nexports.receiver = function () { return this; };\n",
    "node_modules/modern/package.json": '{"type": "module", "main": "index.js"}',
    "node_modules/modern/index.js": "export let level = 0;\nexport default () => ++level;\n",
    "values.bench.js": """import * as barrel from "./barrel.js";
import * as bits from "./bits.js";
import "./first.js";
import {early} from "./second.js";
import common, {twice, unseen} from "common";
import raise, {level} from "modern";
for (const [exports, name] of [[bits, "MASK"], [bits, "widen"], [bits, "default"], [barrel, "MASK"], [barrel, "renamed"]])
  assert.ok("value" in Object.getOwnPropertyDescriptor(exports, name), name);
v8.setFlagsFromString("--allow-natives-syntax");
const isFast = new Function("object", "return %HasFastProperties(object)");
assert.ok(isFast(bits) && isFast(barrel));
bits.bump(), bits.step(), bits.replace(), raise();
assert.equal([barrel.count, barrel.left, bits.right, barrel.replaced(), early, level].join(), "1,2,1,new,1,1");
assert.equal([twice(2), unseen, common.unseen].join(), "4,7,7");
""",
    "proxy.bench.js": """import * as common from "common";
assert.ok(!types.isProxy(common.receiver()));
""",
    "spy.bench.js": """import * as bits from "./bits.js";
import {use} from "./user.js";
const spy = vi.spyOn(bits, "widen").mockReturnValue(9);
assert.equal(use().join(), "9,9");
spy.mockRestore();
assert.equal(use().join(), "1,1");
""",
    "mock.bench.js": """import {use} from "./user.js";
import {twice} from "common";
vi.mock("./bits.js", async (original) => ({...await original(), widen: () => 8}));
vi.mock("common", () => ({twice: () => 3}));
assert.equal([use(), twice(2)].join(), "8,8,3");
"""}
HEAD = 'import assert from "node:assert";\nimport {types} from "node:util";\nimport v8 from "node:v8";\nimport {bench, vi} from "vitest";\n'


# The quicker case covers everything but the context of node:vm.
@pytest.mark.parametrize("pool", ["forks", pytest.param("vmThreads", marks=pytest.mark.weekly)])
def test_imports_are_values_unless_they_can_change(theirs, pool):
    for name, text in FILES.items():
        (theirs.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (theirs.folder / name).write_text(HEAD + text + 'bench("works", () => {});\n' if name.endswith(".bench.js") else text)
    (theirs.folder / "node_modules/vitest").symlink_to(installed_tool("vitest") / "node_modules/vitest")
    theirs.write(bench_dot_toml=f'schema = 1\n[[suite]]\nname = "all"\nkind = "vitest"\ncommand = "node node_modules/vitest/vitest.mjs bench --pool {pool}"\n')
    result = theirs.call("list", "--json")
    assert result.code == 0, result.err
    assert sorted(row["benchmark"] for row in result.json["results"]) == sorted(f"{name} > works" for name in FILES if name.endswith(".bench.js"))
