#!/usr/bin/env python3
"""Does a plain run of Google Benchmark confirm the size of each change that the gate finds in the commits listed in commits.py?

Both versions are built again in fresh clones, with the project's own flags. Each is linked in eight orders, and they run alternately with the tool's
defaults. Target: 95 % of the results have the same sign, and are within a third of the plain run's change, or within 3 percentage points.

On a busy host, two such runs of one program can differ by a factor of two. There, use --together, which starts both versions at once on one core.
"""
from __future__ import annotations

import argparse
import json
import os
import re
import shlex
import shutil
import statistics
import sys
import tomllib
from pathlib import Path

import commits
import study
from repository import NANOSECONDS, BrokenCase, Repository, work_folder


def build(repository: Repository, clone: Path, config: dict, programs: list[str], orders: int) -> None:
    """Writes PROGRAM.1 to PROGRAM.N next to each program. lld shuffles the compiler's sections, and keeps their alignment."""
    for order in range(1, orders + 1):
        flags = shlex.quote(f"-DCMAKE_EXE_LINKER_FLAGS=-fuse-ld=lld -Wl,--shuffle-sections=.text*={order}")
        for command in config["build"]["commands"]:
            repository.shell(f"{command} {flags}" if re.match(r"cmake (?!--build)", command) else command, clone)
        for program in programs:
            shutil.copy(clone / program, clone / f"{program}.{order}")


def plain_times(repository: Repository, clones: list[Path], suite: dict, order: int, row: dict, together: bool) -> list[float]:
    """Times one of the gate's benchmarks in both versions, in nanoseconds. Returns [] if it belongs to another suite."""
    pattern = re.sub(r"[][\\.^$*+?(){}|]", r"\\\g<0>", row["benchmark"].removeprefix(suite.get("prefix", "")))
    program, *arguments = shlex.split(suite["command"])
    core = ["taskset", "--cpu-list", str(max(os.sched_getaffinity(0)))] if together else []
    reports, commands = [repository.work / f"{clone.name}.json" for clone in clones], []
    for clone, report in zip(clones, reports):
        report.write_text("")  # It stays empty if no benchmark matches.
        run = [*core, f"./{program}.{order}", *arguments, f"--benchmark_filter=^{pattern}$", f"--benchmark_out={report}"]
        commands.append(f"(cd {shlex.quote(str(clone))} && {shlex.join(run)})")
    repository.shell((" & " if together else " && ").join(commands[::1 if order % 2 else -1]) + " && wait")
    clock = "cpu_time" if together or row["metric"] == "cpu_time" else "real_time"
    runs = [run for report in reports for run in json.loads(report.read_text() or "{}").get("benchmarks", [])[:1]]
    return [round(run[clock] * NANOSECONDS[run["time_unit"]], 3) for run in runs] if len(runs) == 2 else []


def time_all_link_orders(options: argparse.Namespace, repository: Repository, clones: list[Path], suites: list[dict], row: dict) -> dict:
    """Times one of the gate's benchmarks in each link order of each version."""
    orders = range(1, options.orders + 1)
    pairs = [pair for order in orders for suite in suites if (pair := plain_times(repository, clones, suite, order, row, options.together))]
    return {"benchmark": row["benchmark"], "gate": row["ratio"], "base": [base for base, _ in pairs], "head": [head for _, head in pairs]}


def measure_without_swarmperf(options: argparse.Namespace, repository: Repository, project: commits.Project, commit: str, rows: list[dict]) -> list[dict]:
    config = tomllib.loads((repository.folder / "bench.toml").read_text())
    clones = [repository.fresh_clone(f"{commit}~1", "base"), repository.fresh_clone(commit, "head")]
    if project.head_files:
        repository.shell(f"git checkout {commit} -- {project.head_files}", clones[0])
    for clone in clones:
        commits.add_submodules(options.sources, clone)
        build(repository, clone, config, [shlex.split(suite["command"])[0] for suite in config["suite"]], options.orders)
    return [time_all_link_orders(options, repository, clones, config["suite"], row) for row in rows]


def run_commit(options: argparse.Namespace, project: commits.Project, commit: str, work: Path) -> None:
    shutil.rmtree(work, ignore_errors=True)
    repository = Repository(work, "clone")
    commits.cloned(project, options.sources, repository.folder)
    repository.shell(f"git checkout --quiet {commit}")
    commits.add_submodules(options.sources, repository.folder)
    repository.init(options, *(f"--cmake={each}" for each in (*project.cmake, *options.cmake)))
    answer = repository.gate(options, f"{commit}~1", commit, "--quiet", *commits.gate_options(project, commit), *options.gate.split())
    if not answer["results"]:
        raise BrokenCase(f"the gate ended with {answer['code']}: {answer['said'][-1500:]}")
    rows = [row for row in answer["results"] if row["verdict"] in ("slower", "faster") and row["ratio"]]
    study.keep(options, project=project.repository, commit=commit, counts=answer["counts"], seconds=answer["seconds"],
               sizes=measure_without_swarmperf(options, repository, project, commit, rows) if rows else [])


def print_table(runs: list[dict]) -> bool:
    """Returns whether the target is met."""
    print("\n| project | commit | benchmark | gate | plain runs | single link orders | agree |\n|---|---|---|--:|--:|--:|---|")
    agreements = []
    for run in runs:
        for size in run["sizes"]:
            gate = size["gate"] - 1
            ratios = [head / base for base, head in zip(size["base"], size["head"])] or [float("nan")]
            plain = statistics.geometric_mean(ratios) - 1
            agreements.append(gate * plain > 0 and abs(gate - plain) <= max(abs(plain) / 3, 0.03))
            print(f"| {run['project']} | {run['commit']} | {size['benchmark']} | {100 * gate:+.1f} % | {100 * plain:+.1f} % | "
                  f"{100 * (min(ratios) - 1):+.0f} to {100 * (max(ratios) - 1):+.0f} % | {'yes' if agreements[-1] else 'no'} |")
    print(f"\n{sum(agreements)} of {len(agreements)} results agree.")
    return bool(agreements) and sum(agreements) >= 0.95 * len(agreements)


def main() -> int:
    parser = study.arguments(__doc__, 1)
    parser.add_argument("--sources", required=True, help="a folder or an address with the repositories as OWNER/NAME")
    parser.add_argument("--commits", nargs="+", help="these alone, instead of all that describe a change of speed")
    parser.add_argument("--cmake", action="append", default=[], help="one more argument for CMake")
    parser.add_argument("--gate", default="", help="options for each gate, such as '--budget 30m'")
    parser.add_argument("--orders", type=int, default=8, help="link orders of each version")
    parser.add_argument("--together", action="store_true", help="run both versions at once on one core, and compare their CPU times")
    parser.add_argument("--work", type=Path, help="keep the clones in this folder")
    options = parser.parse_args()
    done, is_complete = {run["commit"] for run in study.read(options)}, True
    for project in commits.PROJECTS:
        for commit in project.described:
            if commit in done or commit not in (options.commits or [commit]):
                continue
            try:
                with work_folder(options, f"sizes/{commit}") as work:
                    run_commit(options, project, commit, work)
            except BrokenCase as error:
                print(f"left out: {project.repository} {commit}: {error}")
                is_complete = False
    return 0 if print_table(study.read(options)) and is_complete else 1


if __name__ == "__main__":
    sys.exit(main())
