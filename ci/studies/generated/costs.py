#!/usr/bin/env python3
"""Does the gate detect costs that noise filtering tends to hide: rare work, waiting, other threads and processes, page faults and garbage?

Each language has one project, with one benchmark for each cost. The gate judges the commit that adds the costs, and then its revert.
Target: each is `slower` when it's added and `faster` when it's removed, and the size is within 25 % of what the benchmark tool alone reports.
"""
from __future__ import annotations

import argparse
import sys

from generated_project import TOOLS, Project, arguments

import study
from repository import work_folder

LANGUAGES = {"cpp": "google", "go": "go", "python": "pytest", "javascript": "tinybench", "rust": "divan", "java": "jmh"}
CALL_NS = 20_000


def versions(slowness: float) -> dict[str, tuple[str, str]]:
    """Returns each benchmark's expression without and with its cost, for a machine on which spin(n) takes n times `slowness` nanoseconds."""
    def steps(ns: float) -> int:
        return round(ns / slowness)

    def rare_cost(slot: int, every_ms: int) -> tuple[int, str]:
        """The cost is triggered by a call count, not by a clock, so it adds 30 % on a machine of any speed."""
        work_ns = every_ms * 1_000_000
        return CALL_NS, f"rare({slot}, {work_ns // CALL_NS}, {steps(0.3 * work_ns)})"

    costs = {"every_2ms": rare_cost(0, 2), "every_20ms": rare_cost(1, 20), "every_200ms": rare_cost(2, 200), "a_sleep": (1_000_000, "nap()"),
             "a_thread": (1_000_000, f"in_thread({steps(400_000)})"), "a_child": (1_000_000, "child()"), "page_faults": (300_000, "fault_pages()"),
             "more_garbage": (50_000, "make_garbage()")}
    return {name: (f"spin({steps(ns)})", f"spin({steps(ns)}) + {cost}") for name, (ns, cost) in costs.items()}


def measure_slowness(options: argparse.Namespace, language: str) -> float:
    """Returns the nanoseconds per step of spin(). Uncalibrated, a cost meant for every 200 ms occurs every 600 ms in Python on a slow machine."""
    with work_folder(options, f"costs/{language}_calibration") as work:
        cache_file = work / "slowness"
        if not cache_file.exists():
            project = Project(work, TOOLS[LANGUAGES[language]], {"calibration": (f"spin({CALL_NS})", f"spin({CALL_NS + 1})")})
            project.prepare(options, "main")
            cache_file.write_text(f"{project.plain_means('main')['calibration'] / CALL_NS:.2g}")
        return float(cache_file.read_text())


def plain_means(project: Project, runs: int) -> list[dict[str, float]]:
    """Runs the two versions alternately, without swarmperf. A busy host only adds time, so each benchmark's smallest mean counts."""
    means = [[project.plain_means(branch) for branch in ("main", "change")] for _ in range(runs)]
    return [{name: min(run[side][name] for run in means) for name in project.names} for side in (0, 1)]


def measure(options: argparse.Namespace, language: str, project: Project) -> None:
    before, after = plain_means(project, options.plain_runs)
    added, removed = (project.gate(options, *versions) for versions in (("main", "change"), ("change", "main")))

    def verdict_and_ratio(answer: dict, name: str) -> tuple[str, float | None]:
        row = project.by_name(answer)[name]
        return row["verdict"], row["ratio"]

    costs = {name: {"plain": round(after[name] / before[name], 3), "call_ns": round(before[name]), "added": verdict_and_ratio(added, name),
                    "removed": verdict_and_ratio(removed, name)} for name in project.names}
    study.keep(options, kind=language, costs=costs, seconds=[added["seconds"], removed["seconds"]], error=added.get("error") or removed.get("error"))


def print_table(runs: list[dict]) -> bool:
    """Returns whether the target is met."""
    print("\n| language | cost | plain run | added | removed, as the size of adding it | found | size right |\n|---|---|--:|--:|--:|---|---|")
    is_met = True
    for run in runs:
        for name, cost in run["costs"].items():
            (added, added_ratio), (removed, removed_ratio), plain = cost["added"], cost["removed"], cost["plain"] - 1
            sizes = [(added_ratio or 1) - 1, 1 / (removed_ratio or 1) - 1]
            is_found, is_close = (added, removed) == ("slower", "faster"), all(abs(size - plain) <= abs(plain) / 4 for size in sizes)
            is_met &= is_found and is_close
            print(f"| {run['kind']} | {name} | {100 * plain:+.0f} % | {added}, {100 * sizes[0]:+.0f} % | {removed}, {100 * sizes[1]:+.0f} % | "
                  f"{'yes' if is_found else 'no'} | {'yes' if is_close else 'no'} |")
    return is_met


def main() -> int:
    parser = arguments(__doc__, LANGUAGES)
    parser.add_argument("--plain-runs", type=int, default=3, help="runs of each version by the plain tool")
    options = parser.parse_args()
    for language in options.only:
        for _ in study.runs_left(options, language):
            with work_folder(options, f"costs/{language}") as work:
                project = Project(work, TOOLS[LANGUAGES[language]], versions(measure_slowness(options, language)))
                project.prepare(options, "main", "change")
                if not options.prepare:
                    measure(options, language, project)
    return 0 if options.prepare or print_table(study.read(options)) else 1


if __name__ == "__main__":
    sys.exit(main())
