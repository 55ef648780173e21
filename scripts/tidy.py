#!/usr/bin/env python3
"""The rules of style that a machine can hold: who may include whom, doors to foreign libraries, sizes, heads, words.

Every rule is a function from the tree to a list of problems, and is run by test_tidy.py. The tables are the rules: to
allow something, change a table, and say why in the commit.
"""
import os
import re
import shutil
import subprocess
import sys
from functools import cached_property
from pathlib import Path

from compile_commands import compile_commands
from wording import wording

ROOT = Path(__file__).resolve().parent.parent
LINES_MAX = 600
SOURCES = {".cpp", ".h", ".py", ".mjs", ".cmake", ".sql", ".sh"}

# The folders of harness/, from the bottom up. Code includes its own folder and lower layers. "." has only engine.h.
HARNESS_LAYERS = [
    "support",
    "model",
    "stats text",
    "process store",
    "source",
    "binary config git",
    "formats gate layouts",
    "builds pairing runs",
    "discovery targets trend versions",
    "impact",
    "profile",
    "compare",
    "bisect optimise record",
    ". languages screens validate",
    "init report",
    "cli",
]
KERNEL_TOOLS = ["kernels/buffers.h", "kernels/testing.h", "kernels/bad_input.test.h"]  # inputs of benchmarks and tests
# The runtime is what users link: it includes kernels and itself, in this order.
RUNTIME = {
    "scheduler": "",
    "state": "scheduler",
    "agents": "scheduler state",
    "remote": "scheduler agents",
    "llm": "state agents prompts",
    "monitor": "state agents",
    "signatures": "",
    "agreement": "agents signatures remote",
    "economy": "signatures agreement",
    "training": "scheduler agents monitor signatures agreement economy",
    "prompts": "",
    "tuning": "",
    "js": "scheduler economy",
}
# This lists the allowed includes outside the harness; a folder may always include itself. The longest prefix counts.
MAY_INCLUDE = {
    "harness/bench": [],  # Suites link it, so it's no part of the engine.
    "kernels": ["kernels/isa"],
    "kernels/isa": KERNEL_TOOLS,
    "kernels/linear": [*KERNEL_TOOLS, "kernels/isa"],
    "kernels/neural": [*KERNEL_TOOLS, "kernels/isa", "kernels/linear"],
    "kernels/data": [*KERNEL_TOOLS, "kernels/isa", "kernels/neural/gradient_mean.cases.h"],  # gradients of several agents
    "kernels/crypto": [*KERNEL_TOOLS, "kernels/isa"],
    "kernels/memory": [*KERNEL_TOOLS, "kernels/isa"],
    "workloads": ["kernels"],  # what only measures may use all of the runtime
    **{f"workloads/runtime/{folder}": ["kernels", "workloads/runtime/latency.h", "workloads/runtime/random.h", "workloads/runtime/testing.h",
                                       *(f"workloads/runtime/{other}" for other in others.split())]
       for folder, others in RUNTIME.items()},
    "workloads/runtime": ["kernels"],
}
# Benchmarks and the programs that hold them meet the harness at one folder; none of them is in the runtime.
MAY_INCLUDE_BENCH = re.compile(r"^(?!workloads/runtime/).*(\.(bench|peer)\.cpp$|\.cases\.h$|/peer_main\.cpp$|/(native|wasm)_main\.cpp$)|^harness/(compare/control|e2e/odd_suite)/main\.cpp$")

# A foreign library's headers, and the only files that may name them.
DOORS = {
    r"xsimd/": r"kernels/isa/vec\.h",
    r"\w*intrin\.h|wasm_simd128\.h": r"kernels/isa/(vec|intrinsics)\.h",
    r"benchmark/benchmark\.h": r"harness/bench/native_host\.cpp|docs/examples/(words/words_bench|pixels/speed)\.cpp|harness/e2e/forms/.*",
    r"sqlite3\.h|SQLiteCpp/": r"harness/store/.*|(workloads/runtime/state/sqlite_file|fuzz/turns)\.cpp",
    r"libpq-fe\.h": r"harness/store/shared/server\.cpp",
    r"gtest/|gmock/": r".*\.test\.cpp|.*/testing\.h|cmake/print_processor_time\.cpp",
    r"CLI/": r"harness/cli/(app\.cpp|command_tree\.h)",
    r"toml\+\+/|toml\.h": r"harness/config/toml_reader\.h|packaging/static/tomlplusplus\.cpp",
    r"zlib\.h": r"harness/formats/input_file\.cpp|docs/examples/train_digits\.cpp",
    r"archive(_entry)?\.h": r"harness/support/archive\.cpp",
    r"event2/": r"harness/report/live/local_server\.cpp",
    r"utf8\.h": r"harness/(text/(text_decoding|utf8)|formats/csv_table)\.cpp",
    r"pugi": r"harness/(formats/junit|languages/cpp/\w+/catch2)\.cpp",
    r"elfutils/": r"harness/(profile/(call_stacks|source_frames)|binary/(debug_build|elf_file))\.cpp",
    r"utf8proc\.h": r"harness/text/(unicode_normalization|utf8)\.cpp",
    r"lz4\.h": r"workloads/runtime/state/compression\.cpp",
    r"httplib\.h": r"workloads/runtime/monitor/alerts/webhook\.(test\.)?cpp",
    r"asio(\.hpp|/)": r"workloads/(runtime/agents/net|peers/asio\.peer)\.cpp|workloads/peers/asio_swarm\.h",
    r"curl/": r"workloads/runtime/llm/(http|url)\.cpp",
    r"nats/": r"workloads/(runtime/remote/server_connection|scalability/remote_asks\.native\.bench)\.cpp",
    r"nettle/": r"workloads/runtime/signatures/digest\.cpp",
    r"sodium\.h": r"workloads/runtime/signatures/(libsodium\.cpp|.*\.test\.cpp)",
    r"emscripten": r"harness/bench/wasm_host\.cpp|workloads/runtime/js/.*\.wasm\.cpp",
    r"Eigen/": r".*\.test\.cpp|.*\.bench\.cpp|workloads/peers/eigen\.peer\.cpp",
    r"cblas\.h|dnnl|libxsmm": r"workloads/peers/.*\.peer\.cpp",
}

# What nothing but tests names, and is there for them or to be run by hand.
FOR_TESTS_OR_BY_HAND = re.compile(r"(kernels|harness/(git|compare|impact)|workloads/runtime(/llm)?)/testing\.h"
                                  r"|harness/e2e/(history_store|json_page|made_up_suites|manual_project|team_model)\.py"
                                  r"|harness/process/protocol/example_suite\.py"
                                  r"|workloads/runtime/js/fixture/package\.mjs|workloads/wasm/(page_times|second_worker)\.mjs"
                                  r"|scripts/(publish_figures|system_files)\.py|reports/demo\.py|ci/studies/(drift_bound|trend_few|trend_kinds)\.py"
                                  r"|docs/examples/(words/words|pixels/pixels)\.h|workloads/runtime/signatures/shifted_signer\.h")
TEST = re.compile(r"(^|/)(test_[^/]*|conftest\.py|[^/]*\.test\.[^/]*)$")

INSTALLED = "packaging/headers.txt"

# Words that stand where work is missing, and what belongs to one machine.
BANNED = re.compile(r"\b(fixme|xxx|stub(bed|s)?|placeholder|dummy|for now|not (yet )?implemented)\b"
                    r"|/root/|/home/\w|://(registry|deb)\.|(?<![\w.])/work/", re.IGNORECASE)
UNNAMED_TODO = re.compile(r"\bTODO\b(?!\(\w+\))")
# Not ours to style.
FOREIGN_TEXT = re.compile(r"(^|/)(package-lock\.json|LICENSE|slow_tests\.txt)$|(^|/)(fixtures?|seeds|stranger)/")


class Tree:
    """The files of the project that git knows or would add, with their text."""

    def __init__(self, root: Path):
        self.root = root
        listed = subprocess.run(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"], cwd=root,
                                capture_output=True, text=True, check=True).stdout
        self.paths = sorted(path for path in set(listed.split("\0")) if path and (root / path).is_file())

    @cached_property
    def text(self) -> dict[str, str]:
        found = {}
        for path in self.paths:
            data = (self.root / path).read_bytes()
            if b"\0" not in data:
                found[path] = data.decode(errors="replace")
        return found

    def sources(self, *suffixes: str) -> dict[str, str]:
        """Our own text by suffix; what tests keep as input of the tool (fixtures) is not ours to style."""
        return {path: text for path, text in self.text.items()
                if Path(path).suffix in suffixes and not FOREIGN_TEXT.search(path)}

    def includes(self):
        """Yields (path, line number, header) of every #include."""
        for path, text in self.sources(".cpp", ".h").items():
            for number, line in enumerate(text.splitlines(), 1):
                if match := re.match(r'\s*#\s*include\s*[<"]([^>"]+)[>"]', line):
                    yield path, number, match[1]


def within(path: str, place: str) -> bool:
    return path == place or path.startswith(place + "/")


def row_of(path: str) -> str | None:
    """Returns the key of MAY_INCLUDE that applies to a file or folder."""
    return max((place for place in MAY_INCLUDE if within(path, place)), key=len, default=None)


def may_include(path: str, header: str) -> bool:
    if within(header, "harness/bench"):
        return within(path, "harness/bench") or bool(MAY_INCLUDE_BENCH.search(path)) or not path.startswith(("harness/", "kernels/", "workloads/"))
    if (owner := row_of(path)) is not None:
        own = f"kernels/{Path(header).name}" if owner == "kernels" else owner  # without its subfolders
        return any(within(header, place) for place in [own, *MAY_INCLUDE[owner]])
    if not within(path, "harness"):
        return True
    layer = {folder: height for height, folders in enumerate(HARNESS_LAYERS) for folder in folders.split()}
    user, used = (file.split("/")[1] if file.count("/") > 1 else "." for file in (path, header))
    return within(header, "harness") and user in layer and used in layer and (user == used or layer[user] > layer[used])


def layers(tree: Tree) -> list[str]:
    """Includes go only where the table allows."""
    return [f"{path}:{number}: {Path(path).parent} may not include {header}" for path, number, header in tree.includes()
            if header.split("/")[0] in ("harness", "kernels", "workloads") and header in tree.text and not may_include(path, header)]


def states(tree: Tree) -> list[str]:
    """A state is compared with its enumerator, not with a text: a misspelt text compiles."""
    fields = "verdict|severity|side|pairing|mode|state|kind|status|better|opened_by"
    compared = re.compile(rf'(?:\.|->)({fields}) [=!]= "')
    return [f"{path}:{number}: {match[1]} is compared with a text; name the enumerator"
            for path, text in tree.sources(".cpp", ".h").items() if path.startswith("harness/") and not TEST.search(path)
            for number, line in enumerate(text.splitlines(), 1) if (match := compared.search(line))]


def languages(tree: Tree) -> list[str]:
    """Only harness/languages/ names a tool's SuiteKind or tests the text of a platform; other code asks language.h and platforms.h.
    Any program can be of the kinds `benchmark`, `command`, `metric` and `server`, so they belong to no language."""
    named = re.compile(r"\bSuiteKind::(?!(?:benchmark|command|metric|server)\b)\w+"
                       r'|(?:lane|platform)(?:\(\))?(?: [=!]= |\.(?:starts_with|ends_with|r?find|compare)\()"[^"]+"'
                       r'|(?:[=!]= |starts_with\()"(?:native|jvm|(?:native|node|chromium)/\w*)"')
    return [f"{path}:{number}: {match[0]} belongs in harness/languages/; ask language.h or platforms.h"
            for path, text in tree.sources(".cpp", ".h").items()
            if within(path, "harness") and not within(path, "harness/languages") and not TEST.search(path)
            and not path.endswith(("/testing.h", "model/platforms.h", "model/warm_up.h"))
            for number, line in enumerate(text.splitlines(), 1) if (match := named.search(line.split("//")[0]))]


def sentences(tree: Tree) -> list[str]:
    """Nobody searches in a sentence, or goes by its code, to decide something: each has a fact beside it (harness/model/outcome.h).
    Readers of files of other tools, and of earlier versions, have nothing else."""
    asked = re.compile(r"(?:\.|->)(note|text|reason|headline|grounds|why|failure)\.(find|rfind|starts_with|ends_with|contains|compare|substr)\("
                       r"|(?:\.|->)(note|headline|grounds) [=!]= |(?:\.|->)code(?: [=!]= \"|\.starts_with\()")
    elsewhere = re.compile(r"harness/(formats|process|languages/\w+/(adapters|formats))/")
    return [f"{path}:{number}: reads a sentence or a code; use the fact that it tells"
            for path, text in tree.sources(".cpp", ".h").items()
            if path.startswith("harness/") and not elsewhere.match(path) and not TEST.search(path)
            for number, line in enumerate(text.splitlines(), 1) if asked.search(line)]


def flags(tree: Tree) -> list[str]:
    """The engine serves any program: it names no flag of the command line. An error says its Setting (harness/support/error.h)."""
    engine = re.compile(r"harness/(binary|bisect|compare|config|gate|impact|pairing|profile|record|runs|store|targets|trend|validate)/"
                        r"|harness/(versions|languages/\w+)/[^/]+$")
    commands = "".join(text for path, text in tree.text.items() if path.startswith("harness/cli/") and not TEST.search(path))
    names = set(re.findall(r'add_(?:option|flag)\(\s*"(--[a-z-]+)', commands))
    return [f"{path}:{number}: names {flag[0]}"
            for path, text in tree.sources(".cpp", ".h").items() if engine.match(path) and not TEST.search(path)
            for number, line in enumerate(text.splitlines(), 1)
            for flag in re.finditer(r"--[a-z][a-z-]+", line) if flag[0] in names and not re.search("git |--format=|--filter=blob", line)]


def installed(tree: Tree) -> list[str]:
    """The headers that the manual includes are installed, and so is what they include, but nothing else."""
    named, _, included = ({line for line in part.splitlines() if line.endswith(".h")}
                          for part in tree.text.get(INSTALLED, "").partition("# These are only"))
    listed = named | included
    wanted = {(path, header) for path, text in tree.text.items() if path in listed or path.endswith("README.md") or within(path, "docs")
              for header in re.findall(r'#\s*include "(.*)"', text) if header in tree.text}
    return ([f"{INSTALLED}: {header} isn't there" for header in sorted(listed - set(tree.text))]
            + [f"{path}: {header} isn't installed; add it to {INSTALLED}" for path, header in sorted(wanted) if header not in listed]
            + [f"{INSTALLED}: no installed header includes {header}" for header in sorted(included - {header for _, header in wanted})])


def doors(tree: Tree) -> list[str]:
    """A foreign library is named at its door only."""
    return [f"{path}:{number}: {header} belongs behind {door}"
            for path, number, header in tree.includes() for library, door in DOORS.items()
            if re.match(library, header) and not re.fullmatch(door, path)]


def sizes(tree: Tree) -> list[str]:
    """No source file is longer than anyone reads."""
    lengths = {path: text.count("\n") for path, text in tree.sources(*SOURCES).items()}
    return [f"{path}: {lines} lines; look for the seam before {LINES_MAX}" for path, lines in lengths.items() if lines > LINES_MAX]


def heads(tree: Tree) -> list[str]:
    """A source file begins by saying what it is; a test, and a source whose header does, need not repeat it."""
    comment = re.compile(r"(#![^\n]*\n)?\s*(//|/\*|--|#(?!!|include|pragma)|\"\"\")")
    problems = []
    for path, text in tree.text.items():
        file = Path(path)
        scripted = text.startswith("#!") or file.name == "CMakeLists.txt"
        if FOREIGN_TEXT.search(path) or not (file.suffix in SOURCES or scripted) or not text.strip():
            continue
        stem = re.sub(r"\.(simd|bench|native\.bench)$", "", file.stem)
        told = str(file.parent / f"{stem}.h") in tree.text and file.suffix == ".cpp"
        if not (".test." in file.name or file.name.startswith("test_") or told or comment.match(text)):
            problems.append(f"{path}:1: begin with a comment that says what the file is")
    return problems


def words(tree: Tree) -> list[str]:
    """No words that stand for missing work, no TODO without a name, nothing of one machine."""
    problems = []
    for path, text in tree.text.items():
        if FOREIGN_TEXT.search(path) or path in ("scripts/tidy.py", "scripts/test_tidy.py"):
            continue
        for number, line in enumerate(text.splitlines(), 1):
            if match := BANNED.search(line) or UNNAMED_TODO.search(line):
                problems.append(f"{path}:{number}: '{match[0]}'")
    return problems


def anchors(page: str) -> set[str]:
    """Where links into a page may point, as GitHub makes them of its headings."""
    headings = re.findall(r"^#+ (.*)$", page, flags=re.MULTILINE)
    return {re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in headings}


def pages(tree: Tree) -> list[str]:
    """A document that is named is there, and so is the heading that a link names."""
    problems = []
    for path, text in tree.text.items():
        if FOREIGN_TEXT.search(path) or path == "scripts/test_tidy.py":
            continue
        for name in set(re.findall(r"(?<![\w/.])docs/[\w-]+\.md\b", text)) - set(tree.text):
            problems.append(f"{path}: names {name}, which is not there")
        if not path.endswith(".md"):
            continue
        for target in re.findall(r"\]\(([^)\s]+)\)", text):
            file, _, heading = target.partition("#")
            place = os.path.normpath(Path(path).parent / file) if file else path
            if ":" in target or "`" in target or place.startswith("../../releases"):  # beside the repository, on GitHub
                continue
            if not (tree.root / place).exists():
                problems.append(f"{path}: links to {target}, which is not there")
            elif heading and heading not in anchors(tree.text[place]):
                problems.append(f"{path}: links to {target}, which has no such heading")
    return problems


def expectations(tree: Tree) -> list[str]:
    """A benchmark checks its result, itself or where its cases are defined."""
    needs = {".cpp": "expect(", ".mjs": "check"}
    return [f"{path}: declares benchmarks and has no {needs[Path(path).suffix]}"
            for path, text in tree.sources(".cpp", ".mjs").items()
            if ((".bench." in path and "cases::" not in text and "scriptedLoad(" not in text) or ".cases." in path)
            and needs[Path(path).suffix] not in text]


class NotCheckable(Exception):
    """This machine lacks something optional that the rule needs."""


def format(tree: Tree) -> list[str]:
    """C++ is as clang-format leaves it."""
    files = list(tree.sources(".cpp", ".h"))
    if not files:
        return []
    if not shutil.which("clang-format-14"):
        raise NotCheckable("clang-format-14 isn't on PATH; run scripts/setup test, and then: source scripts/activate")
    done = subprocess.run(["clang-format-14", "--dry-run", "-Werror", *files], cwd=tree.root, capture_output=True, text=True)
    wrong = sorted({line.split(":")[0] for line in done.stderr.splitlines() if ": error:" in line})
    return [f"{path}: clang-format-14 -i {path}" for path in wrong]


def compiled(tree: Tree) -> set[str]:
    """What the two builds compile, by their own account; raises FileNotFoundError where one of them is missing."""
    found = set()
    for build in ("release", "wasm"):
        for entry in compile_commands(tree.root / "build" / build):
            file = Path(entry["file"])
            if file.is_relative_to(tree.root):
                found.add(str(file.relative_to(tree.root)))
    return found


def absent_peers(tree: Tree) -> set[str]:
    """The competitors whose library the configuration did not find; it lists them beside the executables."""
    listed = tree.root / "build/release/peers.txt"
    lines = listed.read_text().splitlines() if listed.exists() else []
    return {f"workloads/peers/{line.split()[1].rstrip(':')}.peer.cpp" for line in lines if line.startswith("absent ")}


def by_scripts(tree: Tree) -> set[str]:
    """What a script compiles: the targets of scripts/fuzz, and the project of the tutorial."""
    names = re.findall(r"^  \[(\w+)\]=", tree.text.get("scripts/fuzz", ""), re.MULTILINE)
    return {f"fuzz/{name}.cpp" for name in names} | {path for path in tree.text if path.startswith(("docs/examples/words/", "docs/examples/pixels/"))}


def owners(tree: Tree) -> list[str]:
    """No file that nothing builds, includes, imports or names; tests do not count."""
    problems = []
    try:
        targets = compiled(tree) | absent_peers(tree) | by_scripts(tree) | {"workloads/scalability/without_nats.native.bench.cpp"}
    except FileNotFoundError as missing:
        return [f"{missing.filename}: not there; what is compiled is known after scripts/build all"]
    cache = tree.root / "build/release/CMakeCache.txt"
    if cache.exists() and (absent := re.search(r"^SWARMPERF_(\w+)_LIBRARY:.*-NOTFOUND$", cache.read_text(), re.MULTILINE)):
        raise NotCheckable(f"lib{absent[1]} is missing, so the build leaves out some sources")
    everything = {path: text for path, text in tree.text.items()
                  if Path(path).suffix not in (".md", ".json") and not TEST.search(path)}
    for path in tree.sources(".cpp", ".h", ".mjs", ".py"):
        file = Path(path)
        if within(path, "harness/e2e/forms"):
            continue  # Tests copy and build these projects.
        if file.suffix == ".cpp":
            if path not in targets:
                problems.append(f"{path}: no target compiles it")
            continue
        if TEST.search(path) or FOR_TESTS_OR_BY_HAND.fullmatch(path) or re.search(r"\.(bench|peer)\.", file.name) or file.name.startswith("__"):
            continue
        if f'#include "{path}"' in tree.text.get("workloads/runtime/README.md", ""):
            continue  # It's a header of templates for users, and the tests compile the README's examples.
        wanted = re.compile(rf'"{re.escape(path)}\\?"' if file.suffix == ".h" else
                            rf"\b{re.escape(file.stem)}\b" if file.suffix == ".py" else rf"{re.escape(file.name)}")
        if not any(wanted.search(text) for other, text in everything.items() if other != path and file.stem in text):
            problems.append(f"{path}: nothing includes, imports or names it")
    return problems


RULES = {rule.__name__: rule for rule in (layers, installed, states, languages, sentences, flags, doors, sizes, heads, words, expectations,
                                          pages, format, owners, wording)}


def main() -> int:
    tree = Tree(ROOT)
    failed = skipped = 0
    for name, rule in RULES.items():
        try:
            problems = rule(tree)
        except NotCheckable as reason:
            skipped += 1
            print(f"{'skip':6} {name}: {reason}")
            continue
        failed += bool(problems)
        print(f"{'FAILED' if problems else 'ok':6} {name}: {rule.__doc__}")
        print("".join(f"       {problem}\n" for problem in problems), end="")
    print(f"{len(RULES) - failed - skipped} passed, {failed} failed, {skipped} skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
