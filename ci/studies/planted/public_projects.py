"""One public project for each language, and a way to add work to a random function of it.

The project's functions are tried in a seeded, random order, until one makes a benchmark take three times as long in three runs of
the project's own tool. swarmperf plays no part in that choice.
"""
from __future__ import annotations

import argparse
import random
import re
import shutil
from dataclasses import dataclass
from pathlib import Path

from slowdowns import LEAST_RATIO

from repository import BrokenCase, Repository, times_in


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
        "KokaKiwi/rust-hex", "5cb1fe8", "src/lib.rs", r"(?m)^ *(?:pub )?fn (?!test_)(?:[^;{]|; )*\{\n",
        "for planted in 0..300 { core::hint::black_box(planted); }",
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
