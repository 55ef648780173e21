#include "harness/gate/work_per_operation.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <string_view>

#include "harness/stats/summary.h"

namespace gate {
namespace {

using harness::MetricKind;
using harness::Sample;
using harness::Series;

constexpr double float_error = 1e-9;                    // allows for floating-point error
constexpr std::string_view go_rate_suffix = " - MB/s";  // github-action-benchmark appends it to Go's rate

struct Rate {
  std::string benchmark;
  bool is_bytes = true, is_rounded = false;
};

// JMH's counters (@AuxCounters) are named after their fields.
std::optional<Rate> rate_of(const Series& s) {
  if (s.metric == "MB/s") return Rate{s.benchmark, true, true};
  if (s.unit == "B/s" && s.benchmark.ends_with(go_rate_suffix))
    return Rate{s.benchmark.substr(0, s.benchmark.size() - go_rate_suffix.size()), true, true};
  if (s.primary) return std::nullopt;
  const bool is_counter = s.unit == "1/s" || s.kind == MetricKind::time;
  if (s.metric == "bytes_per_second" || (is_counter && s.metric == "bytes")) return Rate{s.benchmark, true};
  if (s.metric == "items_per_second" || (is_counter && s.metric == "items")) return Rate{s.benchmark, false};
  return std::nullopt;
}

// Converts a value to a rate. Files have either a rate or the time per item.
double per_second(const Series& s, double value) { return s.kind == MetricKind::time ? 1 / value : value; }

bool counts_operations(const Series& s) { return s.metric == "time" || (s.primary && s.metric == "items_per_second"); }

// Google Benchmark 1.9 counts the work of all threads, but older versions count the work of a single thread.
bool has_threads(const std::string& benchmark) { return benchmark.find("/threads:") != std::string::npos; }

bool are_alike(double a, double b, double error) { return std::abs(a - b) <= error * std::max(a, b); }

// An operation handles a constant, whole number of items. A single value could be whole by accident.
bool are_constant_integers(const std::vector<double>& amounts, bool is_timed) {
  return (is_timed || amounts.size() > 1) && std::round(amounts[0]) >= 1 &&
         std::all_of(amounts.begin(), amounts.end(),
                     [&](double one) { return are_alike(one, std::round(amounts[0]), float_error); });
}

}  // namespace

void add_work(const harness::Launch& launch, Work& work) {
  if (!launch.failure.empty()) return;
  std::map<std::pair<WorkKey, std::string>, const Sample*> times;  // the key includes the clock
  for (const Sample& sample : launch.samples) {
    const Series& s = sample.series;
    if (counts_operations(s)) times.emplace(std::pair(WorkKey(s.benchmark, s.impl, s.lane), s.clock), &sample);
  }
  for (const Sample& rate : launch.samples) {
    const std::optional<Rate> parsed = rate_of(rate.series);
    if (!parsed || has_threads(parsed->benchmark)) continue;
    const WorkKey key{parsed->benchmark, rate.series.impl, rate.series.lane};
    const auto found = times.find({key, rate.series.clock});
    if (found == times.end() || found->second->values.size() != rate.values.size()) continue;
    const Sample* time = found->second;
    std::vector<double> amounts;
    double rounding = 0;
    for (std::size_t i = 0; i < rate.values.size(); ++i) {
      amounts.push_back(per_second(rate.series, rate.values[i]) / per_second(time->series, time->values[i]));
      constexpr double least_digit = 0.005e6, digits_of_times = 0.01;
      if (parsed->is_rounded) rounding = std::max(rounding, digits_of_times + least_digit / rate.values[i]);
    }
    Amounts& all = work[key];
    std::vector<double>& collected = parsed->is_bytes ? all.bytes : all.items;
    collected.insert(collected.end(), amounts.begin(), amounts.end());
    all.rounding = std::max(all.rounding, rounding);
    all.is_timed = all.is_timed || time->iterations > 1;
  }
}

ChangedWork changed_work(const Work& base, const Work& head) {
  ChangedWork changed;
  for (const auto& [key, base_amounts] : base) {
    const auto found = head.find(key);
    if (found == head.end()) continue;
    const Amounts& head_amounts = found->second;
    std::optional<ChangedAmount> first;
    bool has_same = false;
    for (const bool is_bytes : {true, false}) {
      const auto &old = is_bytes ? base_amounts.bytes : base_amounts.items,
                 &now = is_bytes ? head_amounts.bytes : head_amounts.items;
      if (old.empty() || now.empty()) continue;
      if (base_amounts.rounding == 0 && !are_constant_integers(old, base_amounts.is_timed)) continue;
      if (head_amounts.rounding == 0 && !are_constant_integers(now, head_amounts.is_timed)) continue;
      const ChangedAmount one{is_bytes, stats::median(old), stats::median(now)};
      const bool are_same = are_alike(one.base, one.head, float_error + base_amounts.rounding + head_amounts.rounding);
      has_same = has_same || are_same;
      if (!are_same && !first) first = one;
    }
    if (first && !has_same) changed.emplace(key, *first);
  }
  return changed;
}

double growth(const Series& s, const ChangedWork& changed) {
  const auto found = changed.find({s.benchmark, s.impl, s.lane});
  if (found == changed.end()) return 1;
  const double factor = found->second.head / found->second.base;
  if (s.primary && s.metric == "items_per_second") return 1 / factor;  // operations, as JMH counts them
  const bool is_per_operation = s.metric == "time" || s.metric.ends_with("/op") || s.metric == "gc.alloc.rate.norm";
  return is_per_operation ? factor : 1;
}

void convert(harness::Launch& head, const ChangedWork& changed) {
  if (changed.empty()) return;
  for (Sample& sample : head.samples) {
    const double factor = growth(sample.series, changed);
    for (double& value : sample.values) value /= factor;
  }
}

}  // namespace gate
