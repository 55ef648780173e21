"""Tests that an idea can't change how it's judged. harness/optimise/protected_files.test.cpp tests which files are protected."""

import shutil
from pathlib import Path
from typing import Any

import pytest

BENCH_TOML = """schema = 1
[build]
commands = ["true"]
artefacts = ["measure.sh", "loss.txt"]
[[suite]]
name = "train"
kind = "metric"
command = "sh measure.sh"
better = "less"
exact = true
[try]
"""
CHECKS = 'checks = ["test $(cat loss.txt) -gt 500"]\n'


@pytest.fixture
def project(theirs: Any) -> Any:
    theirs.shares_machine = True
    theirs.write(bench_dot_toml=BENCH_TOML + CHECKS, measure_dot_sh="echo METRIC loss=$(cat loss.txt)\n", loss_dot_txt="1000\n")
    theirs.commit("a loss of 1000")
    return theirs


def test_removing_a_check_is_refused_and_the_check_still_runs_with_allow_edits(project: Any) -> None:
    for flags, reason in ([], "the idea changes the rules (bench.toml)"), (["--allow-edits"], "the check 'test "):
        project.write(bench_dot_toml=BENCH_TOML, loss_dot_txt="1\n")
        answer = project.call("try", "--apply", "-q", *flags)
        assert answer.code == 5 and answer.out.startswith("broken   " + reason), answer.out + answer.err
        assert project.git("status", "--porcelain") == ""


def test_an_idea_may_edit_the_benchmark_only_if_the_user_allows_it(project: Any) -> None:
    project.write(measure_dot_sh="echo METRIC loss=100\n")
    refused = project.call("try", "-q")
    assert refused.code == 5 and "a benchmark's own code or input (measure.sh)" in refused.out and "--allow-edits" in refused.out
    allowed = project.call("try", "--allow-edits", "--apply", "-q")
    assert allowed.code == 0 and "a gain may come from that alone" in allowed.err, allowed.out + allowed.err
    project.write(bench_dot_toml=BENCH_TOML + 'editable = ["measure.sh"]\n')
    project.commit("the script is the program")
    project.write(measure_dot_sh="echo METRIC loss=10\n")
    assert project.call("try", "-q").code == 5, "the best version still has the old rules"
    assert project.call("try", "--new", "-q").code == 0


def test_a_full_disk_has_its_own_exit_code(project: Any, tmp_path: Path) -> None:
    """A fake git fails as the real one does on a full disk, because a small disk can't be mounted everywhere."""
    git = tmp_path / "full" / "git"
    git.parent.mkdir()
    git.write_text('#!/bin/sh\ncase "$*" in *write-tree*) echo "fatal: No space left on device" >&2; exit 128;; esac\n'
                   f'exec {shutil.which("git")} "$@"\n')
    git.chmod(0o755)
    project.environment["PATH"] = f"{git.parent}:{project.environment['PATH']}"
    project.write(loss_dot_txt="900\n")
    answer = project.call("try", "--apply", "-q")
    assert answer.code == 7 and "is full: free some space" in answer.err, answer.err
