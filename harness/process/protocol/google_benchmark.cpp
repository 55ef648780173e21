#include "harness/process/protocol/google_benchmark.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "harness/model/model.h"

namespace harness {
namespace {

// Google Benchmark uses the last value of a flag.
std::string last_flag_value(const std::vector<std::string>& command, const std::string& flag, std::string value) {
  for (const std::string& word : command) {
    if (word.starts_with(flag + "=")) value = word.substr(flag.size() + 1);
  }
  return value;
}

}  // namespace

std::string own_min_time(const std::vector<std::string>& command, double min_s, double max_s) {
  std::string time = last_flag_value(command, "--benchmark_min_time", "0.5");
  if (time.ends_with('x')) return time;
  const double repetitions = std::strtod(last_flag_value(command, "--benchmark_repetitions", "1").c_str(), nullptr);
  return fmt::format("{:.6f}", std::max(min_s, std::min(max_s, repetitions * std::strtod(time.c_str(), nullptr))));
}

bool names_several_threads(std::string_view name, std::string_view key) {
  for (std::size_t at = name.find(key); at != name.npos; at = name.find(key, at)) {
    at += key.size();
    if (name.substr(at, name.find('/', at) - at) != "1") return true;
  }
  return false;
}

std::string_view clock_named_in(const std::string& benchmark) {
  const auto has = [&](const char* part) { return benchmark.find(part) != std::string::npos; };
  if (has("/real_time") || has("/manual_time") || names_several_threads(benchmark)) return wall_clock;
  return has("/process_time") ? process_cpu_clock : cpu_clock;
}

const std::vector<std::string>& flags_in_environment() {
  static const std::vector<std::string> all = {
      "BENCHMARK_COLOR",
      "BENCHMARK_CONTEXT",
      "BENCHMARK_COUNTERS_TABULAR",
      "BENCHMARK_DISPLAY_AGGREGATES_ONLY",
      "BENCHMARK_DRY_RUN",
      "BENCHMARK_ENABLE_RANDOM_INTERLEAVING",
      "BENCHMARK_FILTER",
      "BENCHMARK_FORMAT",
      "BENCHMARK_LIST_TESTS",
      "BENCHMARK_MIN_TIME",
      "BENCHMARK_MIN_WARMUP_TIME",
      "BENCHMARK_OUT",
      "BENCHMARK_OUT_FORMAT",
      "BENCHMARK_PERF_COUNTERS",
      "BENCHMARK_REPETITIONS",
      "BENCHMARK_REPORT_AGGREGATES_ONLY",
      "BENCHMARK_TIME_UNIT",
  };
  return all;
}

}  // namespace harness
