#!/usr/bin/env python3
"""Builds what a tier of tests needs, runs each group of tests as soon as its programs exist, and sums up the results."""
import argparse
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

import progress
import slow_tests
from affected import TEST, changed_files, select_changed
from isolation import isolated_environment
from outcomes import Outcome
from runners import Run, Runner, runner_for
from tiers import CPP, NODE, OUT_OF_TIME, PYTHON, ROOT, Build, Group, Selection

SKIPPED_FOLDERS = {"build", "node_modules", ".git"}
TRIED_AGAIN_MAX = 5  # failed tests of a runner: more of them are no chance
GROUPS_AT_ONCE = 3  # Each uses all cores, but a test that measures leaves one idle.
EXTENDED_TESTS = ("the slow tests, the benchmark suites, the runtime's examples, language models and remote agents, other people's tools in all their "
                  "forms, packages and linters")
RELEASE = "build/release"
SLOWEST_SHOWN = 8
MEMORY_FOLDER = Path("/dev/shm")
MEMORY_BYTES_MIN = 6 << 30  # the tests' files take 1 GiB, and compilers and browsers need the rest of the memory


def find_test_files() -> list[str]:
    found = []
    for folder, folders, files in os.walk(ROOT):
        folders[:] = sorted(set(folders) - SKIPPED_FOLDERS)
        found += [str((Path(folder) / name).relative_to(ROOT)) for name in sorted(files) if TEST.search(name)]
    return found


def try_again(first: Outcome, start: Callable[[], Outcome]) -> Outcome:
    """A test that measures real times fails by chance now and then, so a few of them run once more, alone; the summary names those
    that pass then. Any other failure may be a race, and stands."""
    if not first.failed or len(first.failed) > TRIED_AGAIN_MAX or sorted(first.failed) != sorted(first.measuring):
        return first
    second = start()
    passed = [name for name in first.failed if name not in second.failed] if second.passed else []
    failed = [name for name in first.failed if name not in passed]
    return replace(first, passed=first.passed + len(passed), failed=failed, second_try=passed)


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


def summary(outcomes: list[Outcome], *remarks: str) -> tuple[str, int]:
    """The lines to end with, and the exit code."""
    failed = [name for outcome in outcomes for name in outcome.failed]
    skipped = [name for outcome in outcomes for name in outcome.skipped if not name.endswith(OUT_OF_TIME)]
    late = sum(len(outcome.skipped) for outcome in outcomes) - len(skipped)
    passed = sum(outcome.passed for outcome in outcomes)
    second_try = [name for outcome in outcomes for name in outcome.second_try]
    slowest = sorted(((taken, name) for outcome in outcomes for name, taken in outcome.seconds.items()), reverse=True)
    lines = [f"slowest: {taken:4.0f} s  {name}" for taken, name in slowest[:SLOWEST_SHOWN]]
    lines += [f"passed at the second try: {name}" for name in second_try]
    lines += [f"failed: {name}" for name in failed] + [f"skipped: {name}" for name in skipped]
    late_count = f", {late} not run because {OUT_OF_TIME}" if late else ""
    lines += [*remarks, f"{passed} passed, {len(failed)} failed, {len(skipped)} skipped{late_count}"]
    return "\n".join(lines), 0 if passed and not failed else 1


def left_out(selection: Selection, too_slow: list[str]) -> list[str]:
    """Returns the lines that say what a run has left out."""
    if selection.tier == "quick":
        return [f"not run: {EXTENDED_TESTS}; scripts/test --extended runs them"]
    if selection.tier != "changed":
        return []
    lines = [f"not run: the {len(too_slow)} slowest tests of the changed folders; scripts/test --extended runs them"] if too_slow else []
    return [*lines, "not run: the other parts, and the slow tests of other folders; scripts/test and scripts/test --extended run them"]


class Builder:
    """Calls scripts/build at a low priority, so that running tests aren't disturbed."""

    def __init__(self) -> None:
        self.cpu_s = 0.0

    def __call__(self, arguments: Build) -> str:
        """Returns why the build failed, or an empty string."""
        command = ["scripts/build", *arguments]
        print(f"== {' '.join(command)}\n", end="", flush=True)
        try:
            done = progress.run("build", ["nice", *command], ROOT)
        except OSError as problem:
            return f"{' '.join(command)}: {problem}"
        self.cpu_s += done.cpu_s
        print(re.sub(r"^(\[\d+/\d+\] |ninja: no work).*\n", "", done.output, flags=re.MULTILINE), end="", flush=True)
        return f"{' '.join(command)}: {done.ending}" if done.has_failed else ""


def run_all(chosen: dict[Group, Runner], build: Callable[[Build], str]) -> list[Outcome]:
    """Starts each group as soon as its programs exist. A build that fails only stops the groups that need it."""
    started: dict[Group, Future[Outcome]] = {}
    errors: dict[Build, str] = {}
    unbuilt = []
    with ThreadPoolExecutor(GROUPS_AT_ONCE) as pool:
        try:
            for group in sorted(chosen, key=lambda group: bool(group.builds)):
                for arguments in group.builds:
                    if arguments not in errors:
                        errors[arguments] = build(arguments)
                    if errors[arguments]:
                        unbuilt.append(Outcome(failed=[f"{group.name}: not run, because of {errors[arguments]}"], is_complete=False))
                        break
                else:
                    started[group] = pool.submit(chosen[group].start)
            first_tries = {group: future.result() for group, future in started.items()}
        except KeyboardInterrupt:
            progress.interrupted.set()  # Otherwise the waiting groups would still start.
            raise
    # Second tries only begin now, when nothing else runs.
    return [try_again(first, repeat) if (repeat := chosen[group].repeat_failed) else first for group, first in first_tries.items()] + unbuilt


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/test", description=__doc__, allow_abbrev=False)
    parser.add_argument("--only", choices=[CPP, NODE, PYTHON], help="run one runner (default: all)")
    parser.add_argument("--build", default=RELEASE, help="run both tiers, and take the C++ tests from this finished build")
    parser.add_argument("--minutes", type=int, help="start no Python test after this time, and count those that are left (default: no limit)")
    parser.add_argument("--check-arguments", action="store_true", help=argparse.SUPPRESS)
    tiers = parser.add_mutually_exclusive_group()
    for tier, tests in [("changed", "the quick tests of the parts that changed since the main branch, and the slow tests of the changed folders"),
                        ("extended", f"what the quick tier leaves out: {EXTENDED_TESTS}"), ("weekly", "the tests that are too slow for each push")]:
        tiers.add_argument(f"--{tier}", dest="tier", action="store_const", const=tier, help=f"run {tests}")
    return parser.parse_args()


def processor_seconds() -> float:
    return sum(os.times()[:4])  # This includes ended children, also those of scripts/test before it became this process.


def main() -> int:
    arguments = parse_arguments()
    if arguments.check_arguments:
        return 0
    started_s, setup_cpu_s = time.monotonic() - float(os.environ.get("SETUP_SECONDS", 0)), processor_seconds()
    files = find_test_files()
    selection = Selection(arguments.tier or ("quick" if arguments.build == RELEASE else "all"), slow_tests.read())
    too_slow: list[str] = []
    if selection.tier == "changed":
        changed = changed_files(ROOT)
        if not changed:
            print("nothing has changed since the main branch")
            return 0
        selection, too_slow = select_changed(ROOT, changed, files, selection.slow)
        print(f"== parts to test: {', '.join(selection.parts)}; slow tests of the changed folders: {len(selection.added)}", flush=True)
    if arguments.minutes is not None:
        selection.deadline = time.time() + 60 * arguments.minutes - (time.monotonic() - started_s)
    results = slow_tests.RESULTS / selection.tier
    shutil.rmtree(results, ignore_errors=True)  # A runner that crashes must not be judged by the file of an earlier run.
    results.mkdir(parents=True)
    builder = Builder()
    with tempfile.TemporaryDirectory(dir=folder_of_files()) as scratch:
        Path(scratch).chmod(0o711)  # PostgreSQL runs as another user
        temporary = Path(scratch, "t")  # short, because a socket's path may have 107 characters
        temporary.mkdir()
        os.environ["TMPDIR"] = os.environ["TEST_TMPDIR"] = str(temporary)  # GoogleTest reads the second one
        run = Run(selection, files, arguments.build, Path(scratch), results, isolated_environment(os.environ, Path(scratch, "home")))
        chosen = {group: runner for group in selection.groups() if arguments.only in (None, group.runner) and (runner := runner_for(group, run))}
        with progress.shown_progress():
            outcomes = run_all(chosen, lambda build: "" if arguments.build != RELEASE and build[0] == "release" else builder(build))
    if not arguments.only and all(outcome.is_complete for outcome in outcomes):
        (results / slow_tests.COSTS_FILE).write_text(json.dumps({test: s for outcome in outcomes for test, s in outcome.cpu_s.items()}, indent=0))
    total_s = processor_seconds()
    times = (f"took {(time.monotonic() - started_s) / 60:.1f} min, and {total_s / 60:.1f} min of processor time: {setup_cpu_s / 60:.1f} for setup, "
             f"{builder.cpu_s / 60:.1f} for builds, {(total_s - setup_cpu_s - builder.cpu_s) / 60:.1f} for tests")
    text, code = summary(outcomes, times, *left_out(selection, too_slow))
    print(text, flush=True)
    return code


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        print("scripts/test was interrupted; what it has built is kept", file=sys.stderr)
        sys.exit(130)
