"""Small projects with generated benchmarks, for six benchmark tools. Each has the branches `main` and `change`."""
from __future__ import annotations

import argparse
import hashlib
import json
import shutil
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Mapping

import generated_sources as sources

sys.path += [str(Path(__file__).resolve().parents[1] / folder) for folder in (".", "planted")]
import study  # noqa: E402
from planted_case import write  # noqa: E402
from planted_java import POM  # noqa: E402
from repository import Repository, times_in  # noqa: E402


@dataclass(frozen=True)
class Tool:
    library: sources.Library
    files: Mapping[str, str]
    path: str  # This file has the benchmarks: `head`, then `each` with every benchmark's NAME, then `tail`.
    head: str
    each: str
    tail: str
    build: str  # These shell commands build and run a fresh clone without swarmperf, with the tool's defaults.
    run: str
    alone: str = ""  # This command measures only the benchmark NAME, for 2 s, and `mean` finds the mean in its output. RUN stands for `run`.
    mean: str = ""
    lock: str = "true"  # This command writes the lock file.


def cmake(libraries: str) -> str:
    return (f"cmake_minimum_required(VERSION 3.20)\nproject(shop CXX)\nfind_package({libraries.split('::')[0]} REQUIRED)\n"
            f"add_executable(shop_bench bench.cpp shop.cpp)\ntarget_link_libraries(shop_bench {libraries} pthread)\n")


def cargo(dependency: str) -> dict[str, str]:
    return {"Cargo.toml": f'[package]\nname = "shop"\nversion = "0.1.0"\nedition = "2021"\n\n[dev-dependencies]\n{dependency}\n\n'
                          '[[bench]]\nname = "speed"\nharness = false\n'}


def npm(script: str, **packages: str) -> dict[str, str]:
    return {"package.json": json.dumps({"name": "shop", "version": "1.0.0", "type": "module", "scripts": {"bench": script}, "devDependencies": packages})}


IGNORED = "/build*\n/target\n/plain\nnode_modules\n__pycache__\n.pytest_cache\n.benchmarks\n"
CMAKE_BUILD = "cmake -B build -G Ninja -DCMAKE_BUILD_TYPE=Release && cmake --build build"
CARGO_BUILD, CARGO_RUN = "cargo bench --bench speed --no-run", "cargo bench --bench speed --"
NPM_INSTALL = "npm install --prefer-offline --no-audit --no-fund"

TOOLS = {
    "google": Tool(
        sources.CPP, {"CMakeLists.txt": cmake("benchmark::benchmark")}, "bench.cpp", "#include <benchmark/benchmark.h>",
        "unsigned NAME();\nstatic void BM_NAME(benchmark::State& state) { for (auto _ : state) benchmark::DoNotOptimize(NAME()); }\nBENCHMARK(BM_NAME);",
        "BENCHMARK_MAIN();", CMAKE_BUILD, "build/shop_bench", "RUN --benchmark_min_time=2 --benchmark_filter=NAME",
        r"BM_(?P<name>\w+) +(?P<number>[\d.]+) ns"),
    "go": Tool(
        sources.GO, {"go.mod": "module example.org/shop\n\ngo 1.21\n"}, "shop_test.go", 'package shop\n\nimport "testing"\n\nvar sink uint32',
        "func Benchmark_NAME(b *testing.B) { for i := 0; i < b.N; i++ { sink += NAME() } }", "", "go test -vet off -c -o plain",
        "./plain -test.run '^$' -test.bench .", "RUN -test.benchtime 2s -test.bench NAME", r"Benchmark_(?P<name>\w+)\S*\s+\d+\s+(?P<number>[\d.]+) ns/op"),
    "pytest": Tool(
        sources.PYTHON, {}, "benchmarks/test_shop.py", "import shop", "\ndef test_NAME(benchmark):\n    benchmark(shop.NAME)", "", "true",
        "python3 -m pytest -q benchmarks", "RUN -k NAME --benchmark-max-time=2 --benchmark-columns=mean --benchmark-time-unit=ns",
        r"(?m)^test_(?P<name>\w+) +(?P<number>[\d.,]+)"),
    "tinybench": Tool(
        sources.JAVASCRIPT, npm("node bench/shop.js", tinybench="4.0.1"), "bench/shop.js",
        "import { Bench } from 'tinybench';\nimport * as shop from '../src/index.js';\n"
        "const bench = new Bench(process.argv.includes('--longer') ? { time: 2000 } : {});",
        "bench.add('NAME', () => { globalThis.sink = shop.NAME(); });",
        "await bench.run();\nfor (const task of bench.tasks) console.log(`${task.name}: ${task.result.latency.mean} ms`);",
        NPM_INSTALL, "node bench/shop.js", "sed '/^bench.add/{/NAME/!d}' bench/shop.js > bench/alone.js && node bench/alone.js --longer",
        r"(?P<name>\w+): (?P<number>\S+) (?P<unit>ms)", lock=NPM_INSTALL),
    "divan": Tool(
        sources.RUST, cargo('divan = { version = "=0.1.21", default-features = false }'), "benches/speed.rs", "fn main() { divan::main(); }",
        "#[divan::bench]\nfn NAME() -> u64 { shop::NAME() }", "", CARGO_BUILD, CARGO_RUN, "RUN --min-time 2 NAME",
        r"─ (?P<name>\w+) +(?:[\d.]+ \w+ +│ ){3}(?P<number>[\d.]+) (?P<unit>\w+)", lock="cargo generate-lockfile"),
    "jmh": Tool(
        sources.JAVA, {"pom.xml": POM}, "src/main/java/shop/ShopBenchmark.java", "package shop;\npublic class ShopBenchmark {",
        "  @org.openjdk.jmh.annotations.Benchmark public int NAME() throws Exception { return Shop.NAME(); }", "}",
        "mvn --batch-mode --quiet compile dependency:copy-dependencies",
        "java -Djmh.ignoreLock=true -cp 'target/classes:target/dependency/*' org.openjdk.jmh.Main",
        "RUN -bm avgt -tu ns -f 1 -wi 1 -w 1s -i 1 -r 2s NAME",
        r"ShopBenchmark\.(?P<name>\w+) +avgt +(?P<number>[\d.]+) +ns/op"),
}


def arguments(description: str | None, choices: Mapping[str, object]) -> argparse.ArgumentParser:
    parser = study.arguments(description or "", 1)
    parser.add_argument("--only", nargs="+", choices=list(choices), default=list(choices))
    parser.add_argument("--work", type=Path, help="keep the projects and their builds in this folder, and use those that are there")
    parser.add_argument("--prepare", action="store_true", help="only set up and build the projects in --work, which needs no quiet machine")
    return parser


class Project(Repository):
    """`versions` maps each benchmark's name to its expressions before and after the change. No name may be a substring of another."""

    def __init__(self, work: Path, tool: Tool, versions: Mapping[str, tuple[str, str]]) -> None:
        self.tool, self.names = tool, list(versions)
        benchmarks = "\n".join([tool.head, *(tool.each.replace("NAME", name) for name in versions), tool.tail, ""])
        self.before = {".gitignore": IGNORED, **tool.files, tool.path: benchmarks, **tool.library.files({n: v[0] for n, v in versions.items()})}
        self.after = tool.library.files({n: v[1] for n, v in versions.items()})
        # A project from an earlier run is only reused if it has the same files, and was completely set up.
        self.ready = work / f"ready_{hashlib.sha256(repr((self.before, self.after)).encode()).hexdigest()[:12]}"
        if not self.ready.exists():
            shutil.rmtree(work, ignore_errors=True)
        super().__init__(work, needs_python=tool.library is sources.PYTHON)

    def prepare(self, options: argparse.Namespace, *plain_branches: str) -> None:
        """Commits both versions, and builds those that get a plain run."""
        if self.ready.exists():
            return
        write(self.folder, self.before)
        self.shell(f"git init --quiet -b main && {self.tool.lock}")
        self.commit("Start the project")
        self.init(options)
        self.commit("Set up swarmperf")
        self.shell("git checkout --quiet -b change")
        write(self.folder, self.after)
        self.commit("Change it")
        for branch in plain_branches:
            self.shell(self.tool.build, self.fresh_clone(branch, f"plain_{branch}"))
        self.ready.touch()

    def plain_means(self, branch: str) -> dict[str, float]:
        """Runs each benchmark in a process of its own, because a heap grown by an earlier benchmark would hide its page faults."""
        commands = [self.tool.alone.replace("NAME", name).replace("RUN", self.tool.run) for name in self.names]
        return dict(times_in(self.shell(" && ".join(commands), self.work / f"plain_{branch}"), self.tool.mean))

    def by_name(self, answer: dict) -> dict[str, dict]:
        """Returns the gate's result for each benchmark. Names are matched as substrings, because tools add prefixes and suffixes."""
        missing = {"verdict": "missing", "ratio": None}
        return {name: next((row for row in answer["results"] if name in row["benchmark"]), missing) for name in self.names}
