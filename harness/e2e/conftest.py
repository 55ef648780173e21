"""A tiny project with its own git history that knows nothing of swarmperf but a bench.toml, and a way to call the tool
as a user would. The changes planted here are large: whether a small one is found is for benchmarks, not for tests."""

import json
import os
import pathlib
import shutil
import signal
import subprocess
import tomllib

import pytest
import scripted

ROOT = pathlib.Path(__file__).resolve().parents[2]
TOOL = ROOT / "build/release/swarmperf"
# For `init`: without it, whether there's a CI job depends on the clone that the tool was built in.
RELEASED = "--releases", "https://example.invalid/{version}", "--sha256", "0" * 64
# Only the outer run needs this plugin, and loading it takes a third of the time of each pytest that a session starts.
WITHOUT_XDIST = "-p no:xdist -p no:xdist.looponfail"
# This limit only ends a command that hangs. On a slow machine, a command can wait for many minutes until others release the machine's lock.
HANG_S = 1500
# With this limit, a gate builds, chooses the benchmarks, and takes their first pair. That's enough for a test that needs no verdict on times.
# On a busy machine, it may take no pair at all, so a test mustn't count on one.
ONE_PAIR = "--budget", "0.1s"
# A busy machine adds these findings to any session with real times.
BUSY_MACHINE = {"N020", "W120", "W121", "W127", "W173"}

WORK_H = """#include <cstdint>
inline std::uint64_t mix(std::uint64_t x) { x ^= x >> 33; x *= 0xff51afd7ed558ccdULL; return x ^ (x >> 29); }
inline std::uint64_t first(int n) { std::uint64_t h = 1; for (int i = 0; i < n; ++i) h = mix(h + i); return h; }
inline std::uint64_t second(int n) { std::uint64_t h = 2; for (int i = 0; i < n; ++i) h = mix(h ^ i); return h; }
"""
BENCH_CPP = """#include <benchmark/benchmark.h>
#include "work.h"
static void b_first(benchmark::State& s) { for (auto _ : s) benchmark::DoNotOptimize(first(1000)); }
static void b_second(benchmark::State& s) { for (auto _ : s) benchmark::DoNotOptimize(second(1000)); }
BENCHMARK(b_first)->Name("first");
BENCHMARK(b_second)->Name("second");
BENCHMARK_MAIN();
"""
# The tests build the same few states again and again. ccache only knows them if their debug information names no folder.
COMMANDS = r""" "ccache c++ -O1 $CXXFLAGS -fdebug-prefix-map=\"$PWD\"=. -c bench.cpp", "c++ bench.o -lbenchmark -lpthread -o 'the suite'" """.strip()
BENCH_TOML = f"""schema = 1
[build]
commands = [{COMMANDS}]
artefacts = ["the suite"]
[[suite]]
name = "main"
command = "'./the suite'"
long_run = "0.1s"
"""


# They draw the order of their launches, and the scripted times are drawn from their seed. A test of made-up times gives
# the same answer each time.
DRAWING = {"ab", "backfill", "bisect", "gate", "profile", "run"}
# These judge what they measure.
JUDGING = {"ab", "bisect", "gate", "profile", "try"}
judged_real_times = []  # The running test adds its commands that do.


class Result:
    def __init__(self, code, out, err):
        self.code, self.out, self.err = code, out, err

    @property
    def json(self):
        return json.loads(self.out)

    def verdicts(self):
        return {r["benchmark"]: r["verdict"] for r in self.json["results"]}

    def steady_findings(self):
        """Returns the codes of the findings that don't depend on the machine's load."""
        return [finding["code"] for finding in self.json["findings"] if finding["code"] not in BUSY_MACHINE]


class Project:
    def __init__(self, folder, tool=TOOL):
        self.folder = folder
        self.tool = tool
        self.shares_machine = False  # for tests whose answers a busy machine doesn't change, such as counts
        self.makes_up_times = False  # for tests whose own suites report made-up times
        self.db = folder.parent / "store.db"
        self.environment = dict(os.environ, SWARMPERF_CACHE=str(folder.parent / "cache"), SWARMPERF_DB=str(self.db), NO_COLOR="1",
                                COLUMNS="250", PYTEST_ADDOPTS=WITHOUT_XDIST)

    def write(self, **files):
        for name, text in files.items():
            (self.folder / name.replace("_dot_", ".")).write_text(text)

    def git(self, *arguments):
        command = ["git", "-c", "user.name=t", "-c", "user.email=t@example.org", "-c", "maintenance.auto=false", *arguments]
        return subprocess.run(command, cwd=self.folder, check=True, capture_output=True, text=True).stdout.strip()

    def commit(self, subject):
        self.git("add", "-A")
        self.git("commit", "-qm", subject)
        return self.git("rev-parse", "HEAD")

    def has_made_up_numbers(self):
        """Scripted suites have them, and so do the tests' suites of the kind `metric`."""
        try:
            kinds = {suite.get("kind") for suite in tomllib.loads((self.folder / "bench.toml").read_text())["suite"]}
        except (OSError, ValueError, KeyError, TypeError, AttributeError):  # Some tests have no such file, or a broken one.
            kinds = set()
        return self.makes_up_times or kinds == {"metric"} or (self.folder / "suite.sh").exists()

    def lock(self, verb=""):
        """Tests that judge real times take turns with the machine's one lock; all others run side by side. `run` judges nothing.
        Tests whose answers a busy machine mustn't change don't see its load either."""
        ignores_load = self.shares_machine or self.has_made_up_numbers()
        if self.tool == TOOL or not (ignores_load or verb == "run"):
            return {}
        return {"SWARMPERF_LOCK": str(self.folder.parent / "lock")} | ({"SWARMPERF_ASSUME_QUIET": "1"} if ignores_load else {})

    def start(self, *arguments, folder=None, stdout=subprocess.PIPE, **more):
        verb = arguments[0] if arguments else ""
        lock = self.lock(verb)
        if verb in JUDGING and not self.has_made_up_numbers():
            judged_real_times.append(verb)
        if lock and verb in DRAWING and "--seed" not in arguments:
            arguments = (arguments[0], "--seed", "1", *arguments[1:])
        return subprocess.Popen([self.tool, *arguments], cwd=folder or self.folder, env=self.environment | lock, text=True,
                                stdin=subprocess.DEVNULL, stdout=stdout, stderr=subprocess.PIPE, **more)

    def call(self, *arguments, folder=None, timeout=HANG_S):
        process = self.start(*arguments, folder=folder)
        try:
            out, err = process.communicate(timeout=timeout)
        except subprocess.TimeoutExpired:
            process.send_signal(signal.SIGKILL)
            raise
        return Result(process.returncode, out, err)


def made_in(parent, tool=TOOL):
    folder = parent / "a project with spaces"
    folder.mkdir()
    made = Project(folder, tool)
    made.git("init", "-q", "-b", "main")
    made.write(work_dot_h=WORK_H, bench_dot_cpp=BENCH_CPP, bench_dot_toml=BENCH_TOML, _dot_gitignore="the suite\n")
    made.commit("first")
    return made


def installed_tool(name):
    """Returns the folder of a tool from scripts/install_tools.py."""
    folder = ROOT / "build/test-tools" / name
    assert (folder / ".complete").exists(), f"{name} isn't installed: run scripts/setup"
    return folder


@pytest.fixture(autouse=True)
def mark_if_measuring(request, record_property):
    """Tells scripts/run_tests.py that a test may fail by chance: it has judged real times, or has the marker."""
    yield
    if judged_real_times or request.node.get_closest_marker("measures"):
        record_property("measures", True)
    judged_real_times.clear()


@pytest.fixture(scope="session", autouse=True)
def allow_partial_install(isolate_from_caller):
    os.environ["SWARMPERF_PARTIAL_INSTALL"] = "1"  # quick_tool leaves out the libraries.


@pytest.fixture(scope="session")
def quick_tool(tmp_path_factory):
    """The tool beside a control suite whose times are scripted: most tests ask what is made of a session, and not whether
    this machine is fit for one. Those that do take TOOL."""
    folder = tmp_path_factory.mktemp("tool")
    for name in "swarmperf", "swarmperf-launch":
        shutil.copy(TOOL.parent / name, folder)
    scripted.write(folder, {"control/compute": 1000})
    shutil.copy(scripted.TIMES, folder / "swarmperf-control")
    (folder / "reports").symlink_to(ROOT / "reports")
    return folder / "swarmperf"


@pytest.fixture
def project(tmp_path, quick_tool):
    return made_in(tmp_path, quick_tool)


@pytest.fixture
def clocked(project, tmp_path):
    """Puts the clock library next to the tool, so that versions share a core, and a busy machine doesn't shorten a trial. Without it, the
    processes of Python, Node and Go take turns, and each runs about four times as long."""
    folder = shutil.copytree(project.tool.parent, tmp_path / "tool", symlinks=True)
    for library in TOOL.parent.glob("*clock*.so"):
        shutil.copy(library, folder)
    project.tool = folder / "swarmperf"
    return project


@pytest.fixture
def theirs(project):
    """A project without a bench.toml."""
    for name in "bench.toml", ".gitignore", "bench.cpp", "work.h":
        (project.folder / name).unlink()
    project.write(README="")
    project.commit("theirs")
    return project


@pytest.fixture(scope="session")
def stranger():
    return ROOT / "build/release/stranger"


def why_skipped(row):
    """Returns "unchanged code" or None. A short budget may leave a benchmark unmeasured, too, but it was meant to be measured."""
    return "unchanged code" if row["unmeasured"] == "unchanged code" else None
