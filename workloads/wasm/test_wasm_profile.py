"""Tests that `profile` names the functions of WebAssembly. The end-to-end tests can't, because they start before the modules are built."""
import json
import os
import subprocess
from pathlib import Path

BUILD = Path(__file__).resolve().parents[2] / "build"


def test_a_kernel_takes_most_of_the_time_under_node(tmp_path):
    command = [BUILD / "release/swarmperf", "profile", "core/gemm/f32/n=64", "--suite", f"node '{BUILD}/wasm/suite.mjs'", "--processes", "1", "--json"]
    profile = json.loads(subprocess.check_output(command, cwd=tmp_path, env=os.environ | {"SWARMPERF_LOCK": str(tmp_path / "lock")}))
    assert profile["lane"].startswith("node/") and "kernels::" in profile["results"][0]["function"]
