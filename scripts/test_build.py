"""Tests which folders scripts/build configures and which targets it builds, with a CMake that only records its calls."""
import os
import shutil
import subprocess
from pathlib import Path

import pytest

SCRIPTS = Path(__file__).resolve().parent
CMAKE = """#!/bin/bash
echo "$*" | sed 's/ --parallel [0-9]*//' >> called
[[ $1 == --preset ]] || exit 0
touch "build/$2/build.ninja"
[[ -z $3 ]] || echo "SWARMPERF_PARTS:STRING=${3#*=}" > "build/$2/CMakeCache.txt"
"""
NATIVE_BENCH, WASM = "--build --preset release --target bench_programs", "--build --preset wasm"


@pytest.fixture
def build(tmp_path):
    """Runs the script, and returns its calls of scripts/setup and CMake."""
    for name, text in {"scripts/setup": '#!/bin/sh\necho setup "$@" >> called\n', "bin/cmake": CMAKE, "scripts/packages.txt": ""}.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)
        (tmp_path / name).chmod(0o755)
    os.utime(tmp_path / "scripts/packages.txt", (1000, 1000))
    shutil.copy(SCRIPTS / "build", tmp_path / "scripts")

    def call(*arguments):
        (tmp_path / "called").write_text("")
        subprocess.run([tmp_path / "scripts/build", *arguments], env=os.environ | {"PATH": f"{tmp_path}/bin:/usr/bin:/bin"}, check=True)
        return (tmp_path / "called").read_text().splitlines()
    return call


def test_bench_builds_no_tests_and_the_native_programs_first(build):
    assert build("bench") == ["setup bench", "--preset release -DSWARMPERF_PARTS=tool;suites", NATIVE_BENCH, "--preset wasm", WASM]
    assert build("bench") == ["setup bench", NATIVE_BENCH, WASM]


def test_release_adds_the_tests_to_a_bench_build_and_keeps_them(build):
    build("bench")
    assert build("release") == ["setup", "--preset release -DSWARMPERF_PARTS=all", "--build --preset release"]
    assert build("bench") == ["setup bench", NATIVE_BENCH, WASM]
    assert build("release") == ["setup", "--build --preset release"]


def test_only_the_named_targets_are_built(build):
    assert build("release", "swarmperf", "stranger")[-1] == "--build --preset release --target swarmperf stranger"


def test_the_build_is_reconfigured_if_the_package_list_changed(build, tmp_path):
    build("release")
    os.utime(tmp_path / "build/release/.configured", (999, 999))
    assert build("release") == ["setup", "--preset release", "--build --preset release"]
