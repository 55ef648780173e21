#!/usr/bin/env python3
"""Is an incremental build from the cache byte-identical to a clean build? For 20 commits in each of three public projects, swarmperf builds the
commit on top of its predecessor's build, and then again in the same folder with an empty cache.

The project's only suite prints a checksum of the build's outputs, so the study sees the files that a benchmark of that version would run.
"""
from __future__ import annotations

import argparse
import json
import shutil
import sys
from dataclasses import dataclass
from pathlib import Path

import study
from repository import BrokenCase, Repository, work_folder


@dataclass(frozen=True)
class Project:
    repository: str
    newest: str
    paths: str  # The study takes the last commits that change one of these git pathspecs.
    build: str
    outputs: str


PROJECTS = [
    Project("DaveGamble/cJSON", "a29814f", "'cJSON*' CMakeLists.txt library_config",
            "cmake -B build -G Ninja -DCMAKE_BUILD_TYPE=Release -DENABLE_CJSON_TEST=OFF -DENABLE_CJSON_UTILS=ON && cmake --build build",
            "build/libcjson.so build/libcjson_utils.so build/libcjson.pc"),
    Project("oklog/ulid", "75921a7", ".", "go test -vet off -c -o ulid.test .", "ulid.test"),
    Project("rust-lang/rustc-hash", "fdb275c", "src Cargo.toml", "cargo build --release && cp target/release/librustc_hash.rlib .", "librustc_hash.rlib"),
]


def configuration(project: Project) -> str:
    # The checksum is cut to 48 bits, which a JSON number can hold exactly.
    script = f"set -e; sums=$(sha256sum {project.outputs}); echo METRIC checksum=$((0x$(echo $sums | sha256sum | cut -c -12)))"
    command = f"sh -c '{script}'"
    return (f"schema = 1\n[build]\ncommands = [{json.dumps(project.build)}]\n"
            f'[[suite]]\nname = "checksum"\nkind = "metric"\nbetter = "less"\nexact = true\ncommand = {json.dumps(command)}\n')


def checksum(options: argparse.Namespace, repository: Repository, base: str, head: str) -> int:
    answer = repository.gate(options, base, head, "--all", "--quiet")
    if not answer["results"] or answer["results"][0]["head"] is None:
        raise BrokenCase(f"the gate of {head} ended with {answer['code']}: {answer.get('error')} {answer['said']}")
    return round(answer["results"][0]["head"])


def compare(options: argparse.Namespace, project: Project, work: Path) -> None:
    shutil.rmtree(work, ignore_errors=True)
    repository = Repository(work)
    repository.clone_from(f"{options.sources}/{project.repository}", project.newest)
    (repository.folder / "bench.toml").write_text(configuration(project))
    commits = repository.shell(f"git log --first-parent --reverse --format=%h -{options.runs + 1} -- {project.paths}").split()
    # Go has its own cache. A fresh build starts with only the standard library in it, which would be slow to compile each time.
    repository.environment["GOCACHE"] = str(work / "go_cache")
    (work / "go_cache").mkdir()
    if project.build.startswith("go "):
        repository.shell("go build $(go list -deps -test -f '{{if .Standard}}{{.ImportPath}}{{end}}' .)")
    repository.shell("cp -al go_cache go_standard", work)

    kept = {head: checksum(options, repository, base, head) for base, head in zip(commits, commits[1:])}
    fresh = {}
    for commit in kept:
        repository.shell("rm -rf cache go_cache && cp -al go_standard go_cache", work)
        fresh[commit] = checksum(options, repository, commit, commit)
    study.keep(options, project=project.repository, commits=len(kept), distinct=len(set(fresh.values())),
               different=[commit for commit in kept if kept[commit] != fresh[commit]])


def main() -> int:
    parser = study.arguments(__doc__, 20)
    parser.add_argument("--sources", required=True, help="a folder or an address with the repositories as OWNER/NAME")
    parser.add_argument("--only", nargs="+", default=[""], help="parts of the projects' names")
    parser.add_argument("--work", type=Path, help="keep the projects in this folder")
    options = parser.parse_args()
    done = {run["project"] for run in study.read(options)}
    for project in PROJECTS:
        if project.repository not in done and any(part in project.repository for part in options.only):
            with work_folder(options, f"kept/{project.repository}") as work:
                compare(options, project, work)
    runs = study.read(options)
    print("\n| project | commits | distinct builds among them | kept builds that differ from the fresh one |\n|---|--:|--:|---|")
    for run in runs:
        print(f"| {run['project']} | {run['commits']} | {run['distinct']} | {', '.join(run['different']) or 'none'} |")
    return int(any(run["different"] for run in runs))


if __name__ == "__main__":
    sys.exit(main())
