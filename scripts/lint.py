#!/usr/bin/env python3
"""Runs each language's linters and type checkers on the files that are new since the commit SINCE.

The files are chosen as follows:
  1. A file is new unless it existed in SINCE, or git finds that it was moved or copied from a file that did. Uncommitted files count, too.
  2. flake8, eslint and shellcheck read all new files, tests included.
  3. mypy and tsc read new sources, without tests.
  4. clang-tidy takes ten seconds per file, so it reads at most 20 new files that differ from the main branch, or all new files with --all.
     It skips a file that has passed before with the same text, headers and options.
"""
import argparse
import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from affected import TEST, changed_files, git
from compile_commands import compile_commands

ROOT = Path(__file__).resolve().parent.parent
SINCE = "af2430b"
CHECKS = ("-*,bugprone-*,-bugprone-easily-swappable-parameters,-bugprone-narrowing-conversions,-bugprone-exception-escape,"
          "-bugprone-implicit-widening-of-multiplication-result,performance-*,-performance-enum-size")
TSC = ("node_modules/.bin/tsc", "--noEmit", "--allowJs", "--checkJs", "--target", "es2022", "--module", "nodenext", "--skipLibCheck")
# These scripts have no type annotations, or import scripts that have none. Their public API is typed in workloads/runtime/js/index.d.ts.
UNTYPED = re.compile(r"^(workloads/(runtime/js|wasm|peers/node)|packaging|ci/studies/fixture|harness/languages/javascript/hooks)/")
MAX_TIDY_FILES = 20  # The weekly job checks all.
ESLINT_CACHE = "--cache", "--cache-strategy=content", "--cache-location=build/eslint/"
FLAKE8 = "--max-line-length=160", "--extend-ignore=E731,W503"


def moved_old_files(root: Path) -> set[str]:
    """Returns the files of SINCE that later commits moved unchanged. A diff misses those that were also edited a lot."""
    paths = set(git(root, "ls-tree", "-r", "--name-only", SINCE))
    moves = git(root, "log", "--reverse", "--topo-order", "--format=", "--name-status", "--find-renames=100%", "--diff-filter=R", f"{SINCE}..")
    moved = set()
    for _, old, new in (line.split("\t") for line in moves if line):
        if old in paths or old in moved:
            moved.add(new)
    return moved


def new_files(root: Path) -> list[str]:
    """Returns the files that were added since SINCE. Raises LookupError if the history does not reach back that far."""
    if not git(root, "rev-parse", "--verify", "--quiet", SINCE + "^{commit}"):
        raise LookupError(f"commit {SINCE} is not in this clone: git fetch --unshallow")
    added = git(root, "-c", "diff.renameLimit=5000", "diff", "--name-only", "--find-copies", "--diff-filter=A", SINCE)
    return sorted({*added, *git(root, "ls-files", "--others", "--exclude-standard")} - moved_old_files(root))


def language(root: Path, path: str) -> str:
    """Returns a file's extension. For a script without one, the extension is inferred from the shebang line."""
    file = root / path
    if file.suffix or not file.is_file():
        return file.suffix
    first = file.read_bytes()[:60].split(b"\n")[0]
    return ".sh" if re.match(rb"#!.*\b(ba)?sh\b", first) else ".py" if first.startswith(b"#!") and b"python" in first else ""


def commands(files: dict[str, str], changed: set[str], tidy_all: bool) -> dict[str, list[str]]:
    """Returns the command for each checker, keyed by name. `files` maps each new file to its language."""
    # These projects are written for other tools, whose headers and packages aren't here.
    files = {path: kind for path, kind in files.items() if not re.match(r"harness/e2e/forms/.*/", path)}

    def files_of(kind: str, tests: bool = True) -> list[str]:
        return [path for path, file_kind in files.items() if file_kind == kind and (tests or not TEST.search(path))]

    # The build doesn't compile the fuzzers.
    compiled = [path for path in files_of(".cpp") if not path.startswith("fuzz/") and (tidy_all or path in changed)]
    compiled = compiled if tidy_all else compiled[:MAX_TIDY_FILES]
    found = {
        "flake8": (["flake8", *FLAKE8], files_of(".py")),
        "shellcheck": (["shellcheck"], files_of(".sh")),
        "eslint": (["node_modules/.bin/eslint", "--config", "eslint.config.mjs", *ESLINT_CACHE], files_of(".mjs")),
        "mypy": (["mypy", "--ignore-missing-imports", "--follow-imports=silent", "--cache-dir=build/mypy"], files_of(".py", tests=False)),
        "tsc": ([*TSC], [path for path in files_of(".mjs", tests=False) if not UNTYPED.search(path)]),
        "tsc, without annotations": ([*TSC, "--types", "node", "--strict", "false"], [path for path in files_of(".mjs", tests=False) if UNTYPED.search(path)]),
        "clang-tidy": (["clang-tidy-14", "--quiet", "-p", "build/release/lint", "--warnings-as-errors=*", f"--checks={CHECKS}",
                        "--extra-arg=-Wno-everything"], compiled),
    }
    return {name: [*command, *paths] for name, (command, paths) in found.items() if paths}


def write_commands_without_pch(build: Path) -> None:
    """Writes a copy of the build's compile commands without precompiled headers, because clang cannot read those of g++."""
    if not build.exists():
        raise FileNotFoundError(f"clang-tidy needs {build.relative_to(ROOT)}, which isn't there: run scripts/build release")
    folder = build / "lint"
    folder.mkdir(exist_ok=True)
    text = json.dumps(compile_commands(build))
    (folder / "compile_commands.json").write_text(re.sub(r"-Winvalid-pch |-include \S*cmake_pch\.hxx ", "", text))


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


def lint(tidy_all: bool = False, is_wanted: Callable[[str], bool] = lambda checker: True) -> dict[str, str]:
    """Returns the problems that each checker found. Checkers without any file to check are omitted."""
    files = {path: language(ROOT, path) for path in new_files(ROOT)}
    chosen = commands(files, set(changed_files(ROOT)), tidy_all)
    jobs: dict[str, list[Callable[[], str]]]
    jobs = {name: clang_tidy_jobs(command, ROOT / "build/release") if name == "clang-tidy" else [partial(run, command)]
            for name, command in chosen.items() if is_wanted(name)}
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        started = {name: [pool.submit(job) for job in checker_jobs] for name, checker_jobs in jobs.items()}
        return {name: "".join(future.result() for future in futures) for name, futures in started.items()}


def main() -> int:
    parser = argparse.ArgumentParser(description=(__doc__ or "").splitlines()[0])
    parser.add_argument("--all", action="store_true", help="clang-tidy reads all new files, which takes minutes")
    arguments = parser.parse_args()
    try:
        has_clang_tidy = shutil.which("clang-tidy-14") is not None
        found = lint(arguments.all, lambda checker: checker != "clang-tidy" or has_clang_tidy)
    except (LookupError, FileNotFoundError) as missing:
        sys.exit(f"lint.py: {missing}")
    for name, problems in found.items():
        print(f"{'FAILED' if problems else 'ok':6} {name}\n{problems}", end="")
    if not has_clang_tidy:
        print(f"{'skip':6} clang-tidy: version 14 isn't installed; Debian 12 has it")
    return 1 if any(found.values()) else 0


if __name__ == "__main__":
    sys.exit(main())
