#!/usr/bin/env python3
"""Do `init` and `gate` work at the first try for projects in any language? For each commit of a public project: a fresh clone,
`init`, and `gate --base COMMIT~1 --head COMMIT`, with nothing edited in between.

--sources is the folder that has the repositories as OWNER/NAME. Dependencies come from Debian's packages: of crates by
--crates, the folder of librust-*-dev; all others as their build systems find them.
"""
from __future__ import annotations

import json
import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

from study import arguments, called, keep, names, read


@dataclass(frozen=True)
class Commit:
    language: str
    repository: str
    commit: str
    says: str  # the speed change that the commit describes: "faster", "same" or "nothing"
    folder: str = "."


NINE = [
    Commit("Go", "google/uuid", "85223fa", "faster"),
    Commit("Go", "google/uuid", "53dda83", "same"),
    Commit("Go", "gofrs/uuid", "ebca088", "faster"),
    Commit("Go", "gofrs/uuid", "8318aa5", "same"),
    Commit("Go", "BurntSushi/toml", "6fb5266", "faster"),
    Commit("Go", "BurntSushi/toml", "b41de93", "same"),
    Commit("Rust", "seanmonstar/httparse", "0e1e0b0", "faster"),
    Commit("Rust", "seanmonstar/httparse", "380f130", "same"),
    Commit("Rust", "Amanieu/thread_local-rs", "fe072dc", "nothing"),
    Commit("Rust", "Amanieu/thread_local-rs", "3d69afa", "same"),
    Commit("Python", "konradhalas/dacite", "21c17b4", "faster"),
    Commit("Python", "konradhalas/dacite", "9d667df", "same"),
    Commit("Python", "graphql-python/graphql-core", "1062cbb6", "faster"),
    Commit("Python", "graphql-python/graphql-core", "51b93b84", "same"),
    Commit("Meson", "xkbcommon/libxkbcommon", "5e539bf0", "faster"),
    Commit("Meson", "xkbcommon/libxkbcommon", "573583e3", "same"),
    Commit("autotools", "freedesktop/pixman", "58a79df", "faster"),
    Commit("autotools", "freedesktop/pixman", "02906e5", "same"),
]

# These were chosen from their histories before swarmperf ran on any of them, and none was replaced afterwards.
TWELVE = [
    Commit("C, CMake, Google Benchmark", "HdrHistogram/HdrHistogram_c", "643d6b4", "same"),
    Commit("C, CMake, Google Benchmark", "HdrHistogram/HdrHistogram_c", "3dcb1b1", "faster"),
    Commit("C, CMake, own programs", "uber/h3", "216fd359e", "same"),
    Commit("C, CMake, own programs", "uber/h3", "306a7cbf0", "faster"),
    Commit("C++, make", "hyrise/sql-parser", "0ede821", "same"),
    Commit("C++, make", "hyrise/sql-parser", "ccd3f68", "nothing"),
    Commit("C++, CMake, own programs", "boost-ext/sml", "310f4f3", "same"),
    Commit("C++, CMake, own programs", "boost-ext/sml", "9167ba4", "nothing"),
    Commit("Go", "hashicorp/golang-lru", "273fcb1", "same"),
    Commit("Go", "hashicorp/golang-lru", "1fda8e2", "nothing"),
    Commit("Go", "oklog/ulid", "96c4edf", "same"),
    Commit("Go", "oklog/ulid", "99f5976", "nothing"),
    Commit("Python", "horejsek/python-fastjsonschema", "ce2890c", "same"),
    Commit("Python", "horejsek/python-fastjsonschema", "293f636", "nothing"),
    Commit("Python", "pytest-dev/pluggy", "5631ed9", "same"),
    Commit("Python", "pytest-dev/pluggy", "c4e254c", "faster"),
    Commit("Rust", "marshallpierce/rust-base64", "fbec5f1", "same"),
    Commit("Rust", "marshallpierce/rust-base64", "a8a60f4", "faster"),
    Commit("Rust", "unicode-rs/unicode-segmentation", "26c9c0b", "same"),
    Commit("Rust", "unicode-rs/unicode-segmentation", "af87c8d", "faster"),
    Commit("JavaScript", "anonrig/fast-querystring", "f148dec", "same"),
    Commit("JavaScript", "anonrig/fast-querystring", "79037c7", "faster"),
    Commit("JavaScript", "fastify/deepmerge", "4dce1f7", "same"),
    Commit("JavaScript", "fastify/deepmerge", "3251603", "faster"),
]


def run_case(case: Commit, options, parent: Path) -> dict:
    clone = parent / "clone"
    subprocess.run(["git", "clone", "--quiet", f"{options.sources}/{case.repository}", str(clone)], check=True)
    subprocess.run(["git", "checkout", "--quiet", "-B", "studied", case.commit], cwd=clone, check=True)
    environment = {"SWARMPERF_CACHE": str(parent / "cache"), "NO_COLOR": "1"}
    if options.crates:
        cargo = parent / "cargo"
        cargo.mkdir()
        source = f'[source.crates-io]\nreplace-with = "debian"\n[source.debian]\ndirectory = "{options.crates}"\n'
        (cargo / "config.toml").write_text(source + "[net]\noffline = true\n")
        environment["CARGO_HOME"] = str(cargo)
    folder = clone / case.folder
    code, out, err, seconds = called(options, folder, "init", "--no-ci", **environment)
    result = {"language": case.language, "project": case.repository, "commit": case.commit, "says": case.says, "init": code, "init_seconds": seconds,
              "left_out": re.findall(r"^.*left out: .*$", out, re.M), "said": err[-500:] if code else ""}
    if code:
        return result
    code, out, err, seconds = called(options, folder, "gate", "--base", f"{case.commit}~1", "--head", case.commit, "--json", *options.gate.split(),
                                     **environment)
    answer: dict = {"results": [], **(json.loads(out) if out.startswith("{") else {})}
    return result | {"gate": code, "gate_seconds": seconds, "results": len(answer["results"]), "said": "" if answer["results"] else err[-500:],
                     **{verdict: names(answer, verdict) for verdict in ("slower", "faster", "same", "unsure")}}


def is_right(run: dict) -> bool:
    """None of these commits is a slowdown, so any `slower` verdict is wrong."""
    return run.get("gate") == 0 and not run["slower"] and bool(run["faster"]) == (run["says"] == "faster")


def main() -> int:
    parser = arguments(__doc__, 1)
    parser.add_argument("--sources", required=True, help="the folder with the repositories as OWNER/NAME")
    parser.add_argument("--crates", default="", help="Debian's packages of Rust, /usr/share/cargo/registry, instead of cargo's registry")
    parser.add_argument("--twelve", action="store_true", help="the twelve projects that were chosen later, instead of the nine")
    parser.add_argument("--gate", default="", help="options for each gate, such as '--budget 60s'")
    parser.add_argument("--only", nargs="*", default=[""], help="parts of names")
    options = parser.parse_args()
    done = {(run["project"], run["commit"]) for run in read(options)}
    for case in TWELVE if options.twelve else NINE:
        if (case.repository, case.commit) in done or not any(part in case.repository for part in options.only):
            continue
        with tempfile.TemporaryDirectory() as parent:
            keep(options, kind=case.language, **run_case(case, options, Path(parent)))
    print("\n| language | project | commit | describes | init | benchmarks | slower | faster | unsure | right | seconds |")
    print("|---|---|---|---|--:|--:|--:|--:|--:|---|--:|")
    runs = read(options)
    for run in runs:
        count = {verdict: len(run.get(verdict, [])) for verdict in ("slower", "faster", "unsure")}
        print(f"| {run['language']} | {run['project']} | {run['commit']} | {run['says']} | {run['init']} | {run.get('results', 0)} | "
              f"{count['slower']} | {count['faster']} | {count['unsure']} | {'yes' if is_right(run) else 'no'} | {run.get('gate_seconds', 0):.0f} |")
    right = {project for project in {run["project"] for run in runs} if all(is_right(run) for run in runs if run["project"] == project)}
    return int(len(right) < (10 if options.twelve else 8))


if __name__ == "__main__":
    sys.exit(main())
