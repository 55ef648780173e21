#!/usr/bin/env python3
"""Checks the gate's verdicts on real commits of public projects. Each project is cloned, set up with `init` at its newest listed commit,
and then each listed commit is gated against its parent, with default settings and no manual edits.

Half of the commits don't affect speed, and none of those may be reported as slower. The others claim a change in speed that a benchmark covers.
--sources is a folder or base URL that contains the repositories as OWNER/NAME.
"""
from __future__ import annotations

import json
import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass, field
from pathlib import Path

from study import arguments, called, keep, read

SUBMODULES = {"third_party/benchmark": "google/benchmark", "third_party/googletest": "google/googletest"}


@dataclass(frozen=True)
class Project:
    repository: str
    plain: tuple[str, ...]  # commits that don't affect speed, newest first
    described: dict[str, str] = field(default_factory=dict)  # maps each commit that claims a change in speed to a benchmark filter or ""
    head_files: str = ""  # benchmark files to copy from the head version, because the base lacks them
    cmake: tuple[str, ...] = ()  # options to use packages instead of downloads, for machines without a network


PROJECTS = [
    Project("RoaringBitmap/CRoaring", ("335b1887", "d60ba3f4"),
            {"22ffe0d2": "SuccessiveUnion", "53e21dbe": "IterateAll64", "2b2a019c": "IterateAll64", "e4b1b487": "ComputeCardinality64",
             "4bc025f6": "ToArray", "77e42806": "Contains", "98509153": "Contains"},
            cmake=("-DROARING_USE_CPM=OFF", "-DENABLE_ROARING_TESTS=OFF", "-DENABLE_ROARING_MICROBENCHMARKS=ON")),
    Project("ArthurSonzogni/FTXUI", ("01bcb681", "80de99b8", "cf81680c"), {"98c650d2": "", "b121a59e": "", "e2a205ed": ""}),
    Project("google/cctz", ("6b9d0e0", "be60d62", "e8bc24a", "12321e9", "b62e6ec", "dfe77f2"), {"6921e4f": ""}),
    Project("google/snappy", ("58d911b", "41a3ade", "27f34a5"), {"766d24c": "", "37f375d": "", "92f18e6": "", "7b82423": "", "d261d27": ""}),
    Project("gabime/spdlog", ("73e2e02b", "ae525b75", "a45c9390", "47b7e7c7"), {"6d587f51": "", "2838c2c8": "", "76389e05": ""}),
    Project("serge-sans-paille/frozen", ("61dce5a", "4141322", "b1b06e8", "45ddf65", "83a5604", "765b0e7", "c8c8461")),
    Project("google/re2", ("6598a8ec", "826ad10e", "2c25a64a")),
    Project("jupp0r/prometheus-cpp", ("8de5a69", "d647b6f"), {},
            cmake=("-DUSE_THIRDPARTY_LIBRARIES=OFF", "-DENABLE_PULL=OFF", "-DENABLE_PUSH=OFF")),
    # Pass --cmake=-DFETCHCONTENT_SOURCE_DIR_GOOGLEBENCHMARK=FOLDER, and likewise for GOOGLETEST.
    Project("rapidfuzz/rapidfuzz-cpp", ("6c10b68", "cbdf843"), {"eedcf8f": "", "4e6ab4a": ""}),
    Project("rapidfuzz/rapidfuzz-cpp", (), {"2b63a95": "LCS_SIMD"}, "bench"),
    Project("rapidfuzz/rapidfuzz-cpp", (), {"f4939dd": ""}, "bench"),
    Project("rapidfuzz/rapidfuzz-cpp", (), {"811835f": "", "421cf02": ""}),
    Project("rapidfuzz/rapidfuzz-cpp", (), {"7411357": ""}),
    Project("google/cctz", (), {"c6faf07": "", "b9fd30b": "Weekday"}, "src/cctz_benchmark.cc"),
    Project("google/benchmark", ("2b0bff74", "d6303b29"), {}, cmake=("-DBENCHMARK_ENABLE_GTEST_TESTS=OFF",)),
]


def git(folder: Path, *command: str) -> str:
    return subprocess.run(["git", "-c", "protocol.file.allow=always", *command], cwd=folder, check=True, text=True, capture_output=True).stdout.strip()


def cloned(project: Project, sources: str, folder: Path) -> None:
    subprocess.run(["git", "clone", "--quiet", f"{sources}/{project.repository}", str(folder)], check=True)
    git(folder, "checkout", "--quiet", "-B", "studied", newest_commit(project, folder))
    add_submodules(sources, folder)


def add_submodules(sources: str, folder: Path) -> None:
    known = {line.split()[1] for line in git(folder, "submodule", "status").splitlines()} & set(SUBMODULES)
    for path in sorted(known):  # the others are replaced by packages
        git(folder, "submodule", "init", path)
        git(folder, "config", f"submodule.{path}.url", f"{sources}/{SUBMODULES[path]}")
        git(folder, "submodule", "update", path)


def newest_commit(project: Project, folder: Path) -> str:
    commits = [*project.plain, *project.described]
    return max(commits, key=lambda commit: int(git(folder, "log", "-1", "--format=%ct", commit)))


def gate_options(project: Project, commit: str) -> list[str]:
    values = {"filter": project.described.get(commit, ""), "head-files": project.head_files}
    return [f"--{option}={value}" for option, value in values.items() if value]


def run_gate(options, folder: Path, cache: Path, commit: str, project: Project) -> dict:
    """Runs the gate on one commit, and returns a summary of its result."""
    extra_options = gate_options(project, commit)
    code, out, err, seconds = called(options, folder, "gate", "--base", f"{commit}~1", "--head", commit, "--json", *extra_options, SWARMPERF_CACHE=str(cache))
    result = {"exit": code, "seconds": round(seconds), "subject": git(folder, "log", "-1", "--format=%s", commit)}
    try:
        answer = json.loads(out)
        rows = answer["results"]
    except (json.JSONDecodeError, KeyError):
        return result | {"error": err[-1500:]}
    measured = [row for row in rows if row.get("pairs")]
    changed = {row["benchmark"]: round(row["ratio"], 3) for row in rows if row["verdict"] in ("slower", "faster") and row.get("ratio")}
    count = {verdict: sum(row["verdict"] == verdict for row in rows) for verdict in ("slower", "faster", "unsure", "same")}
    unsure = {row["benchmark"]: [row["ratio"], row["lo"], row["hi"]] for row in rows if row["verdict"] == "unsure"}
    findings = [f"{each['code']} {each['text']}" for each in answer["findings"] if each["code"][0] in "CFPW"]
    return result | {"benchmarks": len(rows), "measured": len(measured), "changed": changed, "undecided": unsure, "why": findings} | count


def main(projects: list[Project], description: str) -> int:
    parser = arguments(description, 1)
    parser.add_argument("--sources", required=True, help="a folder or an address with the repositories as OWNER/NAME")
    parser.add_argument("--only", nargs="*", default=[], help="parts of the projects' names")
    parser.add_argument("--commits", nargs="*", default=[], help="these alone")
    parser.add_argument("--cmake", action="append", default=[], help="an argument more, such as a newer Google Benchmark")
    options = parser.parse_args()
    done = {run["commit"] for run in read(options)}
    for project in projects:
        if not any(part in project.repository for part in options.only or [""]):
            continue
        pending = [commit for commit in [*project.plain, *project.described] if commit not in done and commit in (options.commits or [commit])]
        if not pending:
            continue
        with tempfile.TemporaryDirectory() as parent:
            folder = Path(parent) / "clone"
            cloned(project, options.sources, folder)
            _, out, err, _ = called(options, folder, "init", "--no-ci", *(f"--cmake={each}" for each in (*project.cmake, *options.cmake)))
            print(out.split("\nnext\n")[0] + err[-500:], flush=True)
            for commit in pending:
                kind = "described" if commit in project.described else "plain"
                answer = run_gate(options, folder, Path(parent) / "cache", commit, project)
                keep(options, project=project.repository, commit=commit, kind=kind, **answer)
    return report(read(options))


def report(runs: list[dict]) -> int:
    for kind in "plain", "described":
        print(f"\n{kind}\n\n| project | commit | subject | benchmarks | measured | slower | faster | unsure | exit | seconds |\n"
              "|---|---|---|--:|--:|--:|--:|--:|--:|--:|")
        for run in (run for run in runs if run["kind"] == kind):
            counts = " | ".join(str(run.get(name, "")) for name in ("benchmarks", "measured", "slower", "faster", "unsure"))
            subject = re.sub(r"([|<`])", r"\\\1", run["subject"])[:100]
            print(f"| {run['project']} | {run['commit']} | {subject} | {counts} | {run['exit']} | {run['seconds']} |")
    return int(any(run["kind"] == "plain" and run["exit"] != 0 for run in runs))


if __name__ == "__main__":
    sys.exit(main(PROJECTS, __doc__ or ""))
