"""Tests which edits of a Python module the trial of a benchmark detects."""
import json
import os
import pathlib
import subprocess
import sys

import pytest

MODULE = '''"""Numbers."""
import typing

if typing.TYPE_CHECKING:
    import decimal

LIMIT = 10


def used(n):
    """Doubles."""
    return 2 * n  # quickly


def unused(n):
    return 3 * n


def lazy(n):
    return [n]


class Box:
    @property
    def size(self):
        return 4

    @size.setter
    def size(self, value):
        self.kept = 5

    def maker(self):
        def inner():
            return 6
        return inner, lambda: 7
'''
SUITE = """import inspect, multiprocessing, subprocess, sys, threading
from swarmperf_functions import recorder
import numbers_of_ours as ours

with recorder.benchmark("one"):
    {}
recorder.report()
"""


@pytest.fixture(params=[{}, {"SWARMPERF_FIRST_CALLS": "1"}], ids=["brief", "full"])
def trial(tmp_path, request):
    def hashes(module, statement):
        """Returns the hashes of the module's functions that ran, or None if the trial reports nothing about the module."""
        (tmp_path / "numbers_of_ours.py").write_text(module)
        (tmp_path / "suite.py").write_text(SUITE.format(statement))
        report = tmp_path / "functions"
        report.write_text("")
        subprocess.run([sys.executable, "-B", "suite.py"], cwd=tmp_path, check=True, env=os.environ | request.param | {
            "PYTHONPATH": str(pathlib.Path(__file__).parent), "SWARMPERF_FUNCTIONS": str(report), "SWARMPERF_ROOT": str(tmp_path.resolve())})
        texts = [text for line in report.read_text().splitlines() for text in json.loads(line)["texts"].items()]
        return {place: text for place, text in texts if place.startswith("numbers_of_ours.py ")} or None
    hashes.is_full = bool(request.param)
    return hashes


def differ(trial, statement, old, new):
    assert old in MODULE
    before, after = trial(MODULE, statement), trial(MODULE.replace(old, new), statement)
    assert before and after
    return before != after


@pytest.mark.parametrize("statement, old, new", [
    ("ours.used(1)", "2 * n", "n + n"),
    ("ours.used(1)", "LIMIT = 10", "LIMIT = 11"),
    ("ours.used(1)", "def unused(n)", "def unused(n=print())"),
    ("ours.Box().size = 1", "kept = 5", "kept = 50"),
    ("ours.Box().maker()[0]()", "return 6", "return 60"),
    ("ours.Box().maker()", "lambda: 7", "lambda: 70"),
    ("ours.lazy(1)", "return [n]", "yield n"),
    ("sys.settrace(None); ours.used(1)", "2 * n", "n + n"),
    ("thread = threading.Thread(target=ours.unused, args=[1]); thread.start(); thread.join()", "3 * n", "n * 3"),
    pytest.param("ours.unused.__code__", "3 * n", "n * 3", id="compiled as by Numba"),
    ("ours.unused.__doc__", "return 3 * n", '"""Triples."""\n    return 3 * n'),
])
def test_edits_that_affect_the_benchmark_are_detected(trial, statement, old, new):
    assert differ(trial, statement, old, new)


@pytest.mark.parametrize("statement, old, new", [
    ("ours.used(1)", "3 * n", "n * 3"),
    ("ours.used(1)", '"""Numbers."""', '"""Sums."""\n\n# More lines.'),
    ("ours.used(1)", '"""Doubles."""\n    return 2 * n  # quickly', "return (2*n)"),
    ("ours.used(1)", "import decimal", "import fractions"),
    ("ours.Box().size", "kept = 5", "kept = 50"),
    ("ours.Box().maker()", "return 6", "return 60"),
])
def test_edits_of_code_that_does_not_run_are_ignored(trial, statement, old, new):
    assert not differ(trial, statement, old, new)


@pytest.mark.parametrize("statement", [
    "inspect.getsource(ours.used)",
    "__import__('pathlib').Path(ours.__file__).read_bytes()",
    "subprocess.run([sys.executable, '-c', 'import numbers_of_ours'])",
    "child = subprocess.Popen(['cat'], stdin=subprocess.PIPE)",
    "child = multiprocessing.get_context('fork').Process(target=ours.unused, args=[1]); child.start(); child.join()",
])
def test_a_module_counts_as_a_whole_if_it_is_read_as_text_or_may_run_elsewhere(trial, statement):
    assert trial(MODULE, statement) is None


def test_a_call_from_a_c_thread_is_not_missed(trial):
    ran = trial(MODULE, "import ctypes as c; libc, thread, call = c.CDLL(None), c.c_ulong(), c.CFUNCTYPE(c.c_long, c.c_long)(ours.unused); "
                        "libc.pthread_create(c.byref(thread), None, call, None); libc.pthread_join(thread, None)")
    assert "numbers_of_ours.py unused#0" in ran if trial.is_full else ran is None


def test_only_a_brief_trial_slows_calls_down(trial):
    assert trial(MODULE, f"assert (sys.gettrace() is None) == {trial.is_full}")


def test_of_the_installed_packages_only_the_project_is_split(tmp_path):
    site = tmp_path / "site-packages"
    site.mkdir()
    for file in site / "ours.py", site / "theirs.py", tmp_path / "ours.py":
        file.write_text("")
    script = f"from swarmperf_sources import Sources; print(*Sources('{tmp_path}/', {{'{site}/ours.py', '{site}/theirs.py'}}, set()).all_texts())"
    printed = subprocess.run([sys.executable, "-B", "-c", script], cwd=pathlib.Path(__file__).parent, check=True, capture_output=True, text=True)
    assert printed.stdout == "site-packages/ours.py #0\n"
