#!/usr/bin/env python3
"""Compares the newest run with the baseline, in the figures that don't depend on the machine.

    scripts/baseline.py           compares exact counts, such as tokens, and exact sizes if the compilers are the same
    scripts/baseline.py --save    measures all gated benchmarks, and replaces the baseline; run scripts/bench first
"""
import argparse
import csv
import json
import shlex
import shutil
import subprocess
import sys
import tempfile
import tomllib
from collections.abc import Iterable
from pathlib import Path
from statistics import median
from typing import Any, NamedTuple

ROOT = Path(__file__).resolve().parents[1]
REFERENCE = ROOT / "baselines/reference.json"
LEAST_CHANGE = 0.001


class SeriesKey(NamedTuple):
    benchmark: str
    platform: str
    metric: str
    version: str


def portable_platform(lane: str, unit: str) -> str:
    """Drops the instruction set, which depends on the machine. A size keeps its variant of WebAssembly, because each has other code."""
    return lane if unit == "B" and lane.startswith("node/") else lane.partition("/")[0]


def swarmperf(*arguments: str) -> str:
    done = subprocess.run([str(ROOT / "build/release/swarmperf"), *arguments], cwd=ROOT, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True)
    if done.returncode != 0:
        sys.exit(done.returncode)
    return done.stdout


def compilers() -> dict[str, str]:
    """Returns the version of the compiler of each platform."""
    return {platform: subprocess.run([program, "--version"], capture_output=True, text=True).stdout.partition("\n")[0]
            for platform, program in {"native": "g++", "node": "emcc"}.items() if shutil.which(program)}


def portable_values(baseline: str, same_compiler: set[str]) -> dict[SeriesKey, float]:
    values = {}
    for series in tomllib.loads(baseline)["series"]:
        impl, lane, metric, unit, _kind, _better, _clock, version, *marks = shlex.split(series["what"])
        if impl == "own" and "exact" in marks and (unit != "B" or lane.partition("/")[0] in same_compiler):
            values[SeriesKey(series["benchmark"], portable_platform(lane, unit), metric, version.removeprefix("v"))] = median(series["launches"])
    return values


def comparison(before: dict[SeriesKey, float], rows: Iterable[dict[str, str]]) -> list[str]:
    now = {SeriesKey(row["benchmark"], portable_platform(row["lane"], row["unit"]), row["metric"], row["version"]): float(row["value"])
           for row in rows if row["impl"] == "own" and not row["lane"].endswith("/scalar")}
    common = sorted(before.keys() & now.keys())
    changed = [key for key in common if abs(now[key] - before[key]) > LEAST_CHANGE * abs(before[key])]
    lines = [f"baseline: {len(changed)} of {len(common)} figures that don't depend on the machine have changed",
             *(f"  {key.benchmark} {key.metric} ({key.platform}): {before[key]:,.7g} -> {now[key]:,.7g}" for key in changed)]
    sizes = {key for key in before if "/" in key.platform}
    measured = {key.platform for key in now if any(key._replace(platform=size.platform) == size for size in sizes)}
    saved = {key.platform for key in sizes}
    if measured and not measured & saved:
        lines.append(f"  sizes aren't compared for {min(measured)}: the baseline is from {min(saved)}, which is other code")
    return lines


def newest_run(sessions: list[dict[str, Any]]) -> str:
    """The newest session may be another one, because scripts/bench goes on to compare its build with the last one."""
    runs = [session for session in sessions if session["kind"] == "run"]
    if not runs:
        sys.exit("baseline: the database has no run to compare; run scripts/bench first")
    return str(max(runs, key=lambda run: run["started_ns"])["session"])


def compare() -> None:
    reference = json.loads(REFERENCE.read_text())
    same = {platform for platform, version in compilers().items() if reference["compilers"].get(platform) == version}
    before = portable_values((ROOT / reference["baseline"]).read_text(), same)
    run = newest_run(json.loads(swarmperf("log", "--json"))["results"])
    print("\n".join(comparison(before, csv.DictReader(swarmperf("export", run, "--format", "csv").splitlines()))))
    for platform in sorted(reference["compilers"].keys() - same):
        print(f"  sizes aren't compared for {platform}: the baseline is from {reference['compilers'][platform]}")


def save() -> None:
    targets = json.loads(swarmperf("targets", "--json", "--dry-run"))["results"]
    config = tomllib.loads((ROOT / "bench.toml").read_text())
    excluded = {tag.removeprefix("!") for tag in config["gate"]["tags"]} | {"on-demand"}
    names = {row["benchmark"] for row in json.loads(swarmperf("list", "--json"))["results"] if not excluded & set(row["tags"])}
    with tempfile.TemporaryDirectory() as folder:
        database = f"--db={folder}/baseline.db"
        swarmperf("run", database, "--processes=1", *(f"--filter=is:{name}" for name in sorted(names)))
        baseline = Path(json.loads(swarmperf("baseline", "bless", database, "--json"))["baseline"]).resolve().relative_to(ROOT)
    met = sorted(row["budget"] for row in targets if (row["tier"], row["status"]) == (1, "met"))
    if (earlier := ROOT / json.loads(REFERENCE.read_text())["baseline"]) != ROOT / baseline:
        earlier.unlink(missing_ok=True)  # Each kind of machine has its own file name.
    REFERENCE.write_text(json.dumps({"baseline": str(baseline), "compilers": compilers(), "met_must_haves": met}, indent=2) + "\n")
    print(f"saved {baseline} and {REFERENCE.relative_to(ROOT)}; review and commit them")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--save", action="store_true", help="replace the baseline")
    options = parser.parse_args()
    if not (ROOT / "build/release/swarmperf").exists():
        parser.error("swarmperf isn't built yet; run scripts/bench first")
    if options.save:
        save()
    else:
        compare()
