"""Runs the commands that use threads with a swarmperf that has the thread sanitizer."""
import os
import subprocess
import tomllib
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from conftest import BENCH_TOML, ROOT
from test_cause import SLOW_H, cause_of, commit_branch, refuse
from test_servers import compare, site  # noqa: F401

pytestmark = pytest.mark.weekly


@pytest.fixture(scope="module")
def sanitized_tool() -> Path:
    subprocess.run(["cmake", "--preset", "tsan-tool"], cwd=ROOT, check=True)
    subprocess.run(["cmake", "--build", "build/tsan-tool", "--target", "swarmperf", "--parallel", str(os.cpu_count())], cwd=ROOT, check=True)
    return ROOT / "build/tsan-tool/swarmperf"


@pytest.fixture(autouse=True)
def expect_no_reports(project: Any, sanitized_tool: Path, tmp_path: Path) -> Iterator[None]:
    project.tool = sanitized_tool
    project.environment["TSAN_OPTIONS"] = f"log_path={tmp_path}/sanitizer"
    yield
    reports = "".join(path.read_text() for path in tmp_path.glob("sanitizer.*"))
    assert not reports, reports


@pytest.mark.parametrize("refused", [[], ["perf_event_open"]], ids=["perf", "ptrace"])
def test_a_gate_that_finds_a_cause(project: Any, refused: list[str]) -> None:
    refuse(project, *refused)
    base, culprit = commit_branch(project, {"work.h": SLOW_H})
    assert cause_of(project.call("gate", "--base", base, "--tolerance", "50%", "--cores", "2", "--json"))["commit"]["id"] == culprit


def test_a_run(project: Any) -> None:
    for command in tomllib.loads(BENCH_TOML)["build"]["commands"]:
        subprocess.run(command, shell=True, cwd=project.folder, check=True)
    assert len(project.call("run", "--processes", "2", "--json").json["results"]) == 2


def test_a_comparison_of_servers(site: Any) -> None:  # noqa: F811
    code, output = compare(site, "works", "--budget", "10s")
    assert code in (0, 1, 3) and "wall" in output, output
