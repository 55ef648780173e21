"""Allocations that are counted without Valgrind: shown next to the time, and judged if they're a metric. The suites are those of
ci/studies/allocations.py, which allocate once more in each operation if EXTRA=1."""

import shutil
import subprocess
import sys

import pytest

from conftest import ROOT, TOOL, made_in
from json_page import holds

SOURCES = ROOT / "ci/studies/fixture/allocating"
# Takes all memory from an array, and never frees it.
OWN_ALLOCATOR = """#include <cstddef>
alignas(16) static char pool[1 << 28];
static std::size_t used;
void* operator new(std::size_t size) { return pool + (used += (size + 15) / 16 * 16) - (size + 15) / 16 * 16; }
void operator delete(void*) noexcept {}
void operator delete(void*, std::size_t) noexcept {}
"""


@pytest.fixture(scope="module")
def suites(tmp_path_factory, quick_tool):
    """A project with the suites, and a tool that has its preloaded libraries."""
    folder = tmp_path_factory.mktemp("allocations")
    shutil.copytree(quick_tool.parent, folder / "tool", symlinks=True)
    for library in TOOL.parent.glob("swarmperf-*.so"):
        shutil.copy(library, folder / "tool")
    project = made_in(folder, folder / "tool/swarmperf")
    project.shares_machine = True
    project.write(own_dot_cpp=OWN_ALLOCATOR)
    subprocess.run(f"c++ -O1 -std=c++17 -c '{SOURCES}/google.cpp' && c++ google.o -lbenchmark -lpthread -o google && "
                   "c++ google.o own.cpp -lbenchmark -lpthread -o own", shell=True, cwd=project.folder, check=True)
    return project


def gate(project, command, *more, extra=1, kind="benchmark", metrics="allocations"):
    return project.call("gate", "-q", "--kind", kind, "--metrics", metrics, "--base-suite", f"env EXTRA=0 {command}",
                        "--head-suite", f"env EXTRA={extra} {command}", *more)


def changes(result):
    """Returns the calls before and after, and the function, for each benchmark."""
    assert result.code == 1, result.out + result.err
    found = {row["benchmark"]: row["allocations"] for row in result.json["results"] if row["verdict"] == "slower"}
    return {name: (round(change["base_calls"]), round(change["head_calls"]), change["function"]) for name, change in found.items()}


def test_native_code_is_counted_where_it_is_timed(suites):
    result = gate(suites, "./google", "--json")
    holds("gate", result.out)
    found = changes(result)
    assert found.pop("buffer")[:2] == (0, 1), "its buffer only grows once"
    assert found == {"tables": (100, 101, "copy_token"), "paused": (100, 101, "copy_token"), "reads_clock": (0, 1, "copy_token")}


def test_an_unchanged_program_passes(suites):
    result = gate(suites, "./google", "--json", "-f", "!buffer", extra=0)
    assert result.code == 0 and set(result.verdicts().values()) == {"same"}, result.out
    assert not any(row["allocations"] for row in result.json["results"])


@pytest.mark.measures
def test_a_change_is_shown_beside_the_time_and_does_not_block(suites):
    comment = suites.folder / "comment.md"
    result = gate(suites, "./google", "-f", "tables", "--tolerance", "100%", "--markdown", str(comment), metrics="time")
    assert result.code == 0, result.out + result.err
    (row,) = [line for line in result.out.replace("->", "→").splitlines() if "allocations" in line]
    assert "same" in row and "allocations 100 → 101 (" in row
    assert "| 100 → 101 (" in comment.read_text().split("<details>")[0]


def test_an_own_allocator_is_no_silent_pass(suites):
    result = gate(suites, "./own", "-f", "tables")
    assert result.code == 3 and "an allocator of its own" in result.out, result.out + result.err


def test_python_counts_objects_that_are_freed_again(suites):
    pytest.importorskip("pytest_benchmark")
    shutil.copy(SOURCES / "tokens.py", suites.folder / "test_tokens.py")
    found = changes(gate(suites, f"{sys.executable} -m pytest test_tokens.py", "--json", kind="pytest"))
    assert [(head - base, function) for base, head, function in found.values()] == [(1, "copy_token")] * 2


@pytest.mark.skipif(shutil.which("go") is None, reason="needs Go")
@pytest.mark.weekly
def test_go_leaves_out_the_preparation(suites):
    shutil.copytree(SOURCES / "go", suites.folder / "go")
    found = changes(gate(suites, "go test -C go .", "--json", "-f", "Prepared", kind="go"))
    assert found == {"BenchmarkPrepared": (1, 2, "allocating.copyToken")}
