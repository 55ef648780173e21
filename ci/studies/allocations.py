#!/usr/bin/env python3
"""Checks that one extra allocation per operation is reported, and that an unchanged program never reports a change in allocations.

Each suite in fixture/allocating/ is compared with itself, and with a variant that allocates once more. Suites whose tools aren't
installed are skipped with a message. --jmh takes a class path with JMH, its annotation processor and their libraries.
"""
from __future__ import annotations

import argparse
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

from study import ROOT, arguments, call, keep, read, runs_left

SOURCES = ROOT / "ci/studies/fixture/allocating"


def suites(options: argparse.Namespace) -> dict[str, tuple[str, str]]:
    """Returns the commands that build and run each kind of suite."""
    cpp = "c++ -std=c++17 -O1"

    def rust(tool: str) -> tuple[str, str]:
        return (f"cp -ru {SOURCES}/rust . && cd rust && cargo bench --no-run --bench with_{tool} && "
                f"cp $(ls -t target/release/deps/with_{tool}-* | grep -v '\\.d$' | head -1) ../{tool}", f"./{tool}")
    return {
        "benchmark": (f"{cpp} {SOURCES}/google.cpp -lbenchmark -lpthread -o google", "./google"),
        "catch2": (f"c++ -std=c++17 {SOURCES}/catch2.cpp -o catch2", "./catch2"),
        "criterion": rust("criterion"),
        "divan": rust("divan"),
        "go": (f"go version && cp {SOURCES}/go/* .", "go test ."),
        "pytest": (f"{sys.executable} -c 'import pytest_benchmark' && cp {SOURCES}/tokens.py test_tokens.py", f"{sys.executable} -m pytest test_tokens.py"),
        "jmh": (f"javac -cp '{options.jmh}' -d classes {SOURCES}/Tokens.java",
                f"java -cp classes:{options.jmh} org.openjdk.jmh.Main"),
    }


def is_one_extra_allocation(change: dict[str, Any]) -> bool:
    """Returns whether a reported change amounts to one extra allocation. The JVM only counts bytes, so there it must be about 16 bytes."""
    if change["base_calls"] is None:
        return abs(change["head_bytes"] - change["base_bytes"] - 16) < 4
    return abs(change["head_calls"] - change["base_calls"] - 1) < 0.25


def compare(options: argparse.Namespace, folder: Path, suite: str, command: str, extra: int) -> dict[str, Any]:
    answer = call(options, folder, "ab", "--kind", suite, "--metrics", options.metrics, "--db", str(folder / "store.db"),
                  "--base-suite", f"env EXTRA=0 {command}", "--head-suite", f"env EXTRA={extra} {command}")
    if "results" not in answer:
        raise SystemExit(f"{suite}: {answer}")
    changes = [finding["facts"] for finding in answer["findings"] if finding["code"] == "N080"]
    return {"suite": suite, "extra": extra, "seconds": answer["seconds"], "benchmarks": len({row["benchmark"] for row in answer["results"]}),
            "changed": len(changes), "one_more": sum(map(is_one_extra_allocation, changes)), "functions": [change["function"] for change in changes],
            "unsure": [row["note"] for row in answer["results"] if row["metric"] != "time" and row["verdict"] == "unsure"]}


def print_table(runs: list[dict[str, Any]]) -> int:
    print("\n| suite | unchanged comparisons | of them with changed allocations | benchmarks with one more | shown |\n|---|--:|--:|--:|--:|")
    missed_target = not runs
    for suite in dict.fromkeys(run["suite"] for run in runs):
        unchanged, planted = ([run for run in runs if (run["suite"], run["extra"]) == (suite, extra)] for extra in (0, 1))
        false_alarms = sum(run["changed"] > 0 for run in unchanged)
        benchmarks, shown = (sum(run[key] for run in planted) for key in ("benchmarks", "one_more"))
        print(f"| {suite} | {len(unchanged)} | {false_alarms} | {benchmarks} | {shown} |")
        missed_target |= false_alarms > 0 or shown < benchmarks
    return int(missed_target)


def main() -> int:
    parser = arguments(__doc__, 100)
    parser.add_argument("--planted-runs", type=int, default=10, help="comparisons with one more allocation, for each suite")
    parser.add_argument("--only", nargs="*", default=[], help="kinds of suites")
    parser.add_argument("--jmh", default="", help="class path of JMH")
    parser.add_argument("--metrics", default="time", help="`allocations` is much quicker, and also names functions")
    parser.add_argument("--work", type=Path, help="folder that keeps the builds")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        folder = (options.work or Path(scratch)).absolute()
        folder.mkdir(parents=True, exist_ok=True)
        for suite, (build, command) in suites(options).items():
            if options.only and suite not in options.only:
                continue
            if not (folder / f"{suite}.built").exists():
                built = subprocess.run(build, shell=True, cwd=folder, capture_output=True, text=True)
                if built.returncode:
                    print(f"left out: {suite}: {built.stderr.strip()[-300:]}")
                    continue
                (folder / f"{suite}.built").touch()
            for extra, runs in (0, options.runs), (1, options.planted_runs):
                kind = f"{suite} +{extra}"
                for _ in runs_left(argparse.Namespace(out=options.out, runs=runs), kind):
                    keep(options, kind=kind, **compare(options, folder, suite, command, extra))
    return print_table(read(options))


if __name__ == "__main__":
    sys.exit(main())
