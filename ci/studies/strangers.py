#!/usr/bin/env python3
"""Does `swarmperf init` work on third-party projects? Each public CMake project is cloned, and `init` and `list` are run in it,
with no manual edits. For the projects selected with --gate, the last commit is also gated.

Their dependencies come from Debian's packages. --sources is a folder or base URL that contains the repositories as OWNER/NAME.
"""
from __future__ import annotations

import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

from study import arguments, called, keep, read


@dataclass(frozen=True)
class Project:
    repository: str
    commit: str
    cmake: tuple[str, ...] = ()  # options to use packages instead of downloads, for machines without a network
    filter: str = ""  # passed to its gate


PROJECTS = [
    Project("google/cctz", "6b9d0e0", filter="BM_Zone_UTCTimeZone"),
    Project("gabime/spdlog", "62302019"),
    Project("jupp0r/prometheus-cpp", "458deac", ("-DUSE_THIRDPARTY_LIBRARIES=OFF", "-DENABLE_PULL=OFF", "-DENABLE_PUSH=OFF"), filter="BM_Counter"),
    Project("serge-sans-paille/frozen", "61dce5a"),
    Project("RoaringBitmap/CRoaring", "335b1887", ("-DROARING_USE_CPM=OFF", "-DENABLE_ROARING_TESTS=OFF", "-DENABLE_ROARING_MICROBENCHMARKS=ON")),
    Project("google/re2", "972a15ce"),
    Project("ArthurSonzogni/FTXUI", "01bcb681"),
    Project("xtensor-stack/xtensor", "dd857e5f", ("-DDOWNLOAD_GBENCHMARK=OFF",)),
    Project("google/benchmark", "267a1115", ("-DBENCHMARK_ENABLE_GTEST_TESTS=OFF",)),
    Project("nlohmann/json", "199dea11b"),
]


def run_project(project: Project, options, folder: Path) -> dict:
    subprocess.run(["git", "clone", "--quiet", f"{options.sources}/{project.repository}", str(folder)], check=True)
    subprocess.run(["git", "checkout", "--quiet", "-B", "studied", project.commit], cwd=folder, check=True)
    code, out, err, seconds = called(options, folder, "init", "--no-ci", *(f"--cmake={each}" for each in project.cmake))
    result = {"project": project.repository, "commit": project.commit, "init": code, "seconds": seconds,
              "said": [line for line in out.split("\nnext\n")[0].splitlines() if "left out" in line or "no help" in line]}
    text = (folder / "bench.toml").read_text() if code == 0 else err
    result["switches"] = re.findall(r"-D(?!CMAKE_)\S+?(?=[ \"\\])", text.split("# What measures")[0])
    result["suites"] = 0 if "TO CHANGE" in text else len(re.findall(r"^\[\[suite\]\]", text, re.M))
    code, out, err, _ = called(options, folder, "list")
    result["list"], result["benchmarks"] = code, max(0, len(out.splitlines()) - 1) if code == 0 else 0
    if any(part in project.repository for part in options.gate):
        filters = ("--filter", project.filter) if project.filter else ()
        code, out, err, seconds = called(options, folder, "gate", "--budget", options.budget, *filters)
        lines = [line for line in out.splitlines() if line.strip()]
        result |= {"gate": code, "gate_seconds": seconds, "verdict": next((line for line in lines if re.match("PASS|FAIL|NO ", line)), err[-300:])}
    return result


def main() -> int:
    parser = arguments(__doc__, 1)
    parser.add_argument("--sources", required=True, help="a folder or an address with the repositories as OWNER/NAME")
    parser.add_argument("--only", nargs="*", default=[], help="parts of names")
    parser.add_argument("--gate", nargs="*", default=[], help="parts of the names of those that are gated too")
    parser.add_argument("--budget", default="60s", help="of each gate")
    options = parser.parse_args()
    done = {run["project"] for run in read(options)}
    for project in PROJECTS:
        if project.repository in done or not any(part in project.repository for part in options.only or [""]):
            continue
        with tempfile.TemporaryDirectory() as parent:
            keep(options, **run_project(project, options, Path(parent) / "clone"))
    print("\n| project | commit | options given and found | suites | benchmarks | gate |\n|---|---|---|--:|--:|---|")
    for run in read(options):
        print(f"| {run['project']} | {run['commit']} | {' '.join(run['switches'])} | {run['suites']} | {run['benchmarks']} | "
              f"{run.get('verdict', 'not asked')} |")
    return int(sum(run["benchmarks"] > 0 for run in read(options)) < 0.8 * len(read(options)))


if __name__ == "__main__":
    sys.exit(main())
