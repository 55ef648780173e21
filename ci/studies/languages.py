#!/usr/bin/env python3
"""Do suites that read the wall clock get correct verdicts when both versions share a core? Each framework's suite is compared unchanged, and
with 5 and 10 % more work. This is done on a quiet machine and under intermittent load, with concurrent and with alternating pairs.

Suites whose tools are not installed are skipped with a message. Debian doesn't package nanobench or JMH, so --nanobench names the
folder of nanobench.h, and --jmh a class path with JMH, its annotation processor and their libraries.
"""
from __future__ import annotations

import contextlib
import os
import random
import shutil
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

from study import ROOT, arguments, call, keep, names, read

SUITES = ROOT / "ci/studies/fixture"
PLANTED = (0, 5, 10)
PYTHON = "/usr/bin/python3"  # the system's Python, which sees Debian's packages
# Makes cargo use Debian's packaged crates.
DEBIAN_CRATES = """[source.crates-io]
replace-with = "debian"
[source.debian]
directory = "/usr/share/cargo/registry"
"""


@dataclass(frozen=True)
class Suite:
    kind: str
    needs: str
    build: str
    command: str


def suites(options) -> dict[str, Suite]:
    cpp = "c++ -std=c++17 -O2"
    return {
        "google": Suite("benchmark", "c++", f"{cpp} {SUITES}/google.cpp -lbenchmark -lpthread -o google", "./google"),
        "catch2": Suite("catch2", "c++", f"{cpp} {SUITES}/catch2.cpp -o catch2", "./catch2"),
        "nanobench": Suite("nanobench", "c++", f"{cpp} -I {options.nanobench} {SUITES}/nanobench.cpp -o nanobench", "./nanobench"),
        "criterion": Suite("criterion", "cargo", f"cp -r {SUITES}/rust . && mkdir -p rust/.cargo && mv crates.toml rust/.cargo/config.toml && "
                           "cd rust && cargo bench --offline --no-run && cp $(ls -t target/release/deps/work-* | grep -v '\\.d$' | head -1) ../criterion",
                           "./criterion"),
        "go": Suite("go", "go", f"cp {SUITES}/go/* .", "go test ."),
        "pytest": Suite("pytest", PYTHON, f"{PYTHON} -c 'import pytest_benchmark' && cp {SUITES}/work.py test_work.py", f"{PYTHON} -m pytest test_work.py"),
        "node": Suite("benchmark", "node", "true", f"node {SUITES}/node.mjs"),
        "jmh": Suite("jmh", "javac", f"javac -cp {options.jmh} -d classes {SUITES}/jmh/Work.java",
                     f"java -cp classes:{options.jmh} org.openjdk.jmh.Main"),
        "command": Suite("command", PYTHON, f"cp {SUITES}/work.py .",
                         f"{PYTHON} -c 'import work; [work.sorting() + work.text() for _ in range(600)]'"),
    }


NEIGHBOUR = """
import random, time
drawn = random.Random(%d)
while True:
    end = time.monotonic() + drawn.uniform(0.2, 1.5)
    while time.monotonic() < end:
        sum(range(1000))
    time.sleep(drawn.uniform(0.2, 1.5))
"""


@contextlib.contextmanager
def beside(load: str, seed: int):
    """Runs background load. `loops` is two busy loops per core.

    `neighbour` is intermittent load on every core, because we can't know which core swarmperf will use."""
    cores = os.sched_getaffinity(0)
    commands: dict[str, list[list[str]]] = {
        "quiet": [],
        "neighbour": [["taskset", "-c", str(core), sys.executable, "-c", NEIGHBOUR % (seed + core)] for core in cores],
        "loops": [[sys.executable, "-c", "while True: pass"]] * 2 * len(cores),
    }
    programs = [subprocess.Popen(command) for command in commands[load]]
    try:
        yield
    finally:
        for program in programs:
            program.kill()
            program.wait()


def build_suites(options, folder: Path) -> dict[str, Suite]:
    """Builds the suites in `folder`, and returns those that could be built."""
    (folder / "crates.toml").write_text(DEBIAN_CRATES)
    available = {}
    for name, suite in suites(options).items():
        if options.only and name not in options.only.split(","):
            continue
        process = subprocess.run(suite.build, shell=True, cwd=folder, capture_output=True, text=True) if shutil.which(suite.needs) else None
        if process is None or process.returncode:
            print(f"left out: {name} ({suite.needs} is missing)" if process is None else f"left out: {name}: {process.stderr.strip()[-300:]}")
        else:
            available[name] = suite
    return available


def main() -> int:
    parser = arguments(__doc__, 10)
    parser.add_argument("--only", default="", help="suites, separated by commas")
    parser.add_argument("--nanobench", default="/usr/include", help="folder of nanobench.h")
    parser.add_argument("--jmh", default="", help="class path of JMH")
    parser.add_argument("--pairing", default="auto,alternate", help="ways to measure, separated by commas")
    parser.add_argument("--loads", default="quiet,neighbour", help="what else runs, separated by commas: quiet, neighbour, loops")
    parser.add_argument("--planted", default=",".join(map(str, PLANTED)), help="per cent of work, separated by commas")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        folder = Path(scratch)
        available = build_suites(options, folder)
        cases = [(name, int(planted), load, pairing) for name in available for planted in options.planted.split(",")
                 for load in options.loads.split(",") for pairing in options.pairing.split(",")]
        for run in range(options.runs):
            random.Random(run).shuffle(cases)
            for name, planted, load, pairing in cases:
                kind = f"{name} +{planted} % {load} {pairing}"
                if sum(one["kind"] == kind for one in read(options)) > run:
                    continue
                suite, started_s = available[name], time.monotonic()
                with beside(load, run):
                    answer = call(options, folder, "ab", "--kind", suite.kind, "--pairing", pairing, "--db", str(folder / "store.db"),
                                  "--base-suite", f"env PLANTED=0 {suite.command}", "--head-suite", f"env PLANTED={planted} {suite.command}")
                if "results" not in answer:
                    raise SystemExit(f"{kind}: {answer}")
                keep(options, kind=kind, suite=name, planted=planted, load=load, pairing=pairing, seconds=round(time.monotonic() - started_s, 1),
                     results=len(answer["results"]), findings=sorted({one["code"] for one in answer["findings"]}),
                     **{verdict: names(answer, verdict) for verdict in ("same", "slower", "faster", "unsure", "failed")})
    return print_table(read(options))


def print_table(runs: list[dict]) -> int:
    print("\n| suite | planted | beside | pairing | results | same | slower | faster | unsure | median seconds |")
    print("|---|--:|---|---|--:|--:|--:|--:|--:|--:|")
    missed_target = False
    for kind in dict.fromkeys((run["suite"], run["planted"], run["load"], run["pairing"]) for run in runs):
        of_kind = [run for run in runs if (run["suite"], run["planted"], run["load"], run["pairing"]) == kind]
        results = sum(run["results"] for run in of_kind)
        count = {verdict: sum(len(run[verdict]) for run in of_kind) for verdict in ("same", "slower", "faster", "unsure")}
        seconds = sorted(run["seconds"] for run in of_kind)[len(of_kind) // 2]
        suite, planted, load, pairing = kind
        print(f"| {suite} | {planted} % | {load} | {pairing} | {results} | {' | '.join(map(str, count.values()))} | {seconds:.0f} |")
        if pairing == "auto":
            is_correct = count["slower"] >= 0.95 * results if planted == 10 else count["slower"] + count["faster"] <= 0.01 * results
            missed_target |= planted != 5 and not (is_correct and (planted > 0 or count["unsure"] <= 0.1 * results))
    return int(missed_target)


if __name__ == "__main__":
    sys.exit(main())
