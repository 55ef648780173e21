#!/usr/bin/env python3
"""Gates forty edits to code that never runs, in public C++ and Rust projects. None may be reported as slower or faster.

The first two are a real commit of becheran/wildmatch, which edits a branch that the benchmark never takes, and its revert. Each
of the others resizes a block that is always jumped over, at the top of a hot function. That moves the function's loops within their
cache lines. The block is assembly, because a compiler would move unlikely code out of the way.
--sources is a folder or base URL that contains the repositories as OWNER/NAME.
"""
from __future__ import annotations

import argparse
import platform
import random
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

from study import arguments, call, keep, names, read

JUMP = "b" if platform.machine() == "aarch64" else "jmp"
BASE_BLOCK_BYTES = 4  # All versions have the jump, so that they execute the same instructions.


@dataclass(frozen=True)
class Project:
    repository: str
    commit: str
    build: str
    suite: str  # the keys of its [[suite]]
    file: str
    openings: tuple[str, ...]  # Each ends with the brace that opens a hot function.
    benchmarks: tuple[str, ...]
    is_commit_an_edit: bool = False


def cargo_build(bench: str) -> str:
    return f"""cp "$(cargo bench --no-run --bench {bench} 2>&1 | tee /dev/stderr | sed -n 's/.*Executable.*(\\(.*\\))/\\1/p')" bench"""


CRITERION = 'kind = "criterion"\ncommand = "./bench"'
PROJECTS = [
    Project("becheran/wildmatch", "a3ab490", cargo_build("patterns"), CRITERION, "src/lib.rs",
            ("pub fn matches(&self, input: &str) -> bool {",), ("matching/match text (wildmatch)",), is_commit_an_edit=True),
    Project("google/cctz", "6b9d0e0", "cmake -G Ninja -B build -DCMAKE_BUILD_TYPE=Release && cmake --build build --target cctz_benchmark",
            'command = "build/cctz_benchmark"', "src/time_zone_format.cc",
            ("const detail::femtoseconds& fs, const time_zone& tz) {", "detail::femtoseconds* fs, std::string* err) {"),
            ("BM_Format_FormatTime/0", "BM_Format_ParseTime/0")),
]


def git(folder: Path, *command: str) -> str:
    identity = ["-c", "user.name=study", "-c", "user.email=study@example.org"]
    return subprocess.run(["git", *identity, *command], cwd=folder, check=True, capture_output=True, text=True).stdout.strip()


def with_dead_block(project: Project, source: str, size: int) -> str:
    assembly = f'"{JUMP} 2f; .skip {size}; 2:"'
    is_rust = project.file.endswith(".rs")
    block = f"unsafe {{ core::arch::asm!({assembly}, options(nomem, nostack)) }};" if is_rust else f"__asm__ volatile({assembly});"
    for opening in project.openings:
        if source.count(opening) != 1:
            raise SystemExit(f"{project.repository}: {project.file} doesn't contain this text exactly once: {opening}")
        source = source.replace(opening, f"{opening} {block}")
    return source


def commit_edits(project: Project, folder: Path, count: int) -> list[tuple[str, str, str]]:
    """Commits the project's versions, and returns the name, the base and the head of each edit."""
    def commit(source: str) -> str:
        (folder / project.file).write_text(source)
        git(folder, "add", "bench.toml", project.file)
        git(folder, "commit", "-qm", "edit")
        return git(folder, "rev-parse", "HEAD")

    git(folder, "checkout", "-qB", "studied", project.commit)
    (folder / "bench.toml").write_text(f"schema = 1\n[build]\ncommands = ['''{project.build}''']\n[[suite]]\nname = \"bench\"\n{project.suite}\n")
    source = (folder / project.file).read_text()
    edits = []
    if project.is_commit_an_edit:
        before, after = commit(git(folder, "show", f"{project.commit}~:{project.file}") + "\n"), commit(source)
        edits += [(project.commit, before, after), (f"revert of {project.commit}", after, before)]
    base = commit(with_dead_block(project, source, BASE_BLOCK_BYTES))
    sizes = list(range(2 * BASE_BLOCK_BYTES, 128, 4))  # A longer jump would need a different encoding.
    random.Random(1).shuffle(sizes)
    edits += [(f"{size} bytes", base, commit(with_dead_block(project, source, size))) for size in sizes[:max(0, count - len(edits))]]
    return edits[:count]


def run_project(project: Project, options: argparse.Namespace, work: Path) -> None:
    folder = work / project.repository
    if not folder.exists():
        subprocess.run(["git", "clone", "--quiet", f"{options.sources}/{project.repository}", str(folder)], check=True)
    done = {run["edit"] for run in read(options) if run["kind"] == project.repository}
    filters = [part for name in project.benchmarks for part in ("--filter", name)]
    for edit, base, head in commit_edits(project, folder, options.runs):
        if edit in done:
            continue
        answer = call(options, folder, "gate", "--base", base, "--head", head, "--all", *filters,
                      SWARMPERF_CACHE=str(work / "cache"), SWARMPERF_DB=str(work / "results.db"))
        if not answer.get("results"):
            raise SystemExit(f"{project.repository}, {edit}: nothing was measured: {answer}")
        keep(options, kind=project.repository, edit=edit, code=answer["code"], seconds=answer["seconds"], seed=answer["session"]["seed"],
             **{verdict: names(answer, verdict) for verdict in ("slower", "faster", "same", "unsure")},
             notes=[finding["text"] for finding in answer["findings"] if finding["code"] == "N131"],
             sizes={row["benchmark"]: row["change"] for row in answer["results"]})


def main() -> int:
    parser = arguments(__doc__, 20)
    parser.add_argument("--sources", default="https://github.com")
    parser.add_argument("--only", default="", help="a part of the name of a repository")
    parser.add_argument("--work", type=lambda path: Path(path).resolve(), help="a folder that keeps the clones and builds")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        for project in PROJECTS:
            if options.only in project.repository:
                run_project(project, options, options.work or Path(scratch))
    print("\n| project | edits | slower | faster | same | unsure | depend on alignment | largest size |\n|---|--:|--:|--:|--:|--:|--:|--:|")
    for kind in dict.fromkeys(run["kind"] for run in read(options)):
        runs = [run for run in read(options) if run["kind"] == kind]
        counts = " | ".join(str(sum(len(run[key]) for run in runs)) for key in ("slower", "faster", "same", "unsure", "notes"))
        largest = max(abs(size or 0) for run in runs for size in run["sizes"].values())
        print(f"| {kind} | {len(runs)} | {counts} | {100 * largest:.1f} % |")
    return int(any(run["slower"] or run["faster"] for run in read(options)))


if __name__ == "__main__":
    sys.exit(main())
