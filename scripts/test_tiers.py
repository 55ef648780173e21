"""Tests that the quick and the extended tier together run every test exactly once, whatever costs are recorded."""
import itertools
import random
import re

import pytest
import slow_tests
from affected import git
from run_tests import find_test_files
from tiers import ALWAYS_QUICK, CPP, GROUPS, NODE, PYTHON, ROOT, Selection, group_of, has_tests_in, runner_of

FILES = find_test_files()
PYTHON_TESTS = [f"{file}::{name}" for file in FILES if file.endswith(".py")
                for name in re.findall(r"^(?:def (?=test)|class (?=Test))(\w+)", (ROOT / file).read_text(), re.MULTILINE)]
TESTS = [*PYTHON_TESTS, *(file for file in FILES if file.endswith(".mjs")), *ALWAYS_QUICK, "new/test_a.py::test_b", "new/a.test.mjs",
         "harness::A.B", "harness::Suites/SuiteConformance.A/native", "kernels::A.B", "workloads::A.B", "workloads/runtime::A.B"]


@pytest.mark.parametrize("slow_share", [0, 0.5, 1])
def test_every_test_is_in_exactly_one_tier(slow_share):
    slow = dict.fromkeys(random.Random(1).sample(TESTS, int(slow_share * len(TESTS))), 9.0)
    tiers = [(selection, selection.groups()) for selection in (Selection(tier, slow) for tier in ("quick", "extended", "weekly"))]
    for test in TESTS:
        group = group_of(test)
        assert group.runner == CPP or has_tests_in(group, test.partition("::")[0]), f"the runner of {test} doesn't get its file"
        markers = itertools.product([False, True], repeat=2) if group.runner == PYTHON else [(False, False)]
        for is_extended, is_weekly in markers:
            found = [selection.tier for selection, groups in tiers if group in groups and selection.includes(test, is_extended, is_weekly)]
            assert found == ["weekly"] if is_weekly else found in (["quick"], ["extended"]), test


def test_a_new_test_the_style_and_one_real_gate_are_quick():
    selection = Selection("quick", dict.fromkeys([*ALWAYS_QUICK, "harness::A.Slow"], 99.0))
    assert all(map(selection.includes, [*ALWAYS_QUICK, "harness::A.New"])) and not selection.includes("harness::A.Slow")


def test_the_quick_tier_covers_every_part_without_building_everything():
    selection = Selection("quick", slow_tests.read())
    assert {group_of(test) for test in TESTS if selection.includes(test)} == set(selection.groups())
    assert {group.part for group in selection.groups()} >= {"harness", "kernels", "runtime", "node", "reports"}
    assert all(len(build) > 1 for group in selection.groups() for build in group.builds)


def test_every_prefix_of_a_group_matches_a_test():
    prefixes = [*(prefix for group in GROUPS if group.runner != CPP for prefix in group.prefixes), ALWAYS_QUICK[1].partition("[")[0]]
    assert [prefix for prefix in prefixes if not any(test.startswith(prefix) for test in PYTHON_TESTS + FILES)] == []


def test_ctest_is_called_in_every_folder_that_has_tests():
    folders = git(ROOT, "grep", "--files-with-matches", "-E", r"^ *(add_test|role_tests|runtime_tests|gtest_discover_tests)\(", "--", "*CMakeLists.txt")
    if not folders:
        pytest.skip("the sources aren't in git")
    assert {f"{file.removesuffix('/CMakeLists.txt')}::" for file in folders} <= {prefix for group in GROUPS for prefix in group.prefixes}


def test_the_list_gets_new_costs_and_keeps_those_of_skipped_tests(tmp_path):
    recorded = {"test_a.py::faster": 5.0, "test_a.py::skipped": 6.0, "test_a.py::removed": 7.0}
    measured = {"test_a.py::faster": 0.1, "test_a.py::skipped": None, "test_a.py::slower[a b]": 3.0, "test_a.py::new": None, "a.test.mjs": 2.0}
    slow_tests.write(slow_tests.updated(recorded, measured), tmp_path / "list")
    assert slow_tests.read(tmp_path / "list") == {"test_a.py::skipped": 6.0, "test_a.py::slower[a b]": 3.0}
    assert [runner_of(test) for test in ("test_a.py::b[c.mjs]", "a.test.mjs", "harness::A.B/c.py")] == [PYTHON, NODE, CPP]


def test_the_list_is_not_rewritten_from_one_tier(tmp_path, monkeypatch, capsys):
    (tmp_path / "quick").mkdir()
    (tmp_path / "quick" / slow_tests.COSTS_FILE).write_text("{}")
    monkeypatch.setattr(slow_tests, "RESULTS", tmp_path)
    monkeypatch.setattr("sys.argv", ["slow_tests.py"])
    assert slow_tests.main() == 2 and "run scripts/test --extended" in capsys.readouterr().err
