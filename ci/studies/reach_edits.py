#!/usr/bin/env python3
"""Mutates code that benchmarks run, and checks whether swarmperf's comparison of machine code detects it.

Nothing is measured. An edit counts if it changes the machine code of a line that a benchmark executes (according to gcov), or changes a
benchmark's result. If the comparison reports such a benchmark as unchanged, the program is linked and run. If the benchmark's result
differs, the edit was missed. If no result differs, the edit proves nothing and isn't counted.

FOLDER holds a checkout of each project in PROJECTS, named after it."""
from __future__ import annotations

import argparse
import gzip
import json
import random
import re
import resource
import shutil
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
DRIVERS = ROOT / "ci/studies/reach"
FLAGS = ["-std=c++20", "-w", f"-I{DRIVERS}"]
GATE_FLAGS = ["-O2", "-ffunction-sections", "-fdata-sections"]  # the flags that gates build with


@dataclass
class Project:
    name: str
    include: str
    sources: str  # a glob pattern; each file is compiled separately
    benchmarks: list[str]
    share: int  # the project's weight in the total number of edits
    objects: dict[str, Path] = field(default_factory=dict)
    outputs: dict[str, str] = field(default_factory=dict)
    users: dict[str, set[str]] = field(default_factory=dict)  # maps a file's path to the sources that include it
    executed: dict[tuple[str, int], set[str]] = field(default_factory=dict)  # maps a line to the benchmarks that run it
    places: list[tuple[str, int, str]] = field(default_factory=list)  # file, line, and kind of code


PROJECTS = [
    Project("double-conversion", ".", "double-conversion/*.cc", ["BM_shortest", "BM_fixed", "BM_precision", "BM_read"], 2),
    Project("tinyxml2", ".", "tinyxml2.cpp", ["BM_read", "BM_write", "BM_build", "BM_errors"], 2),
    Project("robin-map", "include", "", ["BM_numbers", "BM_texts", "BM_prime_set"], 1),
]
OPERATORS = {"+=": "-=", "++": "--", " + ": " - ", " - ": " + ", " * ": " + ", " / ": " * ", " < ": " <= ", " <= ": " < ", " > ": " >= ",
             " >= ": " > ", " == ": " != ", " != ": " == ", " && ": " || ", " || ": " && ", " << ": " >> ", " >> ": " << ",
             " & ": " | ", " | ": " & ", "true": "false", "false": "true"}
TOKEN = re.compile("|".join(re.escape(word) for word in OPERATORS) + r"|'[^'\\]'|\"(?:[^\"\\]|\\.)+\"|(?<![\w.])(?:0[xX][0-9a-fA-F]+|\d+)(?![\w.]*\.)")


def compile_sources(sources: Path, project: Project, into: Path, flags: list[str], only: set[str] | None = None) -> dict[str, Path] | None:
    """Returns the object file of each source, or None if one doesn't compile. `only` restricts this to the changed sources."""
    files = [DRIVERS / f"{project.name}_benchmarks.cpp", *(sorted(sources.glob(project.sources)) if project.sources else [])]
    objects = {}
    for file in files:
        if only is not None and file.name not in only:
            continue
        object_file = into / f"{file.stem}.o"
        if subprocess.run(["g++", *FLAGS, *flags, f"-I{sources / project.include}", "-c", file, "-o", object_file], capture_output=True,
                          timeout=300).returncode != 0:
            return None
        objects[file.name] = object_file
    return objects


def set_resource_limits() -> None:
    resource.setrlimit(resource.RLIMIT_CPU, (2, 2))
    resource.setrlimit(resource.RLIMIT_AS, (1 << 30, 1 << 30))
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))


def run_benchmark(program: Path, benchmark: str) -> str:
    """Returns the benchmark's checksum, or how it ended if it printed none."""
    try:
        process = subprocess.run([program, benchmark], capture_output=True, text=True, timeout=20, preexec_fn=set_resource_limits)
        return process.stdout or f"ended with {process.returncode}"
    except subprocess.TimeoutExpired:
        return "did not end"


def code_kind(function: str, demangled: str, virtual: set[str], weak: set[str]) -> str:
    if "<" in demangled.split("(")[0]:
        return "template"
    if re.search(r"C[12]E", function):
        return "constructor"
    return "virtual function" if function in virtual else "inline function" if function in weak else "function"


def coverage_reports(program: Path, benchmark: str, objects: dict[str, Path], folder: Path) -> list[Path]:
    """Runs one benchmark, and returns gcov's reports."""
    for old in (*folder.glob("*.gcda"), *folder.glob("*.gcov.json.gz")):
        old.unlink()
    subprocess.run([program, benchmark], check=True, capture_output=True)
    subprocess.run(["gcov", "--json-format", *objects.values()], cwd=folder, check=True, capture_output=True)
    return list(folder.glob("*.gcov.json.gz"))


def find_places(project: Project, sources: Path, folder: Path) -> None:
    """Finds the lines that any benchmark runs, and the lines of constants and tables in the same files."""
    objects = compile_sources(sources, project, folder, ["-O0", "--coverage", "-fdata-sections"])
    assert objects, f"{project.name} does not compile"
    program = folder / "covered"
    subprocess.run(["g++", "--coverage", *objects.values(), "-o", program], check=True)
    relocations = subprocess.run(["readelf", "-rW", *objects.values()], capture_output=True, text=True, check=True).stdout
    virtual, in_vtable = set(), False
    for row in relocations.splitlines():
        if row.startswith("Relocation section"):
            in_vtable = "_ZTV" in row
        elif in_vtable and (symbol := re.search(r"(_Z\w+) \+ 0", row)):
            virtual.add(symbol[1])
    symbols = subprocess.run(["nm", *objects.values()], capture_output=True, text=True, check=True).stdout
    weak = set(re.findall(r" W (_Z\w+)", symbols))
    found: dict[tuple[str, int], str] = {}
    for benchmark, report in ((name, report) for name in project.benchmarks for report in coverage_reports(program, name, objects, folder)):
        for file in json.loads(gzip.decompress(report.read_bytes()))["files"]:
            path = (folder / file["file"]).resolve()
            if not path.is_relative_to(sources.resolve()):
                continue
            demangled = {f["name"]: f["demangled_name"] for f in file["functions"]}
            for line in file["lines"]:
                function = line.get("function_name", "")
                if line["count"] > 0 and function:
                    place = str(path.relative_to(sources.resolve())), line["line_number"]
                    found[place] = code_kind(function, demangled.get(function, ""), virtual, weak)
                    project.executed.setdefault(place, set()).add(benchmark)
    for name in sorted({name for name, _ in found}):
        depth = 0
        for number, text in enumerate((sources / name).read_text().splitlines(), 1):
            if re.search(r"\bconst\b.*=\s*\{?", text) and (name, number) not in found or depth > 0:
                found.setdefault((name, number), "data")
                depth += text.count("{") - text.count("}")
    project.places = [(file, number, owner) for (file, number), owner in sorted(found.items())]


def prepare(project: Project, checkouts: Path, folder: Path) -> None:
    sources = checkouts / project.name
    for part in ("covered", "base"):
        (folder / part).mkdir(parents=True)
    find_places(project, sources, folder / "covered")
    project.objects = compile_sources(sources, project, folder / "base", [*GATE_FLAGS, "-MMD"]) or {}
    for source, object_file in project.objects.items():
        for file in object_file.with_suffix(".d").read_text().replace("\\\n", " ").split():
            if Path(file).resolve().is_relative_to(sources.resolve()):
                project.users.setdefault(str(Path(file).resolve().relative_to(sources.resolve())), set()).add(source)
    subprocess.run(["g++", *project.objects.values(), "-o", folder / "base/program"], check=True)
    project.outputs = {name: run_benchmark(folder / "base/program", name) for name in project.benchmarks}


def mutate(token: str, rng: random.Random) -> tuple[str, str]:
    """Returns the mutated token, and the kind of mutation."""
    if token in OPERATORS:
        return OPERATORS[token], "operator"
    if token[0] in "'\"":
        at = rng.randrange(1, len(token) - 1)
        return (token if token[at] == "\\" or token[at - 1] == "\\" else token[:at] + chr(ord(token[at]) ^ 1) + token[at + 1:]), "text"
    return (hex(int(token, 16) ^ 1) if token[:2].lower() == "0x" else str(int(token, 8 if token[0] == "0" and len(token) > 1 else 10) + 1)), "constant"


def try_edit(project: Project, checkouts: Path, tool: Path, seed: str) -> dict | None:
    """Tries one edit. Returns None if it proves nothing or doesn't compile."""
    rng = random.Random(seed)
    file, number, owner = rng.choice(project.places)
    lines = (checkouts / project.name / file).read_text().split("\n")
    code = lines[number - 1].split("//")[0]
    tokens = list(TOKEN.finditer(code))
    if not tokens or code.lstrip().startswith(("#", "*", "/*")):
        return None
    token = rng.choice(tokens)
    after, kind = mutate(token[0], rng)
    lines[number - 1] = code[:token.start()] + after + code[token.end():]
    with tempfile.TemporaryDirectory() as place:
        folder = Path(place)
        sources = folder / "sources"
        shutil.copytree(checkouts / project.name, sources, ignore=shutil.ignore_patterns(".git", "test*", "docs"))
        (sources / file).write_text("\n".join(lines))
        recompiled = compile_sources(sources, project, folder, GATE_FLAGS, project.users.get(file, set()))
        if not recompiled or all(path.read_bytes() == project.objects[source].read_bytes() for source, path in recompiled.items()):
            return None
        objects = {**project.objects, **recompiled}
        before, now = (",".join(str(path) for path in side.values()) for side in (project.objects, objects))
        rows = subprocess.run([tool, before, now, *project.benchmarks], capture_output=True, text=True, check=True).stdout.splitlines()
        detected = {row.split("\t")[0] for row in rows}
        reached = sorted(project.executed.get((file, number), set()))
        is_run = not reached or not detected.issuperset(reached)
        if is_run:
            program = folder / "program"
            if subprocess.run(["g++", *objects.values(), "-o", program], capture_output=True).returncode != 0:
                return None
            reached = [name for name in project.benchmarks if run_benchmark(program, name) != project.outputs[name]]
            if not reached:
                return None
        return {"project": project.name, "seed": seed, "file": file, "line": number, "owner": owner, "kind": kind, "before": token[0],
                "after": after, "reached": reached, "is_run": is_run, "missed": [name for name in reached if name not in detected]}


def print_table(edits: list[dict]) -> None:
    print("\n| project | edits | function | inline function | virtual function | constructor | template | data | missed |")
    print("|---|--:|--:|--:|--:|--:|--:|--:|--:|")
    for name in [*(project.name for project in PROJECTS), "all"]:
        project_edits = [edit for edit in edits if name in (edit["project"], "all")]
        owners = [sum(edit["owner"] == owner for edit in project_edits)
                  for owner in ("function", "inline function", "virtual function", "constructor", "template", "data")]
        print(f"| {name} | {len(project_edits)} | {' | '.join(map(str, owners))} | {sum(bool(edit['missed']) for edit in project_edits)} |")
    kinds = {kind: sum(edit["kind"] == kind for edit in edits) for kind in ("operator", "constant", "text")}
    print(f"\nof all: {', '.join(f'{count} of kind {kind}' for kind, count in kinds.items())}")


def edits_done(edits: list[dict], project: Project) -> int:
    return sum(edit["project"] == project.name for edit in edits)


def edits_wanted(project: Project, edits: int) -> int:
    return edits * project.share // sum(other.share for other in PROJECTS)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", type=lambda path: Path(path).resolve(), help="of the checkouts")
    parser.add_argument("--out", type=Path, required=True, help="file of JSON lines; what it holds is not tried again")
    parser.add_argument("--tool", type=lambda path: Path(path).resolve(), default=ROOT / "build/release/harness/same_code", help="the target same_code")
    parser.add_argument("--edits", type=int, default=500, help="that count (default: 500)")
    parser.add_argument("--jobs", type=int, default=2, help="compilers at a time (default: 2)")
    options = parser.parse_args()
    edits = [json.loads(line) for line in options.out.read_text().splitlines()] if options.out.exists() else []
    tried: dict[str, int] = {}  # edits tried in each project, including those without effect
    with tempfile.TemporaryDirectory() as place, ThreadPoolExecutor(options.jobs) as pool, options.out.open("a") as out:
        list(pool.map(lambda project: prepare(project, options.folder, Path(place) / project.name), PROJECTS))
        owners = {(project.name, file, line): owner for project in PROJECTS for file, line, owner in project.places}
        edits = [edit | {"owner": owners.get((edit["project"], edit["file"], edit["line"]), edit["owner"])} for edit in edits]
        # The projects alternate, so that an interrupted study has edits from each.
        while unfinished := [project for project in PROJECTS if edits_done(edits, project) < edits_wanted(project, options.edits)]:
            for project in unfinished:
                number = tried.get(project.name, max((int(edit["seed"].rsplit("-")[-1]) + 1 for edit in edits if edit["project"] == project.name), default=0))
                seeds = [f"{project.name}-{number + i}" for i in range(5 * project.share)]
                tried[project.name] = number + len(seeds)
                for edit in pool.map(lambda seed: try_edit(project, options.folder, options.tool, seed), seeds):
                    if edit is not None and edits_done(edits, project) < edits_wanted(project, options.edits):
                        edits.append(edit)
                        print(json.dumps(edit), file=out, flush=True)
    print_table(edits)
    return int(any(edit["missed"] for edit in edits))


if __name__ == "__main__":
    raise SystemExit(main())
