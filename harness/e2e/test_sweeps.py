"""Tests that the survey calibrates, and that tools without a hook go through many benchmarks in step."""
import shutil
import sqlite3
from collections import defaultdict

import pytest
from conftest import TOOL
from test_each_language import javascript, needs, python, rust
from test_trials import GO, commit, gate, needs_go, toml

pytestmark = pytest.mark.extended

COUNT = 12
# Each call logs its pair and its benchmark. One version loses time in each call, so the other would run ahead.
BENCH = """#include <benchmark/benchmark.h>
#include <unistd.h>
#include <algorithm>
#include <fstream>
static void BM_work(benchmark::State& s) {
  const char *own = getenv("SWARMPERF_OWN_COUNTER"), *other = getenv("SWARMPERF_OTHER_COUNTER");
  if (own) std::ofstream(getenv("CALLS"), std::ios::app) << std::min<std::string>(own, other) << " " << s.range(0) << "\\n";
  if (own && IS_NEW) usleep(5000);
  if (IS_NEW && getenv("CRASH") && getenv("SWARMPERF_BESIDE") && s.range(0) == 1) abort();
  for (auto _ : s) for (int i = 0; i < 1000; ++i) benchmark::DoNotOptimize(i);
}
BENCHMARK(BM_work)->DenseRange(0, 5);
BENCHMARK_MAIN();
"""
QUICK = "--all", "--tolerance", "100%"


def test_google_benchmark_sweeps_in_step_and_a_crash_costs_one_benchmark(theirs, clocked, tmp_path):
    shutil.copy(TOOL.with_name("swarmperf-sweep.so"), theirs.tool.parent)
    settings = toml("./bench", "benchmark", "c++ -O1 bench.cpp -o bench -lbenchmark -lpthread") + 'long_run = "50ms"\n'
    for is_new in "false", "true":
        commit(theirs, {"bench.toml": settings, ".gitignore": "/bench\n", "bench.cpp": BENCH.replace("IS_NEW", is_new)})
    theirs.environment["CALLS"] = str(tmp_path / "calls")
    gate(theirs, *QUICK)
    calls = defaultdict(list)
    for line in (tmp_path / "calls").read_text().splitlines():
        pair, number = line.rsplit(" ", 1)
        calls[pair].append(int(number))
    assert any(len(set(numbers)) > 2 for numbers in calls.values())
    assert all(numbers == sorted(numbers) for numbers in calls.values())
    theirs.environment["CRASH"] = "1"
    rows = gate(theirs, *QUICK).json["results"]
    assert len(rows) == 6 and [row["benchmark"] for row in rows if row["verdict"] == "failed"] == ["BM_work/1"]


@pytest.mark.parametrize("language, file, before, added", [
    (python, "test_work.py", "def test_mix", "def test_NAME(benchmark):\n    benchmark(work)\n"),
    pytest.param(javascript, "bench.mjs", ".run()", '.add("NAME", () => x = work(x))', marks=pytest.mark.weekly),
    pytest.param(rust, "benches/speed.rs", "fn main", "#[divan::bench]\nfn NAME() -> u32 { work::work() }\n", marks=[pytest.mark.weekly, needs("cargo")])],
    ids=["pytest", "tinybench", "divan"])
def test_other_tools_measure_several_benchmarks_in_a_process(theirs, clocked, language, file, before, added):
    shutil.copy(TOOL.with_name("swarmperf-sweep.so"), theirs.tool.parent)
    kind, start, build, files = language()
    files[file] = files[file].replace(before, "".join(added.replace("NAME", name) for name in "abcde") + before)
    files["bench.toml"] = f'schema = 1\n[build]\ncommands = {build}\n[[suite]]\nname = "speed"\nkind = "{kind}"\n{start}\nlong_run = "50ms"\n'
    for steps in "5000", "5001":
        commit(theirs, {name: text.replace("STEPS", steps) for name, text in files.items()})
    rows = gate(theirs, *QUICK).json["results"]
    assert len(rows) == 6 and all(row["pairs"] for row in rows)
    with sqlite3.connect(theirs.db) as store:
        assert max(store.execute("SELECT count(*) FROM launch WHERE side = 'base' AND mode = 'time' GROUP BY started_ns"))[0] > 1


# Each process logs its start and whether it's traced.
GO_SUITE = """package shop
import ("fmt"; "os"; "sync"; "testing")
var sum int
func init() {
    log, _ := os.OpenFile(os.Getenv("STARTS"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0600)
    fmt.Fprintln(log, os.Getenv("SWARMPERF_TRACER_SCHEDSTAT") != "")
}
func BenchmarkFanOut(b *testing.B) {
    var group sync.WaitGroup
    for k := 0; k < 2; k++ {
        group.Add(1)
        go func() { for i := 0; i < b.N; i++ { sum += i }; group.Done() }()
    }
    group.Wait()
    b.ReportMetric(1000, "ns/op")
}
""" + "".join(f'func BenchmarkSum{i}(b *testing.B) {{ for i := 0; i < b.N; i++ {{ sum += i }}; b.ReportMetric(1000, "ns/op") }}\n' for i in range(COUNT))


@pytest.fixture
def starts(theirs, clocked, tmp_path):
    commit(theirs, GO | {"shop_test.go": GO_SUITE, "shop.go": "package shop\n", "bench.toml": GO["bench.toml"] + 'long_run = "50ms"\n'})
    theirs.environment["STARTS"] = str(tmp_path / "starts")
    return tmp_path / "starts"


@needs_go
def test_one_process_lists_traces_and_calibrates_a_version_of_a_go_suite(theirs, starts):
    commit(theirs, {"shop.go": "package shop\nfunc init() { println() }\n"})
    processes = {step["name"]: step["processes"] for step in gate(theirs, *QUICK).json["steps"]}
    assert starts.read_text().count("true") == 2 and processes["calibration"] < 2 * COUNT
    with sqlite3.connect(theirs.db) as store:
        assert set(store.execute("SELECT pairing FROM launch WHERE benchmarks = 'BenchmarkFanOut' AND mode = 'time'")) == {("alternate",)}


@needs_go
def test_that_process_clears_a_comment_unless_a_benchmark_reads_it(theirs, starts):
    commit(theirs, {"bench.toml": GO["bench.toml"]})  # A long_run would ask for full trials.
    commit(theirs, {"shop.go": "package shop // a comment\n"})
    assert not any(row["pairs"] for row in gate(theirs).json["results"]) and starts.read_text().count("true") == 2
    reader = 'func BenchmarkRead(b *testing.B) { text, _ := os.ReadFile("shop.go"); b.ReportMetric(float64(len(text)), "ns/op") }\n'
    commit(theirs, {"shop_test.go": GO_SUITE + reader})
    commit(theirs, {"shop.go": f"package shop // {'a comment' * 10}\n"})
    assert {row["benchmark"]: row["verdict"] for row in gate(theirs, "--no-cause").json["results"] if row["pairs"]} == {"BenchmarkRead": "slower"}
