"""Tests that heap objects have the same offset within a page in both versions of a pair, and that the offset varies between
pairs."""

import collections
import shutil

import pytest
from conftest import TOOL

pytestmark = pytest.mark.extended

# Each process appends a line: the heap offset that it was given, and its object's offset within a page.
CPP = r"""#include <benchmark/benchmark.h>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
void* const object = std::malloc(2000);
static void work(benchmark::State& state) {
  for (auto _ : state) benchmark::DoNotOptimize(std::rand());
}
BENCHMARK(work)->Name("cpu");
BENCHMARK(work)->Name("wall")->UseRealTime();
int main(int count, char** arguments) {
  if (const char* offset = std::getenv("SWARMPERF_HEAP_OFFSET"))
    std::fprintf(std::fopen(std::getenv("PLACES"), "a"), "%s %d\n", offset, int(std::uintptr_t(object) % 4096));
  benchmark::Initialize(&count, arguments);
  benchmark::RunSpecifiedBenchmarks();
}
"""
GO = r"""package work

import (
    "fmt"
    "os"
    "testing"
    "unsafe"
)

var object = make([]*int, 52)

func BenchmarkWork(b *testing.B) {
    if offset := os.Getenv("SWARMPERF_HEAP_OFFSET"); offset != "" && b.N == 1 {
        file, _ := os.OpenFile(os.Getenv("PLACES"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
        fmt.Fprintln(file, offset, uintptr(unsafe.Pointer(&object[0]))%4096)
    }
    for i := 0; i < b.N; i++ {
        object[0] = new(int)
    }
}
"""


def compare(project, build, kind, *arguments):
    """Compares a commit with itself, and returns the object's page offsets, grouped by the heap offset of the pair."""
    places = project.folder.parent / "places"
    project.tool = TOOL  # the preloaded libraries are next to the real executable
    project.environment |= {"PLACES": str(places), "SWARMPERF_LOCK": str(project.folder.parent / "lock")}
    project.write(bench_dot_toml=f'schema = 1\n[build]\ncommands = ["{build}"]\nartefacts = ["bench"]\n'
                                 f'[[suite]]\nname = "work"\nkind = "{kind}"\ncommand = "./bench"\n')
    project.commit("tell the place")
    result = project.call("ab", "HEAD", "HEAD", "--all", "--layout", "as-built", "--tolerance", "50%", "--seed", "1", *arguments)
    found = collections.defaultdict(set)
    assert places.exists(), result.err
    for line in places.read_text().splitlines():
        offset, place = line.split()
        found[offset].add(place)
    return found


def assert_moved(found):
    assert all(len(places) == 1 for places in found.values()), found
    assert len(set.union(*found.values())) >= 4, found


@pytest.mark.parametrize("name", ["cpu", "wall*"])
def test_the_malloc_offset_varies_between_pairs(project, name):
    project.write(bench_dot_cpp=CPP)
    assert_moved(compare(project, "c++ bench.cpp -o bench -lbenchmark -lpthread", "benchmark", "--filter", name))


@pytest.mark.skipif(not shutil.which("go"), reason="not installed: go")
def test_the_go_heap_offset_varies_between_pairs(project):
    project.git("rm", "-r", "--quiet", ".")  # Go would treat the C++ files as part of the package
    project.write(go_dot_mod="module example.org/work\n\ngo 1.16\n", work_test_dot_go=GO)
    # Each of Go's processors has its own pages. With several, as in the plain pair, the place depends on which one the scheduler picks.
    project.environment["GOMAXPROCS"] = "1"
    assert_moved(compare(project, "go test -c -o bench .", "go"))


@pytest.mark.skipif(not shutil.which("go"), reason="not installed: go")
def test_the_go_stack_offset_varies_between_pairs(project):
    project.git("rm", "-r", "--quiet", ".")
    # A stack moves when it grows, but only by multiples of 2 KiB.
    source = GO.replace("fmt.Fprintln(", "var local int; fmt.Fprintln(").replace("&object[0]))%4096", "&local))%2048")
    project.write(go_dot_mod="module example.org/work\n\ngo 1.16\n", work_test_dot_go=source)
    found = compare(project, "go test -c -o bench .", "go")
    assert len({frozenset(places) for places in found.values()}) >= 4, found
