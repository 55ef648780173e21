#!/usr/bin/env python3
"""How long does a gate with default settings take in six public projects, and is it right?

Each project gets two branches: one with a slowdown in the second of three commits, and one with a harmless edit of a function that
benchmarks run. All versions are built first, so times count from the end of the builds. No trial or result is kept between gates.
"""
from __future__ import annotations

import argparse
import contextlib
import json
import math
import os
import re
import shutil
import sqlite3
import statistics
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import study
from repository import BrokenCase, Repository, work_folder

Run = dict[str, Any]
BRANCHES = {"slow": 1, "harmless": 0}  # the right exit code of each
FAILURE_LINE = re.compile(r"will fail", re.IGNORECASE)
LINE_TOLERANCE = 2


@dataclass(frozen=True)
class Project:
    repository: str
    commit: str
    file: str
    function: str
    line: str  # Both edits replace this text, which occurs once in the file.
    slow: str  # The first line of this text takes the extra time.
    harmless: str
    needs_python: bool = False


PROJECTS = {
    "mapstructure": Project(
        "go-viper/mapstructure", "6ffa40a", "mapstructure.go", "decodeStructFromMap",
        'tagValue := field.Tag.Get(d.config.TagName)\n\t\tif tagValue == "" &&',
        'tagValue := reflect.StructTag(fmt.Sprintf("%s %s:%q", field.Tag, "name", field.Name)).Get(d.config.TagName)\n\t\tif tagValue == "" &&',
        'tagValue := field.Tag.Get(d.config.TagName)\n\t\tif d.config.IgnoreUntaggedFields && tagValue == "" &&'),
    "unicode-segmentation": Project(
        "unicode-rs/unicode-segmentation", "3874b9a", "src/grapheme.rs", "next", "Some(&self.string[start..next])",
        "core::str::from_utf8(&self.string.as_bytes()[start..next]).ok()", "self.string.get(start..next)"),
    "HdrHistogram_c": Project(
        "HdrHistogram/HdrHistogram_c", "18c7a32", "src/hdr_histogram.c", "hdr_value_at_percentiles",
        "total += iter.count;\n        while (at_pos < length && total >= values[at_pos])",
        "total += hdr_count_at_value(h, iter.value);\n        while (at_pos < length && total >= values[at_pos])",
        "total += iter.count;\n        while (at_pos != length && total >= values[at_pos])"),
    "graphql-core": Project(
        "graphql-python/graphql-core", "e49e4e2d", "src/graphql/language/lexer.py", "create_token", "col = 1 + start - self.line_start",
        "col = 1 + sum(1 for _ in self.source.body[self.line_start : start])", "col = start - self.line_start + 1", needs_python=True),
    "bidict": Project(
        "jab/bidict", "77ade42", "bidict/_base.py", "_dedup", "isdupkey = oldval is not MISSING",
        "isdupkey = any([found is not MISSING for found in (oldval, MISSING)])", "isdupkey = MISSING is not oldval", needs_python=True),
    "tailwind-merge": Project(
        "dcastil/tailwind-merge", "v3.4.0", "src/lib/parse-class-name.ts", "parseClassName", "const len = className.length",
        "const len = className.split('').map((each) => each.normalize()).join('').length", "const { length: len } = className"),
    # JMH has a limit of its own, so this project only runs if --only names it.
    "fast-uuid": Project(
        "jchambers/fast-uuid", "9a60f41", "src/main/java/com/eatthepath/uuid/FastUUID.java", "parseUUID", "uuidSequence.length() != UUID_STRING_LENGTH",
        "uuidSequence.toString().toUpperCase().length() != UUID_STRING_LENGTH", "UUID_STRING_LENGTH != uuidSequence.length()"),
}


def commit_edit(repository: Repository, project: Project, replacement: str, subject: str) -> None:
    file = repository.folder / project.file
    text = file.read_text()
    if text.count(project.line) != 1:
        raise BrokenCase(f"{project.file} doesn't have this exactly once: {project.line}")
    file.write_text(text.replace(project.line, replacement))
    repository.commit(subject)


def commit_note(repository: Repository, subject: str) -> None:
    with next(repository.folder.glob("README*")).open("a") as readme:
        readme.write(f"\n{subject}.\n")
    repository.commit(subject)


def set_up(options: argparse.Namespace, project: Project, work: Path) -> Repository:
    """Makes the branches, unless an earlier run did, and builds each of them."""
    finished = work / "has-branches"
    if not finished.exists():
        shutil.rmtree(work, ignore_errors=True)
    repository = Repository(work, "project", project.needs_python)
    if not finished.exists():
        repository.clone_from(f"{options.sources}/{project.repository}", project.commit)
        repository.init(options)
        repository.commit("Set up swarmperf")
        repository.shell("git checkout --quiet -b harmless")
        commit_edit(repository, project, project.harmless, "Write a line differently")
        repository.shell("git checkout --quiet -b slow main")
        commit_note(repository, "Add a note")
        commit_edit(repository, project, project.slow, "Do some more work")
        commit_note(repository, "Add another note")
        finished.touch()
    for branch in "main", *BRANCHES:
        # The gate builds the commit, and then stops, because the filter matches nothing.
        answer = repository.gate(options, branch, branch, "--filter", "is:no such benchmark")
        if answer["code"] != 2:
            raise BrokenCase(f"{branch} wasn't built:\n{answer['said'][-3000:]}")
    return repository


def stored_facts(database: Path, started_s: float) -> Run:
    """Reads the gate's results from its database, which leaves its output free for the screen that users see."""
    with contextlib.closing(sqlite3.connect(database)) as store:
        (first_ns,) = store.execute("SELECT min(started_ns) FROM launch WHERE side != 'solo'").fetchone()
        results = store.execute("SELECT verdict, pairs FROM verdict WHERE session = 1").fetchall()
        causes = [json.loads(facts) for (facts,) in store.execute("SELECT facts FROM finding WHERE code = 'N070'")]
    return {"first_pair_s": first_ns and round(first_ns * 1e-9 - started_s, 1), "results": len(results), "measured": sum(pairs > 0 for _, pairs in results),
            "unsure": sum(verdict == "unsure" for verdict, _ in results), "causes": [{key: c[key] for key in ("file", "function", "line")} for c in causes]}


def timed_gate(options: argparse.Namespace, repository: Repository, branch: str) -> Run:
    """Runs a gate, and notes when each line of its progress appears."""
    for trials in list((repository.work / "cache").glob("*/*/*.traces")):
        shutil.rmtree(trials)
    command = [*options.around.split(), "timeout", "--preserve-status", "--signal", "INT", str(options.give_up), str(study.TOOL),
               "gate", "--base", "main", "--head", branch, *options.gate.split()]
    with tempfile.TemporaryDirectory() as folder, tempfile.TemporaryFile("w+") as output:
        database, started_s = Path(folder) / "results.db", time.time()
        with subprocess.Popen(command, cwd=repository.folder, env=os.environ | repository.environment | {"SWARMPERF_DB": str(database)},
                              stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.PIPE, text=True, errors="replace") as gate:
            log = [(round(time.time() - started_s, 1), line.rstrip()) for line in gate.stderr or ()]
        seconds = round(time.time() - started_s, 1)
        facts = stored_facts(database, started_s)
        output.seek(0)
        printed = output.read()
    failure_s = next((at for at, line in log if FAILURE_LINE.search(line)), seconds if gate.returncode == 1 else None)
    return {"code": gate.returncode, "seconds": seconds, "failure_s": failure_s, **facts, "screen": printed, "log": [f"{at} s  {line}" for at, line in log]}


def names_cause(run: Run, repository: Repository, project: Project) -> bool:
    text = repository.shell(f"git show 'slow:{project.file}'")
    line = text.count("\n", 0, text.index(project.slow)) + 1
    return any(cause["file"] == project.file and project.function in (cause["function"] or "") and abs((cause["line"] or 0) - line) <= LINE_TOLERANCE
               for cause in run["causes"])


def print_table(runs: list[Run]) -> bool:
    """Returns whether the targets are met."""
    print("\n| project | branch | exit code | first pair | will fail | whole gate | measured | unsure | cause |\n|---|---|--:|--:|--:|--:|--:|--:|---|")
    for run in runs:
        times = " | ".join("" if run[key] is None else f"{run[key]:.0f} s" for key in ("first_pair_s", "failure_s", "seconds"))
        print(f"| {run['project']} | {run['branch']} | {run['code']} | {times} | {run['measured']} of {run['results']} | {run['unsure']} | "
              f"{'named' if run['names_cause'] else ''} |")
    slow, harmless = ([run for run in runs if run["branch"] == branch] for branch in BRANCHES)

    def is_within(some: list[Run], key: str, worst_s: float, median_s: float) -> bool:
        """A gate without the right verdict misses every limit."""
        times = [(run[key] or 0) if run["code"] == BRANCHES[run["branch"]] else math.inf for run in some]
        return not times or (max(times) <= worst_s and statistics.median(times) <= median_s)

    targets = {
        "each verdict is right": all(run["code"] == BRANCHES[run["branch"]] for run in runs),
        "the first pair begins within 15 s": is_within(runs, "first_pair_s", 15, 15),
        "the gate says that it will fail within 60 s, and 20 s in the median": is_within(slow, "failure_s", 60, 20),
        "a failing gate ends within 150 s, and 60 s in the median": is_within(slow, "seconds", 150, 60),
        "a passing gate ends within 120 s, and 45 s in the median": is_within(harmless, "seconds", 120, 45),
        "at most 5 % of the results are unsure": sum(run["unsure"] for run in runs) <= 0.05 * sum(run["results"] for run in runs),
        "function and line are named in 5 of 6 projects": 6 * sum(run["names_cause"] for run in slow) >= 5 * len(slow)}
    print("", *(f"{'met   ' if is_met else 'MISSED'}  {target}" for target, is_met in targets.items()), sep="\n")
    return all(targets.values())


def main() -> int:
    parser = study.arguments(__doc__, 1)
    parser.add_argument("--sources", required=True, help="a folder or an address with the repositories as OWNER/NAME")
    parser.add_argument("--program", type=Path, default=study.TOOL, help="the swarmperf to study")
    parser.add_argument("--only", nargs="+", choices=list(PROJECTS), default=list(PROJECTS)[:6])
    parser.add_argument("--branches", nargs="+", choices=list(BRANCHES), default=list(BRANCHES))
    parser.add_argument("--gate", default="", help="options for each gate, such as '--cores 1'")
    parser.add_argument("--give-up", type=int, default=330, metavar="SECONDS", help="interrupt a gate after this long")
    parser.add_argument("--work", type=Path, help="keep the projects and their builds in this folder, and use those that are there")
    parser.add_argument("--prepare", action="store_true", help="only set up and build the projects in --work")
    options = parser.parse_args()
    study.TOOL = options.program.absolute()
    is_broken = False
    for name in options.only:
        with work_folder(options, name) as work:
            try:
                repository = set_up(options, PROJECTS[name], work)
            except BrokenCase as error:
                print(f"{name} can't be set up: {error}", file=sys.stderr)
                is_broken = True
                continue
            for branch in [] if options.prepare else options.branches:
                for _ in study.runs_left(options, f"{name}/{branch}"):
                    run = timed_gate(options, repository, branch)
                    study.keep(options, kind=f"{name}/{branch}", project=name, branch=branch, names_cause=names_cause(run, repository, PROJECTS[name]), **run)
    return int(not (options.prepare or print_table(study.read(options))) or is_broken)


if __name__ == "__main__":
    sys.exit(main())
