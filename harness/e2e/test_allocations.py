"""Tests counting allocations without Valgrind. The counts are shown next to the time, and judged if they're a selected metric. The
suites come from ci/studies/fixture/allocating, and make one extra allocation in each operation if EXTRA=1."""

import shutil
import subprocess
import sys

import pytest

from conftest import ROOT, TOOL, made_in
from json_page import holds

pytestmark = pytest.mark.extended

SOURCES = ROOT / "ci/studies/fixture/allocating"
# Takes all memory from an array, and never frees it.
OWN_ALLOCATOR = """#include <cstddef>
alignas(16) static char pool[1 << 28];
static std::size_t used;
void* operator new(std::size_t size) { return pool + (used += (size + 15) / 16 * 16) - (size + 15) / 16 * 16; }
void operator delete(void*) noexcept {}
void operator delete(void*, std::size_t) noexcept {}
"""
# Allocates once in each operation, and once more in every 50th if EXTRA is 1.
RARE_CALLS = """#include <benchmark/benchmark.h>
static void rare(benchmark::State& state) {
  int operations = 0;
  for (auto _ : state) {
    for (int calls = EXTRA && ++operations % 50 == 0 ? 2 : 1; calls > 0; --calls) { char* volatile p = new char[8]; delete[] p; }
  }
}
BENCHMARK(rare)->Name("long");
BENCHMARK(rare)->Name("short")->Iterations(100);
BENCHMARK_MAIN();
"""


@pytest.fixture(scope="module")
def suites(tmp_path_factory, quick_tool):
    """Creates a project with the suites, and a copy of swarmperf that includes the preloaded libraries."""
    folder = tmp_path_factory.mktemp("allocations")
    shutil.copytree(quick_tool.parent, folder / "tool", symlinks=True)
    for library in TOOL.parent.glob("swarmperf-*.so"):
        shutil.copy(library, folder / "tool")
    project = made_in(folder, folder / "tool/swarmperf")
    project.shares_machine = True
    project.write(own_dot_cpp=OWN_ALLOCATOR, rare_dot_cpp=RARE_CALLS)
    subprocess.run(f"c++ -O1 -std=c++17 -c '{SOURCES}/google.cpp' && c++ google.o -lbenchmark -lpthread -o google && "
                   "c++ google.o own.cpp -lbenchmark -lpthread -o own && "
                   "for extra in 0 1; do c++ -DEXTRA=$extra rare.cpp -lbenchmark -lpthread -o rare$extra; done", shell=True, cwd=project.folder, check=True)
    return project


def gate(project, command, *more, extra=1, kind="benchmark", metrics="allocations"):
    return project.call("gate", "-q", "--kind", kind, "--metrics", metrics, "--base-suite", f"env EXTRA=0 {command}",
                        "--head-suite", f"env EXTRA={extra} {command}", *more)


def changes(result):
    """Returns, for each slower benchmark, the number of allocations before and after, and the function responsible."""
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
def test_a_change_is_shown_next_to_the_time_and_does_not_block(suites):
    comment = suites.folder / "comment.md"
    result = gate(suites, "./google", "-f", "tables", "--tolerance", "100%", "--markdown", str(comment), metrics="time")
    assert result.code == 0, result.out + result.err
    (row,) = [line for line in result.out.replace("->", "→").splitlines() if "allocations" in line]
    assert "same" in row and "allocations 100 → 101 (" in row
    assert "| 100 → 101 (" in comment.read_text().split("<details>")[0]


def test_a_custom_allocator_does_not_pass_silently(suites):
    result = gate(suites, "./own", "-f", "tables")
    assert result.code == 3 and "an allocator of its own" in result.out, result.out + result.err


def test_less_than_one_more_call_fails_without_valgrind(suites, monkeypatch):
    monkeypatch.setitem(suites.environment, "PATH", str(suites.folder))
    result = suites.call("gate", "-q", "--metrics", "allocations", "--base-suite", "./rare0", "--head-suite", "./rare1", "-f", "long")
    assert result.code == 1 and "allocations 1 → 1.0" in result.out.replace("->", "→"), result.out + result.err


def test_valgrind_proves_two_more_calls_in_a_whole_run(suites):
    result = suites.call("gate", "-q", "--json", "--metrics", "allocations", "--base-suite", "./rare0", "--head-suite", "./rare1", "-f", "short")
    assert result.code == 1, result.out + result.err
    assert [(row["base"], row["head"]) for row in result.json["results"]] == [(1, 1.02)]


@pytest.mark.measures
def test_a_gate_that_needs_valgrind_does_not_pass_without_it(suites, monkeypatch):
    command = shutil.which("true")
    monkeypatch.setitem(suites.environment, "PATH", str(suites.folder))
    result = suites.call("gate", "-q", "--kind", "command", "--metrics", "time,allocations", "--tolerance", "100%", "--base-suite", command,
                         "--head-suite", command)
    assert result.code == 3 and "valgrind is not installed" in result.out, result.out + result.err


def test_the_metric_alone_is_refused_if_no_benchmark_has_a_counter(suites):
    result = gate(suites, "echo 1", "--better", "less", kind="metric")
    assert result.code == 2 and "cannot be counted for any of the benchmarks" in result.err, result.out + result.err


@pytest.mark.weekly  # test_native_code_is_counted_where_it_is_timed covers the log, and Catch2 compiles slowly.
def test_catch2_is_counted_in_its_samples(suites):
    if subprocess.run(["c++", "-std=c++17", SOURCES / "catch2.cpp", "-o", "catch2"], cwd=suites.folder).returncode != 0:
        pytest.skip("needs Catch2 2")
    found = changes(gate(suites, "./catch2", "--json", kind="catch2"))
    assert found == {"tokens/tables": (100, 101, "copy_token"), "tokens/prepared": (1, 2, "copy_token")}
    assert changes(gate(suites, "./catch2", "--json", "-f", "tables", kind="catch2")).keys() == {"tokens/tables"}
    assert gate(suites, "./catch2", kind="catch2", extra=0).code == 0


@pytest.mark.weekly  # hooks/allocations.test.mjs covers the counting.
def test_javascript_counts_bytes(suites):
    if subprocess.run(["node", "--input-type=module", "-e", "import 'tinybench'"], cwd=SOURCES).returncode != 0:
        pytest.skip("tinybench is not installed: npm ci")
    result = gate(suites, f"node {SOURCES}/tokens.mjs", "--json", kind="tinybench")
    assert result.code == 1, result.out + result.err
    assert [row["head"] - row["base"] for row in result.json["results"]] == pytest.approx([40, 40], abs=8)
    assert gate(suites, f"node {SOURCES}/tokens.mjs", kind="tinybench", extra=0).code == 0


def test_python_counts_objects_that_are_freed_again(suites):
    pytest.importorskip("pytest_benchmark")
    shutil.copy(SOURCES / "tokens.py", suites.folder / "test_tokens.py")
    found = changes(gate(suites, f"{sys.executable} -m pytest test_tokens.py", "--json", kind="pytest"))
    assert [(head - base, function) for base, head, function in found.values()] == [(1, "copy_token")] * 2


@pytest.mark.skipif(shutil.which("go") is None, reason="needs Go")
@pytest.mark.weekly
def test_go_excludes_allocations_during_setup(suites):
    shutil.copytree(SOURCES / "go", suites.folder / "go")
    found = changes(gate(suites, "go test -C go .", "--json", "-f", "Prepared", kind="go"))
    assert found == {"BenchmarkPrepared": (1, 2, "allocating.copyToken")}
