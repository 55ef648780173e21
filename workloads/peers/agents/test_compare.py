"""Tests that compare.py runs every contender except LangGraph.js, which has to be installed by hand."""
import re
import subprocess
import sys
from pathlib import Path

import pytest

HERE = Path(__file__).resolve().parent


@pytest.mark.skipif(not (HERE.parents[2] / "build/release/tool_load").exists(), reason="libcurl4-openssl-dev is missing")
def test_prints_a_row_per_contender_and_the_restart_time():
    result = subprocess.run([sys.executable, HERE / "compare.py", "--agents", "2"], capture_output=True, text=True, timeout=300)
    assert result.returncode == 0, result.stderr
    assert re.findall(r"^\| 2 \| (\S+) \| \d+ \| [\d.]+ ms \| \d+ MB \|$", result.stdout, re.MULTILINE) == ["C++", "JavaScript"]
    assert re.search(r"After a kill, the first of 50 agents had made a new step [\d.]+ ms after the start", result.stdout)
