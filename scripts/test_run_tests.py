"""run_tests.py must not be green when nothing ran or a runner died."""
import json
import os
import shutil
import signal
import subprocess
import sys
import threading
from pathlib import Path

import outcomes
import progress
import pytest
import run_tests
import runners
from outcomes import Outcome, read_junit, read_tap, without_passed_tests
from progress import progress_in
from runners import Run, Runner
from tiers import END_TO_END, GROUPS, Selection

GROUP = {group.name: group for group in GROUPS}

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
    outcome = read_junit(JUNIT)
    assert (outcome.passed, outcome.failed) == (1, ["bad", "broken"])
    assert outcome.skipped == ["absent: no chromium", "off: it's disabled, and only runs on request", "gtest: needs two cores"]


def test_tap_is_counted():
    outcome = read_tap(TAP)
    assert (outcome.passed, outcome.failed) == (2, ["bad"])
    assert outcome.skipped == ["absent: build/wasm is not built"]


def test_a_group_of_node_tests_is_no_test():
    lines = "    ok 1 - inner\n      ---\n      duration_ms: 4\n      ...\n    1..1\nok 1 - group\n  ---\n  duration_ms: 6\n  type: 'suite'\n  ...\n"
    assert read_tap(lines + "ok 2 - other\n  ---\n  duration_ms: 1\n  ...\n").passed == 2


def script(code: str) -> list[str]:
    return [sys.executable, "-c", code]


def run_tap(command: list[str], **options) -> Outcome:
    return runners.run_command("x", command, lambda done: read_tap(done.output), **options)


def test_a_runner_that_finds_nothing_has_failed():
    assert run_tap(script("print('1..0')")).failed == ["x: no test ran (exit code 0)"]
    assert run_tap(script("exit(5)")).failed == ["x: no test ran (exit code 5)"]
    assert run_tap(script("exit(4)"), empty_code=5).failed == ["x: no test ran (exit code 4)"]
    assert run_tap(script("exit(5)"), empty_code=5) == Outcome()


def test_a_runner_that_crashes_after_good_tests_has_failed():
    outcome = run_tap(script("print('ok 1 - a'); exit(3)"))
    assert outcome.passed == 1 and outcome.failed == ["x: exit code 3, though no test failed"] and not outcome.is_complete


def test_a_runner_that_leaves_no_result_has_failed(tmp_path):
    outcome = runners.run_command("x", script("pass"), lambda _: read_junit((tmp_path / "none.xml").read_text()))
    assert len(outcome.failed) == 1 and "the runner itself failed" in outcome.failed[0]


def test_a_runner_that_does_not_exist_has_failed():
    assert len(run_tap(["/no/such/runner"]).failed) == 1


@pytest.mark.parametrize("reason, fails", [("bank_driver is not built: scripts/build release", True), ("needs /src/build/release/suite", True),
                                           ("not installed: go", False), ("needs two cores", False)])
def test_a_skip_for_want_of_a_build_is_a_failure(reason, fails):
    outcome = run_tap(["echo", f"ok 1 - a # SKIP {reason}"])
    assert (len(outcome.failed), len(outcome.skipped)) == (fails, not fails)


def test_only_the_silence_of_all_jobs_is_a_hang(tmp_path, monkeypatch):
    signals = []
    monkeypatch.setattr(os, "kill", lambda *arguments: signals.append(arguments))
    silent, busy = (progress.Job(pid, tmp_path / str(pid)) for pid in (1001, 1002))
    silent.log.touch()
    detector, limit_s = progress.HangDetector(), progress.SILENCE_S_MAX
    for turn in range(10):
        busy.log.write_text("." * turn)
        detector.check([silent, busy], 2 * turn * limit_s)
    for now_s in 20 * limit_s, 21 * limit_s:
        detector.check([silent], now_s)
    assert signals == [] and not silent.has_hung
    for now_s in 21 * limit_s + 1, 21 * limit_s + 2:
        detector.check([silent], now_s)
    assert signals == [(1001, signal.SIGINT), (1001, signal.SIGKILL)] and silent.has_hung


def test_a_runner_that_hung_has_failed_whatever_it_printed(monkeypatch):
    monkeypatch.setattr(progress, "run", lambda *_: progress.Finished(0, "ok 1 - a\n", 0, has_hung=True))
    assert run_tap([]).failed == ["x: stopped after 30 minutes without any progress"]


def test_ctest_runs_the_selected_tests_and_repeats_the_failed_one(tmp_path):
    (tmp_path / "harness").mkdir()
    commands = {"A.Slow": "false", "A.Quick": "echo '[   CPU    ] 0.25 s'", "Suites/SuiteConformance.B/native": "false",
                "A.Flaky/x  # GetParam() = 8-byte object <01>": "test -e tried || ! touch tried"}
    (tmp_path / "harness/CTestTestfile.cmake").write_text("".join(f"add_test([[{name}]] sh -c [[{code}]])\n" for name, code in commands.items()))
    run = Run(Selection("quick", {"harness::A.Slow": 9}), [], str(tmp_path), tmp_path, tmp_path, dict(os.environ))
    runner = runners.runner_for(GROUP["harness in C++"], run)
    first = runner.start()
    assert (first.passed, first.failed) == (1, list(commands)[3:]) and first.cpu_s == {"harness::A.Quick": 0.25, "harness::A.Flaky/x": None}
    assert runner.repeat_failed().cpu_s == {"harness::A.Flaky/x": 0}
    assert "found no test" in runners.runner_for(GROUP["kernels"], run).start().failed[0]


def test_pytest_runs_each_test_in_one_tier_and_charges_a_shared_fixture_to_all_its_users(tmp_path):
    shutil.copy(run_tests.ROOT / "conftest.py", tmp_path)
    (tmp_path / "pytest.ini").write_text((run_tests.ROOT / "pytest.ini").read_text().replace("= scripts", f"= '{run_tests.ROOT}/scripts'"))
    (tmp_path / "test_a.py").write_text("""import time, pytest
@pytest.fixture(scope="module")
def dear():
    end = time.process_time() + 0.1
    while time.process_time() < end: pass
def test_first(dear): pass
def test_second(dear): pass
def test_slow(): pass
@pytest.mark.extended
def test_marked(): pass
@pytest.mark.weekly
def test_weekly(): pass
""")

    def costs(tier, *options, deadline=None):
        selection = {"tier": tier, "slow": {"test_a.py::test_slow": 5}, "deadline": deadline}
        (tmp_path / "choice").write_text(json.dumps({"group": "scripts", "selection": selection}))
        subprocess.run([sys.executable, "-m", "pytest", "--selection=choice", "--junitxml=result", *options],
                       cwd=tmp_path, env=os.environ | {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}, check=True)
        return {test.removeprefix("test_a.py::test_"): seconds for test, seconds in read_junit((tmp_path / "result").read_text()).cpu_s.items()}

    quick = costs("quick")
    assert list(quick) == ["first", "second"] and min(quick.values()) >= 0.05
    assert list(costs("extended")) == ["slow", "marked"]
    assert None not in costs("extended", deadline=2 ** 40).values()
    assert costs("extended", deadline=1) == {"slow": None, "marked": None}
    late = run_tests.summary([Outcome(1), read_junit((tmp_path / "result").read_text())])[0]
    assert late.splitlines()[-1] == "1 passed, 0 failed, 0 skipped, 2 not run because the time of --minutes was up"
    assert None not in costs("extended", "--last-failed", deadline=1).values(), "a second try has to run, or the test stays red"


def test_a_few_failed_ones_that_measure_are_tried_again_and_named():
    again = run_tests.try_again(Outcome(5, ["a", "b"], ["c"], measuring=["a", "b"]), lambda: Outcome(1, ["b"]))
    assert (again.passed, again.failed, again.skipped, again.second_try) == (6, ["b"], ["c"], ["a"])
    assert run_tests.summary([again]) == ("passed at the second try: a\nfailed: b\nskipped: c\n6 passed, 1 failed, 1 skipped", 1)


def test_a_failed_one_that_does_not_measure_is_not_tried_again():
    first = read_junit("""<testsuite><testcase name="passes"/><testcase name="races"><failure/></testcase>
        <testcase name="pytest"><properties><property name="measures" value="True"/></properties><failure/></testcase>
        <testcase name="ctest"><failure/><system-out>[ MEASURES ] real times</system-out></testcase></testsuite>""")
    assert (first.failed, first.measuring) == (["races", "pytest", "ctest"], ["pytest", "ctest"])
    assert run_tests.try_again(first, lambda: Outcome(3)) is first
    assert outcomes.MEASURES in (run_tests.ROOT / "harness/support/measuring.test.h").read_text()


def test_a_second_try_that_runs_nothing_or_many_that_fail_stay_failed():
    assert run_tests.try_again(Outcome(5, ["a"], measuring=["a"]), lambda: Outcome(0, ["x: no test ran (exit code 5)"])).failed == ["a"]
    many = Outcome(1, ["a"] * 6, measuring=["a"] * 6)
    assert run_tests.try_again(many, lambda: Outcome(6)) is many
    hung = Outcome(0, ["c++: the runner itself failed: timed out"])
    assert run_tests.try_again(hung, lambda: Outcome(1)) is hung
    good = Outcome(1)
    assert run_tests.try_again(good, lambda: Outcome(0)) is good


def test_each_group_starts_as_soon_as_its_programs_exist():
    order, started = [], threading.Semaphore(0)

    def runner(name):
        def start():
            order.append(name)
            started.release()
            return Outcome(passed=1)
        return Runner(start)

    def build(arguments):
        started.acquire()
        order.append(arguments[-1])
        return ""

    results = run_tests.run_all({GROUP[name]: runner(name) for name in (END_TO_END, "kernels", "runtime in Node", "scripts")}, build)
    assert order == ["scripts", "e2e_programs", END_TO_END, "kernels_tests", "kernels", "installed_package", "runtime in Node"]
    assert sum(outcome.passed for outcome in results) == 4


def test_a_failed_build_stops_only_the_groups_that_need_it():
    built = []

    def build(arguments):
        built.append(arguments[-1])
        return "an error" if arguments[-1] == "e2e_programs" else ""

    results = run_tests.run_all({GROUP[name]: Runner(lambda: Outcome(passed=1)) for name in (END_TO_END, "reports", "kernels")}, build)
    assert built == ["e2e_programs", "kernels_tests"]
    assert run_tests.summary(results) == ("failed: end to end: not run, because of an error\nfailed: reports: not run, because of an error\n"
                                          "1 passed, 2 failed, 0 skipped", 1)


def test_a_build_that_cannot_start_or_fails_is_reported(tmp_path, monkeypatch):
    monkeypatch.setattr(run_tests, "ROOT", tmp_path)
    build = run_tests.Builder()
    assert build(("wasm",)).startswith("scripts/build wasm: ")
    (tmp_path / "scripts").mkdir()
    (tmp_path / "scripts/build").write_text("#!/bin/sh\n[ $1 = wasm ]\n")
    (tmp_path / "scripts/build").chmod(0o755)
    assert (build(("wasm",)), build(("release",))) == ("", "scripts/build release: exit code 1")


@pytest.mark.parametrize("tier", ["quick", "changed"])
def test_the_last_lines_name_the_command_for_the_rest(tier):
    assert "scripts/test --extended" in run_tests.summary([Outcome(1)], *run_tests.left_out(Selection(tier, {}), []))[0].splitlines()[-2]


@pytest.mark.parametrize("codes, status, calls", [("0 0", 0, 2), ("1 0", 1, 2), ("0 1", 1, 2), ("2 0", 2, 1)])
def test_ci_fails_if_either_tier_does(tmp_path, codes, status, calls):
    shutil.copytree(run_tests.ROOT / ".ci", tmp_path / ".ci")
    (tmp_path / "scripts").mkdir()
    (tmp_path / "scripts/test").write_text(f'#!/bin/bash\necho test "$@"\ncodes=({codes})\nexit ${{codes[$# > 0]}}\n')
    (tmp_path / "scripts/test").chmod(0o755)
    (tmp_path / "scripts/setup").symlink_to(shutil.which("true"))
    result = subprocess.run(["bash", tmp_path / ".ci/run"], capture_output=True, text=True)
    assert (result.returncode, result.stdout.splitlines()) == (status, ["test", "test --extended --minutes=72"][:calls])


@pytest.mark.parametrize("log, shown", [
    ("[0/2] Re-checking\n[7/90] Building x.o\n", "7 of 90"), ("  Start 4: A.B\n  3/800 Test   #3: A.A ... Passed\n", "3 of 800"),
    ("bringing up nodes...\n..s.F [ 10%]\n..", "7 done (10 %), 1 failed"), (TAP, "4 done, 1 failed"), ("", "starting")])
def test_progress_is_read_from_each_runners_log(log, shown):
    assert progress_in(log) == shown


def test_the_summary_is_the_last_line_and_names_skips():
    text, code = run_tests.summary([Outcome(2, [], ["a: no chromium"]), Outcome(1)])
    assert text.splitlines() == ["skipped: a: no chromium", "3 passed, 0 failed, 1 skipped"]
    assert code == 0


def test_the_slowest_files_are_named_before_the_sum():
    python = read_junit("""<testsuite><testcase classname="e2e.test_a" name="one" time="20"/>
        <testcase classname="e2e.test_a" name="two[1.5]" time="21"/></testsuite>""")
    cpp = read_junit("""<testsuite><testcase classname="Sums.Add" name="Sums.Add" time="100"/>
        <testcase classname="Sums.Carry" name="Sums.Carry" time="3"/></testsuite>""")
    node = read_tap("    ok 1 - inner\n      ---\n      duration_ms: 6000\n      ...\n"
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
    assert without_passed_tests(TAP.replace("not ok 2 - bad\n", nested + failure)) == f"TAP version 13\n{failure}1..4\n"
