"""Tests the builds that `init` tries: they stay inside the project, their errors are shown, and the code that they compile is measured."""
import fcntl
import json
import os
import pathlib
import subprocess
import sysconfig
import termios
from typing import Any

import pytest
from test_init import PROJECT, add, config_of
from test_init_languages import needs, with_python  # noqa: F401 (a fixture)

pytestmark = pytest.mark.extended

BROKEN_C = "#include <not_installed.h>\nint main(void) { return 0; }\n"
NO_BENCHMARK = {"CMakeLists.txt": "cmake_minimum_required(VERSION 3.16)\nproject(lib NONE)\n"}
MESON = {"meson.build": "project('lib', 'c')\nbenchmark('speed', executable('speed', 'speed.c'))\n", "speed.c": BROKEN_C}


@pytest.mark.parametrize("files, errors", [
    pytest.param(NO_BENCHMARK | MESON, ["speed: it does not build", "not_installed.h"], marks=needs("meson", "ninja"), id="meson"),
    pytest.param(NO_BENCHMARK | {"go.mod": "module x\n", "x_test.go": "package x\nfunc BenchmarkX() { nothing }\n"}, ["go: it does not build"],
                 marks=needs("go"), id="go"),
    pytest.param({"CMakeLists.txt": 'project(x NONE)\nmessage(FATAL_ERROR "only for packagers")\n'} | MESON, ["only for packagers", "not_installed.h"],
                 marks=needs("meson", "ninja"), id="both"),
    pytest.param({"speed/CMakeLists.txt": PROJECT.replace("CXX", "NONE") + "find_package(other_benchmark REQUIRED)\n"}, ["other_benchmark"], id="folder"),
    pytest.param({"configure.ac": "AC_INIT([x], [1])\nAM_INIT_AUTOMAKE([foreign])\nAC_PROG_CC\nAC_CONFIG_FILES([Makefile])\nAC_OUTPUT\n",
                  "Makefile.am": "EXTRA_PROGRAMS = my_bench\nmy_bench_SOURCES = speed.c\n", "speed.c": BROKEN_C}, ["not_installed.h"],
                 marks=needs("make", "autoreconf", "automake"), id="autotools"),
])
def test_a_failed_build_is_not_mistaken_for_a_lack_of_benchmarks(theirs: Any, files: dict[str, str], errors: list[str]) -> None:
    add(theirs, files)
    result = theirs.call("init", "--no-ci")
    assert result.code == 6 and all(error in result.err for error in errors), result.out + result.err
    assert not (theirs.folder / "bench.toml").exists()


@needs("npm")
def test_npm_scripts_that_reach_outside_the_project_are_not_run(theirs: Any) -> None:
    scripts = {"postinstall": "npm run tools", "tools": "touch ../changed", "build": "cp speed.js ../changed"}
    add(theirs, {"package.json": json.dumps({"name": "x", "version": "1.0.0", "scripts": scripts}), ".npmrc": "offline=true\naudit=false\n",
                 "speed.js": 'console.log("METRIC words_per_second=9");\n'})
    result = theirs.call("init", "--no-ci", "--suite", "node speed.js")
    assert not (theirs.folder.parent / "changed").exists()
    assert "without their scripts, because `touch ../changed`" in result.out and "init didn't run `npm run build`" in result.out, result.err
    assert 'commands = ["npm install --no-package-lock --ignore-scripts"]' in config_of(theirs.folder)


EXTENSION = """#include <Python.h>
#include "rounds.h"
static PyObject* rounds(PyObject* m, PyObject* none) { return PyLong_FromLong(ROUNDS); }
static PyMethodDef methods[] = {{"rounds", rounds, METH_NOARGS, 0}, {0}};
static struct PyModuleDef module = {PyModuleDef_HEAD_INIT, "_fast", 0, -1, methods};
PyMODINIT_FUNC PyInit__fast(void) { return PyModule_Create(&module); }
"""


def add_package(project: Any, place: str, files: dict[str, str]) -> None:
    """Adds a package that falls back on Python code if its extension module is missing."""
    pytest.importorskip("setuptools", reason="not installed: setuptools")
    if not pathlib.Path(sysconfig.get_path("include"), "Python.h").exists():
        pytest.skip("not installed: python3-dev")
    add(project, {"setup.py": f"from setuptools import Extension, setup\nsetup(name='tally', version='1', packages=['tally'], "
                  f"package_dir={{'': '{place}'}}, ext_modules=[Extension('tally._fast', ['{place}/tally/_fast.c'], optional=True)])\n",
                  f"{place}/tally/__init__.py": "try:\n    from ._fast import rounds\nexcept ImportError:\n    rounds = lambda: 1\n",
                  f"{place}/tally/_fast.c": EXTENSION, f"{place}/tally/rounds.h": "#define ROUNDS 2\n"} | files)


@pytest.mark.usefixtures("with_python")
@pytest.mark.parametrize("place", [".", "src"])
def test_the_compiled_package_is_the_one_that_pytest_imports(theirs: Any, place: str) -> None:
    """The project's pytest settings put the source folder first on the import path."""
    add_package(theirs, place, {"pytest.ini": f"[pytest]\npythonpath = {place}\n", "Makefile": "all:\n\ttouch ../changed\n",
                                "tests/test_speed.py": "import pytest, tally\n@pytest.mark.parametrize('n', [tally.rounds()])\n"
                                "def test_rounds(benchmark, n):\n    benchmark(tally.rounds)\n"})
    result = theirs.call("init", "--no-ci")
    assert result.code == 0 and not (theirs.folder.parent / "changed").exists(), result.err
    assert [row["benchmark"] for row in theirs.call("list", "--json").json["results"]] == ["tests/test_speed.py::test_rounds[2]"]


@pytest.mark.weekly  # The test with pytest covers the same build.
@pytest.mark.usefixtures("with_python")
def test_each_version_of_a_script_gets_its_own_extension_module(theirs: Any) -> None:
    """Only a header changes, which setuptools doesn't notice."""
    theirs.shares_machine = True
    add_package(theirs, ".", {"speed.py": "import tally\nprint(f'METRIC used_bytes={tally.rounds()}')\n"})
    result = theirs.call("init", "--no-ci", "--suite", "python3 speed.py")
    assert result.code == 0, result.err
    theirs.commit("measure")
    add(theirs, {"tally/rounds.h": "#define ROUNDS 20\n"})
    gate = theirs.call("gate", "--base", "HEAD~1", "--json")
    assert gate.code == 1 and gate.verdicts() == {"speed": "slower"}, gate.out + gate.err


@pytest.mark.usefixtures("with_python")
def test_an_optional_extension_module_that_does_not_compile_is_reported(theirs: Any) -> None:
    add_package(theirs, ".", {"tally/_fast.c": BROKEN_C, "speed.py": "print('METRIC used_bytes=1')\n"})
    result = theirs.call("init", "--no-ci", "--suite", "python3 speed.py")
    assert "pip compiled no extension module" in result.out, result.err


def test_a_build_cannot_prompt_on_the_terminal(theirs: Any) -> None:
    """A build that prompts would wait forever, because init hides its output."""
    controller, terminal = os.openpty()
    take_terminal = lambda: fcntl.ioctl(0, termios.TIOCSCTTY, 0)
    proc = subprocess.run([theirs.tool, "init", "--no-ci", "--build", "read answer < /dev/tty", "--suite", "./speed"], cwd=theirs.folder,
                          env=theirs.environment, stdin=terminal, start_new_session=True, preexec_fn=take_terminal, capture_output=True, text=True,
                          timeout=120)
    os.close(terminal)
    os.close(controller)
    assert "speed doesn't build: " in proc.stdout and "/dev/tty" in proc.stdout, proc.stdout + proc.stderr
