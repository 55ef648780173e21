// The forms of benchmark in Google Benchmark's user guide.
//
// Left out: hardware counters, which few machines have; ProfilerManager, ThreadRunner, ScopedPauseTiming and the newer
// macros for templates and names, which Debian's 1.7 lacks, and which don't change the results' format; a reporter of
// your own for the file, whose format is unknown; and --benchmark_dry_run, which asks for no measurement.
#include <benchmark/benchmark.h>

#include <cstdio>

#include "work.h"

using benchmark::State;

void loop(State& state) {
  for (auto _ : state) work();
}
BENCHMARK(loop);
BENCHMARK(loop)->Name("odd name (a+b) [c], d|e");
BENCHMARK(loop)->Name("DISABLED_loop");
BENCHMARK(loop)->Name("unit")->Unit(benchmark::kSecond);
BENCHMARK(loop)->Iterations(200);
BENCHMARK(loop)->MinTime(0.02);
BENCHMARK(loop)->MinWarmUpTime(0.01);
BENCHMARK(loop)->Repetitions(2);
BENCHMARK(loop)->Name("aggregates")->Repetitions(3)->ReportAggregatesOnly();
BENCHMARK(loop)->Name("statistic")->Repetitions(2)->ComputeStatistics("first", [](const std::vector<double>& times) {
  return times[0];
});
BENCHMARK(loop)->Name("setup")->Setup([](const State&) { untimed(20); })->Teardown([](const State&) { untimed(20); });
BENCHMARK(loop)->Threads(2);
BENCHMARK(loop)->Threads(2)->UseRealTime();

void keep_running(State& state) {
  while (state.KeepRunning()) work();
}
BENCHMARK(keep_running);

void batches(State& state) {
  while (state.KeepRunningBatch(10)) work(10);
}
BENCHMARK(batches);

void sized(State& state) {
  for (auto _ : state) work(state.range(0));
  state.SetComplexityN(state.range(0));
}
BENCHMARK(sized)->Range(1, 8)->Complexity();
BENCHMARK(sized)->ArgsProduct({{4}, {-1}})->ArgNames({"size", "sign"});

template <int size>
void templated(State& state) {
  for (auto _ : state) work(size);
}
BENCHMARK(templated<4>);

void captured(State& state, int size) {
  for (auto _ : state) work(size);
}
BENCHMARK_CAPTURE(captured, four, 4);

struct Fixture : benchmark::Fixture {
  void SetUp(State&) override { untimed(20); }
  void TearDown(State&) override { untimed(20); }
};
BENCHMARK_F(Fixture, method)(State& state) { loop(state); }

void counters(State& state) {
  loop(state);
  state.SetBytesProcessed(100 * state.iterations());
  state.SetItemsProcessed(state.iterations());
  state.SetLabel("a \"label\"");
  state.counters["rate"] = {1, benchmark::Counter::kIsIterationInvariantRate | benchmark::Counter::kInvert};
  state.counters["none"] = {0, benchmark::Counter::kInvert};
}
BENCHMARK(counters);

void counter_named_time(State& state) {
  loop(state);
  state.counters["time"] = 7;
}
BENCHMARK(counter_named_time);

void paused(State& state) {
  for (auto _ : state) {
    state.PauseTiming();
    untimed();
    state.ResumeTiming();
    work();
  }
}
BENCHMARK(paused);

void manual(State& state) {
  for (auto _ : state) {
    untimed();
    state.SetIterationTime(1e-3 * factor);
  }
}
BENCHMARK(manual)->UseManualTime();

void sleeps(State& state) {
  for (auto _ : state) wait();
}
BENCHMARK(sleeps)->UseRealTime();

void delegates(State& state) {
  for (auto _ : state) std::thread([] { work(100); }).join();
}
BENCHMARK(delegates)->MeasureProcessCPUTime();
BENCHMARK(delegates)->MeasureProcessCPUTime()->UseRealTime();

void prints(State& state) {
  std::printf("preparing");
  loop(state);
}
BENCHMARK(prints);

void skips(State& state) { state.SkipWithError("needs a GPU"); }
BENCHMARK(skips);

// With a memory manager, the tool runs each benchmark once more, untimed.
struct Memory : benchmark::MemoryManager {
  void Start() override {}
  void Stop(Result& result) { result.num_allocs = 16; }
  void Stop(Result* result) { Stop(*result); }  // Before 1.8, the tool calls this one.
};

int main(int argc, char** argv) {
  benchmark::RegisterBenchmark("registered", captured, 2);
  benchmark::Initialize(&argc, argv);
  if (benchmark::ReportUnrecognizedArguments(argc, argv)) return 1;
  benchmark::AddCustomContext("forms", "all");
  Memory memory;
  benchmark::RegisterMemoryManager(&memory);
  benchmark::RunSpecifiedBenchmarks();
  benchmark::Shutdown();
}
