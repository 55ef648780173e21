#!/usr/bin/env python3
"""Runs memory/soak natively and under Node, both at once, and prints how fast their memory grows.

It exits with 1 if a soak fails, or if its memory clearly grows by 2 MB an hour or more. It needs `scripts/build bench`.
"""
import argparse
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import numpy
from scipy import stats

ROOT = Path(__file__).resolve().parents[2]
SUITES = {"native": [str(ROOT / "build/release/suite")], "Node": ["node", str(ROOT / "build/wasm/suite.mjs")]}
TARGET_MB_PER_HOUR = 2
WARM_UP_SHARE = 0.25  # V8 compiles and sizes its heap in the first minutes.
BLOCKS = 10


def growth(seconds: numpy.ndarray, levels: numpy.ndarray) -> tuple[float, float, float]:
    """Returns the slope in MB an hour, and its 95 % interval. Neighbouring samples resemble each other, so it fits the means of a few blocks."""
    hours, megabytes = ([block.mean() for block in numpy.array_split(values, BLOCKS)] for values in (seconds / 3600, levels / 1e6))
    fit = stats.linregress(hours, megabytes)
    margin = stats.t.ppf(0.975, BLOCKS - 2) * numpy.nan_to_num(fit.stderr)
    return fit.slope, fit.slope - margin, fit.slope + margin


def report(platform: str, samples: numpy.ndarray) -> bool:
    """Prints the slopes, and returns False if one misses the target."""
    seconds, messages, failures, resident, live = samples[int(WARM_UP_SHARE * len(samples)):].T
    duration_s = seconds[-1] - seconds[0]
    print(f"{platform}: {duration_s / 60:.1f} minutes after the warm-up, with {(messages[-1] - messages[0]) / duration_s / 50:.0f} messages a second "
          f"for each agent, and {failures[-1] - failures[0]:.0f} failures")
    words = []
    for name, levels in ("resident", resident), ("live", live):
        slope, low, high = growth(seconds, levels)
        words.append("met" if high < TARGET_MB_PER_HOUR else "missed" if low >= TARGET_MB_PER_HOUR else "unsure")
        print(f"  {name:8}  {levels[-1] / 1e6:6.1f} MB  {slope:+.2f} MB/h  [{low:+.2f}, {high:+.2f}]  {words[-1]}")
    return "missed" not in words


def soak(folder: Path, minutes: float) -> bool:
    processes = {}
    try:
        for platform, suite in SUITES.items():
            (folder / platform).mkdir(parents=True, exist_ok=True)
            (folder / platform / "memory.csv").write_text("")
            # The suite checks the answers at its end. It keeps a record of each batch, so there are only a few.
            arguments = ["--benchmark_filter=^memory/soak$", f"--iterations={round(300 * minutes / 4)}", "--batches=3"]
            processes[platform] = subprocess.Popen(suite + arguments, env=os.environ | {"SOAK_FOLDER": str(folder / platform)}, stdout=sys.stderr)
        print(f"soak: this ends at about {time.strftime('%H:%M', time.localtime(time.time() + 60 * minutes))}", file=sys.stderr)
        return all([process.wait() == 0 and report(platform, numpy.loadtxt(folder / platform / "memory.csv", delimiter=","))
                    for platform, process in processes.items()])
    finally:
        for process in processes.values():
            process.kill()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--minutes", type=float, default=20, help="the length of the load, at least 2 (default: 20)")
    parser.add_argument("--work", type=Path, help="a folder that keeps the samples")
    options = parser.parse_args()
    if options.minutes < 2:
        parser.error("a slope needs at least 2 minutes")
    if not all(Path(suite[-1]).exists() for suite in SUITES.values()):
        parser.error("the suites aren't built; run scripts/build bench")
    with tempfile.TemporaryDirectory() as folder:
        return 0 if soak(options.work or Path(folder), options.minutes) else 1


if __name__ == "__main__":
    sys.exit(main())
