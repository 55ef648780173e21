"""Tests how CMake finds other projects' libraries, and that a program takes its shared libraries along."""
import json
import shutil
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[1]


def configure(folder, code, *options):
    (folder / "CMakeLists.txt").write_text(
        f"cmake_minimum_required(VERSION 3.25)\nproject(p CXX)\ninclude([[{ROOT}/cmake/dependencies.cmake]])\nadd_executable(p main.cpp)\n{code}\n")
    done = subprocess.run(["cmake", "-G", "Ninja", "-B", "build", *options], cwd=folder, capture_output=True, text=True)
    return done.returncode, " ".join(done.stderr.split())


@pytest.mark.parametrize("code, message", [
    ("require_package(NoSuchPackage)", "The library NoSuchPackage is missing"),
    ("require_headers(FOLDER Absent absent/absent.hpp)", "The library Absent is missing"),
    ("set(header_of_absent absent.h)\nlink_system_libraries(p absent)", "The library absent (absent.h) is missing"),
    ("set(oldest_fmt 99)\nrequire_package(fmt)", "is too old. Install 99 or newer")])
def test_a_missing_or_old_library_stops_the_configuration_by_name(tmp_path, code, message):
    (tmp_path / "main.cpp").touch()
    status, errors = configure(tmp_path, code)
    assert status != 0 and message in errors


@pytest.mark.parametrize("installed, message", [
    (None, "The npm package charts 1.2.3 is missing. Run scripts/setup tool"),
    ("1.2.0", "The npm package charts has version 1.2.0, but package-lock.json pins 1.2.3"),
    ("1.2.3", "")])
def test_an_npm_package_must_have_the_pinned_version(tmp_path, installed, message):
    (tmp_path / "main.cpp").touch()
    (tmp_path / "package-lock.json").write_text(json.dumps({"packages": {"node_modules/charts": {"version": "1.2.3"}}}))
    if installed:
        (tmp_path / "node_modules/charts").mkdir(parents=True)
        (tmp_path / "node_modules/charts/package.json").write_text(json.dumps({"version": installed}))
    status, errors = configure(tmp_path, "require_npm_package(folder charts)")
    assert (status != 0) == bool(message) and message in errors


def test_a_library_in_any_prefix_is_found_and_travels_with_the_program(tmp_path):
    prefix = tmp_path / "my libraries"
    for folder in "include", "lib":
        (prefix / folder).mkdir(parents=True)
    (prefix / "include/answer.h").write_text("int answer();\n")
    subprocess.run(["c++", "-shared", "-fPIC", "-Wl,-soname,libanswer.so", "-o", prefix / "lib/libanswer.so", "-x", "c++", "-"],
                   input="int answer() { return 42; }", text=True, check=True)
    (tmp_path / "main.cpp").write_text("#include <answer.h>\nint main() { return answer(); }\n")
    code = "set(header_of_answer answer.h)\nlink_system_libraries(p answer)\nset_target_properties(p PROPERTIES BUILD_RPATH $ORIGIN/libraries)"
    assert configure(tmp_path, code, f"-DCMAKE_PREFIX_PATH={prefix}") == (0, "")
    subprocess.run(["cmake", "--build", "build"], cwd=tmp_path, check=True)
    subprocess.run(["cmake", "-DPROGRAM=build/p", f"-DFOLDER={tmp_path}/build/libraries", "-P", ROOT / "cmake/copy_libraries.cmake"], cwd=tmp_path, check=True)
    shutil.rmtree(prefix)
    moved = (tmp_path / "build").rename(tmp_path / "elsewhere")
    assert subprocess.run([moved / "p"]).returncode == 42
    assert not list(moved.glob("libraries/libc.so*")), "another machine's loader can't use this C library"
