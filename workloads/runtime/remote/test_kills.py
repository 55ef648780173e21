"""Checks that work continues when one of four processes is killed, and that no acknowledged message is lost."""
import re
import subprocess
from pathlib import Path

import pytest
from system_files import nats_server

STUDY = Path(__file__).resolve().parents[3] / "build/release/kill_study"

pytestmark = pytest.mark.skipif(not STUDY.exists() or not nats_server(),
                                reason="libnats-dev or nats-server is missing")


def test_killed_processes_lose_nothing():
    result = subprocess.run([STUDY, "3"], capture_output=True, text=True, timeout=120)
    assert result.returncode == 0, result.stderr
    assert int(re.match(r"3 kills, (\d+) messages acknowledged, each counted once", result.stdout)[1]) > 8


def test_rejects_an_invalid_number_of_kills():
    result = subprocess.run([STUDY, "none"], capture_output=True, text=True, timeout=20)
    assert (result.returncode, result.stderr) == (2, "kill_study: want the number of kills, 1 or more\n")
