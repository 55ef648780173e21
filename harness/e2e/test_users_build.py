"""Tests that a gate measures the build that the user's own commands make."""
import collections
import json
import pathlib
import re
import shutil
import subprocess
import sys

import pytest
from conftest import BENCH_CPP, WORK_H
from test_init import BENCHMARKS, PROJECT, add, config_of
from test_init_languages import needs

OUR_FLAGS = ["-g1", "-ffunction-sections", "-fdata-sections", "-falign-functions=64"]
WORK_C = {"work.c": "int work(void) { return 1; }\n"}
MAKEFILE = {"Makefile": "CFLAGS ?= -O2\nwork.o: work.c\n\t$(CC) $(CFLAGS) -c work.c\n"}
CMAKE = {"CMakeLists.txt": "cmake_minimum_required(VERSION 3.16)\nproject(x C)\nadd_library(work work.c)\n"}
SETUP = "from setuptools import Extension, setup\nsetup(name='x', ext_modules=[Extension('work', ['work.c'])])\n"
BUILD_EXT = f"{sys.executable} setup.py build_ext"
CYTHON = shutil.which("cython")
NODE = pathlib.Path(shutil.which("node") or "/").resolve().parents[1] if shutil.which("node") else pathlib.Path("/missing")
NODE_GYP = shutil.which("node-gyp") or NODE / "lib/node_modules/npm/node_modules/node-gyp/bin/node-gyp.js"
HAS_NODE_GYP = pathlib.Path(NODE_GYP).exists() and (NODE / "include/node/common.gypi").exists()
BUILDS = [
    pytest.param(WORK_C | {"setup.py": SETUP}, BUILD_EXT, id="setuptools"),
    pytest.param({"work.pyx": "def work():\n    return 1\n", "setup.py": SETUP}, f"{CYTHON} -3 work.pyx && {BUILD_EXT}", id="Cython",
                 marks=[pytest.mark.extended, pytest.mark.skipif(not CYTHON, reason="not installed: cython"), needs("python3-config")]),
    pytest.param(WORK_C | MAKEFILE | {"build.sh": "make\n"}, "sh build.sh", id="a script that calls make"),
    pytest.param(WORK_C | CMAKE, "cmake -B build -DCMAKE_BUILD_TYPE=Release && cmake --build build", id="CMake"),
    pytest.param(WORK_C | CMAKE, "cmake -B build -DCMAKE_C_COMPILER=COMPILERS/cc && cmake --build build", id="CMake with the compiler's path",
                 marks=pytest.mark.extended),
    pytest.param(WORK_C | {"meson.build": "project('x', 'c')\nlibrary('work', 'work.c')\n"}, "meson setup build && ninja -C build", id="Meson",
                 marks=[pytest.mark.extended, needs("meson", "ninja")]),
    pytest.param(WORK_C | {"binding.gyp": '{"targets": [{"target_name": "work", "sources": ["work.c"]}]}'}, f"node {NODE_GYP} rebuild --nodedir={NODE}",
                 id="node-gyp", marks=[pytest.mark.extended, pytest.mark.skipif(not HAS_NODE_GYP, reason="not installed: node-gyp")]),
]


def settings(build, command="echo METRIC size=1"):
    return (f"schema = 1\n[build]\ncommands = [{json.dumps(build)}]\n[[suite]]\nname = 'work'\nkind = 'metric'\ncommand = '{command}'\n"
            "better = 'less'\nexact = true\n")


def log_compilers(project):
    """Puts compilers into PATH that log their options, and the variables that would replace a build's own flags."""
    folder, log = project.folder.parent / "compilers", project.folder.parent / "options"
    folder.mkdir()
    for name in "cc", "gcc", "x86_64-linux-gnu-gcc", "aarch64-linux-gnu-gcc":
        if shutil.which(name):
            (folder / name).write_text(f'#!/bin/sh\necho "$* CFLAGS=$CFLAGS$CXXFLAGS$CPPFLAGS$LDFLAGS" >> {log}\nexec {shutil.which(name)} "$@"\n')
            (folder / name).chmod(0o755)
    project.environment["PATH"] = f"{folder}:{project.environment['PATH']}"
    return folder, log


def options_of_work(log):
    line, = {line for line in log.read_text().splitlines() if " -c " in line and "work.c" in line}
    log.unlink()
    return [word for word in line.split() if re.match("-(?!I)|CFLAGS=", word)]


@pytest.mark.parametrize("files, build", BUILDS)
def test_the_compiler_gets_the_options_of_a_plain_build_and_ours(theirs, files, build):
    compilers, log = log_compilers(theirs)
    build = build.replace("COMPILERS", str(compilers))
    add(theirs, files | {"bench.toml": settings(build).replace("'metric'", "'command'").replace("better = 'less'\nexact = true\n", "")})
    theirs.shares_machine = True
    gate = theirs.call("gate", "--base", "HEAD", "--head", "HEAD")
    assert gate.code == 0, gate.out + gate.err
    measured = options_of_work(log)
    subprocess.run(build, shell=True, cwd=theirs.folder, env=theirs.environment, check=True, capture_output=True)
    plain = options_of_work(log)
    assert measured == OUR_FLAGS + plain and plain[-1] == "CFLAGS="


def test_a_compiler_with_its_whole_path_in_a_variable_gets_our_flags(theirs):
    compilers, log = log_compilers(theirs)
    theirs.environment["CC"] = str(compilers / "gcc")
    add(theirs, WORK_C | MAKEFILE | {"bench.toml": settings("make")})
    assert theirs.call("gate", "--base", "HEAD", "--head", "HEAD").code == 0
    assert collections.Counter(options_of_work(log)) >= collections.Counter(["-O2", "-ffunction-sections"])


@pytest.mark.parametrize("build, script", [('echo "METRIC size=${SIZE:-1}" > size', ""), ("sh build.sh", 'echo "METRIC size=$SIZE" > size'),
                                           ("make", "")], ids=["command", "script", "Makefile"])
def test_a_cached_build_depends_on_the_variables_that_it_names(theirs, build, script):
    add(theirs, {"bench.toml": settings(build, "cat size"), "build.sh": script, ".gitignore": "/size\n"}
        | ({"Makefile": "size:\n\techo METRIC size=$(SIZE) > size\n"} if build == "make" else {}))
    for size in 300, 100:
        theirs.environment["SIZE"] = str(size)
        add(theirs, {"notes.txt": str(size)})
        row, = theirs.call("ab", "HEAD~1", "HEAD", "--all", "--json").json["results"]
        assert (row["base"], row["head"]) == (size, size)


@pytest.mark.extended
@pytest.mark.parametrize("lines, is_release", [
    ('set(CMAKE_CXX_FLAGS "${CMAKE_CXX_FLAGS} -O2")\n', False),
    ('if(NOT CMAKE_BUILD_TYPE)\n  set(CMAKE_BUILD_TYPE RelWithDebInfo)\nendif()\n', False),
    ('set(CMAKE_CXX_FLAGS_RELEASE -O2)\n', True),
    ('add_library(slow slow.cpp)\nlink_libraries(slow)\nadd_compile_options(-O2)\n', True)], ids=["flags", "type", "only for releases", "not a library"])
def test_init_keeps_the_default_build_of_cmake_if_it_is_optimised(theirs, lines, is_release):
    add(theirs, {"CMakeLists.txt": PROJECT + lines + BENCHMARKS, "work.cpp": BENCH_CPP, "work.h": WORK_H, "slow.cpp": ""})
    result = theirs.call("init", "--no-ci")
    assert result.code == 0, result.err
    assert ("CMAKE_BUILD_TYPE=Release" in config_of(theirs.folder)) == is_release
    shutil.rmtree(theirs.environment["SWARMPERF_CACHE"])
    subprocess.run(["cmake", "-B", "build"], cwd=theirs.folder, check=True, capture_output=True)  # It doesn't need our wrappers.


@pytest.mark.extended
@needs("meson", "ninja", "pkg-config")
@pytest.mark.parametrize("default, is_release", [("buildtype=debugoptimized", False), ("optimization=2", False), ("warning_level=2", True)])
def test_init_keeps_the_default_build_of_meson_if_it_is_optimised(theirs, default, is_release):
    add(theirs, {"bench.cpp": BENCH_CPP, "work.h": WORK_H, "meson.build": f"project('x', 'cpp', default_options: ['{default}'])\n"
                 "benchmark('quick', executable('quick', 'bench.cpp', dependencies: dependency('benchmark')))\n"})
    result = theirs.call("init", "--no-ci")
    assert result.code == 0, result.err
    assert ("--buildtype=release" in config_of(theirs.folder)) == is_release
