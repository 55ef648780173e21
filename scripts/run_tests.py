#!/usr/bin/env python3
"""Builds the project, runs a tier of its tests with the runner of each language, and sums up the results.

Each runner writes a machine-readable result that is counted here; what a runner that fails prints is shown. A runner
that fails without a failed test, or finds no test at all, counts as a failure: nothing is green because nothing ran.
"""
import argparse
import importlib.util
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
import xml.etree.ElementTree as ElementTree
from collections import defaultdict
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

import progress
from affected import affected, changed_files, git, needed_builds, test_suites
from isolation import isolated_environment

ROOT = Path(__file__).resolve().parent.parent
SKIPPED_FOLDERS = {"build", "node_modules", ".git"}
SOURCES = {".cpp", ".h", ".py", ".mjs"}
END_TO_END, OTHER_PYTHON = "python end-to-end", "python"
NO_TIME = "no time was left; scripts/test runs all"  # as harness/e2e/conftest.py says it
SECONDS_OF_CHANGED = 75  # to begin end-to-end tests; what was begun ends within two minutes
TRIED_AGAIN_MAX = 5  # failed tests of a runner: more of them are no chance
MEASURES = "[ MEASURES ]"  # harness/support/measuring.test.h prints this
SECONDS_MAX = 3000  # for one runner, or the modules, on a slow machine; what hangs must not hang the pipeline
# They take longest, so they begin first: otherwise one core waits for the last of them.
LONGEST = ["packaging/test_install.py", "scripts/test_lint.py",
           *(f"harness/e2e/test_{name}.py" for name in ("cause", "each_language", "forms_rust", "gate", "go", "init", "init_languages", "unchanged"))]
RESULTS = ROOT / "build/test-results"  # Each tier has a folder there for the runners' own files, which stay until its next run.
# These expressions select the Python tests of each tier by their markers (pytest.ini).
TIERS = {"default": "not weekly and not extended", "extended": "extended and not weekly", "changed": "not weekly", "weekly": "weekly"}
EXTENDED_NODE_TESTS = ["workloads/runtime/js/bundle.test.mjs", "workloads/runtime/js/package.test.mjs", "workloads/peers/node/peers.test.mjs",
                       "workloads/runtime/js/earlier_versions.test.mjs"]
OTHER_TIER = "not run: other people's tools in all their forms, packages and clang-tidy; scripts/test --extended runs them"
# Each runner needs this call of scripts/build, and those above it.
BUILDS = {END_TO_END: ("release", "e2e_programs"), "node": ("wasm",), "c++": ("release",), OTHER_PYTHON: ("release",)}
SLOWEST_SHOWN = 8
MEMORY_FOLDER = Path("/dev/shm")
MEMORY_BYTES_MIN = 6 << 30  # the tests' files take 1 GiB, and compilers and browsers need the rest of the memory


@dataclass
class Outcome:
    passed: int = 0
    failed: list[str] = field(default_factory=list)
    skipped: list[str] = field(default_factory=list)
    second_try: list[str] = field(default_factory=list)  # failed first and passed then; they count as passed
    measuring: list[str] = field(default_factory=list)  # These failed, and are marked as depending on real times.
    seconds: dict[str, float] = field(default_factory=lambda: defaultdict(float))  # wall time, by Python file, GoogleTest suite, or test of Node

    @property
    def total(self) -> int:
        return self.passed + len(self.failed) + len(self.skipped)


@dataclass
class Runner:
    start: Callable[[], Outcome]
    repeat_failed: Callable[[], Outcome] | None = None


def find(pattern: str) -> list[str]:
    """Files of the project whose name matches, relative to its root."""
    found = []
    for folder, folders, files in os.walk(ROOT):
        folders[:] = sorted(set(folders) - SKIPPED_FOLDERS)
        found += [str((Path(folder) / name).relative_to(ROOT)) for name in sorted(files) if re.fullmatch(pattern, name)]
    return found


def read_junit(text: str) -> Outcome:
    """Counts the test cases of ctest's and pytest's JUnit files."""
    outcome = Outcome()
    for case in ElementTree.fromstring(text).iter("testcase"):
        name = case.get("name", "?")
        # pytest's class name is the file's path with dots, and ctest's is the whole name of the test.
        group = case.get("classname", "")
        outcome.seconds[name.split(".")[0] if group in ("", name) else group.replace(".", "/") + ".py"] += float(case.get("time", 0))
        skipped = case.find("skipped")
        if case.find("failure") is not None or case.find("error") is not None:
            outcome.failed.append(name)
            if case.find("properties/property[@name='measures']") is not None or MEASURES in (case.findtext("system-out") or ""):
                outcome.measuring.append(name)
        elif skipped is not None or case.get("status") in ("disabled", "notrun"):
            # ctest only knows that a test skipped itself; GoogleTest's own line says why.
            why = re.search(r": Skipped\n(.+)", case.findtext("system-out") or "")
            message = why[1] if why else "" if skipped is None else skipped.get("message", "")
            message = message or ("it's disabled, and only runs on request" if case.get("status") == "disabled" else "")
            outcome.skipped.append(f"{name.split('  # GetParam')[0]}: {message}".rstrip(": "))
        else:
            outcome.passed += 1
    return outcome


def read_tap(text: str) -> Outcome:
    """Counts the innermost results of Node's test runner; a file that crashes is a result of its own."""
    outcome = Outcome()
    group = r"(?!\n *---\n(?:(?! *\.\.\.).*\n)*? *type: 'suite')"  # it says again what those in it said
    for match in re.finditer(rf"^ *(not )?ok \d+ - (.*?)(?: # (SKIP)\b *(.*))?${group}", text, re.MULTILINE):
        bad, name, mark, why = match.groups()
        if mark:
            outcome.skipped.append(f"{name}: {why}".rstrip(": "))
        elif bad:
            outcome.failed.append(name)
        else:
            outcome.passed += 1
    for name, milliseconds in re.findall(r"^(?:not )?ok \d+ - (.*)\n +---\n +duration_ms: ([\d.]+)$", text, re.MULTILINE):
        outcome.seconds[f"node: {name}"] += float(milliseconds) / 1000
    return outcome


def without_passed_tests(output: str) -> str:
    """Drops the TAP entries of tests that passed, which would push the failures out of a CI log."""
    return re.sub(r"^ *(?:# Subtest: .*|ok \d+ - .*(?:\n +---\n(?:(?! *\.\.\.$).*\n)* *\.\.\.)?)\n", "", output, flags=re.MULTILINE)


def run_with_progress(name: str, command: list[str], environment: dict[str, str] | None = None) -> subprocess.CompletedProcess:
    print(f"== {name}: {' '.join(command[:6])}{' ...' if len(command) > 6 else ''}\n", end="", flush=True)  # One write keeps threads' lines apart.
    with tempfile.NamedTemporaryFile() as log:
        progress.running[name] = Path(log.name)
        try:
            done = subprocess.run(command, cwd=ROOT, env=environment, stdin=subprocess.DEVNULL, timeout=SECONDS_MAX, stdout=log, stderr=log)
        finally:
            del progress.running[name]
        return subprocess.CompletedProcess(command, done.returncode, Path(log.name).read_text(errors="replace"))


def run(name: str, command: list[str], read, result: Path | None = None, environment: dict[str, str] | None = None) -> Outcome:
    """Runs one runner; `read` counts what it left in `result`, or printed where there is none."""
    started_s = time.monotonic()
    try:
        done = run_with_progress(name, command, environment)
        if done.returncode != 0:
            print(without_passed_tests(done.stdout))
        outcome = read(result.read_text() if result else done.stdout)
    except (OSError, subprocess.TimeoutExpired, ElementTree.ParseError) as problem:
        return Outcome(failed=[f"{name}: the runner itself failed: {problem}"])
    if outcome.total == 0:
        outcome.failed.append(f"{name}: no test ran (exit code {done.returncode})")
    elif done.returncode != 0 and not outcome.failed:
        outcome.failed.append(f"{name}: exit code {done.returncode}, though no test failed")
    print(f"   {name}: {outcome.passed} passed, {len(outcome.failed)} failed, {len(outcome.skipped)} skipped"
          f" in {time.monotonic() - started_s:.0f} s", flush=True)
    return outcome


def try_again(first: Outcome, start: Callable[[], Outcome]) -> Outcome:
    """A test that measures real times fails by chance now and then, so a few of them run once more, alone; the summary names those
    that pass then. Any other failure may be a race, and stands."""
    if not first.failed or len(first.failed) > TRIED_AGAIN_MAX or sorted(first.failed) != sorted(first.measuring):
        return first
    second = start()
    passed = [name for name in first.failed if name not in second.failed] if second.passed else []
    failed = [name for name in first.failed if name not in passed]
    return Outcome(first.passed + len(passed), failed, first.skipped, passed, seconds=first.seconds)


def runners(build: str, scratch: Path, results: Path, tier: str, chosen: list[str] | None = None) -> dict[str, Runner]:
    """Returns the runners that have a test in this tier, and in `chosen` if that's given."""
    environment = isolated_environment(os.environ, scratch / "home")  # conftest.py does the same for Python.
    jobs = str(os.cpu_count() or 1)
    # The end-to-end tests take longest: what runs beside them takes the time that they leave.
    ctest = ["nice", "ctest", "--test-dir", build, "--output-on-failure", "--parallel", jobs]
    if chosen is not None:
        suites = [suite for file in chosen if file.endswith(".cpp") for suite in test_suites((ROOT / file).read_text())]
        ctest += ["--tests-regex", f"(^|/)({'|'.join(suites)})[./]"]
    modules = [file for file in chosen or find(r".*\.test\.mjs") if file.endswith(".mjs")]
    if chosen is None:
        modules = [file for file in modules if tier == ("extended" if file in EXTENDED_NODE_TESTS else "default")]
    # By itself Node leaves one core out, which of two is half. Before 20.10 it cannot be told.
    shared = [f"--test-concurrency={jobs}"]
    if subprocess.run(["node", *shared, "--version"], capture_output=True).returncode != 0:
        shared = []
    node = ["nice", "node", "--test", *shared, "--test-reporter=tap", *modules]
    # ctest's and node's crash of a whole file is seen by them; pytest's files are one process. Those that use the tool
    # mostly wait for what it measures: the others run beside them.
    files = [file for file in chosen or sorted(find(r"test_.*\.py"), key=lambda file: file not in LONGEST) if file.endswith(".py")]
    used = [file for file in files if "harness/e2e/" in str(file)]

    def cpp(file: str, *options: str) -> Outcome:
        return run("c++", [*ctest, "--output-junit", str(results / file), *options], read_junit, results / file, environment)

    def keep_and_read_tap(text: str) -> Outcome:
        (results / "node.tap").write_text(text)
        return read_tap(text)

    def pytest(name: str, files: list) -> Runner:
        result, second = (results / f"{name.replace(' ', '-')}{ending}.xml" for ending in ("", "-again"))
        # One more than cores: there is often one that waits for a quiet machine. A file is run by one process, which makes its
        # fixtures once; a few files that a change affects are shared out test by test.
        shared_out = [f"--numprocesses={(os.cpu_count() or 1) + 1}", f"--dist={'load' if chosen else 'loadfile'}"]
        together = shared_out if importlib.util.find_spec("xdist") else []
        command = [*([] if name == END_TO_END else ["nice"]), sys.executable, "-m", "pytest", "--quiet", "-m", TIERS[tier],
                   "-o", f"cache_dir={scratch / name.replace(' ', '-')}"]
        callers = {variable: value for variable, value in os.environ.items() if not variable.startswith("PYTEST_")}
        return Runner(partial(run, name, [*command, f"--junitxml={result}", *together, *files], read_junit, result, callers),
                      partial(run, name, [*command, f"--junitxml={second}", "--last-failed", *files], read_junit, second, callers))

    others = [file for file in files if file not in used]
    every = {
        "c++": (tier == "default" if chosen is None else suites,
                Runner(partial(cpp, "ctest.xml"), partial(cpp, "ctest-again.xml", "--rerun-failed", "--parallel", "1"))),
        "node": (modules, Runner(partial(run, "node", node, keep_and_read_tap, None, environment))),
        END_TO_END: (used, pytest(END_TO_END, used)),
        OTHER_PYTHON: (others, pytest(OTHER_PYTHON, others)),
    }
    return {name: runner for name, (has_tests, runner) in every.items() if has_tests}


def folder_of_files(memory: Path = MEMORY_FOLDER, bytes_min: int = MEMORY_BYTES_MIN) -> Path | None:
    """Where the tests' files lie in memory, if they can: a test that stores a thousand results waits for the disk a thousand
    times, which is most of its time. None stands for the usual folder."""
    try:
        if shutil.disk_usage(memory).free < bytes_min:
            return None
        with tempfile.TemporaryDirectory(dir=memory) as folder:
            program = Path(folder, "true")
            program.write_text("#!/bin/sh\n")
            program.chmod(0o700)
            subprocess.run([program], check=True)  # many containers forbid it there, and tests build programs
        return memory
    except (OSError, subprocess.CalledProcessError):
        return None


def choose() -> tuple[list[str], set[str], bool]:
    """Returns the tests that the change can affect, the native targets that they need, and whether they need WebAssembly."""
    changed = changed_files(ROOT)
    texts = {path: (ROOT / path).read_text(errors="replace") for path in
             git(ROOT, "ls-files", "--cached", "--others", "--exclude-standard") if Path(path).suffix in SOURCES and (ROOT / path).is_file()}
    found = affected(texts, changed)
    print(f"== {len(changed)} changed files can affect {len(found)} files of tests", flush=True)
    return found, *needed_builds(texts, found)


def build_targets(names: set[str]) -> bool:
    """Builds those of the targets that this machine has the libraries for. Returns whether that succeeded."""
    listed = subprocess.run(["ninja", "-C", "build/release", "-t", "targets", "all"], cwd=ROOT, capture_output=True, text=True)
    targets = sorted(names & {line.split(":")[0] for line in listed.stdout.splitlines()})
    print(f"== building {', '.join(targets) or 'nothing'}", flush=True)
    return listed.returncode == 0 and (not targets or subprocess.run(["scripts/build", "release", *targets], cwd=ROOT).returncode == 0)


def summary(outcomes: list[Outcome], tier: str = "") -> tuple[str, int]:
    """The lines to end with, and the exit code."""
    failed = [name for outcome in outcomes for name in outcome.failed]
    skipped = [name for outcome in outcomes for name in outcome.skipped]
    passed = sum(outcome.passed for outcome in outcomes)
    late = [name for name in skipped if name.endswith(NO_TIME)]
    second_try = [name for outcome in outcomes for name in outcome.second_try]
    slowest = sorted(((taken, name) for outcome in outcomes for name, taken in outcome.seconds.items()), reverse=True)
    lines = [f"slowest: {taken:4.0f} s  {name}" for taken, name in slowest[:SLOWEST_SHOWN]]
    lines += [f"passed at the second try: {name}" for name in second_try]
    lines += [f"failed: {name}" for name in failed] + [f"skipped: {name}" for name in skipped if name not in late]
    if late:
        lines.append(f"skipped: {len(late)} end-to-end tests: {NO_TIME}")
    if tier == "default":
        lines.append(OTHER_TIER)
    lines.append(f"{passed} passed, {len(failed)} failed, {len(skipped)} skipped")
    return "\n".join(lines), 0 if passed and not failed else 1


def build(arguments: tuple[str, ...]) -> Outcome | None:
    """Calls scripts/build at a low priority, so that running tests aren't disturbed. Returns an outcome only if that fails."""
    command = ["scripts/build", *arguments]
    try:
        done = run_with_progress("build", ["nice", *command])
    except (OSError, subprocess.TimeoutExpired) as problem:
        return Outcome(failed=[f"{' '.join(command)}: {problem}; what needs it did not run"])
    print(re.sub(r"^(\[\d+/\d+\] |ninja: no work).*\n", "", done.stdout, flags=re.MULTILINE), end="", flush=True)
    return Outcome(failed=[f"{' '.join(command)}: exit code {done.returncode}; what needs it did not run"]) if done.returncode != 0 else None


def run_all(chosen: dict[str, Runner], builds: dict[str, tuple[str, ...]], build: Callable[[tuple[str, ...]], Outcome | None] = build) -> list[Outcome]:
    """Starts each runner as soon as its programs exist. They share the machine, because a test that measures leaves a core idle."""
    started: dict[str, Future[Outcome]] = {}
    built, failed_build = set(), None
    with ThreadPoolExecutor() as pool:
        for name in BUILDS:
            if name in builds and builds[name] not in built and chosen.keys() - started.keys():
                built.add(builds[name])
                if failed_build := build(builds[name]):
                    break
            if name in chosen:
                started[name] = pool.submit(chosen[name].start)
    # Second tries only begin now, when nothing else runs.
    outcomes = [try_again(first.result(), repeat) if (repeat := chosen[name].repeat_failed) else first.result() for name, first in started.items()]
    return outcomes + ([failed_build] if failed_build else [])


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/test", description=__doc__.splitlines()[0], allow_abbrev=False)
    parser.add_argument("--only", choices=["c++", "node", "python"], help="run one runner (default: all)")
    parser.add_argument("--build", default="build/release", help="folder with the C++ tests")
    parser.add_argument("--check-arguments", action="store_true", help=argparse.SUPPRESS)
    parser.add_argument("--changed", action="store_true",
                        help="build and run the tests that the change since the main branch can affect; they take less than two minutes")
    tiers = parser.add_mutually_exclusive_group()
    for tier, tests in ("extended", "other people's tools in all their forms, packages and clang-tidy"), ("weekly", "those that are too slow for each push"):
        tiers.add_argument(f"--{tier}", dest="tier", action="store_const", const=tier, help=f"run only these tests: {tests}")
    return parser.parse_args()


def main() -> int:
    arguments = parse_arguments()
    if arguments.check_arguments:
        return 0
    tier = arguments.tier or ("changed" if arguments.changed else "default")
    with tempfile.TemporaryDirectory(dir=folder_of_files()) as scratch:
        Path(scratch).chmod(0o711)  # PostgreSQL runs as another user
        files = Path(scratch, "t")  # short, because a socket's path may have 107 characters
        files.mkdir()
        os.environ["TMPDIR"] = os.environ["TEST_TMPDIR"] = str(files)  # GoogleTest reads the second one
        only_modules = {"node": BUILDS["node"]}
        tests, builds = None, BUILDS if arguments.build == "build/release" else only_modules
        if arguments.changed:
            tests, targets, needs_modules = choose()
            if not tests:
                print("nothing has changed since the main branch")
                return 0
            if not build_targets(targets):
                return 1
            builds = only_modules if needs_modules else {}
            os.environ["TESTS_BEGIN_UNTIL"] = str(time.time() + SECONDS_OF_CHANGED)
        results = RESULTS / tier
        shutil.rmtree(results, ignore_errors=True)  # A runner that crashes must not be judged by the file of an earlier run.
        results.mkdir(parents=True)
        chosen = {name: runner for name, runner in runners(arguments.build, Path(scratch), results, tier, tests).items()
                  if arguments.only in (None, name.split()[0])}
        with progress.shown_progress():
            outcomes = run_all(chosen, builds)
    text, code = summary(outcomes, tier)
    print(text, flush=True)
    return code


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        print("scripts/test was interrupted; what it has built is kept", file=sys.stderr)
        sys.exit(130)
