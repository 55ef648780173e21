#include "harness/text/metric_direction.h"

#include <algorithm>
#include <array>

#include "harness/text/rate.h"

namespace harness {
namespace {

// Google Benchmark writes these counters itself if a MemoryManager is registered. Any other name, even CYCLES, may be a
// user's own counter.
constexpr std::array<std::string_view, 4> memory_cost_counters = {"allocs_per_iter", "max_bytes_used",
                                                                  "total_allocated_bytes", "net_heap_growth"};

bool is_memory_cost_counter(const std::string& metric) {
  return std::find(memory_cost_counters.begin(), memory_cost_counters.end(), metric) != memory_cost_counters.end();
}

}  // namespace

std::optional<Better> direction_of(const Series& series) {
  if (series.judged || series.kind != MetricKind::count || is_rate(series.unit)) return series.better;
  return is_memory_cost_counter(series.metric) ? std::optional(Better::less) : std::nullopt;
}

Series with_direction(Series series) {
  series.better = direction_of(series).value_or(series.better);
  return series;
}

std::string name_with_metric(const Series& series) {
  if (series.primary) return series.benchmark;
  const bool is_time = series.metric == "time";  // measured with the other clock
  return series.benchmark + " [" + (is_time ? series.clock + " time" : series.metric) + "]";
}

std::string in_words_of(const Series& series, std::string word) {
  for (const auto& [usual, own] : {std::pair<std::string, std::string>{"slower", "worse"}, {"faster", "better"}}) {
    if (const std::size_t at = word.find(usual); at != word.npos && has_own_words(series))
      word.replace(at, usual.size(), own);
  }
  return word;
}

std::string metric_argument(const Series& series) {
  if (is_heap_metric(series)) return is_call_peak(series) ? "peak" : "memory";
  if (series.mode == Mode::insn) return series.unit == "B" ? "allocations" : series.metric;
  return series.primary ? "time" : series.metric;
}

}  // namespace harness
