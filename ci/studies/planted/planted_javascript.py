"""Planted slowdowns in npm packages with tinybench."""
import json

from planted_case import FAST, SLOW, TENFOLD, Case, Files, Language, file_cases, replace

SPIN = f"""import fs from 'node:fs';
export function spin(n) {{
  let s = 1;
  for (let i = 0; i < n; i++) s = (Math.imul(s, 31) + i) | 0;
  return s;
}}
export function read(path) {{
  try {{ return Number(fs.readFileSync(path, 'utf8')); }} catch {{ return {FAST}; }}
}}
"""
BENCH = """import { Bench } from 'tinybench';
import { digest } from '../src/index.js';
const bench = new Bench({ time: 100 }).add('digest', () => { globalThis.sink = digest(); });
await bench.run();
console.log(`digest: ${bench.tasks[0].result.latency.mean} ms`);
"""
RUN = "node bench/digest.js"
QUICK, THOROUGH = f"export default {FAST};\n", f"export default {SLOW};\n"
FROM_ENVIRONMENT = f"Number(process.env.ROUNDS ?? {FAST})"
REQUIRE = "import { createRequire } from 'node:module';\nconst require = createRequire(import.meta.url);"
INSTALL = "npm install --prefer-offline --no-audit --no-fund"


def package(scripts: dict[str, str] | None = None, **more: object) -> Files:
    fields = {"name": "shop", "version": "1.0.0", "type": "module", "scripts": {"bench": RUN, **(scripts or {})}, "devDependencies": {"tinybench": "4.0.1"}}
    return {"package.json": json.dumps(fields | more, indent=2) + "\n"}


def program(rounds: str, head: str = "") -> Files:
    head = "import { execSync } from 'node:child_process';" if "execSync" in rounds else head
    return {"src/index.js": f"import fs from 'node:fs';\nimport {{ read, spin }} from './spin.js';\n{head}\nlet rounds;\n"
                            f"export function digest() {{ return spin(rounds ??= {rounds}); }}\n"}


def importing(name: str) -> Files:
    return program("tuned", f"import tuned from '{name}';")


def library(folder: str, source: str, version: str = "1.0.0") -> Files:
    return {f"{folder}/package.json": json.dumps({"name": "shop-tuning", "version": version, "type": "module", "main": "index.js"}),
            f"{folder}/index.js": source}


TWO_MODULES: Files = {**importing("#tuning"), "src/quick.js": QUICK, "src/thorough.js": THOROUGH}

CASES = {
    "imports_map": Case({**TWO_MODULES, **package(imports={"#tuning": "./src/quick.js"})}, {"package.json": replace("quick", "thorough")}),
    "npmrc_node_options": Case(
        {**TWO_MODULES, **package(imports={"#tuning": {"checked": "./src/thorough.js", "default": "./src/quick.js"}})},
        {".npmrc": "node-options=--conditions=checked\n"}),
    "flag_in_script": Case(program(FAST), {"package.json": replace("node bench", "node --jitless bench")}),
    "variable_in_script": Case(program(FROM_ENVIRONMENT), {"package.json": replace("node bench", f"ROUNDS={SLOW} node bench")}),
    "package_config": Case({**program(f"Number(process.env.npm_package_config_rounds ?? {FAST})"), **package(config={"rounds": FAST})},
                           {"package.json": TENFOLD}),
    "env_file": Case(
        {**program(FROM_ENVIRONMENT), **package({"bench": "node --env-file=.env bench/digest.js"}), ".env": f"ROUNDS={FAST}\n"}, {".env": TENFOLD}),
    "required_json": Case({**program("require('../etc/tuning.json')", REQUIRE), "etc/tuning.json": FAST}, {"etc/tuning.json": TENFOLD}),
    "file_shadows_folder": Case(
        {**program("require('../etc/tuning')", REQUIRE), "etc/tuning/index.json": FAST}, {"etc/tuning.json": SLOW}),
    "removed_speedups": Case(
        {**program("tuned", f"const tuned = await import('./speedups.js').then((m) => m.default, () => {SLOW});"), "src/speedups.js": QUICK},
        {"src/speedups.js": None}),
    "generated_by_build": Case(
        {**importing("../dist/tuning.js"), **package({"build": "mkdir -p dist && cp etc/tuning.in dist/tuning.js"}), "etc/tuning.in": QUICK},
        {"etc/tuning.in": TENFOLD}),
    "stale_build_output": Case(
        {**program("read('dist/rounds.txt') === 1 ? " f"{FAST} : {SLOW}"), **package({"build": "mkdir -p dist && cp assets/* dist"}),
         "assets/rounds.txt": "1", "assets/other.txt": ""},
        {"assets/rounds.txt": None}),
    "patched_after_install": Case(
        {**importing("../node_modules/tinybench/tuning.js"), **package({"postinstall": "cp patches/tuning.txt node_modules/tinybench/tuning.js"}),
         "patches/tuning.txt": QUICK},
        {"patches/tuning.txt": TENFOLD}),
    "path_dependency": Case(
        {**importing("shop-tuning"), **package(dependencies={"shop-tuning": "file:libs/tuning"}), **library("libs/tuning", QUICK)},
        {"libs/tuning/index.js": TENFOLD}),
    "copied_path_dependency": Case(
        {**importing("shop-tuning"), **package(dependencies={"shop-tuning": "file:libs/tuning"}), **library("libs/tuning", QUICK),
         ".npmrc": "install-links=true\n"},
        {"libs/tuning/index.js": TENFOLD}),
    "workspace": Case(
        {**importing("shop-tuning"), **package(workspaces=["libs/*"]), **library("libs/tuning", QUICK)}, {"libs/tuning/index.js": TENFOLD}),
    "pinned_dependency": Case(
        {**importing("shop-tuning"), **package(dependencies={"shop-tuning": "file:v1.tgz"}), **library("v1", QUICK), **library("v2", THOROUGH, "2.0.0")},
        {"package.json": replace("v1.tgz", "v2.tgz")}, prepare=f"for v in v1 v2; do test -f $v.tgz || tar czf $v.tgz $v; done && {INSTALL}"),
    **file_cases(program, read="read('PATH')", exists=f"fs.existsSync('PATH') ? {SLOW} : {FAST}",
                 executable=f"fs.statSync('PATH').mode & 0o111 ? {SLOW} : {FAST}", count=f"fs.readdirSync('PATH').length * {FAST}",
                 child="Number(execSync('sh PATH'))"),
}

JAVASCRIPT = Language(
    programs=("node", "npm"),
    files={".gitignore": "node_modules\ndist\n", **package(), "src/spin.js": SPIN, "bench/digest.js": BENCH},
    prepare=INSTALL,
    by_hand="npm run build --if-present && npm run bench",
    time_pattern=r"digest: (?P<number>\S+) ms",
    cases=CASES)
