"""Tests how find_package(swarmperf) reports components that are present, that lack a library, or that are unknown."""

import pathlib
import shutil
import subprocess

import pytest

CONFIG = pathlib.Path(__file__).parent / "swarmperfConfig.cmake"
PROJECT = """cmake_minimum_required(VERSION 3.18)
project(user CXX)
find_package(swarmperf {arguments})
message("found ${{swarmperf_FOUND}}, bench ${{swarmperf_bench_FOUND}}, harness ${{swarmperf_harness_FOUND}}")
"""


@pytest.mark.parametrize(("arguments", "said"), [
    ("", "found 1, bench TRUE"),
    ("COMPONENTS bench OPTIONAL_COMPONENTS harness", "found 1, bench TRUE, harness FALSE"),
    ("REQUIRED COMPONENTS bench OPTIONAL_COMPONENTS nonsense", "found 1, bench TRUE"),
    ("COMPONENTS harness", "found 0, bench , harness FALSE"),
    ("REQUIRED COMPONENTS nonsense", "has no component 'nonsense'"),
])
def test_only_required_components_must_be_present(tmp_path, arguments, said):
    """Only the bench component is installed here."""
    shutil.copy(CONFIG, tmp_path)
    (tmp_path / "swarmperf-bench.cmake").write_text("add_library(swarmperf::bench INTERFACE IMPORTED)\n")
    (tmp_path / "CMakeLists.txt").write_text(PROJECT.format(arguments=arguments))
    result = subprocess.run(["cmake", "-S", tmp_path, "-B", tmp_path / "build", f"-Dswarmperf_DIR={tmp_path}"], capture_output=True, text=True)
    assert said in " ".join((result.stdout + result.stderr).split()), result.stderr
