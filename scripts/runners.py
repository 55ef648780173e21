"""Runs the selected tests of a group with ctest, pytest or Node's test runner.

A runner that fails without a failed test, or finds no test where there must be one, counts as a failure. So does a test that skips
itself because its program is missing: nothing is green because nothing ran.
"""
import importlib.util
import json
import os
import re
import subprocess
import sys
import time
import xml.etree.ElementTree as ElementTree
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, dataclass
from functools import partial
from pathlib import Path

import progress
from outcomes import Outcome, ctest_id, read_junit, read_tap, without_passed_tests
from tiers import CPP, END_TO_END, NODE, ROOT, Group, Selection, group_of, has_tests_in

CORES = os.cpu_count() or 1
PYTEST_SELECTED_NOTHING = 5  # an exit code
NOT_BUILT = re.compile(r": .*(\bnot built\b|needs /.*/build/)")  # These words in the reason for a skip mean that a program is missing.


@dataclass
class Runner:
    start: Callable[[], Outcome]
    repeat_failed: Callable[[], Outcome] | None = None


@dataclass
class Run:
    selection: Selection
    test_files: list[str]
    build_folder: str
    scratch: Path
    results: Path
    environment: dict[str, str]  # ctest and Node get this one; conftest.py isolates the Python tests.

    def result_file(self, group: Group, ending: str) -> Path:
        return self.results / (re.sub(r"[^a-z+]+", "-", group.name.lower()) + ending)


def run_command(name: str, command: list[str], read: Callable[[progress.Finished], Outcome], environment: dict[str, str] | None = None,
                empty_code: int | None = None) -> Outcome:
    """Runs one process of a runner, and shows its output if it fails. It may have no test only if it exits with `empty_code`."""
    try:
        done = progress.run(name, command, ROOT, environment)
        if done.code == empty_code and not done.has_hung:
            return Outcome()
        if done.has_failed:
            print(without_passed_tests(done.output), flush=True)
        if done.has_hung:
            return Outcome(failed=[f"{name}: {done.ending}"], is_complete=False)
        outcome = read(done)
    except (OSError, ElementTree.ParseError) as problem:
        return Outcome(failed=[f"{name}: the runner itself failed: {problem}"], is_complete=False)
    if outcome.total == 0:
        return Outcome(failed=[f"{name}: no test ran ({done.ending})"], is_complete=False)
    if done.has_failed and not outcome.failed:
        outcome.failed.append(f"{name}: {done.ending}, though no test failed")
        outcome.is_complete = False
    unbuilt = [test for test in outcome.skipped if NOT_BUILT.search(test)]
    outcome.skipped = [test for test in outcome.skipped if test not in unbuilt]
    outcome.failed += [f"{test}; give it a group in scripts/tiers.py that builds its program" for test in unbuilt]
    return outcome


def pytest_runner(group: Group, run: Run) -> Runner:
    slow = run.selection.slow
    # The dearest files begin first: otherwise one core would wait for the last of them.
    files = sorted((file for file in run.test_files if has_tests_in(group, file)),
                   key=lambda file: -sum(seconds for test, seconds in slow.items() if test.startswith(file)))
    choice = run.result_file(group, ".selection.json")
    choice.write_text(json.dumps({"group": group.name, "selection": asdict(run.selection)}))
    # There's one more process than cores, because one often waits for a quiet machine. One process runs a whole file, and makes its
    # fixtures once; only a change's few slow files are shared out test by test.
    shared_out = [f"--numprocesses={CORES + 1}", f"--dist={'load' if run.selection.tier == 'changed' else 'loadfile'}"]
    # The other groups' quick tests take less time than starting more processes would.
    is_shared_out = importlib.util.find_spec("xdist") and (group.name == END_TO_END or run.selection.tier not in ("quick", "changed"))
    # The end-to-end tests take longest, and some of them measure. Everything else takes the time that they leave.
    command = [*([] if group.name == END_TO_END else ["nice"]), sys.executable, "-m", "pytest", "--quiet", f"--selection={choice}",
               "-o", f"cache_dir={run.scratch / choice.stem}"]
    environment = {name: value for name, value in os.environ.items() if not name.startswith("PYTEST_")}

    def call(result: Path, *options: str) -> Outcome:
        return run_command(group.name, [*command, f"--junitxml={result}", *options, *files], lambda _: read_junit(result.read_text()), environment,
                           None if run.selection.tier == "quick" else PYTEST_SELECTED_NOTHING)

    return Runner(partial(call, run.result_file(group, ".xml"), *(shared_out if is_shared_out else [])),
                  partial(call, run.result_file(group, "-again.xml"), "--last-failed"))


def node_runner(group: Group, run: Run) -> Runner | None:
    files = [file for file in run.test_files if has_tests_in(group, file) and run.selection.includes(file)]

    def run_file(file: str) -> Outcome:
        def read(done: progress.Finished) -> Outcome:
            (run.results / f"{file.replace('/', '-')}.tap").write_text(done.output)
            outcome = read_tap(done.output)
            outcome.cpu_s[file] = round(done.cpu_s, 2) if outcome.passed and not outcome.failed else None
            return outcome
        return run_command(file, ["nice", "node", "--test", "--test-reporter=tap", file], read, run.environment)

    def start() -> Outcome:
        # Each file gets its own call, because Node's results tell neither a test's file nor its processor time.
        total = Outcome()
        with ThreadPoolExecutor(CORES) as pool:
            for outcome in pool.map(run_file, sorted(files, key=lambda file: -run.selection.slow.get(file, 0))):
                total.add(outcome)
        return total

    return Runner(start) if files else None


def ctest_runner(group: Group, run: Run) -> Runner:
    folder = group.prefixes[0].partition("::")[0]
    ctest = ["ctest", "--test-dir", f"{run.build_folder}/{folder}"]
    failed: list[str] = []

    def call(result: Path, jobs: int, is_wanted: Callable[[str], bool]) -> Outcome:
        listing = subprocess.run([*ctest, "--show-only=json-v1"], cwd=ROOT, capture_output=True, text=True, errors="replace")
        names = [test["name"] for test in json.loads(listing.stdout)["tests"]] if listing.returncode == 0 and listing.stdout else []
        numbers = [str(number) for number, name in enumerate(names, 1) if is_wanted(name)]
        if not names or (not numbers and run.selection.tier == "quick"):
            return Outcome(failed=[f"{group.name}: ctest found no test in {ctest[-1]}"], is_complete=False)
        if not numbers:
            return Outcome()
        # A regular expression for all the names would be too long for ctest. The zeros stand for an empty range.
        command = ["nice", *ctest, "--output-on-failure", "--parallel", str(jobs), "--tests-information", ",".join(["0,0,0", *numbers]),
                   "--test-output-size-passed", "100000", "--output-junit", str(result)]
        outcome = run_command(group.name, command, lambda _: read_junit(result.read_text(errors="replace"), folder), run.environment)
        if outcome.is_complete and outcome.total != len(numbers):
            outcome.add(Outcome(failed=[f"{group.name}: ctest ran {outcome.total} of {len(numbers)} tests"], is_complete=False))
        failed[:] = outcome.failed
        return outcome

    def is_selected(name: str) -> bool:
        test = ctest_id(folder, name)
        return group_of(test) == group and run.selection.includes(test)

    return Runner(partial(call, run.result_file(group, ".xml"), CORES, is_selected),
                  partial(call, run.result_file(group, "-again.xml"), 1, failed.__contains__))


def announced(name: str, start: Callable[[], Outcome]) -> Outcome:
    started_s = time.monotonic()
    outcome = start()
    if outcome.total:  # One write keeps the lines of threads apart.
        print(f"   {name}: {outcome.passed} passed, {len(outcome.failed)} failed, {len(outcome.skipped)} skipped"
              f" in {time.monotonic() - started_s:.0f} s\n", end="", flush=True)
    return outcome


def runner_for(group: Group, run: Run) -> Runner | None:
    """Returns None if it's clear before any build that the run includes no test of the group."""
    runner = node_runner(group, run) if group.runner == NODE else ctest_runner(group, run) if group.runner == CPP else pytest_runner(group, run)
    return runner and Runner(partial(announced, group.name, runner.start), runner.repeat_failed)
