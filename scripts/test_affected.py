"""Tests that a change selects the tests that depend on it, and that a change to the build or the fixtures selects all
tests."""
import subprocess
from pathlib import Path

import pytest
from affected import DependencyGraph, Selection, affected, changed_files, distances_from, git, needed_builds, test_suites as suites_in

TREE = {
    "gate/judge.h": "#pragma once\n",
    "gate/judge.cpp": '#include "gate/judge.h"\n#include "gate/inner.h"\n',
    "gate/inner.h": "",
    "gate/judge.test.cpp": '#include "gate/judge.h"\nTEST(Judge, A) {}\nTEST_F(Others, B) {}\n',
    "trend/trend.test.cpp": '#include "trend/trend.h"\n',
    "trend/trend.h": "",
    "harness/cli/gate.cpp": '#include "gate/judge.h"\nVERB("gate", "x")\n',
    "harness/cli/log.cpp": 'VERB("log", "x")\n',
    "harness/e2e/conftest.py": "",
    "harness/e2e/test_gate.py": 'import scripted\nproject.call("gate")\n',
    "harness/e2e/test_log.py": 'project.call("log")\n',
    "harness/e2e/scripted.py": "",
    "web/a.mjs": "",
    "web/a.test.mjs": 'import {a} from "./a.mjs";\n',
    "web/b.test.mjs": "",
    "scripts/test_tidy.py": "",
}
STYLE = ["scripts/test_tidy.py"]


def test_tests_that_depend_on_a_changed_file_run_nearest_first():
    assert affected(TREE, ["gate/inner.h"]) == ["harness/e2e/test_gate.py", *STYLE, "gate/judge.test.cpp"]
    assert affected(TREE, ["trend/trend.h"]) == [*STYLE, "trend/trend.test.cpp"]
    assert affected(TREE, ["web/a.mjs"]) == [*STYLE, "web/a.test.mjs"]
    assert affected(TREE, ["harness/e2e/scripted.py"]) == [*STYLE, "harness/e2e/test_gate.py"]
    assert affected(TREE, ["gate/judge.test.cpp"]) == ["gate/judge.test.cpp", *STYLE]


def test_an_asset_affects_the_tests_in_its_folder():
    assert affected(TREE, ["web/style.css"]) == [*STYLE, "web/a.test.mjs", "web/b.test.mjs"]


def test_an_empty_change_runs_nothing_and_a_build_change_runs_everything():
    assert affected(TREE, []) == []
    everything = {path for path in TREE if "test" in path.rsplit("/", 1)[-1]} - {"harness/e2e/conftest.py"}
    for path in "CMakeLists.txt", "harness/e2e/conftest.py", "scripts/build":
        assert set(affected(TREE, [path])) == everything


@pytest.fixture(scope="module")
def sources() -> dict[str, str]:
    root = Path(__file__).resolve().parent.parent
    paths = [path for path in git(root, "ls-files") if path.endswith((".cpp", ".h", ".py", ".mjs")) and (root / path).is_file()]
    if not paths:
        pytest.skip("the sources aren't in git")
    return {path: (root / path).read_text(errors="replace") for path in paths}


def test_every_source_has_a_test_of_its_behaviour(sources: dict[str, str]) -> None:
    selection, graph = Selection(sources), DependencyGraph(sources)
    # One search from all tests at once is much quicker than one from each source.
    reached = distances_from("", {path: graph.dependencies_of(path) for path in sources} | {"": {*selection.tests} - {*STYLE}})
    assert [path for path in sources.keys() - reached.keys() - {*STYLE} if not selection.distances_to_tests(path).keys() - STYLE] == []


@pytest.mark.parametrize("source, test", [
    ("harness/languages/go/adapters/go.cpp", "harness/formats/adapters/adapters.test.cpp"),
    ("harness/languages/go/adapters/go.cpp", "harness/e2e/test_trials.py"),
    ("harness/store/prune.cpp", "harness/store/prune.test.cpp"),
    ("ci/pull_request.yml", "harness/e2e/test_pull_request.py")])
def test_a_file_without_a_header_reaches_its_tests(sources: dict[str, str], source: str, test: str) -> None:
    assert test in affected(sources, [source])


@pytest.mark.parametrize("test, targets, needs_modules", [
    ("scripts/test_tidy.py", set(), False),
    ("harness/gate/rule.test.cpp", {"harness_tests"}, False),
    ("harness/e2e/test_gate.py", {"swarmperf", "scripted_times", "stranger"}, False),
    ("workloads/scalability/test_soak.py", {"suite"}, False),
    ("workloads/runtime/js/loader.test.mjs", set(), True)])
def test_only_what_a_test_needs_is_built(sources: dict[str, str], test: str, targets: set[str], needs_modules: bool) -> None:
    assert needed_builds(sources, [test]) == (targets, needs_modules)


def test_suites_of_a_file():
    assert suites_in(TREE["gate/judge.test.cpp"]) == ["Judge", "Others"]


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
