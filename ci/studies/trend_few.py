#!/usr/bin/env python3
"""Measures how soon `swarmperf trend` detects a step in a short history, and how often it raises a false alarm.

Writes databases whose runs have several processes, as `run` and `backfill` do, with noise between processes and additional
noise between runs. Exits with 1 if fewer than 95 % of the steps are found, or more than 1 % of the unchanged
histories raise an alarm.
"""
from __future__ import annotations

import argparse
import json
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

import numpy as np
from trend_alarms import TOOL, interval

from reports.fixture import Store

DAY_NS = 86_400 * 10**9
PROCESSES = 6


@dataclass(frozen=True)
class Case:
    """One kind of history. The step and the noise are fractions of the value."""

    points: int
    at: int = 0            # first point after the step; 0: nothing changes
    step: float = 0.4
    noise: float = 0.01  # between processes
    between: float = 0.0  # additional noise between runs
    days: bool = False     # runs are a day apart, instead of an hour

    @property
    def summary(self) -> str:
        what = f"{100 * self.step:g} % after {self.at} of {self.points} points" if self.at else f"unchanged, {self.points} points"
        more = f", runs by {100 * self.between:g} %" if self.between else ""
        return f"{what}; processes differ by {100 * self.noise:g} %{more}{', a run each day' if self.days else ''}"


STEPS = [Case(6, 3), Case(10, 5, noise=0.1), Case(11, 5, 0.4, 0.1), Case(12, 9), Case(40, 37), Case(6, 3, 0.1), Case(6, 3, days=True)]
UNCHANGED = [Case(points, between=between, days=days)
             for points in (6, 8, 10, 12, 16, 20) for between, days in ((0, False), (0.01, True), (0.05, True))]


def write(path: Path, case: Case, count: int, random: np.random.Generator) -> None:
    """Stores `count` benchmarks, each with a history of this kind."""
    store = Store(path)
    series = [store.series(f"case/{i}") for i in range(count)]
    level = np.where(np.arange(case.points) >= (case.at or case.points), 1 + case.step, 1.0)
    runs = level * np.exp(random.normal(0, 1, (count, case.points)) * case.between)
    for i in range(case.points):
        store.clock_ns += DAY_NS * case.days
        label = f"main{i}"
        store.db.execute("UPDATE build SET commit_time = ? WHERE id = ?", (1_780_000_000 + 3600 * i, store.build(label, f"{i:040x}")))
        session = store.session("run", head=label)
        for number in range(PROCESSES):
            launch = store.launch(session, label, number, benchmarks="case")
            values = 1e-6 * runs[:, i] * np.maximum(0.1, 1 + random.normal(0, case.noise, count))
            store.db.executemany("INSERT INTO sample (launch, series, iterations, data) VALUES (?, ?, 1000, ?)",
                                 [(launch, one, np.array([value], "<f8").tobytes()) for one, value in zip(series, values)])
    store.close()


def count_alarms(case: Case, count: int, random: np.random.Generator) -> int:
    """Returns the number of histories in which the step is detected. For unchanged histories, any reported step or drift counts."""
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / "x.db"
        write(path, case, count, random)
        process = subprocess.run([TOOL, "trend", "--dry-run", "--json", "--db", path], cwd=folder, text=True, capture_output=True, check=False)
    if process.returncode != 0:
        raise SystemExit(f"swarmperf trend ended with {process.returncode}: {process.stderr}")
    found = {one["benchmark"] for one in json.loads(process.stdout)["results"]
             if one["class"] in ("step", "drift") and (not case.at or one["session"] == case.at + 1)}
    return len(found)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--count", type=int, default=1000, help="of histories of each kind")
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    random = np.random.default_rng(options.seed)
    missed = False
    for title, cases in (("steps found", STEPS), ("unchanged histories with an alarm", UNCHANGED)):
        print(f"| history | {title} |\n|---|--:|")
        for case in cases:
            detections = count_alarms(case, options.count, random)
            lo, hi = interval(detections, options.count)
            print(f"| {case.summary} | {100 * detections / options.count:.1f} % ({100 * lo:.1f}..{100 * hi:.1f}) |", flush=True)
            missed |= detections < 0.95 * options.count if case.at else detections > 0.01 * options.count
        print()
    return int(missed)


if __name__ == "__main__":
    sys.exit(main())
