#!/usr/bin/env python3
"""How many benchmarks of public projects are measured needlessly, over their last commits?

Builds each commit and compares the code of its benchmarks with the previous commit's, as gates do. Nothing is timed.
Callgrind then lists the functions that each differing benchmark executes. If it executes none of the changed ones, before
or after, measuring it was needless. FOLDER holds a checkout of each project, named after it."""
from __future__ import annotations

import argparse
import json
import os
import re
import shutil
import subprocess
from dataclasses import dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FLAGS = "-falign-functions=64 -ffunction-sections -fdata-sections"  # the flags that gates build with
# Replaces a submodule with Debian's Google Benchmark.
SYSTEM_BENCHMARK_CMAKE = """find_package(benchmark REQUIRED)
add_library(benchmark_main INTERFACE)
target_link_libraries(benchmark_main INTERFACE benchmark::benchmark_main)
"""


@dataclass
class Project:
    name: str
    target: str
    options: list[str]
    files: dict[str, str] = field(default_factory=dict)  # files that aren't in git


PROJECTS = [
    Project("prometheus-cpp", "bin/benchmarks", ["-DENABLE_PULL=OFF", "-DENABLE_PUSH=OFF", "-DUSE_THIRDPARTY_LIBRARIES=OFF"]),
    Project("cctz", "cctz_benchmark", []),
    Project("frozen", "benchmarks/frozen.benchmark", ["-Dfrozen.benchmark=ON"]),
    Project("snappy", "snappy_benchmark", ["-DSNAPPY_BUILD_TESTS=OFF"], {"third_party/benchmark/CMakeLists.txt": SYSTEM_BENCHMARK_CMAKE}),
]


@dataclass
class Build:
    commit: str
    folder: Path  # holds its object files and its executable
    objects: list[Path]
    benchmarks: list[str]


def output_of(command: list, folder: Path) -> str:
    return subprocess.run(command, cwd=folder, check=True, capture_output=True, text=True).stdout


def build(project: Project, sources: Path, commit: str, saved_folder: Path) -> Build | None:
    subprocess.run(["git", "checkout", "-qf", commit], cwd=sources, check=True)
    for name, text in project.files.items():
        (sources / name).parent.mkdir(parents=True, exist_ok=True)
        if not (sources / name).exists():
            (sources / name).write_text(text)
    build_folder = sources / "build"
    configure = ["cmake", "-S", ".", "-B", str(build_folder), "-G", "Ninja", "-DCMAKE_BUILD_TYPE=Release", "-DCMAKE_CXX_COMPILER_LAUNCHER=ccache",
                 *project.options]
    variables = dict(os.environ, CXXFLAGS=FLAGS, CFLAGS=FLAGS)
    for command in (configure, ["ninja", "-C", str(build_folder), "-j", "2", project.target]):
        done = subprocess.run(command, cwd=sources, env=variables, capture_output=True, text=True)
        if done.returncode != 0:
            print(f"{project.name} {commit}: {(done.stderr or done.stdout)[-300:]}", flush=True)
            return None
    link = output_of(["ninja", "-t", "commands", project.target], build_folder).splitlines()[-1]
    shutil.rmtree(saved_folder, ignore_errors=True)
    saved_folder.mkdir(parents=True)
    objects = []
    for number, word in enumerate(word for word in link.split() if word.endswith((".o", ".a"))):
        objects.append(saved_folder / f"{number}{Path(word).suffix}")
        shutil.copy(build_folder / word, objects[-1])
    shutil.copy(build_folder / project.target, saved_folder / "program")
    return Build(commit, saved_folder, objects, output_of([saved_folder / "program", "--benchmark_list_tests"], sources).splitlines())


def bare_name(function: str) -> str:
    """Converts Callgrind's name for a function to the one that same_code prints: `int foo::bar<int>(char)'2` becomes `foo::bar<int>`."""
    name, depth = re.sub(r"'\d+$", "", function), 0
    name = re.sub(r"( const| &| &&)+$", "", name)
    if name.endswith(")"):
        for at in range(len(name) - 1, 0, -1):
            depth += (name[at] == ")") - (name[at] == "(")
            if depth == 0:
                name = name[:at]
                break
    begin = depth = 0
    for at, letter in enumerate(name):
        depth += (letter in "<(") - (letter in ">)")
        if letter == " " and depth == 0 and not name[:at].endswith("operator"):
            begin = at + 1
    return name[begin:]


def executed_functions(built: Build, benchmark: str, sources: Path) -> set[str]:
    """Returns the functions that one process of the benchmark executes, including its start-up."""
    report = built.folder / "calls"
    subprocess.run(["valgrind", "--tool=callgrind", f"--callgrind-out-file={report}", "--compress-strings=no", built.folder / "program",
                    f"--benchmark_filter=^{re.escape(benchmark)}$", "--benchmark_min_time=0.000001"], cwd=sources, capture_output=True, timeout=300)
    return {bare_name(name) for name in re.findall(r"^c?fn=(.*)$", report.read_text(), re.M)}


def compare_builds(before: Build, after: Build, tool: Path, sources: Path) -> dict:
    common_benchmarks = [name for name in after.benchmarks if name in before.benchmarks]
    rows = output_of([tool, ",".join(map(str, before.objects)), ",".join(map(str, after.objects)), *common_benchmarks], sources).splitlines()
    measured = {name: functions for name, *functions in (row.split("\t") for row in rows)}
    needless, executed_by = [], {}
    for name, functions in measured.items():
        function = name.split("/")[0]  # a benchmark has the same code for all its arguments
        if function not in executed_by:
            executed_by[function] = executed_functions(after, name, sources) | executed_functions(before, name, sources)
        if functions and not executed_by[function] & set(functions):
            needless.append(name)
    return {"benchmarks": len(common_benchmarks), "measured": measured, "needless": needless}


def run_project(project: Project, options: argparse.Namespace, known: set[tuple[str, str]]) -> None:
    sources = options.folder / project.name
    last_commit = output_of(["git", "rev-parse", options.until.get(project.name, "origin/HEAD")], sources).strip()
    history = output_of(["git", "rev-list", "--first-parent", "--reverse", f"-n{options.commits + 1}", last_commit], sources).split()
    before: Build | None = None
    done = {history[0], *(commit for name, commit in known if name == project.name)}
    for commit, next_commit in zip(history, [*history[1:], ""]):
        if commit in done and next_commit in done:
            continue
        folders = [options.folder / f"objects/{project.name}-{side}" for side in "ab"]
        after = build(project, sources, commit, folders[before is not None and before.folder == folders[0]])
        if after is None:
            continue  # the next commit is then compared with the last one that built
        if before is not None and commit not in done:
            with options.out.open("a") as out:
                print(json.dumps({"project": project.name, "commit": commit, **compare_builds(before, after, options.tool, sources)}), file=out)
        before = after


def read(file: Path) -> list[dict]:
    return [json.loads(row) for row in file.read_text().splitlines()] if file.exists() else []


def print_table(rows: list[dict]) -> float:
    print("\n| project | commits | that reach a benchmark | pairs of commit and benchmark | measured | without a need |\n|---|--:|--:|--:|--:|--:|")
    share = 0.0
    for name in [*dict.fromkeys(row["project"] for row in rows), "all"]:
        selected = [row for row in rows if name in (row["project"], "all")]
        pairs, needless = sum(row["benchmarks"] for row in selected), sum(len(row["needless"]) for row in selected)
        share = needless / max(pairs, 1)
        print(f"| {name} | {len(selected)} | {sum(bool(row['measured']) for row in selected)} | {pairs} | {sum(len(row['measured']) for row in selected)} "
              f"| {needless} ({100 * share:.1f} %) |")
    return share


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", type=lambda path: Path(path).resolve(), help="of the checkouts")
    parser.add_argument("--out", type=Path, required=True, help="file of JSON lines; what it holds is not built again")
    parser.add_argument("--tool", type=lambda path: Path(path).resolve(), default=ROOT / "build/release/harness/same_code", help="the target same_code")
    parser.add_argument("--commits", type=int, default=40, help="of each project (default: 40)")
    parser.add_argument("--until", nargs="*", default=[], metavar="PROJECT=COMMIT", help="the last of them (default: the newest)")
    options = parser.parse_args()
    options.until = dict(one.split("=") for one in options.until)
    known = {(row["project"], row["commit"]) for row in read(options.out)}
    for project in PROJECTS:
        if (options.folder / project.name).exists():
            run_project(project, options, known)
    return int(print_table(read(options.out)) >= 0.02)


if __name__ == "__main__":
    raise SystemExit(main())
