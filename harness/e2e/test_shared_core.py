"""Tests which wall-clock benchmarks can have both versions share a core. The suite is a script that only lists benchmarks."""
import json
import os
import shutil
import subprocess

import pytest
from conftest import TOOL

NAMES = "printf 'one/real_time\\nmany/real_time/threads:4\\n'\n"


@pytest.fixture
def pairings(tmp_path):
    """Copies the program to a folder whose name isn't valid in LD_PRELOAD. Returns a function that reads the pairings from `list`."""
    folder = tmp_path / "a folder: mine"
    folder.mkdir()
    for name in "swarmperf", "swarmperf-launch", "swarmperf-clock.so":
        shutil.copy(TOOL.parent / name, folder)
    (folder / "suite.sh").write_text(NAMES)

    def list_pairings(**environment):
        proc = subprocess.run([folder / "swarmperf", "list", "--suite", "sh suite.sh", "--json"], capture_output=True, text=True, check=True,
                              cwd=folder, env=dict(os.environ, **environment))
        return {row["benchmark"]: row["twin"] for row in json.loads(proc.stdout)["results"]}
    return list_pairings


def test_single_threaded_work_shares_a_core_from_any_install_path(pairings):
    assert pairings() == {"one/real_time": True, "many/real_time/threads:4": False}


def test_a_users_own_ld_preload_disables_core_sharing(pairings):
    assert pairings(LD_PRELOAD="libc.so.6") == {"one/real_time": False, "many/real_time/threads:4": False}
