#!/usr/bin/env python3
"""Rewrites scripts/slow_tests.txt from the processor times of the last `scripts/test` and `scripts/test --extended`."""
import argparse
import json
import sys
from pathlib import Path

from tiers import CPP, NODE, PYTHON, ROOT, runner_of

LIST = ROOT / "scripts/slow_tests.txt"
RESULTS = ROOT / "build/test-results"  # Each tier has a folder there, which stays until its next run.
COSTS_FILE = "processor_seconds.json"
SLOW_FROM_S = {PYTHON: 0.4, CPP: 0.5, NODE: 3.0}  # Node's tests are timed and chosen by the file.
HEAD = ("# The tests that are too slow for the quick tier, with their processor time in seconds. scripts/test --extended runs them.\n"
        "# scripts/slow_tests.py writes this file.\n")


def read(file: Path = LIST) -> dict[str, float]:
    rows = (line.split(maxsplit=1) for line in file.read_text().splitlines() if line and not line.startswith("#"))
    return {test: float(seconds) for seconds, test in rows}


def updated(recorded: dict[str, float], measured: dict[str, float | None]) -> dict[str, float]:
    """A test that was skipped or failed has no time, and keeps its recorded one. A test that no longer exists is dropped."""
    costs = {test: recorded.get(test, 0.0) if seconds is None else seconds for test, seconds in measured.items()}
    return {test: seconds for test, seconds in costs.items() if seconds >= SLOW_FROM_S[runner_of(test)]}


def write(costs: dict[str, float], file: Path = LIST) -> None:
    file.write_text(HEAD + "".join(f"{seconds:6.1f} {test}\n" for test, seconds in sorted(costs.items())))


def main() -> int:
    argparse.ArgumentParser(description=__doc__).parse_args()
    measured: dict[str, float | None] = {}
    for tier, command in ("quick", "scripts/test"), ("extended", "scripts/test --extended"):
        file = RESULTS / tier / COSTS_FILE
        if not file.exists():
            print(f"slow_tests.py: the {tier} tier has no complete results; run {command}", file=sys.stderr)
            return 2
        measured |= json.loads(file.read_text())
    costs = updated(read(), measured)
    write(costs)
    print(f"{LIST.relative_to(ROOT)}: {len(costs)} of {len(measured)} tests are slow, and take {sum(costs.values()) / 60:.1f} processor minutes")
    return 0


if __name__ == "__main__":
    sys.exit(main())
