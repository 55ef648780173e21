"""Tests that four processes still agree when one of them is killed, suspended or two-faced."""
import re
import subprocess
from pathlib import Path

import pytest
from system_files import nats_server

STUDY = Path(__file__).resolve().parents[3] / "build/release/group_study"

pytestmark = pytest.mark.skipif(not STUDY.exists() or not nats_server(),
                                reason="libnats-dev or nats-server is missing")


@pytest.mark.parametrize(("fault", "times"), [("kill", 3), ("freeze", 1), ("two-faced", 3)])
def test_processes_agree(fault, times):
    result = subprocess.run([STUDY, fault, str(times)], capture_output=True, text=True, timeout=120)
    assert result.returncode == 0, result.stderr
    assert int(re.match(rf"{fault} {times} times: (\d+) values acknowledged, all there", result.stdout)[1]) >= 10


def test_unknown_mode_prints_usage():
    result = subprocess.run([STUDY, "hit"], capture_output=True, text=True, timeout=20)
    assert (result.returncode, result.stderr) == (2, "group_study: want kill, freeze or two-faced, and how many times\n")
