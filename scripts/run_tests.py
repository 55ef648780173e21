#!/usr/bin/env python3
"""Runs every test of the project with the runner of its language and sums up what they say.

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
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

from affected import affected, changed_files, git, needed_builds, test_suites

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
LONGEST = ["packaging/test_install.py", "scripts/test_lint.py", "harness/e2e/test_unchanged.py", "harness/e2e/test_counts.py", "harness/e2e/test_gate.py",
           "harness/e2e/test_init.py", "harness/e2e/test_init_languages.py", "harness/e2e/test_growth.py", "harness/e2e/test_profile.py",
           "harness/e2e/test_late_changes.py", "harness/e2e/test_python_environments.py", "harness/e2e/test_unread.py"]
RESULTS = ROOT / "build/test-results"  # The runners' own files stay here until the next run.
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
            outcome.skipped.append(f"{name}: {message}".rstrip(": "))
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


def run(name: str, command: list[str], read, result: Path | None = None) -> Outcome:
    """Runs one runner; `read` counts what it left in `result`, or printed where there is none."""
    print(f"== {name}: {' '.join(command[:6])}{' ...' if len(command) > 6 else ''}", flush=True)
    started_s = time.monotonic()
    try:
        done = subprocess.run(command, cwd=ROOT, stdin=subprocess.DEVNULL, timeout=SECONDS_MAX, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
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


def runners(build: str, scratch: Path, results: Path, chosen: list[str] | None = None, weekly: bool = False) -> dict:
    """The runners by name; of `chosen`, those that have a test there. Python tests marked `weekly` run only if asked for."""
    jobs = str(os.cpu_count() or 1)
    # The end-to-end tests take longest: what runs beside them takes the time that they leave.
    ctest = ["nice", "ctest", "--test-dir", build, "--output-on-failure", "--parallel", jobs]
    if chosen is not None:
        suites = [suite for file in chosen if file.endswith(".cpp") for suite in test_suites((ROOT / file).read_text())]
        ctest += ["--tests-regex", f"(^|/)({'|'.join(suites)})[./]"]
    modules = [file for file in chosen or find(r".*\.test\.mjs") if file.endswith(".mjs")]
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
        return run("c++", [*ctest, "--output-junit", str(results / file), *options], read_junit, results / file)

    def keep_and_read_tap(text: str) -> Outcome:
        (results / "node.tap").write_text(text)
        return read_tap(text)

    def pytest(name: str, files: list) -> Outcome:
        result, second = (results / f"{name.replace(' ', '-')}{ending}.xml" for ending in ("", "-again"))
        # One more than cores: there is often one that waits for a quiet machine. A file is run by one process, which makes its
        # fixtures once; a few files that a change affects are shared out test by test.
        shared_out = [f"--numprocesses={(os.cpu_count() or 1) + 1}", f"--dist={'load' if chosen else 'loadfile'}"]
        together = shared_out if importlib.util.find_spec("xdist") else []
        command = [*([] if name == END_TO_END else ["nice"]), sys.executable, "-m", "pytest", "--quiet",
                   "-m", "weekly" if weekly else "not weekly", "-o", "markers=weekly",
                   "-o", f"cache_dir={scratch / name.replace(' ', '-')}"]
        outcome = run(name, [*command, f"--junitxml={result}", *together, *files], read_junit, result)
        if name != END_TO_END:
            return outcome
        return try_again(outcome, lambda: run(name, [*command, f"--junitxml={second}", "--last-failed", *files], read_junit, second))

    others = [file for file in files if file not in used]
    every = {
        "c++": (chosen is None or suites, lambda: try_again(cpp("ctest.xml"), lambda: cpp("ctest-again.xml", "--rerun-failed", "--parallel", "1"))),
        "node": (modules, lambda: run("node", node, keep_and_read_tap)),
        END_TO_END: (used, lambda: pytest(END_TO_END, used)),
        OTHER_PYTHON: (others, lambda: pytest(OTHER_PYTHON, others)),
    }
    return {name: start for name, (has_tests, start) in every.items() if has_tests and (name in (END_TO_END, OTHER_PYTHON) or not weekly)}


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


def summary(outcomes: list[Outcome]) -> tuple[str, int]:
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
    lines.append(f"{passed} passed, {len(failed)} failed, {len(skipped)} skipped")
    return "\n".join(lines), 0 if passed and not failed else 1


def run_all(chosen: dict, modules) -> list[Outcome]:
    """Runs them at once. Tests in Python can do without what `modules` builds, and so begin before it."""
    # No test decides by time, and those that use the tool leave a core idle: so the runners share the machine.
    with ThreadPoolExecutor() as pool:
        started = [pool.submit(start) for name, start in chosen.items() if name in (END_TO_END, OTHER_PYTHON)]
        rest = [start for name, start in chosen.items() if name not in (END_TO_END, OTHER_PYTHON)]
        missing = modules() if rest else None
        started += [] if missing else [pool.submit(start) for start in rest]
        return [one.result() for one in started] + ([missing] if missing else [])


def build_modules() -> Outcome | None:
    """Builds the WebAssembly modules out of the way of what runs already; an outcome only where they do not build."""
    try:
        done = subprocess.run(["nice", "scripts/build", "wasm"], cwd=ROOT, stdin=subprocess.DEVNULL, text=True,
                              timeout=SECONDS_MAX, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    except (OSError, subprocess.TimeoutExpired) as problem:
        return Outcome(failed=[f"scripts/build wasm: {problem}; what needs it did not run"])
    if done.returncode == 0:
        return None
    print(done.stdout)
    return Outcome(failed=[f"scripts/build wasm: exit code {done.returncode}; what needs it did not run"])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--only", choices=["c++", "node", "python"], help="run one runner (default: all)")
    parser.add_argument("--build", default="build/release", help="folder with the C++ tests")
    parser.add_argument("--changed", action="store_true",
                        help="build and run the tests that the change since the main branch can affect; they take less than two minutes")
    parser.add_argument("--weekly", action="store_true", help="run the tests that are too slow for each push, and no others")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory(dir=folder_of_files()) as scratch:
        Path(scratch).chmod(0o711)  # PostgreSQL runs as another user
        files = Path(scratch, "t")  # short, because a socket's path may have 107 characters
        files.mkdir()
        os.environ["TMPDIR"] = os.environ["TEST_TMPDIR"] = str(files)  # GoogleTest reads the second one
        if not arguments.weekly:  # The other tests only use loopback.
            os.environ["npm_config_offline"] = "true"
            # Node parses all certificates at each start if this is set, which triples its start-up time.
            os.environ.pop("NODE_EXTRA_CA_CERTS", None)
        tests, needs_modules = None, True
        if arguments.changed:
            tests, targets, needs_modules = choose()
            if not tests:
                print("nothing has changed since the main branch")
                return 0
            if not build_targets(targets):
                return 1
            os.environ["TESTS_BEGIN_UNTIL"] = str(time.time() + SECONDS_OF_CHANGED)
        shutil.rmtree(RESULTS, ignore_errors=True)  # A runner that crashes must not be judged by the file of an earlier run.
        RESULTS.mkdir(parents=True)
        chosen = {name: start for name, start in runners(arguments.build, Path(scratch), RESULTS, tests, arguments.weekly).items()
                  if arguments.only in (None, name.split()[0])}
        outcomes = run_all(chosen, build_modules if needs_modules else lambda: None)
    text, code = summary(outcomes)
    print(text, flush=True)
    return code


if __name__ == "__main__":
    sys.exit(main())
