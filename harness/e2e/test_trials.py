"""A trial sees the real program, notices data that the versions lack, and a gate isn't misled by edited benchmarks."""

import platform
import re
import shutil
import sqlite3
import subprocess
import sys

import pytest
from conftest import ONE_PAIR, why_skipped

pytestmark = pytest.mark.extended

needs_go = pytest.mark.skipif(not shutil.which("go"), reason="not installed: go")
NO_VERDICT = 3


def commit(project, files):
    for name, text in files.items():
        (project.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (project.folder / name).write_text(text)
    project.commit("a state")


def gate(project, *more):
    project.shares_machine = True
    return project.call("gate", "--base", "HEAD~1", "--layout", "as-built", "--json", *more)


def toml(command, kind="metric", build="true", data=""):
    better = 'better = "less"\nexact = true\n' if kind == "metric" else ""
    return f"schema = 1\n[build]\ncommands = ['{build}']\n{data}\n[[suite]]\nname = 'cost'\nkind = '{kind}'\ncommand = '{command}'\n{better}"


RING = """#include <linux/io_uring.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>
int main(void) {
  struct io_uring_params params = {0};
  int cost = 100;
  if (syscall(SYS_io_uring_setup, 4, &params) >= 0 && fscanf(fopen("cost.txt", "r"), "%d", &cost) != 1) return 1;
  printf("METRIC cost=%d\\n", cost);
}
"""
# This reads cost.txt with the calls of 32-bit x86, which need addresses below 4 GB.
OTHER_ARCHITECTURE = """#include <stdio.h>
static char text[16];
int main(void) {
  int file, size;
  __asm__ volatile("int $0x80" : "=a"(file) : "a"(5), "b"("cost.txt"), "c"(0) : "memory");
  __asm__ volatile("int $0x80" : "=a"(size) : "a"(3), "b"(file), "c"(text), "d"(15) : "memory");
  printf("METRIC cost=%s", text);
}
"""


@pytest.mark.parametrize("source", [RING, OTHER_ARCHITECTURE], ids=["io_uring", "32 bits"])
def test_a_program_that_a_trial_cannot_follow_is_measured(theirs, source):
    if source is OTHER_ARCHITECTURE and platform.machine() != "x86_64":
        pytest.skip("needs x86-64")
    build = "cc -no-pie -o cost cost.c"
    commit(theirs, {"cost.c": source, "cost.txt": "100\n", ".gitignore": "/cost\n", "bench.toml": toml("./cost", build=build)})
    commit(theirs, {"cost.txt": "300\n"})
    if subprocess.run(f"{build} && ./cost", shell=True, cwd=theirs.folder, capture_output=True, text=True).stdout.strip() != "METRIC cost=300":
        pytest.skip("this kernel refuses the call")
    result = gate(theirs)
    assert result.code == 1, result.out + result.err


GO_TOML = toml("./shop.test", "go", "go test -c -o shop.test .")
GO = {"go.mod": "module example.org/shop\n\ngo 1.21\n", ".gitignore": "/shop.test\n/corpus\n", "bench.toml": GO_TOML}
# The benchmark reports a made-up time, which is the cost of one item times the number of items.
GO_BENCHMARK = """package shop

import "testing"

func BenchmarkTotal(b *testing.B) {
    items := 40
    b.ReportMetric(float64(Cost()*items), "ns/op")
}

func BenchmarkOther(b *testing.B) {
    b.ReportMetric(1000, "ns/op")
}
"""


def go_library(cost, head=""):
    return f"package shop\n\n{head}\n//go:noinline\nfunc Cost() int {{ return {cost} }}\n"


@needs_go
def test_go_benchmarks_share_their_processes_and_a_crash_costs_only_one(theirs, clocked):
    others = "".join(f'func BenchmarkIdle{i}(b *testing.B) {{ b.ReportMetric(1000, "ns/op") }}\n' for i in range(16))
    fragile = 'func BenchmarkFragile(b *testing.B) { if crashes && b.N > 1 { panic("full") }; b.ReportMetric(1000, "ns/op") }\n'
    commit(theirs, GO | {"shop.go": go_library(100, "var crashes = false"), "shop_test.go": GO_BENCHMARK + others + fragile})
    commit(theirs, {"shop.go": go_library(300, 'import "os"\nvar crashes = os.Getenv("SWARMPERF_BESIDE") != ""')})
    result = gate(theirs, "--all")
    verdicts = [row["verdict"] for row in result.json["results"]]
    assert [verdicts.count(word) for word in ("slower", "failed", "same")] == [1, 1, 17], result.out + result.err
    steps = gate(theirs, "--all", "--filter", "*Idle*").json["steps"]
    assert sum(step["processes"] for step in steps if step["name"] == "first pairs") < 2 * 4 * 16


@needs_go
def test_each_benchmark_of_a_sweep_gets_all_alignments_although_a_suspect_is_ahead(theirs, clocked):
    theirs.shares_machine = True
    # BenchmarkTotal looks slower in the first layouts, so it gets further pairs before the others.
    library = go_library("cost", 'import ("os"; "strings")\nvar cost = 100\nfunc init() { if strings.HasSuffix(os.Args[0], "-01") { cost = 300 } }')
    others = "".join(f'func BenchmarkIdle{i}(b *testing.B) {{ b.ReportMetric(1000, "ns/op") }}\n' for i in range(4))
    commit(theirs, GO | {"shop.go": go_library(100), "shop_test.go": GO_BENCHMARK + others})
    commit(theirs, {"shop.go": library})
    result = theirs.call("gate", "--base", "HEAD~1", "--all", "--tolerance", "100%")  # Otherwise, it would get 600.
    if "W113" in result.out:
        pytest.skip("not installed: Go 1.23")
    with sqlite3.connect(theirs.db) as store:
        counts = store.execute("SELECT count(DISTINCT layout_seed % 4) FROM launch WHERE benchmarks LIKE '%Idle%' GROUP BY benchmarks").fetchall()
        (suspects_pairs,) = store.execute("SELECT count(*) / 2 FROM launch WHERE benchmarks = 'BenchmarkTotal'").fetchone()
    assert counts == [(4,)] * 4 and suspects_pairs > 4, result.out + result.err


@needs_go
@pytest.mark.parametrize("change", [
    {"shop_test.go": "//go:debug panicnil=1\n" + GO_BENCHMARK},
    {"bench.toml": GO_TOML.replace("-c", "-c -ldflags=-X=example.org/shop.mode=thorough")}], ids=["go:debug", "ldflags"])
def test_a_setting_that_only_reaches_the_linker_of_go_is_measured(theirs, change):
    commit(theirs, GO | {"shop.go": go_library("100 * len(mode)", 'var mode = "fast"'), "shop_test.go": GO_BENCHMARK})
    commit(theirs, change)
    result = gate(theirs, *ONE_PAIR, "--filter", "Total")
    assert [why_skipped(row) for row in result.json["results"]] == [None], result.err


@pytest.mark.parametrize("script, kept, more", [
    ("cat corpus/a.txt 2>/dev/null || echo METRIC cost=1", {}, ()),
    ("cat corpus/a.txt 2>/dev/null || echo METRIC cost=1", {}, ("--all",)),
    ("cat corpus/*.txt 2>/dev/null || echo METRIC cost=1", {"corpus/.gitkeep": ""}, ())], ids=["file", "all", "listed folder"])
def test_ignored_data_that_a_benchmark_misses_is_no_pass(theirs, script, kept, more):
    commit(theirs, kept | {"cost.sh": script, "corpus/a.txt": "METRIC cost=5\n", ".gitignore": "*.txt\n", "bench.toml": toml("sh cost.sh")})
    commit(theirs, {"other.c": "int other;\n"})
    result = gate(theirs, *more)
    assert result.code == NO_VERDICT and 'data = ["corpus"]' in result.err, result.out + result.err
    commit(theirs, {"bench.toml": toml("sh cost.sh", data="data = ['corpus']")})
    result = gate(theirs, *more)
    assert result.code == 0, result.out + result.err


def test_a_package_file_that_another_build_left_is_no_missing_data(theirs):
    settings = toml("node out/cost.js", build="mkdir -p out && cp cost.js out")
    commit(theirs, {"cost.js": 'console.log("METRIC cost=1");', ".gitignore": "out\n", "bench.toml": settings})
    commit(theirs, {"other.c": "int other;\n", "out/package.json": "{}"})
    result = gate(theirs)
    assert result.code == 0, result.out + result.err


def test_outputs_and_the_files_of_tools_are_no_missing_data(theirs):
    script = "ls node_modules __pycache__ .venv/bin data/absent >/dev/null 2>&1; test -e out.txt; echo 1 >out.txt; rm out.txt; echo METRIC cost=1"
    ignored = ["node_modules/a", "__pycache__/a", ".venv/bin/a", "data/present", "out.txt"]
    commit(theirs, dict.fromkeys(ignored, "x") | {"cost.sh": script, ".gitignore": "\n".join(ignored), "bench.toml": toml("sh cost.sh")})
    commit(theirs, {"other.c": "int other;\n"})
    result = gate(theirs)
    assert result.code == 0, result.out + result.err


@needs_go
def test_data_that_only_the_listing_misses_is_no_pass(theirs):
    skipping = '\nfunc BenchmarkParse(b *testing.B) {\n\tif _, err := os.Stat("corpus/a"); err != nil {\n\t\tb.Skip("no corpus")\n\t}\n}\n'
    tests = GO_BENCHMARK.replace('import "testing"', 'import "os"\nimport "testing"') + skipping
    commit(theirs, GO | {"shop.go": go_library(100), "shop_test.go": tests, "corpus/a": "x"})
    commit(theirs, {"README": "more"})
    result = gate(theirs)
    assert result.code == NO_VERDICT and "corpus/a" in result.err, result.out + result.err


def test_a_skipped_benchmark_is_not_unchanged(project):
    source = (project.folder / "bench.cpp").read_text()
    commit(project, {"bench.cpp": source.replace("{ for (auto _ : s) benchmark::DoNotOptimize(second(1000)); }", '{ s.SkipWithError("no GPU"); }')})
    commit(project, {"README": "more"})
    result = gate(project)
    assert result.verdicts() == {"first": "same", "second": "skipped"}, result.err
    assert "no GPU" in result.json["results"][1]["note"] and "1 more was not measured" in result.json["headline"]


@needs_go
def test_a_benchmark_that_go_skips_in_both_versions_is_listed(theirs):
    skipping = '\nfunc BenchmarkGPU(b *testing.B) {\n\tb.Skip("no GPU")\n}\n'
    commit(theirs, GO | {"shop.go": go_library(100), "shop_test.go": GO_BENCHMARK + skipping})
    commit(theirs, {"README": "more"})
    result = gate(theirs)
    notes = {row["benchmark"]: row["note"] for row in result.json["results"] if row["verdict"] == "skipped"}
    assert result.code == 0 and list(notes) == ["BenchmarkGPU"] and "no GPU" in notes["BenchmarkGPU"], result.out + result.err


def test_benchmarks_that_pytest_skips_in_both_versions_are_listed(theirs):
    pytest.importorskip("pytest_benchmark")
    tests = ("import pytest\ndef test_sum(benchmark):\n    benchmark(int)\ndef test_no_benchmark():\n    pass\n"
             "@pytest.mark.skip('no GPU')\ndef test_gpu(benchmark):\n    benchmark(int)\n")
    module = "import pytest\npytest.skip('no driver', allow_module_level=True)\ndef test_it(benchmark):\n    pass\n"
    # A new file in a folder that Python lists, or one that pytest 7 meets in its search, would have test_sum timed.
    suite = toml(f"{sys.executable} -m pytest test_a.py test_b.py", "pytest")
    commit(theirs, {"test_a.py": tests, "test_b.py": module, "bench.toml": suite, "README.md": ""})
    commit(theirs, {"README.md": "more"})
    result = gate(theirs)
    notes = {row["benchmark"]: row["note"] for row in result.json["results"] if row["verdict"] == "skipped"}
    assert result.code == 0 and notes == {"test_a.py::test_gpu": "no GPU", "test_b.py": "no driver"}, result.out + result.err
    assert not any(row["pairs"] for row in result.json["results"]), result.err


@needs_go
@pytest.mark.parametrize("cost, tests, code, edited", [
    (200, GO_BENCHMARK.replace("40", "20"), 1, ["BenchmarkTotal"]),
    (100, GO_BENCHMARK.replace("40", "80"), 0, ["BenchmarkTotal"]),
    (100, GO_BENCHMARK + "\nfunc TestCost(t *testing.T) { Cost() }\n", 0, [])], ids=["shrunk", "grown", "added test"])
def test_an_edited_benchmark_is_judged_with_the_same_files(theirs, cost, tests, code, edited):
    commit(theirs, GO | {"shop.go": go_library(100), "shop_test.go": GO_BENCHMARK})
    commit(theirs, {"shop.go": go_library(cost), "shop_test.go": tests})
    result = gate(theirs)
    assert result.code == code, result.out + result.err
    rows = [row for row in result.json["results"] if row["edited"]]
    assert [row["benchmark"] for row in rows] == edited and all("shop_test.go" in row["note"] for row in rows)
    assert ("both versions get the new" in result.err) == bool(edited)


@pytest.mark.parametrize("change", [
    {"bench/cost.sh": "echo METRIC cost=$((80 * $(cat cost.txt)))"},
    {"bench/cost.sh": "echo METRIC cost=$((20 * $(cat cost.txt)))", "cost.txt": "200"}], ids=["in the file", "hidden by the file"])
def test_a_file_that_may_hold_code_under_test_has_to_pass_both_ways(theirs, change):
    commit(theirs, {"bench/cost.sh": "echo METRIC cost=$((40 * $(cat cost.txt)))", "cost.txt": "100", "bench.toml": toml("sh bench/cost.sh")})
    commit(theirs, change)
    result = gate(theirs)
    assert result.code == 1 and result.json["results"][0]["edited"], result.out + result.err


MANY_SIZES = """package shop

import ("fmt"; "testing")

var sink []byte

func BenchmarkSizes(b *testing.B) {
    for size := 1; size <= 3; size++ {
        b.Run(fmt.Sprint(size), func(b *testing.B) {
            for i := 0; i < b.N && size == 1; i++ { sink = make([]byte, Cost()) }
            b.ReportMetric(float64(1000*size), "ns/op")
        })
    }
}
"""


@needs_go
def test_a_benchmark_that_allocates_more_gets_a_long_pair(theirs, clocked):
    commit(theirs, GO | {"shop.go": go_library(64), "shop_test.go": MANY_SIZES})
    commit(theirs, {"shop.go": go_library(640)})
    theirs.shares_machine = True
    result = theirs.call("gate", "--base", "HEAD~1", "--layout", "as-built", "--all", "--metrics", "time,allocations", "--explain")
    assert re.findall(r"(BenchmarkSizes/\d+): [^\n\"]*1 long", result.out + result.err) == ["BenchmarkSizes/1"], result.out + result.err


# An operation has a made-up time of 50 µs, so a long pair has 10,000. Under the tracer, it pretends to have time for only 6,000.
BUSY_WITH_FILES = """import json, os, sys
flags = dict(word[2:].split("=", 1) for word in sys.argv[1:])
declared = {"protocol": 1, "flags": ["iterations", "batches"], "threads": "single", "benchmarks": [{"name": "files", "tags": ["gate"]}]}
entries = []
if "benchmark_list_tests" not in flags:
    for i in range(int(flags.get("iterations", 6000)) * int(flags.get("batches", 1))):
        os.stat("late.txt" if i == 9000 else "early.txt")
    entries = [{"name": "files", "iterations": 1000, "real_time": 50, "cpu_time": 50, "time_unit": "us"}]
json.dump({"context": {"swarmperf": json.dumps(declared)}, "benchmarks": entries}, open(flags["benchmark_out"], "w"))
"""


def test_a_suite_that_takes_iterations_gets_a_whole_trial_however_many_files_it_opens(theirs):
    commit(theirs, {"files.py": BUSY_WITH_FILES, "early.txt": "", "late.txt": "", "bench.toml": toml(f"{sys.executable} -I files.py", "benchmark")})
    for file, reason in ("other.txt", "unchanged code"), ("late.txt", None):
        commit(theirs, {file: "new"})
        result = gate(theirs, *ONE_PAIR)
        assert [why_skipped(row) for row in result.json.get("results", [])] == [reason], result.out + result.err
