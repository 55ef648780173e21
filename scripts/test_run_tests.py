"""run_tests.py must not be green when nothing ran or a runner died."""
import itertools
import shutil
import subprocess
import sys
import threading
from pathlib import Path

import pytest
import run_tests
from progress import progress_in
from run_tests import Outcome, Runner

JUNIT = """<testsuite>
<testcase name="good" status="run"/>
<testcase name="bad" status="fail"><failure message="x"/></testcase>
<testcase name="broken"><error message="x"/></testcase>
<testcase name="absent"><skipped message="no chromium"/></testcase>
<testcase name="off" status="disabled"/>
<testcase name="gtest" status="notrun"><skipped message="SKIP_REGULAR_EXPRESSION_MATCHED"/>
<system-out>[ RUN ] gtest
x.test.cpp:9: Skipped
needs two cores

[ SKIPPED ] gtest</system-out></testcase>
</testsuite>"""

TAP = """TAP version 13
# Subtest: good
ok 1 - good
  ---
  duration_ms: 0.1
  ...
not ok 2 - bad
ok 3 - absent # SKIP build/wasm is not built
ok 4 - says # of things
1..4
"""


def test_junit_is_counted():
    outcome = run_tests.read_junit(JUNIT)
    assert (outcome.passed, outcome.failed) == (1, ["bad", "broken"])
    assert outcome.skipped == ["absent: no chromium", "off: it's disabled, and only runs on request", "gtest: needs two cores"]


def test_tap_is_counted():
    outcome = run_tests.read_tap(TAP)
    assert (outcome.passed, outcome.failed) == (2, ["bad"])
    assert outcome.skipped == ["absent: build/wasm is not built"]


def test_a_group_of_node_tests_is_no_test():
    lines = "    ok 1 - inner\n      ---\n      duration_ms: 4\n      ...\n    1..1\nok 1 - group\n  ---\n  duration_ms: 6\n  type: 'suite'\n  ...\n"
    assert run_tests.read_tap(lines + "ok 2 - other\n  ---\n  duration_ms: 1\n  ...\n").passed == 2


def script(code: str) -> list[str]:
    return [sys.executable, "-c", code]


def test_a_runner_that_finds_nothing_has_failed():
    assert run_tests.run("x", script("print('1..0')"), run_tests.read_tap).failed == ["x: no test ran (exit code 0)"]


def test_a_runner_that_crashes_after_good_tests_has_failed():
    outcome = run_tests.run("x", script("print('ok 1 - a'); exit(3)"), run_tests.read_tap)
    assert outcome.passed == 1 and outcome.failed == ["x: exit code 3, though no test failed"]


def test_a_runner_that_leaves_no_result_has_failed(tmp_path):
    outcome = run_tests.run("x", script("pass"), run_tests.read_junit, tmp_path / "none.xml")
    assert len(outcome.failed) == 1 and "the runner itself failed" in outcome.failed[0]


def test_a_runner_that_does_not_exist_has_failed():
    assert len(run_tests.run("x", ["/no/such/runner"], run_tests.read_tap).failed) == 1


def test_a_few_failed_ones_that_measure_are_tried_again_and_named():
    again = run_tests.try_again(Outcome(5, ["a", "b"], ["c"], measuring=["a", "b"]), lambda: Outcome(1, ["b"]))
    assert (again.passed, again.failed, again.skipped, again.second_try) == (6, ["b"], ["c"], ["a"])
    assert run_tests.summary([again]) == ("passed at the second try: a\nfailed: b\nskipped: c\n6 passed, 1 failed, 1 skipped", 1)


def test_a_failed_one_that_does_not_measure_is_not_tried_again():
    first = run_tests.read_junit("""<testsuite><testcase name="passes"/><testcase name="races"><failure/></testcase>
        <testcase name="pytest"><properties><property name="measures" value="True"/></properties><failure/></testcase>
        <testcase name="ctest"><failure/><system-out>[ MEASURES ] real times</system-out></testcase></testsuite>""")
    assert (first.failed, first.measuring) == (["races", "pytest", "ctest"], ["pytest", "ctest"])
    assert run_tests.try_again(first, lambda: Outcome(3)) is first
    assert run_tests.MEASURES in (run_tests.ROOT / "harness/support/measuring.test.h").read_text()


def test_a_second_try_that_runs_nothing_or_many_that_fail_stay_failed():
    assert run_tests.try_again(Outcome(5, ["a"], measuring=["a"]), lambda: Outcome(0, ["x: no test ran (exit code 5)"])).failed == ["a"]
    many = Outcome(1, ["a"] * 6, measuring=["a"] * 6)
    assert run_tests.try_again(many, lambda: Outcome(6)) is many
    hung = Outcome(0, ["c++: the runner itself failed: timed out"])
    assert run_tests.try_again(hung, lambda: Outcome(1)) is hung
    good = Outcome(1)
    assert run_tests.try_again(good, lambda: Outcome(0)) is good


def test_the_files_that_take_longest_are_there():
    assert all((run_tests.ROOT / file).is_file() for file in run_tests.LONGEST)


def test_each_runner_starts_as_soon_as_its_programs_exist():
    order, started = [], threading.Semaphore(1)

    def runner(name):
        def start():
            order.append(name)
            started.release()
            return Outcome(passed=1)
        return Runner(start)

    def build(arguments):
        assert started.acquire(timeout=60)
        order.append(arguments[-1])

    outcomes = run_tests.run_all({name: runner(name) for name in ("c++", "node", run_tests.END_TO_END)}, run_tests.BUILDS, build)
    assert order == ["e2e_programs", run_tests.END_TO_END, "wasm", "node", "release", "c++"] and sum(outcome.passed for outcome in outcomes) == 3


def test_modules_that_do_not_build_have_failed_and_nothing_runs_without_them():
    passing = Runner(lambda: Outcome(passed=1))
    outcomes = run_tests.run_all({"node": passing, run_tests.END_TO_END: passing}, run_tests.BUILDS,
                                 lambda arguments: Outcome(failed=["it does not build"]) if arguments == ("wasm",) else None)
    assert run_tests.summary(outcomes) == ("failed: it does not build\n1 passed, 1 failed, 0 skipped", 1)


def test_a_build_that_cannot_start_or_fails_is_an_outcome(tmp_path, monkeypatch):
    monkeypatch.setattr(run_tests, "ROOT", tmp_path)
    assert "what needs it did not run" in run_tests.build(("wasm",)).failed[0]
    (tmp_path / "scripts").mkdir()
    (tmp_path / "scripts/build").write_text("#!/bin/sh\n[ $1 = wasm ]\n")
    (tmp_path / "scripts/build").chmod(0o755)
    assert run_tests.build(("wasm",)) is None


def test_every_test_is_in_exactly_one_tier(tmp_path):
    for extended, weekly in itertools.product([False, True], repeat=2):
        assert sum(eval(run_tests.TIERS[tier], {"extended": extended, "weekly": weekly}) for tier in ("default", "extended", "weekly")) == 1
    default, extended = (run_tests.runners("build/release", tmp_path, tmp_path, tier) for tier in ("default", "extended"))
    modules = [word for tier in (default, extended) for word in tier["node"].start.args[1] if word.endswith(".mjs")]
    assert sorted(modules) == sorted(run_tests.find(r".*\.test\.mjs"))
    assert "c++" in default and "c++" not in extended
    assert "scripts/test --extended" in run_tests.summary([Outcome(1)], "default")[0]


@pytest.mark.parametrize("codes, status, calls", [("0 0", 0, 2), ("1 0", 1, 2), ("0 1", 1, 2), ("2 0", 2, 1)])
def test_ci_fails_if_either_tier_does(tmp_path, codes, status, calls):
    shutil.copytree(run_tests.ROOT / ".ci", tmp_path / ".ci")
    (tmp_path / "scripts").mkdir()
    (tmp_path / "scripts/test").write_text(f'#!/bin/bash\necho test "$@"\ncodes=({codes})\nexit ${{codes[$#]}}\n')
    (tmp_path / "scripts/test").chmod(0o755)
    result = subprocess.run(["bash", tmp_path / ".ci/run"], capture_output=True, text=True)
    assert (result.returncode, result.stdout.splitlines()) == (status, ["test", "test --extended"][:calls])


@pytest.mark.parametrize("log, shown", [
    ("[0/2] Re-checking\n[7/90] Building x.o\n", "7 of 90"), ("  Start 4: A.B\n  3/800 Test   #3: A.A ... Passed\n", "3 of 800"),
    ("bringing up nodes...\n..s.F [ 10%]\n..", "7 done (10 %)"), (TAP, "4 done"), ("", "starting")])
def test_progress_is_read_from_each_runners_log(log, shown):
    assert progress_in(log) == shown


def test_the_summary_is_the_last_line_and_names_skips():
    text, code = run_tests.summary([Outcome(2, [], ["a: no chromium"]), Outcome(1)])
    assert text.splitlines() == ["skipped: a: no chromium", "3 passed, 0 failed, 1 skipped"]
    assert code == 0


def test_the_slowest_files_are_named_before_the_sum():
    python = run_tests.read_junit("""<testsuite><testcase classname="e2e.test_a" name="one" time="20"/>
        <testcase classname="e2e.test_a" name="two[1.5]" time="21"/></testsuite>""")
    cpp = run_tests.read_junit("""<testsuite><testcase classname="Sums.Add" name="Sums.Add" time="100"/>
        <testcase classname="Sums.Carry" name="Sums.Carry" time="3"/></testsuite>""")
    node = run_tests.read_tap("    ok 1 - inner\n      ---\n      duration_ms: 6000\n      ...\n"
                              "ok 1 - group\n  ---\n  duration_ms: 7000.5\n  type: 'suite'\n  ...\n")
    assert run_tests.summary([python, cpp, node])[0].splitlines() == [
        "slowest:  103 s  Sums", "slowest:   41 s  e2e/test_a.py", "slowest:    7 s  node: group", "5 passed, 0 failed, 0 skipped"]


def test_a_failure_or_nothing_passed_is_not_green():
    assert run_tests.summary([Outcome(2, ["a"])])[1] == 1
    assert run_tests.summary([])[1] == 1
    assert run_tests.summary([Outcome(0, [], ["a: why"])])[1] == 1


def test_files_lie_in_memory_only_where_they_fit_and_programs_run(tmp_path, monkeypatch):
    assert run_tests.folder_of_files(tmp_path, 0) == tmp_path
    assert run_tests.folder_of_files(tmp_path, 1 << 60) is None
    assert run_tests.folder_of_files(tmp_path / "absent", 0) is None
    monkeypatch.setattr(Path, "chmod", lambda *_: None)
    assert run_tests.folder_of_files(tmp_path, 0) is None


def test_the_log_of_a_failed_runner_leaves_out_the_tests_that_passed():
    failure = "not ok 2 - bad\n  ---\n  error: 'want 1, got 2'\n  ...\n"
    nested = "    # Subtest: inner\n    ok 1 - inner\n      ---\n      duration_ms: 3\n      ...\n"
    assert run_tests.without_passed_tests(TAP.replace("not ok 2 - bad\n", nested + failure)) == f"TAP version 13\n{failure}1..4\n"
