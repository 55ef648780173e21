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

bool are_nearly_equal_amounts(double a, double b, double error) { return std::abs(a - b) <= error * std::max(a, b); }

// An operation handles a constant, whole number of items. A single value could be whole by accident.
bool are_constant_integers(const std::vector<double>& amounts, bool is_timed) {
  return (is_timed || amounts.size() > 1) && std::round(amounts[0]) >= 1 &&
         std::all_of(amounts.begin(), amounts.end(), [&](double amount) {
           return are_nearly_equal_amounts(amount, std::round(amounts[0]), float_error);
         });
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
      constexpr double rate_rounding = 0.005e6, time_rounding = 0.01;
      if (parsed->is_rounded) rounding = std::max(rounding, time_rounding + rate_rounding / rate.values[i]);
    }
    Amounts& totals = work[key];
    std::vector<double>& collected = parsed->is_bytes ? totals.bytes : totals.items;
    collected.insert(collected.end(), amounts.begin(), amounts.end());
    totals.rounding = std::max(totals.rounding, rounding);
    totals.is_timed = totals.is_timed || time->iterations > 1;
  }
}

ChangedWork changed_work(const Work& base, const Work& head) {
  ChangedWork changed;
  for (const auto& [key, base_amounts] : base) {
    const auto found = head.find(key);
    if (found == head.end()) continue;
    const Amounts& head_amounts = found->second;
    std::optional<ChangedAmount> first_change;
    bool any_unchanged = false;
    for (const bool is_bytes : {true, false}) {
      const auto &base_values = is_bytes ? base_amounts.bytes : base_amounts.items,
                 &head_values = is_bytes ? head_amounts.bytes : head_amounts.items;
      if (base_values.empty() || head_values.empty()) continue;
      if (base_amounts.rounding == 0 && !are_constant_integers(base_values, base_amounts.is_timed)) continue;
      if (head_amounts.rounding == 0 && !are_constant_integers(head_values, head_amounts.is_timed)) continue;
      const ChangedAmount amount{is_bytes, stats::median(base_values), stats::median(head_values)};
      const bool are_same = are_nearly_equal_amounts(amount.base, amount.head,
                                                     float_error + base_amounts.rounding + head_amounts.rounding);
      any_unchanged = any_unchanged || are_same;
      if (!are_same && !first_change) first_change = amount;
    }
    if (first_change && !any_unchanged) changed.emplace(key, *first_change);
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
