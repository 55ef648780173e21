#!/usr/bin/env python3
"""Compares a Go, a Node and a Python server with themselves, with 10 % more work in the handler, with a sleep of 1 ms, and with a lock around the
work. Another process keeps one core busy half of the time. It needs ab (Debian: apache2-utils), Go and Node."""
from __future__ import annotations

import argparse
import os
import shlex
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from pathlib import Path

from languages import NEIGHBOUR
from study import arguments, call, keep, read, runs_left

FIXTURES = Path(__file__).resolve().parent / "fixture/servers"
# Maps each server to its command, and to the rounds of work that take about half a millisecond.
SERVERS = {"go": ("./go-server", 2000), "node": (shlex.join(["node", str(FIXTURES / "node.mjs")]), 250000),
           "python": (shlex.join([sys.executable, str(FIXTURES / "workers.py")]), 8000)}
# Maps each change to the factor by which it scales the work, and the fault that it injects.
CHANGES = {"equal": (1.0, "none"), "work": (1.1, "none"), "sleep": (1.0, "sleep"), "lock": (1.0, "lock")}
KINDS = [f"{server}/{change}" for server in SERVERS for change in CHANGES if (server, change) != ("node", "lock")]  # Node has one thread
LOAD = "ab -q -n 40 -c 2 http://127.0.0.1:{port}/"
LIMIT_S, MIN_SAME_FRACTION = 60, 0.9


@contextmanager
def neighbour(seed: int) -> Iterator[None]:
    cores = sorted(os.sched_getaffinity(0))
    process = subprocess.Popen(["taskset", "-c", str(cores[-1 - seed % min(2, len(cores))]), sys.executable, "-c", NEIGHBOUR % seed])
    try:
        yield
    finally:
        process.kill()
        process.wait()


def compare(options: argparse.Namespace, folder: Path, kind: str) -> None:
    server, change = kind.split("/")
    (command, rounds), (factor, fault) = SERVERS[server], CHANGES[change]
    answer = call(options, folder, "ab", "--kind", "server", f"{command} {{port}} {rounds} none", f"{command} {{port}} {round(rounds * factor)} {fault}",
                  "--load", LOAD, SWARMPERF_DB=str(folder / "results.db"))
    results = {row["benchmark"]: {key: row[key] for key in ("verdict", "change", "pairs")} for row in answer["results"]}
    keep(options, kind=kind, seconds=answer["seconds"], results=results)


def report(runs: list[dict]) -> int:
    print("\n| server and change | comparisons | any slower | both same | median time | longest |\n|---|--:|--:|--:|--:|--:|")
    missed_target, equal, all_same = False, 0, 0
    for kind in KINDS:
        verdicts = [{result["verdict"] for result in run["results"].values()} for run in runs if run["kind"] == kind]
        seconds = [run["seconds"] for run in runs if run["kind"] == kind]
        if not verdicts:
            continue
        slower, same = sum("slower" in each for each in verdicts), verdicts.count({"same"})
        print(f"| {kind} | {len(verdicts)} | {slower} | {same} | {statistics.median(seconds):.0f} s | {max(seconds):.0f} s |")
        if kind.endswith("/equal"):
            equal, all_same = equal + len(verdicts), all_same + same
        missed_target |= slower != (0 if kind.endswith("/equal") else len(verdicts)) or (kind.endswith("/work") and max(seconds) > LIMIT_S)
    return int(missed_target or all_same < MIN_SAME_FRACTION * equal)


def main() -> int:
    parser = arguments(__doc__ or "", 34)
    parser.add_argument("--kinds", nargs="*", default=KINDS, choices=KINDS, help="only these")
    parser.add_argument("--no-neighbour", action="store_true", help="for a machine that is busy already")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        if any(kind.startswith("go/") for kind in options.kinds):
            subprocess.run(["go", "build", "-o", folder / "go-server", FIXTURES / "main.go"], cwd=folder, check=True)
        for run in range(options.runs):
            for kind in options.kinds:
                if run in runs_left(options, kind):
                    with nullcontext() if options.no_neighbour else neighbour(run):
                        compare(options, folder, kind)
    return report(read(options))


if __name__ == "__main__":
    sys.exit(main())
