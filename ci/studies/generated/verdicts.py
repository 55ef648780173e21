#!/usr/bin/env python3
"""How often is a verdict wrong on ordinary code? Gates twenty benchmarks that are all unchanged, or all do 5, 10 or 20 % more work.

For the rows of a busy machine, run it next to a build, with --label busy.
"""
from __future__ import annotations

import argparse
import collections
import shutil
import sys
from pathlib import Path

from generated_project import IGNORED, NPM_INSTALL, arguments, cmake, npm

import study
from planted_case import write
from repository import BrokenCase, Repository, work_folder

FIXTURES = study.ROOT / "ci/studies/fixture/ordinary"
REPEATS = {0: (1, 1), 5: (20, 21), 10: (10, 11), 20: (5, 6)}  # Maps a change in per cent to the repeats of both versions.
VERDICTS = "slower", "faster", "same", "unsure"
PROJECTS = {
    "google": {"CMakeLists.txt": cmake("benchmark::benchmark"), "bench.cpp": (FIXTURES / "work.cpp").read_text(),
               "shop.cpp": "const int REPEATS = 1;\nint repeats() { return REPEATS; }\n"},
    "pytest": {"shop/__init__.py": (FIXTURES / "ordinary_work.py").read_text(),
               "benchmarks/test_shop.py": "import pytest\nimport shop\n@pytest.mark.parametrize('name', shop.WORK)\n"
                                          "def test_work(benchmark, name):\n    benchmark(shop.run, name)\n"},
    "vitest": {**npm("vitest bench --run", vitest="3.2.4"), "src/work.js": (FIXTURES / "work.mjs").read_text(),
               "src/work.bench.js": "import { bench } from 'vitest';\nimport { run, work } from './work.js';\n"
                                    "for (const name of Object.keys(work)) bench(name, () => run(name));\n"},
}


def set_up(options: argparse.Namespace, tool: str, work: Path) -> Repository:
    """Commits both versions of each change, with tags such as base5 and head5, unless an earlier run did."""
    finished = work / "has-tags"
    if not finished.exists():
        shutil.rmtree(work, ignore_errors=True)
    repository = Repository(work, needs_python=tool == "pytest")
    if finished.exists():
        return repository
    write(repository.folder, {".gitignore": IGNORED, **PROJECTS[tool]})
    repository.shell("git init --quiet -b main" + (f" && {NPM_INSTALL}" if tool == "vitest" else ""))
    repository.commit("Start the project")
    repository.init(options)
    for change, counts in REPEATS.items():
        for tag, count in zip((f"base{change}", f"head{change}"), counts):
            files = {name: text.replace("REPEATS = 1", f"REPEATS = {count}") for name, text in PROJECTS[tool].items()}
            write(repository.folder, {**files, "README.md": tag})
            repository.commit(tag)
            repository.shell(f"git tag {tag}")
    finished.touch()
    return repository


def print_table(runs: list[dict]) -> bool:
    """Returns whether no verdict is wrong. A change of exactly the tolerance may be `same` or `slower`."""
    rows: dict[tuple[int, str, str], collections.Counter[str]] = collections.defaultdict(collections.Counter)
    for run in runs:
        rows[run["change"], run["label"], run["tool"]].update({verdict: len(run[verdict]) for verdict in VERDICTS})
    print("\n| change | machine | tool | slower | faster | same | unsure |\n|--:|---|---|--:|--:|--:|--:|")
    for (change, label, tool), counts in sorted(rows.items()):
        print(f"| {change} % | {label} | {tool} | {' | '.join(str(counts[verdict]) for verdict in VERDICTS)} |")
    return not any(run["faster"] or (run["change"] == 0 and run["slower"]) or (run["change"] > 5 and run["same"]) for run in runs)


def main() -> int:
    parser = arguments(__doc__, PROJECTS)
    parser.add_argument("--changes", nargs="+", type=int, choices=list(REPEATS), default=list(REPEATS), help="in per cent")
    parser.add_argument("--label", default="quiet", help="a word for what else the machine is doing")
    options = parser.parse_args()
    for tool in options.only:
        with work_folder(options, f"verdicts/{tool}") as work:
            repository = set_up(options, tool, work)
            for change in [] if options.prepare else options.changes:
                kind = f"{tool}/{change}/{options.label}"
                for _ in study.runs_left(options, kind):
                    answer = repository.gate(options, f"base{change}", f"head{change}", "--all", "--no-cause")
                    names = {verdict: study.names(answer, verdict) for verdict in VERDICTS}
                    if sum(map(len, names.values())) != 20:
                        raise BrokenCase(f"{kind} didn't judge twenty benchmarks:\n{answer['said'][-3000:]}")
                    study.keep(options, kind=kind, tool=tool, change=change, label=options.label, code=answer["code"], seconds=answer["seconds"], **names)
    return 0 if options.prepare or print_table(study.read(options)) else 1


if __name__ == "__main__":
    sys.exit(main())
