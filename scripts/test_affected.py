"""Tests which tests `scripts/test --changed` chooses for a change of this repository."""
import re
import subprocess

import affected
import pytest
from affected import changed_files, select_changed
from run_tests import find_test_files
from tiers import GROUPS, ROOT

FILES = find_test_files()
E2E = "harness/e2e/test_"


def select(*changed: str, slow: dict[str, float] | None = None):
    return select_changed(ROOT, list(changed), FILES, slow or {})[0]


@pytest.mark.parametrize("path, targets", [
    ("harness/gate/rule.cpp", "e2e_programs harness_tests"),
    ("harness/process/process.cpp", "e2e_programs harness_tests"),
    ("kernels/linear/dot.test.cpp", "kernels_tests"),
    ("workloads/runtime/js/loader.mjs", "installed_package bank_driver"),
    ("workloads/runtime/llm/mcp.cpp", "network_tests runtime_programs"),
    ("workloads/scalability/test_soak.py", "workloads_tests installed_package bank_driver release wasm"),
    ("reports/figures.py", "e2e_programs"),
    ("CMakeLists.txt", "e2e_programs harness_tests kernels_tests workloads_tests installed_package bank_driver")])
def test_a_change_builds_only_its_parts(path, targets):
    groups = select(path).groups()
    assert {build[-1] for group in groups for build in group.builds} == set(targets.split()) and groups[0].name == "style"


def test_a_change_runs_the_cheap_tests_of_its_part_and_the_slow_ones_of_its_folder():
    near = [f"{E2E}history.py::test_a", f"{E2E}regression_list.py::test_a", "harness::Changes.A"]
    far = [f"{E2E}init.py::test_a", "harness::Checks.A"]
    selection = select("harness/trend/steps.cpp", slow=dict.fromkeys(near + far, 5))
    assert list(filter(selection.includes, near + far)) == near
    assert selection.includes(f"{E2E}init.py::test_new") and not selection.includes("kernels::Dot.New")
    assert selection.includes(f"{E2E}history.py::test_new", is_extended=True) and not selection.includes(f"{E2E}init.py::test_new", is_extended=True)
    assert not selection.includes(near[0], is_weekly=True)


def test_a_language_and_a_command_get_the_slow_tests_that_name_them():
    go, backfill = [f"{E2E}crashes.py::test_a[go-panic]", f"{E2E}go.py::test_a"], [f"{E2E}backfill.py::test_a"]
    slow = dict.fromkeys([*go, *backfill, f"{E2E}crashes.py::test_a[google_benchmark-signal]", f"{E2E}try.py::test_ideas_go_on"], 5)
    assert select("harness/languages/go/adapters/go.cpp", slow=slow).added == go
    assert select("harness/cli/backfill.cpp", slow=slow).added == backfill


def test_the_dearest_end_to_end_tests_of_a_folder_are_left_out_unless_their_file_changed():
    slow = {f"{E2E}gate.py::test_dear": affected.ADDED_S_MAX, f"{E2E}gate.py::test_cheap": 2}
    selection, left_out = select_changed(ROOT, ["harness/gate/rule.cpp"], FILES, slow)
    assert (left_out, selection.added) == ([f"{E2E}gate.py::test_dear"], [f"{E2E}gate.py::test_cheap"])
    assert all(map(select(f"{E2E}gate.py", slow=slow).includes, slow))
    assert select("harness/validate/session.test.cpp", slow={"harness::Checks.A": 900}).includes("harness::Checks.A")


@pytest.mark.parametrize("path, test", [("harness/report/app/processes.js", "harness/report/app/page.test.mjs"),
                                        ("workloads/runtime/js/parallel_product.mjs", "workloads/runtime/js/package.test.mjs")])
def test_a_slow_test_in_a_changed_folder_runs_whatever_it_costs(path, test):
    slow = {test: 2 * affected.ADDED_S_MAX, f"{E2E}pages.py::test_cheap": 1}
    assert select(path, slow=slow).added == [test]


def test_the_tables_name_existing_parts_folders_and_tests():
    assert {part for parts in affected.PARTS.values() for part in parts.split()} <= {group.part for group in GROUPS}
    for folder, words in affected.END_TO_END_WORDS.items():
        assert (ROOT / "harness" / folder).is_dir()
        assert [word for word in words.split() if not any(re.match(affected.end_to_end_files(word), file) for file in FILES)] == []


def test_changed_files_include_branch_commits_and_uncommitted_changes(tmp_path):
    def git(*arguments):
        subprocess.run(["git", "-c", "user.name=t", "-c", "user.email=t@example.org", *arguments], cwd=tmp_path, check=True,
                       capture_output=True)

    git("init", "-q", "-b", "main")
    for name in "old", "committed", "edited":
        (tmp_path / name).write_text("1")
    git("add", "-A")
    git("commit", "-qm", "first")
    assert changed_files(tmp_path) == []
    git("checkout", "-qb", "work")
    (tmp_path / "committed").write_text("2")
    git("commit", "-qam", "second")
    (tmp_path / "edited").write_text("2")
    (tmp_path / "new").write_text("2")
    assert changed_files(tmp_path) == ["committed", "edited", "new"]
