#!/usr/bin/env python3
"""Does the gate find work that's added to a random function of a public project? There's one project for each language.

The study tries the project's functions in a seeded, random order, until one makes a benchmark take three times as long in three
runs of the project's own tool. swarmperf plays no part in that choice. Target: no commit passes the gate, and at least 95 % are reported as
slower, rather than getting no verdict.
"""
from __future__ import annotations

import argparse
import random
import re
import shutil
import sys
from dataclasses import dataclass
from pathlib import Path

from slowdowns import LEAST_RATIO, print_table

import study
from repository import BrokenCase, Repository, times_in, work_folder


@dataclass(frozen=True)
class Project:
    repository: str
    commit: str
    files: str  # This git pathspec selects the library's sources, without tests and benchmarks.
    function: str  # This pattern matches from the start of a function to the line break before its first statement.
    work: str  # This statement is put there. It can use the groups of the pattern.
    run: str  # This shell command builds the benchmarks and runs each of them briefly, without swarmperf.
    time_pattern: str
    setup: str = "true"


PROJECTS = {
    "cpp": Project(
        "google/cctz", "6b9d0e0", "src/time_zone_format.cc src/time_zone_info.cc src/time_zone_lookup.cc", r"(?m)^\w[^;{}=#]*\)(?: const)? \{\n",
        "for (volatile int planted = 0; planted < 5000; planted = planted + 1) {}",
        "cmake --build build --target cctz_benchmark && build/cctz_benchmark --benchmark_min_time=0.01", r"(?m)^BM_\S+ +\S+ ns +(?P<number>\S+) ns",
        "cmake -B build -G Ninja -DCMAKE_BUILD_TYPE=Release"),
    "go": Project(
        "google/uuid", "2d3c2a9", "'*.go' ':!*_test.go'", r"(?m)^func .*\{\n", "for planted := 0; planted < 10000; planted++ {}",
        "go test -vet off -run '^$' -bench . -benchtime 20ms", r"(?P<number>\S+) ns/op"),
    "python": Project(
        "konradhalas/dacite", "9898ccb", "'dacite/*.py'", r"(?m)^(?P<indent> *)def \w+\([^\"]*?\) -> .*:\n", r"\g<indent>    sum(range(5000))",
        "python3 -m pytest -q tests/performance -o addopts= --benchmark-max-time=0.05 --benchmark-columns=min --benchmark-sort=name --benchmark-time-unit=ns",
        r"(?m)^test_\w+ +(?P<number>[\d.,]+)"),
    "javascript": Project(
        "jshttp/content-type", "3817c1a", "src/index.ts", r"(?m)^(?:export )?function [^{]*\{\n",
        "for (let planted = 0; planted < 5000; planted++) (globalThis as any).sink ^= planted;", "node_modules/.bin/vitest bench --run src",
        r"(?m)^ +· .*?  +[\d,.]+ +(?:[\d,.]+ +){2}(?P<number>[\d,.]+)", "npm install --prefer-offline --no-audit --no-fund --ignore-scripts"),
    "rust": Project(
        "KokaKiwi/rust-hex", "5cb1fe8", "src/lib.rs", r"(?m)^ *(?:pub )?fn (?!test_)[^;{]*\{\n", "for planted in 0..300 { core::hint::black_box(planted); }",
        "cargo bench --bench hex -- '/hex$' --warm-up-time 0.05 --measurement-time 0.1 --sample-size 10 --nresamples 2000 --noplot",
        r"time: +\[\S+ \S+ (?P<number>[\d.]+) (?P<unit>\w+) "),
    "java": Project(
        "jchambers/fast-uuid", "9a60f41", "'src/main/java/*.java'", r"(?m)^ +(?:public )?static \w+ \w+\(.*\{\n",
        "for (int planted = 0; planted < 100; planted++) System.nanoTime();",
        "mvn --batch-mode --quiet test-compile dependency:copy-dependencies && java -Djmh.ignoreLock=true -cp "
        "'target/classes:target/test-classes:target/dependency/*' org.openjdk.jmh.Main Fast -bm avgt -tu ns -f 1 -wi 2 -w 300ms -i 1 -r 300ms",
        r"avgt +(?P<number>[\d.]+) +ns/op"),
}


def plant(repository: Repository, project: Project, seed: int) -> None:
    """Commits the slowdown on the branch seed-N. The search uses a clone, so that swarmperf finds no build in the repository."""
    plain = repository.work / "plain"
    if not plain.exists():
        repository.shell(project.setup, repository.fresh_clone("main", plain.name))
    repository.shell("git checkout --quiet .", plain)

    def times() -> list[float]:
        return [ns for _, ns in times_in(repository.shell(project.run, plain), project.time_pattern)]

    def slower_benchmarks() -> set[int]:
        return {i for i, (after, usual) in enumerate(zip(times(), before)) if after >= LEAST_RATIO * usual > 0}

    before = times()
    functions = [(path, match) for path in repository.shell(f"git ls-files {project.files}").split()
                 for match in re.finditer(project.function, (plain / path).read_text())]
    random.Random(seed).shuffle(functions)
    for path, match in functions:
        edited = match.string[:match.end()] + match.expand(project.work) + "\n" + match.string[match.end():]
        (plain / path).write_text(edited)
        try:
            # On a busy machine, some benchmark or other is slow in most runs, so it has to be the same one each time.
            slower = slower_benchmarks()
            is_slower = bool(slower and slower & slower_benchmarks() & slower_benchmarks())
        except BrokenCase:
            is_slower = False  # The pattern also matches places where no statement can be.
        (plain / path).write_text(match.string)
        if is_slower:
            repository.shell("git checkout --quiet --detach main")
            (repository.folder / path).write_text(edited)
            repository.commit(f"Add work to {path}, line {match.string.count(chr(10), 0, match.end()) + 1}")
            repository.shell(f"git branch seed-{seed}")
            return
    raise BrokenCase("no function makes a benchmark three times as slow")


def set_up(options: argparse.Namespace, language: str, work: Path) -> Repository:
    """Clones the language's project and runs `init`, unless an earlier run did."""
    project = PROJECTS[language]
    if not (work / "project/bench.toml").exists():
        shutil.rmtree(work, ignore_errors=True)
    repository = Repository(work, "project", needs_python=language == "python")
    if not (repository.folder / "bench.toml").exists():
        repository.clone_from(f"{options.sources}/{project.repository}", project.commit)
        repository.init(options)
        repository.commit("Set up swarmperf")
    return repository


def run_case(options: argparse.Namespace, language: str, seed: int, work: Path) -> dict[str, object]:
    project = PROJECTS[language]
    repository = set_up(options, language, work)
    if not repository.shell(f"git branch --list seed-{seed}"):
        plant(repository, project, seed)
    change = repository.shell(f"git log -1 --format=%s seed-{seed}").strip()
    if options.prepare:
        return {"outcome": "prepared", "change": change}
    answer = repository.gate(options, "main", f"seed-{seed}", "--quiet", *options.gate.split())
    return {"outcome": {0: "PASSED", 1: "found"}.get(answer["code"], "refused"), "change": change, "code": answer["code"], "seconds": answer["seconds"],
            "slower": study.names(answer, "slower"), "counts": answer.get("counts"), "output": answer["said"][-1500:]}


def main() -> int:
    parser = study.arguments(__doc__, 3)
    parser.add_argument("--sources", required=True, help="a folder or an address with the repositories as OWNER/NAME")
    parser.add_argument("--only", nargs="+", choices=list(PROJECTS), default=list(PROJECTS))
    parser.add_argument("--gate", default="", help="options for each gate, such as '--tolerance 50%%'")
    parser.add_argument("--work", type=Path, help="keep the projects and their commits in this folder, and use those that are there")
    parser.add_argument("--prepare", action="store_true", help="only make the commits in --work, so that a later run only gates them")
    options = parser.parse_args()
    outcomes = {run["case"]: run["outcome"] for run in study.read(options)}
    for language in options.only:
        with work_folder(options, f"public/{language}") as work:
            for seed in range(options.runs):
                name = f"{language}/seed-{seed}"
                if outcomes.get(name) in ("found", "refused", "PASSED"):
                    continue
                try:
                    result = run_case(options, language, seed, work)
                except BrokenCase as error:
                    result = {"outcome": "broken", "output": str(error)}
                study.keep(options, case=name, **result)
                outcomes[name] = result["outcome"]
    return int("broken" in outcomes.values() if options.prepare else not print_table(outcomes, by_hand=False))


if __name__ == "__main__":
    sys.exit(main())
