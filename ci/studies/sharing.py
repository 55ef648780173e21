#!/usr/bin/env python3
"""Do two versions on one core disturb each other? Compares sharing a core, taking turns, and Google Benchmark's compare.py, with equal time.

Both versions are one executable, which repeats its work ten or eleven times, so the true change is known. In one more benchmark, the new version
also replaces branches with arithmetic. Plain runs give the true change of that one.
"""
from __future__ import annotations

import argparse
import itertools
import json
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from statistics import median

import study

NAMES = "BM_count", "BM_math", "BM_sort", "BM_tree", "BM_cache", "BM_branches"
PATTERN = f"^({'|'.join(NAMES)})$"
SECONDS, REPETITIONS, TOLERANCE, PLAIN_PAIRS = 36, 9, 0.05, 31
METHODS = {"sharing a core": "shared", "taking turns": "alternate", "compare.py": ""}
# One process's chain fits into the second-level cache, but two don't.
MORE_SOURCE = """
#include <unistd.h>
int repeats() { return atoi(getenv("REPEATS")); }
struct alignas(64) Link { size_t next; };
static const std::vector<Link> chain = [] {
  std::vector<Link> all(sysconf(_SC_LEVEL2_CACHE_SIZE) * 3 / 4 / sizeof(Link));
  for (size_t i = 0; i < all.size(); ++i) all[i].next = i;
  for (size_t i = all.size() - 1; i > 0; --i) std::swap(all[i], all[rng() % i]);
  return all;
}();
WORK(cache, size_t at = 0; benchmark::DoNotOptimize(at); for (size_t n = chain.size(); n--;) at = chain[at].next; return at;)
// The processor can learn the branches of a few hundred searches, unless another process keeps interrupting it.
static const std::vector<double> ranked = [] { std::vector<double> all(numbers.end() - 1024, numbers.end()); std::ranges::sort(all); return all; }();
static const bool avoids_branches = repeats() > 10;
static size_t rank_of(double x) {
  if (!avoids_branches) return std::ranges::lower_bound(ranked, x) - ranked.begin();
  size_t rank = 0;
  for (size_t step = ranked.size() / 2; step > 0; step /= 2) rank += step * (ranked[rank + step - 1] < x);
  return rank;
}
WORK(branches, size_t sum = 0; for (int i = 0; i < 256; ++i) sum += rank_of(numbers[i]); return sum;)
"""
COMPILE = "c++ -O2 -std=c++20 work.cpp -lbenchmark -o"
Results = dict[str, tuple[str, float | None]]  # Each benchmark has a verdict and a change.


def with_swarmperf(options: argparse.Namespace, folder: Path, pairing: str, repeats: int) -> Results:
    with tempfile.TemporaryDirectory() as scratch:
        answer = study.call(options, folder, "ab", "--base-suite", "REPEATS=10 ./work", "--head-suite", f"REPEATS={repeats} NEW=1 ./work", "--no-cause",
                            "--pairing", pairing, "--cores", "1", "--budget", f"{SECONDS}s", "--filter", f"re:{PATTERN}", "--db", f"{scratch}/study.db")
    return {row["benchmark"]: (row["verdict"], row["change"]) for row in answer["results"]}


def with_compare_py(options: argparse.Namespace, folder: Path, repeats: int) -> Results:
    """compare.py gives no verdict, so this asks for its default p of 5 %, and a median CPU time beyond the tolerance."""
    run_s = SECONDS / (2 * len(NAMES) * REPETITIONS * 1.5)  # Google Benchmark runs for about 1.5 times its minimum.
    for name, count in ("old", 10), ("new", repeats):
        subprocess.run(["env", f"REPEATS={count}", "./work", f"--benchmark_filter={PATTERN}", f"--benchmark_repetitions={REPETITIONS}",
                        f"--benchmark_min_time={run_s}", f"--benchmark_out={name}.json"], cwd=folder, check=True, capture_output=True)
    subprocess.run([sys.executable, options.compare_py, "-d", "both.json", "benchmarks", "old.json", "new.json"], cwd=folder, check=True, capture_output=True)
    rows = {row["name"]: row for row in json.loads((folder / "both.json").read_text())}
    changes = {name: rows[f"{name}_median"]["measurements"][0]["cpu"] for name in NAMES}
    return {name: ("slower" if change >= TOLERANCE and rows[name]["utest"]["cpu_pvalue"] < 0.05 else "unsure", change)
            for name, change in changes.items()}


def plain_change_of_branches(folder: Path) -> float:
    def cpu_time(repeats: int) -> float:
        command = ["env", f"REPEATS={repeats}", "./work", "--benchmark_filter=BM_branches", "--benchmark_min_time=0.1", "--benchmark_format=json"]
        return float(json.loads(subprocess.run(command, cwd=folder, check=True, capture_output=True).stdout)["benchmarks"][0]["cpu_time"])
    return median(cpu_time(11) / cpu_time(10) for _ in range(PLAIN_PAIRS)) - 1


def print_table(runs: list[dict]) -> None:
    plain_change = next(run["change"] for run in runs if run["kind"] == "plain")
    print(f"\nIn plain runs, BM_branches changes by {plain_change:+.1%}.\n")
    print("| machine | method | false alarms | 10 % found | error of the size | with a full cache | with branches | seconds |\n|---|---|" + "--:|" * 6)
    for machine, method in itertools.product(("quiet", "busy"), METHODS):
        own = [run for run in runs if run["kind"].startswith(f"{machine}/{method}/")]
        calls = [[verdict == "slower" for run in own if run["repeats"] == repeats for name, (verdict, _) in run["results"].items()
                  if repeats == 10 or name != "BM_branches"] for repeats in (10, 11)]
        errors = [median(abs(100 * change - 10 * (run["repeats"] - 10)) for run in own for name, (_, change) in run["results"].items()
                         if change is not None and name in names) for names in (NAMES[:-2], ["BM_cache"])]
        errors.append(median(100 * abs((run["results"]["BM_branches"][1] or 0) - plain_change) for run in own if run["repeats"] == 11))
        cells = [*(f"{sum(one)} of {len(one)}" for one in calls), *(f"{error:.1f}" for error in errors), f"{median(run['seconds'] for run in own):.0f}"]
        print(f"| {machine} | {method} | {' | '.join(cells)} |")


def main() -> None:
    parser = study.arguments(__doc__, 4)
    parser.add_argument("--compare-py", default=Path(shutil.which("c++") or "").parent / "../share/benchmark/compare.py", help="Google Benchmark's script")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "work.cpp").write_text((study.ROOT / "ci/studies/fixture/ordinary/work.cpp").read_text() + MORE_SOURCE)
        subprocess.run(f"{COMPILE} work", shell=True, cwd=folder, check=True)
        if 0 in study.runs_left(options, "plain"):
            study.keep(options, kind="plain", change=plain_change_of_branches(folder))
        for machine, builds in ("quiet", 0), ("busy", 2):
            # These loops end when the source is removed.
            for _ in range(builds):
                subprocess.Popen(f"while {COMPILE} /dev/null; do :; done", shell=True, cwd=folder, stderr=subprocess.DEVNULL)
            for number, repeats, (method, pairing) in itertools.product(range(options.runs), (10, 11), METHODS.items()):
                kind, start_s = f"{machine}/{method}/{repeats}", time.monotonic()
                if number in study.runs_left(options, kind):
                    results = with_swarmperf(options, folder, pairing, repeats) if pairing else with_compare_py(options, folder, repeats)
                    study.keep(options, kind=kind, repeats=repeats, results=results, seconds=time.monotonic() - start_s)
    print_table(study.read(options))


if __name__ == "__main__":
    main()
