#!/usr/bin/env python3
"""Do `init` and `gate` work on the first try? Each public project gets a fresh clone, `init`, and two gates, with nothing edited in between: one
for a commit that adds a comment to a function that its benchmarks call, and one for a commit that adds a loop at the same place.

The projects were chosen before swarmperf ran on any of them. A project that fails still counts as a failure after the cause has been fixed.
Targets: 18 of 20 projects work, 38 of 40 verdicts are right, and none is wrong. It needs uv, Poetry, pnpm, Yarn 4, Node 22 and the usual compilers.
"""
from __future__ import annotations

import argparse
import os
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import study
from repository import BrokenCase, Repository, work_folder


@dataclass(frozen=True)
class Project:
    repository: str
    commit: str
    tools: str
    file: str
    line: int  # Both commits insert their line after this one.
    rounds: int = 5000  # The added loop has to take at least as long as the function.


PROJECTS = [
    Project("zlib-ng/zlib-ng", "94aacd8b", "C, CMake, Google Benchmark", "arch/generic/adler32_c.c", 11),
    Project("bitcoin-core/secp256k1", "687155df", "C, CMake, a shared library", "src/secp256k1.c", 476, 200_000),
    Project("lemire/streamvbyte", "383c00d", "C, CMake, its own program", "src/streamvbyte_decode.c", 64, 5_000_000),
    Project("rs/xid", "643d161", "Go", "id.go", 188),
    Project("agnivade/levenshtein", "4208675", "Go", "levenshtein.go", 20),
    Project("dustin/go-humanize", "4d1d908", "Go", "bytes.go", 99),
    Project("Nullus157/bs58-rs", "e4a65a9", "Rust, a workspace", "src/decode.rs", 411),
    Project("dtolnay/itoa", "1577ed9", "Rust", "src/lib.rs", 106),
    Project("orlp/foldhash", "8f878c6", "Rust, link-time optimisation", "src/quality.rs", 73, 100),
    Project("python-attrs/attrs", "c1dc5dcb", "Python, uv", "src/attr/_funcs.py", 78),
    Project("python-hyper/hpack", "d05cff4", "Python, uv", "src/hpack/hpack.py", 55),
    Project("Bluetooth-Devices/fnv-hash-fast", "ba73a1f", "Python, Poetry, an extension in C", "src/fnv_hash_fast/_fnv_impl.c", 7, 500),
    Project("python-humanize/humanize", "c3a124c", "Python, pip", "src/humanize/filesize.py", 108),
    Project("ai/nanoevents", "081aa89", "JavaScript, pnpm, tinybench", "index.js", 2),
    Project("unjs/destr", "541b6f9", "TypeScript, pnpm, mitata", "src/index.ts", 32),
    Project("planttheidea/fast-copy", "572108e", "TypeScript, Yarn 4, tinybench", "src/index.ts", 55),
    Project("jshttp/cookie", "51c4854", "TypeScript, npm, Vitest", "src/index.ts", 113),
    Project("f4b6a3/tsid-creator", "a28f536", "Java, Maven", "src/main/java/com/github/f4b6a3/tsid/Tsid.java", 255, 100),
    Project("FastFilter/fastfilter_java", "e1d04ae", "Java, Maven with modules", "fastfilter/src/main/java/org/fastfilter/xor/Xor8.java", 143, 10),
    Project("DataDog/sketches-java", "14089ee", "Java, Gradle", "src/main/java/com/datadoghq/sketch/ddsketch/DDSketch.java", 218, 100),
]

LOOPS = {
    ".c": "for (volatile int planted = 0; planted < ROUNDS; planted = planted + 1) {}",
    ".go": "for planted := 0; planted < ROUNDS; planted++ {}",
    ".rs": "for planted in 0..ROUNDS { core::hint::black_box(planted); }",
    ".py": "    sum(range(ROUNDS))",
    ".js": "for (let planted = 0; planted < ROUNDS; planted++) globalThis.sink ^= planted;",
    ".ts": "for (let planted = 0; planted < ROUNDS; planted++) (globalThis as any).sink ^= planted;",
    ".java": "for (int planted = 0; planted < ROUNDS; planted++) System.nanoTime();",
}
EXPECTED_EXIT_CODE = {"harmless": 0, "slowdown": 1}


def activate_python_environment(repository: Repository) -> None:
    """Installs the project as its contributors do, and adds the pytest plugin that its benchmarks need."""
    environment = repository.work / "venv"
    repository.environment |= {"VIRTUAL_ENV": str(environment), "UV_PROJECT_ENVIRONMENT": str(environment),
                               "PATH": f"{environment}/bin:{os.environ['PATH']}"}
    install_commands = {"uv.lock": "uv sync --locked", "poetry.lock": "poetry install"}
    install = next((command for lock, command in install_commands.items() if (repository.folder / lock).exists()), "uv pip install --editable .")
    plugin = "pytest-codspeed" if repository.shell("git grep --files-with-matches codspeed || true") else "pytest-benchmark"
    repository.shell(f"uv venv --allow-existing '{environment}' && {install} && uv pip install pytest {plugin}")


def commit_line(repository: Repository, project: Project, branch: str, line: str) -> None:
    repository.shell(f"git checkout --quiet -b {branch} main")
    file = repository.folder / project.file
    lines = file.read_bytes().splitlines(keepends=True)
    file.write_bytes(b"".join([*lines[:project.line], line.encode() + b"\n", *lines[project.line:]]))
    repository.commit(f"Add a line to {project.file}")


def try_project(project: Project, options: argparse.Namespace, work: Path) -> dict[str, Any]:
    repository = Repository(work, "project")
    repository.clone_from(f"{options.sources}/{project.repository}", project.commit)
    if project.tools.startswith("Python"):
        activate_python_environment(repository)
    code, out, err, seconds = study.called(options, repository.folder, "init", "--no-ci", **repository.environment)
    result: dict[str, Any] = {"init": code, "found": code == 0 and "but no benchmark" not in out, "init_seconds": seconds, "output": (err + out)[-1500:]}
    if not result["found"] or options.only_init:
        return result
    repository.commit("Set up swarmperf")
    extension = Path(project.file).suffix
    commit_line(repository, project, "harmless", "    # A comment." if extension == ".py" else "/* A comment. */")
    commit_line(repository, project, "slowdown", LOOPS[extension].replace("ROUNDS", str(project.rounds)))
    for branch in EXPECTED_EXIT_CODE:
        repository.shell(f"git checkout --quiet {branch}")
        answer = repository.gate(options, "main", branch, *options.gate.split())
        result[branch] = {"code": answer["code"], "seconds": answer["seconds"], "counts": answer.get("counts"),
                          "output": "" if answer["code"] == EXPECTED_EXIT_CODE[branch] else answer["said"][-1500:]}
    return result


def outcome(run: dict[str, Any], branch: str) -> str:
    if branch not in run:
        return "not run"
    return {EXPECTED_EXIT_CODE[branch]: "right", 1 - EXPECTED_EXIT_CODE[branch]: "WRONG"}.get(run[branch]["code"], "no verdict")


def main() -> int:
    parser = study.arguments(__doc__, 1)
    parser.add_argument("--sources", required=True, help="a folder or an address with the repositories as OWNER/NAME")
    parser.add_argument("--gate", default="", help="options for each gate, such as '--budget 60s'")
    parser.add_argument("--only", nargs="*", default=[""], help="parts of names")
    parser.add_argument("--only-init", action="store_true", help="run no gates")
    parser.add_argument("--work", type=Path, help="keep the clones in this empty folder")
    options = parser.parse_args()
    done = {run["project"] for run in study.read(options)}
    for project in PROJECTS:
        if project.repository in done or not any(part in project.repository for part in options.only):
            continue
        with work_folder(options, project.repository) as work:
            try:
                study.keep(options, kind=project.tools, project=project.repository, **try_project(project, options, work))
            except BrokenCase as error:
                print(f"{project.repository} couldn't be set up: {error}", file=sys.stderr)
    runs = study.read(options)
    print("\n| project | tools | init | harmless commit | slowdown |\n|---|---|---|---|---|")
    for run in runs:
        print(f"| {run['project']} | {run['kind']} | {'works' if run['found'] else 'fails'} | {outcome(run, 'harmless')} | {outcome(run, 'slowdown')} |")
    outcomes = [[outcome(run, branch) for branch in EXPECTED_EXIT_CODE] for run in runs]
    working, verdicts = sum(set(pair) <= {"right", "WRONG"} for pair in outcomes), [one for pair in outcomes for one in pair]
    print(f"\n{len(runs)} of {len(PROJECTS)} projects were run, and {working} got both verdicts")
    print(f"{verdicts.count('right')} verdicts are right, and {verdicts.count('WRONG')} wrong")
    return int(working < 18 or verdicts.count("right") < 38 or "WRONG" in verdicts)


if __name__ == "__main__":
    sys.exit(main())
