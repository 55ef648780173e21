#!/usr/bin/env python3
"""Does the gate let a slowdown pass? Each case is a small project that one commit slows down in a way that's easy to overlook. Plain runs of the
project's own command show 1.3 times the time or more.

Target: no case passes, and at least 95 % are reported as slower ("found"), rather than getting no verdict ("refused").
A short --budget is a quicker way to check that none passes. A case is then "unconfirmed" if time ran out after its first pairs had shown the slowdown.
"""
from __future__ import annotations

import argparse
import json
import re
import shutil
import statistics
import sys
import time
from collections import Counter
from pathlib import Path

import planted_conditions
from planted_case import write
from planted_java import JAVA
from planted_rust import RUST

sys.path.append(str(Path(__file__).resolve().parents[1]))
import study  # noqa: E402
from repository import BrokenCase, Repository, times_in, work_folder  # noqa: E402

LANGUAGES = {**planted_conditions.LANGUAGES, "rust": RUST, "java": JAVA}
NAMES = [f"{language}/{case}" for language in LANGUAGES for case in LANGUAGES[language].cases]
LEAST_RATIO = 1.3


class Project(Repository):
    """The repository of one case."""

    def __init__(self, name: str, work: Path) -> None:
        language, case = name.split("/")
        self.language = LANGUAGES[language]
        self.case = self.language.cases[case]
        super().__init__(work, needs_python=language == "python")

    def prepare(self, folder: Path | None = None) -> None:
        self.shell(self.case.prepare or self.language.prepare, folder)

    def commit_base(self) -> None:
        self.shell("git init --quiet -b main")
        write(self.folder, self.language.files)
        write(self.folder, self.case.before)
        self.prepare()
        self.commit("Start the project")

    def commit_slowdown(self) -> None:
        self.shell("git checkout --quiet -b change")
        write(self.folder, self.case.after)
        self.prepare()
        self.commit("Slow it down")

    def time_by_hand(self, branch: str) -> float:
        clone = self.fresh_clone(branch, f"by_hand_{branch}")
        self.prepare(clone)
        command, pattern = self.case.by_hand or self.language.by_hand, self.case.time_pattern or self.language.time_pattern
        return statistics.mean(times_in(self.shell(command, clone), pattern)[-1][1] for _ in range(self.case.plain_runs))

    def add_suite_options(self) -> None:
        config = self.folder / "bench.toml"
        config.write_text(re.sub(r'(?m)^(command = ".*)"', rf'\1{self.case.suite_options}"', config.read_text()))


def shows_slowdown(output: str) -> bool:
    """Returns whether a gate that ran out of time had already measured a slowdown of at least 2x."""
    results = json.loads(output).get("results", []) if output.startswith("{") else []
    return any((result["ratio"] or 0) >= 2 for result in results)


def run_gate(options: argparse.Namespace, project: Project) -> dict[str, object]:
    code, out, err, _ = study.called(options, project.folder, "init", "--no-ci", "--quiet", *project.language.init_options, **project.environment)
    if code != 0:
        return {"outcome": "refused", "step": "init", "code": code, "output": out + err}
    project.add_suite_options()
    project.commit("Set up swarmperf")
    project.commit_slowdown()
    # Most slowdowns are large, so a wide tolerance finds them with few pairs.
    settings = [] if project.case.has_default_settings else ["--tolerance", "50%", "--cores", "1", "--budget", options.budget]
    code, out, err, _ = study.called(options, project.folder, "gate", "--quiet", "--json", *settings, **project.environment)
    outcome = {0: "PASSED", 1: "found"}.get(code, "unconfirmed" if shows_slowdown(out) else "refused")
    return {"outcome": outcome, "step": "gate", "code": code, "output": "" if code == 1 else out + err}


def run_by_hand(project: Project) -> dict[str, object]:
    project.commit_slowdown()
    before = project.time_by_hand("main")
    ratio = project.time_by_hand("change") / before
    return {"outcome": "slower" if ratio >= LEAST_RATIO else "NOT SLOWER", "ratio": round(ratio, 1)}


def run_case(options: argparse.Namespace, name: str, work: Path) -> dict[str, object]:
    project = Project(name, work)
    try:
        if missing := [program for program in project.language.programs if not shutil.which(program)]:
            raise BrokenCase(f"not installed: {', '.join(missing)}")
        project.commit_base()
        return run_by_hand(project) if options.by_hand else run_gate(options, project)
    except BrokenCase as error:
        return {"outcome": "broken", "output": str(error)}


def print_table(outcomes: dict[str, str], by_hand: bool) -> bool:
    """Returns whether the targets are met."""
    columns = ["slower", "NOT SLOWER", "broken"] if by_hand else ["found", "unconfirmed", "refused", "PASSED", "broken"]
    print(f"\n| language | {' | '.join(columns)} |\n|---|{'--:|' * len(columns)}")
    for language in [*LANGUAGES, "all"]:
        counts = Counter(outcome for name, outcome in outcomes.items() if language in ("all", name.split("/")[0]))
        if counts:
            print(f"| {language} | {' | '.join(str(counts[column]) for column in columns)} |")
    print()
    for name, outcome in outcomes.items():
        if outcome != columns[0]:
            print(f"{outcome}: {name}")
    total = Counter(outcomes.values())
    if by_hand:
        return total["slower"] == len(outcomes)
    return total["PASSED"] == total["broken"] == 0 and total["found"] >= 0.95 * len(outcomes)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--out", type=Path, required=True, help="file of JSON lines; the cases in it aren't run again, unless they were broken")
    parser.add_argument("--only", nargs="+", default=list(LANGUAGES), metavar="NAME", help="languages or cases, such as go, cpp/incbin or file_mode")
    parser.add_argument("--by-hand", action="store_true", help="check the cases instead of swarmperf: are plain runs of a fresh clone 1.3 times as slow?")
    parser.add_argument("--budget", default="3m", help="time limit of each gate (default: %(default)s)")
    parser.add_argument("--work", type=Path, help="keep the projects in this folder")
    parser.add_argument("--around", default="", help="a command that each swarmperf is started by, such as 'nice -n -5'")
    options = parser.parse_args()

    chosen: list[str] = []
    for wanted in options.only:
        matches = [name for name in NAMES if wanted in (name, *name.split("/"))]
        if not matches:
            parser.error(f"no language or case is called {wanted}; the cases are {', '.join(NAMES)}")
        chosen += [name for name in matches if name not in chosen]

    kind = "by hand" if options.by_hand else "gate"
    outcomes = {run["case"]: run["outcome"] for run in study.read(options) if run["kind"] == kind}
    for name in chosen:
        if outcomes.get(name, "broken") != "broken":
            continue
        started_s = time.monotonic()
        with work_folder(options, f"{kind.replace(' ', '_')}/{name}") as work:
            shutil.rmtree(work, ignore_errors=True)
            result = run_case(options, name, work)
        study.keep(options, kind=kind, case=name, seconds=round(time.monotonic() - started_s, 1), **result)
        outcomes[name] = result["outcome"]
    return 0 if print_table({name: outcomes[name] for name in chosen}, options.by_hand) else 1


if __name__ == "__main__":
    sys.exit(main())
