#!/usr/bin/env python3
"""Runs each language's linters and type checkers on the files that are new since the commit SINCE.

The files are chosen as follows:
  1. A file is new unless it existed in SINCE, or git finds that it was moved or copied from a file that did. Uncommitted files count, too.
  2. flake8, eslint, shellcheck, gofmt, go vet and javac read all new files, tests included.
  3. mypy and tsc read new sources, without tests. lint_javascript.py says which of them tsc checks with --strict.
  4. clang-tidy reads all new headers, together. A source takes it ten seconds, so it reads at most 20 new ones that differ from the
     main branch, or all with --all. It skips what has passed before with the same text, headers and options.
"""
import argparse
import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from affected import TEST, changed_files, git
from compile_commands import compile_commands
from lint_javascript import STRICT_SINCE, tsc_jobs

ROOT = Path(__file__).resolve().parent.parent
SINCE = "af2430b"
CHECKS = ("-*,bugprone-*,-bugprone-easily-swappable-parameters,-bugprone-narrowing-conversions,-bugprone-exception-escape,"
          "-bugprone-implicit-widening-of-multiplication-result,performance-*,-performance-enum-size,"
          # Awaitables hide their base's functions on purpose, and our string_views often hold bytes.
          "-bugprone-derived-method-shadowing-base-method,-bugprone-suspicious-stringview-data-usage,"
          # These can't see what the caller has checked, or flag each constant string.
          "-bugprone-unchecked-optional-access,-bugprone-return-const-ref-from-parameter,-bugprone-throwing-static-initialization,"
          "-bugprone-unchecked-string-to-number-conversion,-bugprone-empty-catch")
CLANG_TIDY = "clang-tidy-22", "--quiet", "-p", "build/release/lint", "--warnings-as-errors=*", f"--checks={CHECKS}", "--extra-arg=-Wno-everything"
# Asio doesn't notice clang's coroutines, and SIMDe has to imitate SSE as it does on arm64.
HEADER_FLAGS = ("-std=c++23", '-DSWARMPERF_VERSION="0"', "-DASIO_HAS_CO_AWAIT", "-DASIO_HAS_STD_COROUTINE", "-DSIMDE_NO_NATIVE",
                "-DSIMDE_NO_CHECK_IMMEDIATE_CONSTANT")
# These headers define the same names as others, so they're read one by one: those of sample projects, and the stand-in for SSE.
LONE_HEADER = re.compile(r"ci/|docs/|kernels/isa/sse_on_neon\.h")
# These files are input for other tools, whose headers and packages aren't here.
FOREIGN = re.compile(r"harness/e2e/forms/.*/|fuzz/seeds/")
GO_OVERLAY = "harness/languages/go/overlay"  # swarmperf adds these files to Go's package "testing".
JMH = "build/test-tools/jmh/lib"
# The tests work without these programs, so their checkers are skipped if they're missing.
OPTIONAL = {"clang-tidy": ["clang-tidy-22"], "gofmt": ["gofmt"], "go vet": ["go"], "javac": ["javac", "mvn"]}
MAX_TIDY_FILES = 20  # The weekly job checks all.
ESLINT_CACHE = "--cache", "--cache-strategy=content", "--cache-location=build/eslint/"
FLAKE8 = "--max-line-length=160", "--extend-ignore=E731,W503"


def moved_old_files(root: Path, since: str) -> set[str]:
    """Returns the files of `since` that later commits moved unchanged. A diff misses those that were also edited a lot."""
    paths = set(git(root, "ls-tree", "-r", "--name-only", since))
    moves = git(root, "log", "--reverse", "--topo-order", "--format=", "--name-status", "--find-renames=100%", "--diff-filter=R", f"{since}..")
    moved = set()
    for _, old, new in (line.split("\t") for line in moves if line):
        if old in paths or old in moved:
            moved.add(new)
    return moved


def new_files(root: Path, since: str = "") -> list[str]:
    """Returns the files that were added after `since`, or else SINCE. Raises LookupError if the history does not reach back that far."""
    since = since or SINCE
    if not git(root, "rev-parse", "--verify", "--quiet", since + "^{commit}"):
        raise LookupError(f"commit {since} is not in this clone: git fetch --unshallow")
    added = git(root, "-c", "diff.renameLimit=5000", "diff", "--name-only", "--find-copies", "--diff-filter=A", since)
    return sorted({*added, *git(root, "ls-files", "--others", "--exclude-standard")} - moved_old_files(root, since))


def language(root: Path, path: str) -> str:
    """Returns a file's extension. For a script without one, the extension is inferred from the shebang line."""
    file = root / path
    if file.suffix or not file.is_file():
        return file.suffix
    first = file.read_bytes()[:60].split(b"\n")[0]
    return ".sh" if re.match(rb"#!.*\b(ba)?sh\b", first) else ".py" if first.startswith(b"#!") and b"python" in first else ""


def commands(files: dict[str, str], changed: set[str], tidy_all: bool) -> dict[str, list[str]]:
    """Returns the command for each checker, keyed by name. `files` maps each new file to its language."""
    def files_of(kind: str, tests: bool = True) -> list[str]:
        return [path for path, file_kind in files.items() if file_kind == kind and (tests or not TEST.search(path))]

    # The build doesn't compile the fuzzers.
    compiled = [path for path in files_of(".cpp") if not path.startswith("fuzz/") and (tidy_all or path in changed)]
    compiled = compiled if tidy_all else compiled[:MAX_TIDY_FILES]
    found = {
        "flake8": (["flake8", *FLAKE8], files_of(".py")),
        "shellcheck": (["shellcheck"], files_of(".sh")),
        "eslint": (["node_modules/.bin/eslint", "--config", "eslint.config.mjs", *ESLINT_CACHE], [*files_of(".mjs"), *files_of(".cjs"), *files_of(".js")]),
        "mypy": (["mypy", "--ignore-missing-imports", "--follow-imports=silent", "--cache-dir=build/mypy"], files_of(".py", tests=False)),
        # gofmt succeeds even if it lists a file.
        "gofmt": (["sh", "-c", '! gofmt -d "$@" 2>&1 | grep .', "gofmt"], files_of(".go")),
        "javac": (["javac", "-Xlint:all,-options,-path", "-Werror", "-proc:none", "--release", "8", "-cp", f"{JMH}/*", "-d", "build/javac"], files_of(".java")),
        "clang-tidy": ([*CLANG_TIDY], compiled),
    }
    return {name: [*command, *paths] for name, (command, paths) in found.items() if paths}


def write_commands_without_pch(build: Path) -> None:
    """Writes a copy of the build's compile commands without precompiled headers, because clang cannot read those of g++."""
    if not build.exists():
        raise FileNotFoundError(f"clang-tidy needs {build.relative_to(ROOT)}, which isn't there: run scripts/build release")
    folder = build / "lint"
    folder.mkdir(exist_ok=True)
    text = json.dumps(compile_commands(build))
    (folder / "compile_commands.json").write_text(re.sub(r"-Winvalid-pch |-munroll-only-small-loops |-include \S*cmake_pch\.hxx ", "", text))


def run(command: list[str]) -> str:
    """Runs a checker, and returns its output if it fails, or an empty string if it passes."""
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    return "" if done.returncode == 0 else done.stdout + done.stderr


def source_with_headers(root: Path, path: str) -> dict[str, str]:
    """Returns the texts of a source and of all the project's headers that it includes, by path."""
    texts: dict[str, str] = {}
    waiting = [root / path]
    while waiting:
        file = waiting.pop().resolve()
        if file.is_file() and str(file) not in texts:
            text = texts[str(file)] = file.read_text(errors="replace")
            waiting += [folder / name for name in re.findall(r'^\s*#\s*include\s*"(.+?)"', text, re.MULTILINE) for folder in (root, file.parent)]
    return texts


def run_unless_cached(command: list[str], inputs: object, passed: Path) -> str:
    """Like run(), but skips a command that has passed with the same inputs. The folder `passed` has a file for each such run."""
    record = passed / hashlib.sha256(json.dumps([command, inputs], sort_keys=True).encode()).hexdigest()
    problems = "" if record.exists() else run(command)
    if not problems:
        passed.mkdir(exist_ok=True)
        record.touch()
    return problems


def clang_tidy_jobs(command: list[str], build: Path) -> list[Callable[[], str]]:
    """Splits the command into one job for each file, so that they can run in parallel and be skipped one by one."""
    write_commands_without_pch(build)
    options, paths = [word for word in command if not word.endswith(".cpp")], [word for word in command if word.endswith(".cpp")]
    compilations = {entry["file"]: entry["command"] for entry in compile_commands(build)}
    return [partial(run_unless_cached, [*options, path], [compilations.get(str(ROOT / path)), source_with_headers(ROOT, path)], build / "lint/passed")
            for path in paths]


def header_jobs(headers: list[str], build: Path) -> list[Callable[[], str]]:
    """Has clang-tidy read the headers through a few sources that include them all, because most of its time goes into the libraries that
    they have in common."""
    write_commands_without_pch(build)
    commands = [entry["command"] for entry in compile_commands(build)]
    folders = sorted({re.sub(r"^-isystem ", "-isystem", flag) for command in commands for flag in re.findall(r"(?<= )(?:-I|-isystem )\S+", command)})
    flags = ["--", *HEADER_FLAGS, *folders]
    groups: dict[str, list[str]] = {}
    for path in headers:
        groups.setdefault(path if LONE_HEADER.match(path) else path.split("/")[0], []).append(path)
    jobs: list[Callable[[], str]] = []
    for name, paths in groups.items():
        source = build / "lint" / f"{name.replace('/', '_')}.cpp"
        source.write_text("".join(f'#include "{path}"\n' for path in paths))
        command = [*CLANG_TIDY, f"--header-filter=/({'|'.join(map(re.escape, paths))})$", str(source), *flags]
        jobs.append(partial(run_unless_cached, command, source_with_headers(ROOT, str(source)), build / "lint/passed"))
    return jobs


def go_vet(folder: str) -> str:
    """Vets the Go files of a folder: a module, or the overlay."""
    if folder != GO_OVERLAY:
        return run(["env", f"--chdir={folder}", "go", "vet", "."])
    testing = Path(subprocess.check_output(["go", "env", "GOROOT"], text=True).strip(), "src/testing")
    with tempfile.NamedTemporaryFile("w") as overlay:
        json.dump({"Replace": {str(testing / file.name): str(file) for file in (ROOT / folder).glob("*.go")}}, overlay)
        overlay.flush()
        # Some files are only compiled for Linux, and others only for the rest.
        return "".join(run(["env", f"GOOS={system}", "go", "vet", f"-overlay={overlay.name}", "testing"]) for system in ("linux", "darwin"))


def missing_programs(checker: str) -> list[str]:
    return [program for program in OPTIONAL.get(checker, []) if not shutil.which(program)]


def lint(tidy_all: bool = False, is_wanted: Callable[[str], bool] = lambda checker: True) -> dict[str, str]:
    """Returns the problems that each checker found. Checkers without any file to check, or without their program, are omitted."""
    files = {path: language(ROOT, path) for path in new_files(ROOT) if not FOREIGN.match(path)}
    chosen = commands(files, set(changed_files(ROOT)), tidy_all)
    tidy_command, build = chosen.pop("clang-tidy", []), ROOT / "build/release"
    scripts = [path for path, kind in files.items() if kind in (".mjs", ".cjs", ".js") and not TEST.search(path)]
    jobs: dict[str, list[Callable[[], str]]] = {name: [partial(run, command)] for name, command in chosen.items()}
    jobs["tsc"] = tsc_jobs(ROOT, scripts, set(new_files(ROOT, STRICT_SINCE)))
    jobs["go vet"] = [partial(go_vet, folder) for folder in {os.path.dirname(path) for path, kind in files.items() if kind == ".go"}]
    if is_wanted("clang-tidy") and not missing_programs("clang-tidy"):
        jobs["clang-tidy"] = header_jobs([path for path, kind in files.items() if kind == ".h"], build) + clang_tidy_jobs(tidy_command, build)
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        started = {name: [pool.submit(job) for job in checker_jobs] for name, checker_jobs in jobs.items()
                   if checker_jobs and is_wanted(name) and not missing_programs(name)}
        return {name: "".join(future.result() for future in futures) for name, futures in started.items()}


def main() -> int:
    parser = argparse.ArgumentParser(description=(__doc__ or "").splitlines()[0])
    parser.add_argument("--all", action="store_true", help="clang-tidy reads all new files, which takes minutes")
    arguments = parser.parse_args()
    try:
        found = lint(arguments.all)
    except (LookupError, FileNotFoundError) as error:
        sys.exit(f"lint.py: {error}")
    for name, problems in found.items():
        print(f"{'FAILED' if problems else 'ok':6} {name}\n{problems}", end="")
    for name in OPTIONAL:
        if missing := missing_programs(name):
            print(f"{'skip':6} {name}: not installed: {', '.join(missing)}")
    return 1 if any(found.values()) else 0


if __name__ == "__main__":
    sys.exit(main())
