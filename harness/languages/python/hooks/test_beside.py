"""Tests that both versions of a pair wait for each other before a benchmark."""
import os
import pathlib
import shutil
import subprocess
import sys

import pytest

# Records its steps in a log that both versions share.
SCRIPT = """import sys
import swarmperf_beside

name, log, benchmarks, patience = sys.argv[1:]
swarmperf_beside.PATIENCE_S = float(patience)
for number in range(int(benchmarks)):
    open(log, "a").write(f"{name} ready {number}\\n")
    swarmperf_beside.wait_for_other()
    open(log, "a").write(f"{name} measures {number}\\n")
"""


@pytest.fixture
def start(tmp_path):
    for name in "old", "new":
        (tmp_path / name).mkdir()
        shutil.copy(pathlib.Path(__file__).with_name("swarmperf_beside.py"), tmp_path / name)

    def started(name, other, benchmarks, patience_s=600):
        beside = {"SWARMPERF_BESIDE": str(tmp_path / other)} if other else {}
        return subprocess.Popen([sys.executable, "-c", SCRIPT, name, tmp_path / "log", str(benchmarks), str(patience_s)], cwd=tmp_path / name,
                                env=os.environ | beside)
    return started


def test_neither_version_measures_before_the_other_is_ready(start, tmp_path):
    assert [process.wait(60) for process in (start("old", "new", 20), start("new", "old", 20))] == [0, 0]
    lines = (tmp_path / "log").read_text().splitlines()
    for number in range(20):
        assert lines.index(f"old ready {number}") < lines.index(f"new measures {number}")
        assert lines.index(f"new ready {number}") < lines.index(f"old measures {number}")


def test_a_version_waits_only_once_if_the_other_never_starts(start):
    assert start("old", "new", 10_000, patience_s=0.1).wait(60) == 0


def test_a_version_that_runs_alone_does_not_wait(start):
    assert start("old", "", 3).wait(60) == 0


def test_a_test_only_runs_again_if_both_versions_agree(start, tmp_path):
    script = "import sys, swarmperf_beside as b\nb.PATIENCE_S = 600\nprint([b.wait_for_other(wish == 'y') for wish in sys.argv[1]])"
    both = [subprocess.Popen([sys.executable, "-c", script, wishes], cwd=tmp_path / name, stdout=subprocess.PIPE, text=True,
                             env=os.environ | {"SWARMPERF_BESIDE": str(tmp_path / other)})
            for name, other, wishes in (("old", "new", "yynn"), ("new", "old", "ynyn"))]
    assert [process.communicate(timeout=60)[0] for process in both] == ["[True, False, False, False]\n"] * 2
