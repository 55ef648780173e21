#include "harness/compare/metrics/reported_metric.h"

#include <algorithm>
#include <cmath>
#include <regex>

#include "harness/gate/policy.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

struct MetricReading {
  double value, calls;
};
using MetricReadings = std::vector<MetricReading>;

std::optional<MetricReading> read_metric(const Launch& launch, const Series& series) {
  const Sample* const sample = sample_of_metric(launch, series.metric);
  if (sample == nullptr || sample->series.unit != series.unit) return std::nullopt;
  const double value = stats::median(sample->values), calls = double(primary_sample(launch).iterations);
  return std::isfinite(value) ? std::optional(MetricReading{value, std::max(calls, 1.0)}) : std::nullopt;
}

// The values of one version. If its runs were all about equally long, they count as long ones.
struct ValuesByLength {
  std::vector<double> short_runs = {}, long_runs = {};

  explicit ValuesByLength(const MetricReadings& readings) {
    constexpr double min_length_ratio = 4;
    const double most_calls = std::ranges::max(readings, {}, &MetricReading::calls).calls;
    for (const auto& [value, calls] : readings) {
      if (2 * calls > most_calls) long_runs.push_back(value);
      if (min_length_ratio * calls <= most_calls) short_runs.push_back(value);
    }
  }
};

// Whether two runs of different length have exactly the same value for each call.
bool is_proportional_to_calls(MetricReadings readings) {
  const auto per_call = [](const MetricReading& one) { return one.value / one.calls; };
  std::ranges::sort(readings, {}, per_call);
  return std::ranges::adjacent_find(readings, [&](const MetricReading& a, const MetricReading& b) {
           return a.calls != b.calls && std::abs(per_call(a) / per_call(b) - 1) < 1e-6;
         }) != readings.end();
}

// A metric is a sum if most of a long run's value comes from its additional calls. If only the new version's value
// grows that way, it's a gauge that has become worse.
bool adds_up_over_calls(const std::array<MetricReadings, 2>& sides) {
  std::optional<bool> grows;
  for (const MetricReadings& side : sides) {
    const ValuesByLength values(side);
    const double in_long_run = std::abs(stats::median(values.long_runs));
    if (values.short_runs.empty() || in_long_run == 0) continue;
    grows = grows.value_or(true) && in_long_run >= 2 * std::abs(stats::median(values.short_runs));
  }
  if (grows) return *grows;
  MetricReadings both = sides[0];
  both.insert(both.end(), sides[1].begin(), sides[1].end());
  return is_proportional_to_calls(std::move(both));
}

// Returns 1 if long runs have clearly higher values than short ones, -1 if they have lower ones, and otherwise 0.
int trend_with_length(const ValuesByLength& values, double allowed_change) {
  if (values.short_runs.size() < 2) return 0;
  const auto [lowest, highest] = std::ranges::minmax(values.short_runs);
  const double change = stats::median(values.long_runs) - stats::median(values.short_runs);
  if (std::abs(change) <= 2 * std::max(allowed_change, highest - lowest)) return 0;
  return change > 0 ? 1 : -1;
}

double least_change_of(const Benchmark& benchmark, const Series& series, const Policy& policy) {
  if (const std::optional<Minimum> minimum = gate::in_force(policy, series).minimum) return minimum->value;
  const auto declared = std::ranges::find(benchmark.metrics, series.metric, &MetricInfo::name);
  if (declared == benchmark.metrics.end()) return 0;
  std::string unit = declared->unit;
  return declared->least_change * scale_to_base(unit);
}

// A share or a tail may grow with the length of a run, but never by adding up.
bool may_be_sum(const Task& task, const Series& series) {
  const auto is_tail = [&](const MetricInfo& one) { return one.name == series.metric && one.is_tail; };
  return series.kind != MetricKind::share && std::ranges::none_of(task.base.metrics, is_tail) &&
         std::ranges::none_of(task.base_arm->suite.metrics, is_tail) &&
         calls_for_percentile(task.base, series.metric) == 0;
}

}  // namespace

std::optional<std::array<Launch, 2>> ReportedMetric::reduce(const std::array<Launch, 2>& pair) const {
  std::array<Launch, 2> reduced;
  for (const std::size_t side : {0u, 1u}) {
    const std::optional<MetricReading> reading = read_metric(pair[side], series);
    if (!reading) return std::nullopt;
    // A benchmark may have a hundred metrics, so each copies only what the rule and the time budget read.
    Launch& launch = reduced[side];
    launch.slot = pair[side].slot;
    launch.pairing = pair[side].pairing;
    launch.elapsed_ns = pair[side].elapsed_ns;
    launch.layout_seed = pair[side].layout_seed;
    launch.samples = {scale.sample_for_rule(series, is_sum ? reading->value / reading->calls : reading->value)};
    launch.samples[0].iterations = std::int64_t(reading->calls);
  }
  return reduced;
}

std::vector<const std::array<Launch, 2>*> all_pairs_of(const BenchmarkState& benchmark) {
  std::vector<const std::array<Launch, 2>*> all;
  for (const PairedTask* task : {&benchmark.measured, &benchmark.long_pairs, &benchmark.fresh, &benchmark.replaced}) {
    for (const auto& pair : task->pairs) all.push_back(&pair);
  }
  return all;
}

std::optional<ReportedMetric> examine_metric(const BenchmarkState& benchmark, const Series& series,
                                             const Policy& policy) {
  std::array<MetricReadings, 2> sides;
  for (const auto* pair : all_pairs_of(benchmark)) {
    const auto base = read_metric((*pair)[0], series), head = read_metric((*pair)[1], series);
    if (!base || !head) continue;
    sides[0].push_back(*base);
    sides[1].push_back(*head);
  }
  if (sides[0].empty()) return std::nullopt;
  const Task& task = benchmark.measured.task;
  ReportedMetric metric{.series = series,
                        .is_gated = series.judged && has_metric(policy.metrics, Metric::declared),
                        .is_sum = may_be_sum(task, series) && adds_up_over_calls(sides)};
  gate::Contrast values{series, {}, {}};
  for (const std::size_t side : {0u, 1u}) {
    for (MetricReading& reading : sides[side]) {
      if (metric.is_sum) reading.value /= reading.calls;
      (side == 0 ? values.base : values.head).push_back(reading.value);
    }
  }
  const double tolerance = gate::tolerance_of(policy, series, {}).share;
  const double least_change = least_change_of(task.base, series, policy);
  metric.scale = gate::choose_scale(values, tolerance, least_change);

  const ValuesByLength base(sides[0]), head(sides[1]);
  const double allowed_change = metric.scale.tolerance * metric.scale.unit;
  metric.depends_on_length = trend_with_length(base, allowed_change) * trend_with_length(head, allowed_change) > 0;
  const auto [shortest, longest] = std::ranges::minmax(sides[0], {}, &MetricReading::calls);
  metric.needs_more_calls =
      shortest.calls < std::min(longest.calls, percentile_call_factor * calls_for_percentile(task.base, series.metric));
  if (metric.depends_on_length || metric.needs_more_calls || task.is_long)
    metric.scale = gate::choose_scale({series, base.long_runs, head.long_runs}, tolerance, least_change);
  return metric;
}

double calls_for_percentile(const Benchmark& benchmark, const std::string& metric) {
  static const std::regex percentile(R"((?:^|[^a-z])p(\d\d)(?:[._]?(9+))?(?!\d))", std::regex::icase);
  std::smatch digits;
  if (std::ranges::count(benchmark.metrics, metric, &MetricInfo::name) > 0 ||
      !std::regex_search(metric, digits, percentile))
    return 0;
  // Each further nine, as in p999 or p99.9, needs ten times the calls.
  return std::round(100 / (100 - std::stod(digits.str(1)))) * std::pow(10.0, double(digits.length(2)));
}

}  // namespace harness
