#!/usr/bin/env python3
"""Does a failing gate name the function, the line and the commit of a slowdown? There's one public project for each language.

The work is added before a random statement, so that a benchmark takes three times as long. One of eight commits, chosen at random, adds it. The others add
comments to the same sources, which moves the lines. Only gates that confirm the slowdown count.
Targets: the function is right in 90 %, the line within two lines in 75 % (not in Java), a named place is wrong in at most 3 %, the commit always right.
"""
from __future__ import annotations

import argparse
import dataclasses
import random
import re
import sys
from pathlib import Path
from typing import Any

from public_projects import PROJECTS, Project, plant, set_up

import study
from repository import BrokenCase, Repository, work_folder

COMMITS = 8
LINE_TOLERANCE = 2
STATEMENT = r"(?m)^(?=(?P<indent>[ \t]+)(?:return|if|for|while|let|const|final|auto|\w+ :?=) )"
# The work in PROJECTS calls System.nanoTime(), which Flight Recorder can't sample (docs/cause.md).
JAVA_WORK = "for (int planted = 0; planted < 300; planted++) Math.random();"
CHECKS = "function", "line", "wrong place", "commit"


@dataclasses.dataclass(frozen=True)
class PlantedSlowdown:
    file: str
    line: int
    function: str
    commit: str


def enclosing_function(project: Project, text: str, line: int) -> str:
    """Returns the name of the last function that begins before a line."""
    before = "".join(text.splitlines(keepends=True)[:line - 1])
    signatures = [match[0] for match in re.finditer(project.function, before)]
    name = re.search(r"(\w+)(?:<.*?>)?\(", signatures[-1]) if signatures else None
    return name[1] if name else ""


def commit_branch(repository: Repository, project: Project, seed: int) -> PlantedSlowdown:
    """Spreads the slowdown of the branch seed-N and seven comments over the branch eight-N."""
    subject = repository.shell(f"git log -1 --format=%s seed-{seed}").strip()
    file, _, number = subject.removeprefix("Add work to ").rpartition(", line ")
    generator = random.Random(seed)
    culprit = generator.randrange(COMMITS)
    # Each line is tagged with the number of the commit that adds it, or with -1 if it was there already.
    texts = {path: repository.shell(f"git show 'seed-{seed}:{path}'") for path in repository.shell(f"git ls-files {project.files}").split()}
    lines = {path: [(-1, line) for line in text.splitlines(keepends=True)] for path, text in texts.items()}
    work = lines[file][int(number) - 1] = culprit, lines[file][int(number) - 1][1]
    for commit in sorted(set(range(COMMITS)) - {culprit}):
        statements = [(path, at) for path in lines for at, (_, line) in enumerate(lines[path]) if re.match(STATEMENT, line)]
        path, at = generator.choice(statements)
        lines[path].insert(at, (commit, f"{'#' if path.endswith('.py') else '//'} This is note {commit}.\n"))
    repository.shell(f"git checkout --quiet -B eight-{seed} main")
    for commit in range(COMMITS):
        for path, numbered in lines.items():
            (repository.folder / path).write_text("".join(line for added, line in numbered if added <= commit))
        repository.commit(f"Make change {commit + 1}")
    return PlantedSlowdown(file, lines[file].index(work) + 1, enclosing_function(project, texts[file], int(number)),
                           repository.shell(f"git rev-parse HEAD~{COMMITS - 1 - culprit}").strip())


def judge(cause: dict[str, Any], planted: PlantedSlowdown) -> dict[str, bool]:
    is_function = cause["file"] == planted.file and planted.function in re.findall(r"\w+", cause["function"])
    is_line = cause["file"] == planted.file and cause["line"] is not None and abs(cause["line"] - planted.line) <= LINE_TOLERANCE
    is_wrong = cause["function"] is not None and (not is_function or (cause["line"] is not None and not is_line))
    return {"function": is_function, "line": is_line, "wrong place": is_wrong, "commit": (cause["commit"] or {}).get("id") == planted.commit}


def run_case(options: argparse.Namespace, language: str, seed: int, work: Path) -> dict[str, object]:
    project = PROJECTS[language]
    repository = set_up(options, language, work)
    if not repository.shell(f"git branch --list seed-{seed}"):
        statement = JAVA_WORK if language == "java" else project.work.removeprefix(r"\g<indent>").strip()
        plant(repository, dataclasses.replace(project, function=STATEMENT, work=rf"\g<indent>{statement}"), seed)
    planted = commit_branch(repository, project, seed)
    answer = repository.gate(options, "main", f"eight-{seed}", "--quiet", *options.gate.split())
    causes = [result["cause"] for result in answer["results"] if result["cause"]]
    if answer["code"] != 1:
        return {"outcome": "not confirmed", "code": answer["code"], "output": answer["said"][-1500:]}
    # Score the first cause, which belongs to the worst slowdown. A wrong place counts in any of the causes.
    judged = [judge(cause, planted) for cause in causes] or [dict.fromkeys(CHECKS, False)]
    checks = judged[0] | {"wrong place": any(each["wrong place"] for each in judged)}
    return {"outcome": "confirmed", "checks": checks, "planted": dataclasses.asdict(planted), "causes": causes, "seconds": answer["seconds"]}


def print_table(runs: dict[str, dict[str, Any]]) -> bool:
    """Returns whether the targets are met."""
    confirmed = {name: run["checks"] for name, run in runs.items() if run["outcome"] == "confirmed"}
    print(f"\n| language | confirmed | {' | '.join(CHECKS)} |\n|---|{'--:|' * (len(CHECKS) + 1)}")
    for language in [*PROJECTS, "all"]:
        language_checks = [checks for name, checks in confirmed.items() if language in ("all", name.split("/")[0])]
        if language_checks:
            print(f"| {language} | {len(language_checks)} | {' | '.join(str(sum(checks[check] for checks in language_checks)) for check in CHECKS)} |")
    for name in sorted(runs.keys() - confirmed.keys()):
        print(f"{runs[name]['outcome']}: {name}")

    def share(check: str, excluding: str = "") -> float:
        counted = [checks[check] for name, checks in confirmed.items() if name.split("/")[0] != excluding]
        return sum(counted) / len(counted) if counted else 1.0

    is_complete = bool(confirmed) and all(run["outcome"] != "broken" for run in runs.values())
    return is_complete and share("function") >= 0.9 and share("line", excluding="java") >= 0.75 and share("wrong place") <= 0.03 and share("commit") == 1


def main() -> int:
    parser = study.arguments(__doc__, 5)
    parser.add_argument("--sources", required=True, help="a folder or an address with the repositories as OWNER/NAME")
    parser.add_argument("--only", nargs="+", choices=list(PROJECTS), default=list(PROJECTS))
    parser.add_argument("--gate", default="--budget 15m", help="options for each gate (default: %(default)s, which leaves time to bisect)")
    parser.add_argument("--work", type=Path, help="keep the projects and their commits in this folder, and use those that are there")
    options = parser.parse_args()
    runs = {run["case"]: run for run in study.read(options)}
    for language in options.only:
        with work_folder(options, f"public/{language}") as work:
            for seed in range(options.runs):
                name = f"{language}/seed-{seed}"
                if name in runs and runs[name]["outcome"] != "broken":
                    continue
                try:
                    runs[name] = run_case(options, language, seed, work)
                except BrokenCase as error:
                    runs[name] = {"outcome": "broken", "output": str(error)}
                study.keep(options, case=name, **runs[name])
    return int(not print_table(runs))


if __name__ == "__main__":
    sys.exit(main())
