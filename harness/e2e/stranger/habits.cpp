// Google Benchmark features that third-party suites use: skipping, reporting only aggregates, and duplicate names.
#include <benchmark/benchmark.h>

namespace {

void work(benchmark::State& state) {
  for (auto _ : state) {
    for (int i = 0; i < 1000; ++i) benchmark::DoNotOptimize(i);
  }
}
void special(benchmark::State& state) { state.SkipWithError("this CPU has no AMX"); }

BENCHMARK(work)->Name("plain");
BENCHMARK(work)->Name("one")->Threads(1);
BENCHMARK(work)->Name("repeated")->Repetitions(5)->ReportAggregatesOnly(true);
BENCHMARK(work)->Name("twice")->Arg(8)->Range(8, 64);
BENCHMARK(special);

}  // namespace

BENCHMARK_MAIN();
