#!/usr/bin/env python3
"""How long does `gate --all` take, once both versions are built, compared with one plain run of one version? Run it on two quiet cores.

    ratio      twenty benchmarks, of which the commit makes one 15 % slower
    many       200 such benchmarks, against the twenty
    announced  the twenty against themselves, with and without two busy loops: is the announced duration accurate?
    state      benchmarks that leave something behind for the next one

A benchmark's true time is the time that it takes in its own process.
"""
from __future__ import annotations

import argparse
import re
import statistics
import subprocess
import sys
from pathlib import Path

from generated_project import TOOLS, Project, arguments

import study
from repository import work_folder

CHECKS = ["ratio", "many", "announced", "state"]
MAX_RATIO = {"google": 0.8, "go": 0.6, "criterion": 0.08, "jmh": 0.05}  # The others may take as long as the plain run.
SLOWED_BENCHMARK = "work007"
# The commit makes `leaves` slow down `follows`, whose own code stays as fast. It also makes `hidden` slower, but only until `fills` has run.
STATE_BENCHMARKS = {"a_leaves": ("spin(10000) + mark(2)", "spin(10000) + mark(0)"), "b_follows": ("spin(10000 + 5000 * marked(0))",) * 2,
                    "c_fills": ("spin(10000) + mark(1)",) * 2, "d_hidden": ("spin(10000)", "spin(15000 - 5000 * marked(1))")}


def versions(check: str) -> dict[str, tuple[str, str]]:
    if check == "state":
        return STATE_BENCHMARKS
    sizes_ns = {f"work{number:03}": 200 * (1 + (number % 20) ** 2) for number in range(200 if check == "many" else 20)}
    return {name: (f"spin({ns})", f"spin({ns * 115 // 100 if name == SLOWED_BENCHMARK else ns})") for name, ns in sizes_ns.items()}


def announced_seconds(progress: str) -> int | None:
    """Returns the lower end of the announced range."""
    plan = re.search(r"(?m)^plan .*?; (?:(\d+) h )?(?:(\d+) m\b ?)?(?:(?:under )?(\d+) s)? ?to ", progress)
    return sum(int(number or 0) * unit for number, unit in zip(plan.groups(), (3600, 60, 1))) if plan else None


def timed_gate(options: argparse.Namespace, project: Project, base: str, slower: str, neighbours: int = 0) -> dict[str, object]:
    # Delete the database: swarmperf would use earlier sessions for its plan, and a CI job has none.
    for path in project.work.glob("results.db*"):
        path.unlink()
    loops = [subprocess.Popen([sys.executable, "-c", "while True: pass"]) for _ in range(neighbours)]
    try:
        answer = project.gate(options, base, "change", "--all")
    finally:
        for loop in loops:
            loop.kill()
            loop.wait()
    verdicts = {name: row["verdict"] for name, row in project.by_name(answer).items()}
    wrong = {name: verdict for name, verdict in verdicts.items() if verdict not in (["slower"] if name == slower else ["same", "unsure"])}
    return {"seconds": answer["seconds"], "announced": announced_seconds(answer["said"]), "wrong": wrong, "unsure": list(verdicts.values()).count("unsure"),
            "code": answer["code"], "error": answer.get("error")}


def run_check(options: argparse.Namespace, tool: str, check: str, work: Path) -> None:
    project = Project(work, TOOLS[tool], versions(check), changes_all_code=True)
    project.prepare(options, *(["change"] if check in ("ratio", "announced") else []))
    project.build_for_gate(options)
    if options.prepare:
        return
    for neighbours in (0, 2) if check == "announced" else (0,):
        kind = f"{tool} {check}{', busy' if neighbours else ''}"
        for _ in study.runs_left(options, kind):
            plain = {"plain": round(project.plain_seconds("change"), 1)} if check == "ratio" else {}
            base, slower = {"announced": ("change", ""), "state": ("main", "d_hidden")}.get(check, ("main", SLOWED_BENCHMARK))
            study.keep(options, kind=kind, tool=tool, check=check, **plain, **timed_gate(options, project, base, slower, neighbours))


def print_table(runs: list[dict]) -> bool:
    """Returns whether the targets are met."""
    print("\n| check | runs | gate | announced | against | ratio | target | wrong verdicts | unsure |\n|---|--:|--:|--:|--:|--:|--:|--:|--:|")
    is_met = not any(run["wrong"] for run in runs)
    for kind in dict.fromkeys(run["kind"] for run in runs):
        same_kind = [run for run in runs if run["kind"] == kind]
        tool, check, gate_s = same_kind[0]["tool"], same_kind[0]["check"], statistics.median(run["seconds"] for run in same_kind)
        ratio_runs = [run for run in runs if run["kind"] == f"{tool} ratio"]
        comparison = "| |"
        if check in ("ratio", "many") and ratio_runs:
            other_s = statistics.median(run["plain" if check == "ratio" else "seconds"] for run in ratio_runs)
            target = MAX_RATIO.get(tool, 1.0) if check == "ratio" else 10
            is_met &= gate_s / other_s <= target
            comparison = f"{other_s:.1f} s | {gate_s / other_s:.2f} | {target}"
        print(f"| {kind} | {len(same_kind)} | {gate_s:.1f} s | {statistics.median(run['announced'] or 0 for run in same_kind):.0f} s | {comparison} | "
              f"{sum(len(run['wrong']) for run in same_kind)} | {sum(run['unsure'] for run in same_kind)} |")
    is_accurate = [1 / 1.5 <= (run["announced"] or 0) / run["seconds"] <= 1.5 for run in runs if run["check"] == "announced"]
    if is_accurate:
        print(f"\nThe announced time was right within a factor of 1.5 in {sum(is_accurate)} of {len(is_accurate)} comparisons without a change.")
    return is_met and sum(is_accurate) >= 0.9 * len(is_accurate)


def main() -> int:
    parser = arguments(__doc__, TOOLS)
    parser.formatter_class = argparse.RawDescriptionHelpFormatter
    parser.add_argument("--checks", nargs="+", choices=CHECKS, default=CHECKS)
    options = parser.parse_args()
    for check in options.checks:
        for tool in options.only:
            with work_folder(options, f"gate_time/{tool}_{'ratio' if check == 'announced' else check}") as work:
                run_check(options, tool, check, work)
    return 0 if options.prepare or print_table(study.read(options)) else 1


if __name__ == "__main__":
    sys.exit(main())
