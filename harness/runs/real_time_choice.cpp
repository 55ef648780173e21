#include "harness/runs/real_time_choice.h"

#include <map>
#include <set>
#include <string>
#include <tuple>

#include "harness/model/notice.h"
#include "harness/process/protocol/time_choice.h"

namespace harness {
namespace {

using TimedBenchmark = std::tuple<std::string, std::string, std::string>;  // name, implementation and platform

TimedBenchmark timed_benchmark(const Series& s) { return {s.benchmark, s.impl, s.lane}; }

struct BothTimes {
  std::vector<double> cpu, real;
  bool is_judged_by_cpu = false, is_judged_by_real = false;

  // A file with a CPU time of zero is already read as real time.
  bool waits() const {
    return is_judged_by_real || (is_judged_by_cpu && !real.empty() && needs_real_time(cpu_share(cpu, real)));
  }
};

std::map<TimedBenchmark, BothTimes> both_times_in(const StoredRun& run) {
  std::map<TimedBenchmark, BothTimes> all;
  for (const Launch& launch : run.launches) {
    for (const Sample& sample : launch.samples) {
      const Series& s = sample.series;
      if (!launch.failure.empty() || s.metric != "time" || (s.clock != cpu_clock && s.clock != wall_clock)) continue;
      BothTimes& times = all[timed_benchmark(s)];
      std::vector<double>& values = s.clock == cpu_clock ? times.cpu : times.real;
      values.insert(values.end(), sample.values.begin(), sample.values.end());
      if (s.primary) (s.clock == cpu_clock ? times.is_judged_by_cpu : times.is_judged_by_real) = true;
    }
  }
  return all;
}

std::set<TimedBenchmark> benchmarks_to_switch(const std::vector<StoredRun*>& runs) {
  std::set<TimedBenchmark> waiting, judged_by_cpu, without_real_time;
  for (const StoredRun* run : runs) {
    for (const auto& [benchmark, times] : both_times_in(*run)) {
      if (times.waits()) waiting.insert(benchmark);
      if (times.is_judged_by_cpu) judged_by_cpu.insert(benchmark);
      if (times.real.empty()) without_real_time.insert(benchmark);
    }
  }
  std::erase_if(waiting, [&](const TimedBenchmark& benchmark) {
    return !judged_by_cpu.contains(benchmark) || without_real_time.contains(benchmark);
  });
  return waiting;
}

}  // namespace

void choose_real_time(const std::vector<StoredRun*>& runs) {
  static constexpr Notice<std::string> by_real_time{
      "W205", "real time is compared for {}, because CPU time leaves out waiting and other threads", {"benchmarks"}};
  const std::set<TimedBenchmark> switched = benchmarks_to_switch(runs);
  if (switched.empty()) return;
  for (StoredRun* run : runs) {
    for (Launch& launch : run->launches) {
      for (Sample& sample : launch.samples) {
        Series& s = sample.series;
        if (s.metric == "time" && switched.contains(timed_benchmark(s))) s.primary = s.judged = s.clock == wall_clock;
      }
    }
  }
  const std::string others = switched.size() == 1 ? "" : " and " + std::to_string(switched.size() - 1) + " more";
  runs[0]->findings.push_back(by_real_time("", std::get<0>(*switched.begin()) + others));
}

}  // namespace harness
