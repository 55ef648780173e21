#!/usr/bin/env python3
"""Does the gate let a large slowdown pass? Each case is a small project that one commit slows down three times or more, in a way that's easy to overlook.

Target: no case passes, and 95 % of the others are found rather than refused.
"""
from __future__ import annotations

import argparse
import os
import re
import shutil
import site
import subprocess
import sys
import sysconfig
import tempfile
import time
import venv
from collections import Counter
from pathlib import Path

from planted_case import write
from planted_cpp import CPP
from planted_go import GO
from planted_java import JAVA
from planted_javascript import JAVASCRIPT
from planted_python import PYTHON
from planted_rust import RUST

sys.path.append(str(Path(__file__).resolve().parents[1]))
import study  # noqa: E402

LANGUAGES = {"cpp": CPP, "go": GO, "python": PYTHON, "javascript": JAVASCRIPT, "rust": RUST, "java": JAVA}
NAMES = [f"{language}/{case}" for language in LANGUAGES for case in LANGUAGES[language].cases]
NANOSECONDS = {"ns": 1, "us": 1e3, "µs": 1e3, "ms": 1e6, "s": 1e9}
LEAST_RATIO = 3
GIT = "git -c user.name=study -c user.email=study@example.org -c commit.gpgsign=false"


class BrokenCase(Exception):
    """The study couldn't set up or run a case, so the case says nothing about swarmperf."""


class Project:
    """The repository of one case, with its own cache and database beside it."""

    def __init__(self, name: str, work: Path) -> None:
        language, case = name.split("/")
        self.language = LANGUAGES[language]
        self.case = self.language.cases[case]
        self.work = work
        self.folder = work / "shop"
        self.folder.mkdir(parents=True)
        self.environment = {"SWARMPERF_CACHE": str(work / "cache"), "SWARMPERF_DB": str(work / "results.db"), "COLUMNS": "130", "NO_COLOR": "1"}
        if self.language is PYTHON:
            self.environment["PATH"] = f"{python_environment(work / 'venv')}:{os.environ['PATH']}"

    def shell(self, command: str, folder: Path | None = None) -> str:
        done = subprocess.run(command, shell=True, cwd=folder or self.folder, env=os.environ | self.environment, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        if done.returncode != 0:
            raise BrokenCase(f"`{command}` ended with {done.returncode}:\n{done.stdout[-3000:]}")
        return done.stdout

    def prepare(self, folder: Path | None = None) -> None:
        self.shell(self.case.prepare or self.language.prepare, folder)

    def commit(self, subject: str) -> None:
        self.shell(f"git add --all && {GIT} commit --quiet -m '{subject}'")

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
        clone = self.work / f"by_hand_{branch}"
        self.shell(f"git clone --quiet --branch {branch} . ../{clone.name}")
        self.prepare(clone)
        output = self.shell(self.case.by_hand or self.language.by_hand, clone)
        times = [match.groupdict() for match in re.finditer(self.language.time_pattern, output)]
        if not times:
            raise BrokenCase(f"the plain run printed no time:\n{output[-3000:]}")
        return float(times[-1]["number"].replace(",", "")) * NANOSECONDS[times[-1].get("unit", "ns")]


def python_environment(folder: Path) -> Path:
    """Makes a virtual environment that sees this Python's packages, so that a case can install more. Returns its folder of programs."""
    venv.create(folder, symlinks=True)
    packages = Path(sysconfig.get_path("purelib", "venv", {"base": str(folder)}))
    (packages / "study.pth").write_text("\n".join([*site.getsitepackages(), site.getusersitepackages()]))
    return folder / "bin"


def run_gate(options: argparse.Namespace, project: Project) -> dict[str, object]:
    code, out, err, _ = study.called(options, project.folder, "init", "--no-ci", "--quiet", **project.environment)
    if code != 0:
        return {"outcome": "refused", "step": "init", "code": code, "output": out + err}
    project.commit("Set up swarmperf")
    project.commit_slowdown()
    # The slowdowns are large, so a wide tolerance finds them with few pairs.
    code, out, err, _ = study.called(options, project.folder, "gate", "--quiet", "--tolerance", "50%", "--cores", "1", "--budget", options.budget,
                                     **project.environment)
    return {"outcome": {0: "PASSED", 1: "found"}.get(code, "refused"), "step": "gate", "code": code, "output": "" if code == 1 else out + err}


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
    columns = ["slower", "NOT SLOWER", "broken"] if by_hand else ["found", "refused", "PASSED", "broken"]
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
    parser.add_argument("--by-hand", action="store_true", help="check the cases instead of swarmperf: is a plain run of a fresh clone three times as slow?")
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
        with tempfile.TemporaryDirectory() as temporary:
            work = (options.work or Path(temporary)).resolve() / kind.replace(" ", "_") / name
            shutil.rmtree(work, ignore_errors=True)
            result = run_case(options, name, work)
        study.keep(options, kind=kind, case=name, seconds=round(time.monotonic() - started_s, 1), **result)
        outcomes[name] = result["outcome"]
    return 0 if print_table({name: outcomes[name] for name in chosen}, options.by_hand) else 1


if __name__ == "__main__":
    sys.exit(main())
