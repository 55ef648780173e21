"""Runs a few cheap cases of the study ci/studies/planted. The gate must not skip the benchmark; its verdict isn't checked, so timing doesn't
matter."""
import json
import os
import subprocess
import sys

import pytest
from conftest import ONE_PAIR, ROOT

sys.path.insert(0, str(ROOT / "ci/studies/planted"))
import slowdowns  # noqa: E402

pytestmark = pytest.mark.extended

NO_VERDICT = 3, 4


@pytest.mark.parametrize("name", [
    pytest.param("cpp/option_default", marks=pytest.mark.weekly),  # covered by ForgetCachedOptions... in builds/builder.test.cpp
    pytest.param("cpp/stat_of_added_file", marks=pytest.mark.weekly),  # covered by the probe "exists" in test_unread.py
    "cpp/read_by_second_benchmark", "python/pytest_pythonpath"])
def test_a_planted_slowdown_is_not_left_out_as_unchanged(name, tmp_path, quick_tool):
    if name.startswith("python/"):
        pytest.importorskip("pytest_benchmark", reason="not installed: pytest-benchmark")
    project = slowdowns.Project(name, tmp_path)
    environment = os.environ | project.environment | {"SWARMPERF_LOCK": str(tmp_path / "lock")}

    def call(*arguments):
        return subprocess.run([quick_tool, *arguments], cwd=project.folder, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True)

    project.commit_base()
    init = call("init", "--no-ci")
    assert init.returncode == 0, init.stderr
    project.commit("Set up swarmperf")
    project.commit_slowdown()
    gate = call("gate", *ONE_PAIR, "--seed", "1", "--json")

    assert gate.returncode in (0, 1, *NO_VERDICT), gate.stderr
    results = json.loads(gate.stdout).get("results", [])
    reasons = [result["unmeasured"] for result in results if "digest" in result["benchmark"].lower()]
    assert "unchanged code" not in reasons
    assert reasons or gate.returncode in NO_VERDICT
