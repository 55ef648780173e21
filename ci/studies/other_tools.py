#!/usr/bin/env python3
"""Do suites written for other tools run without edits? For each kind of suite, one public project is set up with `init` and gated twice:
against itself with every benchmark measured, and against a change that is known to be slower. Projects that were written for
CodSpeed only get the first gate.

--sources is the folder that has the repositories as OWNER/NAME. The latest version of each tool must be installed.
"""
from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass, field
from pathlib import Path

from study import TOOL, arguments, keep, names, read


@dataclass(frozen=True)
class Project:
    kind: str
    repository: str
    commit: str
    benchmarks: list[str] = field(default_factory=list)  # a few that the change affects; if empty, all are measured
    file: str = ""  # the file that is made slower, by replacing `old` with `new`
    old: str = ""
    new: str = ""
    options: list[str] = field(default_factory=list)  # for init


# Source snippets for the edits below. FORMAT_TWICE is inserted; the others mark the places to edit.
FORMAT_TWICE = ("  static thread_local bool again = true;\n  if (again) {\n    again = false;\n"
                "    (void)cctz::detail::format(format, tp, fs, tz);\n    again = true;\n  }\n")
CYCLE = "    Perm16 newpow = pow<8>(*this);\n"
SIMPLE = "        try:\n            is_simple = _SIMPLE_VERSION_INDICATORS.issuperset(version)\n"
HEX = "pub fn encode<T: AsRef<[u8]>>(data: T) -> String {\n    let data = data.as_ref();\n    let mut out = vec![0; data.len() * 2];\n"
STATE = "        let (state, action) = state_change(self.state, byte);\n"
UUID = "func Parse(s string) (UUID, error) {\n\tvar uuid UUID\n"
RENDER = "        return self.renderer.render(self.parse(src, env), self.options, env)\n"
SUM = "    var result = state.aAF.add(state.bAF);\n"
EVALUATE = "  return evaluator.evaluate(data);\n"
PARSE = "function parse (uri, opts) {\n"
LOOKUP = "  const match = _lookupTree<T>(ctx.root, method, segments, 0);\n"
VALUE = "\t\t\tif (x = toVal(tmp)) {\n"
FOLD = "        R init_ = R(std::move(init));\n"

KINDS = [
    Project("benchmark", "google/cctz", "6b9d0e0", ["is:BM_Format_FormatTime/1", "is:BM_Format_FormatTime/2"],
            "src/time_zone_format.cc", "  std::string result;\n  result.reserve(2 ",
            FORMAT_TWICE + "  std::string result;\n  result.reserve(2 "),
    Project("catch2", "libsemigroups/HPCombi", "2858926", ["inverse_cycl"], "include/hpcombi/perm16_impl.hpp", CYCLE,
            CYCLE + "    for (int volatile i = 0; i < 100; i = i + 1) {}\n"),
    Project("nanobench", "tcbrindle/flux", "6f51634", ["re:concat.*flux$"], "include/flux/algorithm/fold.hpp", FOLD,
            FOLD + "        if (!std::is_constant_evaluated()) for (int volatile i = 0; i < 100000; i = i + 1) {}\n",
            ["--cmake=-DFLUX_BUILD_BENCHMARKS=ON", "--cmake=-DFLUX_BUILD_TESTS=OFF", "--cmake=-DFLUX_BUILD_EXAMPLES=OFF"]),
    Project("criterion", "KokaKiwi/rust-hex", "5cb1fe8", ["is:encode/hex", "is:decode/hex"], "src/lib.rs", HEX,
            HEX + "    encode_to_slice(data, &mut out).unwrap();\n    core::hint::black_box(&mut out);\n"),
    Project("divan", "rust-cli/anstyle", "59a784c", ["advance_strip"], "crates/anstyle-parse/src/lib.rs", STATE,
            "        core::hint::black_box(state_change(core::hint::black_box(self.state), byte));\n" + STATE),
    Project("go", "google/uuid", "2d3c2a9", ["is:BenchmarkParse", "is:BenchmarkUUID_UnmarshalJSON"], "uuid.go", UUID,
            UUID + "\tfor i := 0; i < len(s); i++ {\n\t\tif s[i] == 0 {\n\t\t\treturn uuid, errors.New(\"zero\")\n\t\t}\n\t}\n"),
    Project("pytest", "executablebooks/markdown-it-py", "2c3f71e", ["test_spec"],
            "markdown_it/main.py", RENDER, "        self.parse(src, {})\n" + RENDER),
    Project("asv", "pypa/packaging", "053c8846", ["TimeVersionSuite.time_constructor", "TimeVersionSuite.time_str"],
            "src/packaging/version.py", SIMPLE, "        for _ in range(9):\n            str(version).lower()\n" + SIMPLE),
    Project("jmh", "langurmonkey/java-arbitrary-precision-benchmark", "e2f65be", ["is:com.tonisagrista.Addition.AdditionApfloat/precision=50"],
            "src/main/java/com/tonisagrista/Addition.java", SUM,
            "    bh.consume(state.aAF.add(state.bAF));\n" + SUM),
    Project("vitest", "oxdev03/lucene-kit", "e44a3b9", ["conjunction", "with range"],
            "src/filter/index.ts", EVALUATE, "  evaluator.evaluate(data);\n" + EVALUATE),
    Project("tinybench", "fastify/fast-uri", "c6a74bf", ["is:fast-uri benchmark/fast-uri: parse domain", "is:fast-uri benchmark/fast-uri: parse IPv4"],
            "index.js", PARSE, PARSE + "  parseWithStatus(uri, opts)\n"),
    Project("mitata", "h3js/rou3", "39b0e9b", ["dynamic routes"],
            "src/operations/find.ts", LOOKUP, "  _lookupTree<T>(ctx.root, method, segments, 0);\n" + LOOKUP),
    Project("benchmarkjs", "lukeed/clsx", "684509c", ["is:clsx", "is:clsx         #2"],
            "src/index.js", VALUE, "\t\t\ttoVal(tmp);\n" + VALUE),
]
CODSPEED = [
    Project("divan", "DaniPopes/const-hex", "5f2a3cb"),
    Project("divan", "Rolv-Apneseth/clipvault", "626f02d"),
    Project("criterion", "oxc-project/json-strip-comments", "364466f"),
    Project("criterion", "asciidoc-rs/asciidoc-parser", "49f79139"),
    Project("criterion", "jvdd/argminmax", "ac45079"),
    Project("vitest", "danielroe/rollup-plugin-pure", "be2ab5b"),
    Project("vitest", "oxdev03/lucene-kit", "e44a3b9", ["conjunction", "with range"]),
    Project("pytest", "scrapy/w3lib", "ed01dc0", ["test_benchmark_encoding"]),
    Project("pytest", "aio-libs/propcache", "334a3ae"),
    Project("pytest", "bdraco/ulid-transform", "6f17818", ["tests/benchmarks"]),
]


def run_tool(options, deadline_s: float, folder: Path, *command: str) -> tuple[int, str, str, float]:
    started_s = time.monotonic()
    process = subprocess.Popen([*options.around.split(), TOOL, *command], cwd=folder, text=True, stdin=subprocess.DEVNULL,
                               stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                               env={**os.environ, "NO_COLOR": "1", "SWARMPERF_CACHE": str(folder.parent / "cache")})
    try:
        out, err = process.communicate(timeout=max(1, deadline_s - started_s))
    except subprocess.TimeoutExpired:
        process.terminate()  # swarmperf then stops its child processes
        out, err = process.communicate()
        err += "\nstopped by the study, because the project takes too long"
    return process.returncode, out, err, round(time.monotonic() - started_s, 1)


def run_gate(options, deadline_s: float, clone: Path, project: Project, *more: str) -> dict:
    filters = [word for pattern in project.benchmarks for word in ("--filter", pattern)]
    code, out, err, seconds = run_tool(options, deadline_s, clone, "gate", *more, *filters, "--budget", options.budget, "--json")
    answer: dict = {"results": [], **(json.loads(out) if out.startswith("{") else {})}
    return {"code": code, "seconds": seconds, "results": len(answer["results"]), "said": "" if answer["results"] else err[-800:],
            **{verdict: names(answer, verdict) for verdict in ("slower", "faster", "same", "unsure")}}


def set_up(project: Project, options, deadline_s: float, clone: Path) -> dict:
    """Creates a clone with a bench.toml. Its tag `slower` points to the changed commit."""
    git = ["git", "-C", str(clone), "-c", "user.name=study", "-c", "user.email=study@example.org", "-c", "advice.detachedHead=false"]
    subprocess.run(["git", "clone", "--quiet", "--no-checkout", f"{options.sources}/{project.repository}", str(clone)], check=True)
    subprocess.run([*git, "checkout", "--quiet", project.commit], check=True)
    if project.file:
        path = clone / project.file
        text = path.read_text()
        assert project.old in text, f"{project.repository}: {project.file} has another text"
        path.write_text(text.replace(project.old, project.new, 1))
        subprocess.run([*git, "commit", "--quiet", "--no-verify", "--message", "slower", project.file], check=True)
        subprocess.run([*git, "tag", "slower"], check=True)
        subprocess.run([*git, "checkout", "--quiet", project.commit], check=True)
    code, out, err, seconds = run_tool(options, deadline_s, clone, "init", "--no-ci", *project.options, *options.init)
    return {"project": project.repository, "commit": project.commit, "init": code, "init_seconds": seconds, "said": (out + err)[-800:]}


def run_project(project: Project, options, parent: Path) -> dict:
    deadline_s = time.monotonic() + options.limit
    parent.mkdir(parents=True, exist_ok=True)
    setup_file, clone = parent / "init.json", parent / "clone"
    if not setup_file.exists():
        shutil.rmtree(clone, ignore_errors=True)
        setup_file.write_text(json.dumps(set_up(project, options, deadline_s, clone)))
    result = json.loads(setup_file.read_text())
    if result["init"] == 0:
        result["unchanged"] = run_gate(options, deadline_s, clone, project, "--base", "HEAD", "--head", "HEAD", "--all")
    if result["init"] == 0 and project.file:
        result["changed"] = run_gate(options, deadline_s, clone, project, "--base", "HEAD", "--head", "slower")
    return result


def is_correct(run: dict) -> bool:
    unchanged, changed = run.get("unchanged"), run.get("changed")
    if not unchanged or unchanged["slower"] or not unchanged["same"]:
        return False
    return changed is None or bool(changed["slower"])


def main() -> int:
    parser = arguments(__doc__, 1)
    parser.add_argument("--sources", required=True, help="the folder with the repositories as OWNER/NAME")
    parser.add_argument("--budget", default="30s", help="of each gate")
    parser.add_argument("--limit", type=float, default=360, help="seconds that a project may take with its builds")
    parser.add_argument("--work", type=Path, help="keeps the clones and their builds in this folder, for the next time")
    parser.add_argument("--init", nargs="*", default=[], help="options for init, such as --cmake=-DCMAKE_PREFIX_PATH=FOLDER")
    parser.add_argument("--only", nargs="*", default=[""], help="parts of names")
    options = parser.parse_args()
    for group, projects in ("kinds", KINDS), ("CodSpeed", CODSPEED):
        done = {run["project"] for run in read(options) if run["group"] == group}
        for project in projects:
            if project.repository in done or not any(part in project.repository for part in options.only):
                continue
            with tempfile.TemporaryDirectory() as temporary:
                parent = (options.work or Path(temporary)) / project.repository
                keep(options, group=group, kind=project.kind, **run_project(project, options, parent))
    print("\n| for | kind | project | commit | benchmarks | unchanged: same, slower, faster, unsure | changed: slower, unsure | right |")
    print("|---|---|---|---|--:|--:|--:|---|")
    for run in read(options):
        empty_gate = {"results": 0, "same": [], "slower": [], "faster": [], "unsure": []}
        unchanged, slowed = run.get("unchanged", empty_gate), run.get("changed")
        counts = ", ".join(str(len(unchanged[verdict])) for verdict in ("same", "slower", "faster", "unsure"))
        changed = f"{len(slowed['slower'])}, {len(slowed['unsure'])}" if slowed else ""
        print(f"| {run['group']} | {run['kind']} | {run['project']} | {run['commit']} | {unchanged['results']} | {counts} | {changed} |"
              f" {'yes' if is_correct(run) else 'no'} |")
    correct = {group: sum(is_correct(run) for run in read(options) if run["group"] == group) for group in ("kinds", "CodSpeed")}
    return int(correct["kinds"] < 11 or correct["CodSpeed"] < 8)


if __name__ == "__main__":
    sys.exit(main())
