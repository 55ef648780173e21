"""Tests that the survey calibrates, and that tools without a hook go through many benchmarks in step."""
import shutil
from collections import defaultdict

import pytest
from conftest import TOOL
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


@needs_go
def test_the_survey_calibrates_go_benchmarks_also_for_the_next_gate(theirs, clocked):
    body = '(b *testing.B) { for i := 0; i < b.N; i++ { sum += i }; b.ReportMetric(1000, "ns/op") }\n'
    source = 'package shop\nimport "testing"\nvar sum int\n' + "".join(f"func BenchmarkSum{i}{body}" for i in range(COUNT))
    commit(theirs, GO | {"shop_test.go": source, "bench.toml": GO["bench.toml"] + 'long_run = "50ms"\n'})
    commit(theirs, {"shop.go": "package shop\nfunc init() { println() }\n"})
    first, second = ({step["name"]: step["processes"] for step in gate(theirs, *QUICK).json["steps"]} for _ in range(2))
    assert second["survey"] <= first["survey"] - 2 * COUNT
    assert max(first["calibration"], second["calibration"]) < 2 * COUNT
