"""Tests which folders scripts/build configures and which targets it builds, with a CMake that only records its calls, and that builds
share their objects."""
import json
import os
import shlex
import shutil
import subprocess
import tomllib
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
    for name in "build", "count_jobs", "environment.sh":
        shutil.copy(SCRIPTS / name, tmp_path / "scripts")

    def call(*arguments):
        (tmp_path / "called").write_text("")
        subprocess.run([tmp_path / "scripts/build", *arguments], env=os.environ | {"PATH": f"{tmp_path}/bin:{os.environ['PATH']}"}, check=True)
        return (tmp_path / "called").read_text().splitlines()
    return call


def test_bench_builds_no_tests_and_the_native_programs_first(build):
    assert build("bench") == ["setup bench", "--preset release -DSWARMPERF_PARTS=tool;suites", NATIVE_BENCH, "--preset wasm", WASM]
    assert build("bench") == ["setup bench", NATIVE_BENCH, WASM]


def test_release_adds_the_tests_to_a_bench_build_and_keeps_them(build):
    build("bench")
    assert build("release") == ["setup build", "--preset release -DSWARMPERF_PARTS=all", "--build --preset release"]
    assert build("bench") == ["setup bench", NATIVE_BENCH, WASM]
    assert build("release") == ["setup build", "--build --preset release"]


def test_only_the_named_targets_are_built(build):
    assert build("release", "swarmperf", "stranger")[-1] == "--build --preset release --target swarmperf stranger"


def test_the_build_is_reconfigured_if_the_package_list_changed(build, tmp_path):
    build("release")
    os.utime(tmp_path / "build/release/.configured", (999, 999))
    assert build("release") == ["setup build", "--preset release", "--build --preset release"]


def test_other_tools_get_a_new_configuration(build, tmp_path):
    build("wasm")
    (tmp_path / "build/wasm/CMakeCache.txt").touch()
    assert build("wasm") == ["setup build", WASM]
    (tmp_path / "bin/em-config").touch(0o755)
    assert build("wasm") == ["setup build", "--preset wasm", WASM] and not (tmp_path / "build/wasm/CMakeCache.txt").exists()


def test_bench_adds_the_program_to_a_folder_that_a_gates_commands_configured(build, tmp_path):
    build("bench")
    (tmp_path / "build/release/CMakeCache.txt").write_text("SWARMPERF_PARTS:STRING=suites\n")
    assert build("bench")[1] == "--preset release -DSWARMPERF_PARTS=tool;suites"


@pytest.mark.parametrize("source, code", [("int main() {}", 0), ("int main() { int unused; }", 1), ("int main() { return absent; }", 1)])
def test_a_strict_build_fails_on_a_warning_even_if_a_lenient_one_cached_it(tmp_path, source, code):
    (tmp_path / "main.cpp").write_text(source)
    command = ["ccache", "c++", "-Wall", "-c", "main.cpp"]
    lenient = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)
    strict = subprocess.run([SCRIPTS.parent / "cmake/fail_on_warning.sh", *command], cwd=tmp_path, capture_output=True, text=True)
    assert strict.returncode == code and strict.stderr.startswith(lenient.stderr)


def test_builds_share_objects_whatever_their_locale(tmp_path):
    rules = (SCRIPTS.parent / "build/release/CMakeFiles/rules.ninja").read_text() + (SCRIPTS.parent / "build/release/build.ninja").read_text()
    sloppiness = next(word for word in rules.split() if word.startswith("CCACHE_SLOPPINESS="))
    (tmp_path / "main.cpp").write_text("int main() {}")
    for locale in ("C", "C.UTF-8"):
        settings = [sloppiness, f"LC_CTYPE={locale}", f"CCACHE_DIR={tmp_path}/cache", f"CCACHE_STATSLOG={tmp_path}/log"]
        subprocess.run(["env", *settings, "ccache", "c++", "-c", "main.cpp"], cwd=tmp_path, check=True)
    assert (tmp_path / "log").read_text().split().count("cache_miss") == 1


def test_a_gate_compiles_with_the_commands_of_the_tests_build_and_needs_no_googletest(tmp_path):
    """ccache only shares an object between two builds if their commands are equal."""
    def commands(root):
        entries = json.loads((root / "build/release/compile_commands.json").read_text())
        return {tuple(word.replace(str(root), "") for word in shlex.split(entry["command"])) for entry in entries}

    root = SCRIPTS.parent
    for path in set(root.iterdir()) - {root / "build"}:
        (tmp_path / path.name).symlink_to(path)
    native = tomllib.loads((root / "bench.toml").read_text())["suite"][0]
    configure = native["build"][-1].split(" && ")[0] + " -DCMAKE_DISABLE_FIND_PACKAGE_GTest=ON"
    subprocess.run(configure, shell=True, cwd=tmp_path, env=os.environ | {"CXXFLAGS": "-g1 -ffunction-sections"}, check=True)
    of_gate = {command for command in commands(tmp_path) if not command[-1].startswith("/packaging/")}
    assert {command[1:] for command in of_gate} <= {command[1:] for command in commands(root)}
    assert all("-g1" in command for command in of_gate if "/kernels/" in command[-1])


@pytest.mark.parametrize("files, jobs", [
    ({}, 64), ({"cpu.max": "max 100000", "memory.max": "max"}, 64), ({"cpu.max": "150000 100000"}, 2), ({"memory.max": str(4 << 30)}, 3),
    ({"cpu/cpu.cfs_quota_us": "400000", "cpu/cpu.cfs_period_us": "100000"}, 4), ({"memory/memory.limit_in_bytes": str(1 << 29)}, 1)])
def test_a_containers_limits_decide_how_many_compilers_run(tmp_path, files, jobs):
    for name, text in {**files, "nproc": "#!/bin/sh\necho 64", "getconf": "#!/bin/sh\necho 1000000"}.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text + "\n")
        (tmp_path / name).chmod(0o755)
    environment = {"PATH": f"{tmp_path}:{os.environ['PATH']}"}
    assert subprocess.check_output([SCRIPTS / "count_jobs", tmp_path], env=environment, text=True) == f"{jobs}\n"
