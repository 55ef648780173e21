#!/usr/bin/env python3
"""Runs scalability/soak natively and under Node, both at once, and prints the share of requests that were answered in time.

It exits with 1 if a soak fails, or if fewer than 99.9 % of its requests get a right answer within 500 ms. It needs `scripts/build bench`.
"""
import argparse
import json
import os
import re
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
NATIVE_SUITE = ROOT / "build/release/suite"
NODE_SOAK = ROOT / "build/wasm/benchmarks/workloads/wasm/soak_load.mjs"
TARGET = 0.999
MINUTES_PER_DAY = 24 * 60
OPERATIONS_PER_MINUTE = 300
FIGURES = {"available": "all 50 answers within 5 ms", "answered_in_time": "a right answer within 500 ms"}


def verdict(share: float, minutes: float) -> str:
    """The plan asks for a day, so a shorter run can't meet it."""
    if minutes >= MINUTES_PER_DAY:
        return "met" if share >= TARGET else "missed"
    return f"{'above' if share >= TARGET else 'below'} 99.9 %; a day wasn't run"


def machine() -> str:
    fields = dict(re.findall(r"^(model name|cpu family)\s*: (.*)$", Path("/proc/cpuinfo").read_text(), re.MULTILINE))
    return f"{fields.get('model name', 'unknown processor')} family {fields.get('cpu family', '?')}, {len(os.sched_getaffinity(0))} cores"


def run_soaks(minutes: float) -> dict[str, dict[str, Any]]:
    """Returns the figures of each platform, with a `problem` that's empty if its results were right."""
    # The suite runs one batch as a warm-up, and counts its requests, too. It keeps a record of each batch, so there are only a few.
    batch = round(OPERATIONS_PER_MINUTE * minutes / 4)
    commands = [[str(NATIVE_SUITE), "--benchmark_filter=^scalability/soak$", f"--iterations={batch}", "--batches=3", "--benchmark_format=json"],
                ["node", str(NODE_SOAK), (ROOT / "build/wasm").as_uri() + "/", "", str(60 * minutes)]]
    native, node = (subprocess.Popen(command, stdout=subprocess.PIPE, text=True) for command in commands)
    try:
        native_output, node_output = native.communicate()[0], node.communicate()[0]
    finally:
        native.kill()
        node.kill()
    native_rows = json.loads(native_output)["benchmarks"] if native.returncode in (0, 1) and native_output else []
    native_rows = [row for row in native_rows if row.get("run_type") != "aggregate"]  # The last batch's figures cover all batches.
    crashed = {"problem": "the soak ended without a result"}
    return {"native": native_rows[-1] | {"problem": native_rows[-1].get("error_message", "")} if native_rows else crashed,
            "Node": json.loads(node_output) if node.returncode == 0 else crashed}


def report(results: dict[str, dict[str, Any]], minutes: float) -> bool:
    """Prints the figures, and returns whether the study has passed."""
    for platform, result in results.items():
        print(f"{platform}, {minutes:g} minutes" + (f": FAILED, {result['problem']}" if result["problem"] else ""))
        for name, title in FIGURES.items():
            if name in result:
                print(f"  {title:30}{100 * result[name]:8.3f} %  {verdict(result[name], minutes)}")
    return all(not result["problem"] and result["answered_in_time"] >= TARGET for result in results.values())


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    length = parser.add_mutually_exclusive_group()
    length.add_argument("--minutes", type=float, default=20, help="the length of the load (default: 20)")
    length.add_argument("--day", dest="minutes", action="store_const", const=MINUTES_PER_DAY, help="run for the plan's 24 hours")
    parser.add_argument("--json", type=Path, metavar="FILE", help="also write the figures to this file")
    options = parser.parse_args()
    if not options.minutes >= 0.03:
        parser.error("--minutes has to be at least 0.03")
    if not (NATIVE_SUITE.exists() and NODE_SOAK.exists()):
        parser.error("the suites aren't built; run scripts/build bench")
    print(f"availability: this ends at about {time.strftime('%a %H:%M', time.localtime(time.time() + 60 * options.minutes))}", file=sys.stderr)
    results = run_soaks(options.minutes)
    has_passed = report(results, options.minutes)
    if options.json and not any(result["problem"] for result in results.values()):
        figures = {platform: {name: result[name] for name in FIGURES} for platform, result in results.items()}
        options.json.write_text(json.dumps({"minutes": options.minutes, "machine": machine(), "platforms": figures}, indent=1) + "\n")
    return 0 if has_passed else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
