"""Tests that every benchmark of agents with tools runs, and that all agents complete their steps."""
import json
import subprocess
from pathlib import Path

import pytest

SUITE = Path(__file__).resolve().parents[2] / "build/release/suite_models"


@pytest.mark.skipif(not SUITE.exists(), reason="libcurl4-openssl-dev is missing")
def test_each_runs_once(tmp_path: Path) -> None:
    out = tmp_path / "out.json"
    result = subprocess.run([SUITE, "--iterations=1", "--batches=1", f"--benchmark_out={out}"], capture_output=True, text=True, timeout=300)
    assert result.returncode == 0, result.stdout + result.stderr
    rows = {row["name"]: row for row in json.loads(out.read_text())["benchmarks"]}
    steps = {f"tools/steps/agents={agents}/delay_ms={delay}" for agents in (1, 10, 50) for delay in (0, 5)}
    assert rows.keys() == steps | {f"tools/restart/agents={agents}" for agents in (1, 10, 50)} | {"daa/model_tokens", "daa/model_tokens/impl=plain"}
    saving, plain = rows["daa/model_tokens"], rows["daa/model_tokens/impl=plain"]
    assert saving["transferred_tokens"] < 0.8 * plain["transferred_tokens"] and saving["tokens"] < 0.8 * plain["tokens"]
    assert all(rows[name]["resident_bytes"] > 0 for name in steps)
