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

  double per_call() const { return value / calls; }
};
using MetricReadings = std::vector<MetricReading>;

std::optional<MetricReading> read_metric(const Launch& launch, const Series& series) {
  const Sample* const sample = sample_of_metric(launch, series.metric);
  if (sample == nullptr || sample->series.unit != series.unit) return std::nullopt;
  const double value = stats::median(sample->values), calls = double(primary_sample(launch).iterations);
  return std::isnan(value) ? std::nullopt : std::optional(MetricReading{value, std::max(calls, 1.0)});
}

// The values of one version. If its runs were all about equally long, they count as long ones.
struct ValuesByLength {
  std::vector<double> short_runs = {}, long_runs = {};
  double length_ratio = 1;

  explicit ValuesByLength(const MetricReadings& readings) {
    constexpr double min_length_ratio = 4;
    const double most_calls = std::ranges::max(readings, {}, &MetricReading::calls).calls;
    length_ratio = most_calls / std::ranges::min(readings, {}, &MetricReading::calls).calls;
    for (const auto& [value, calls] : readings) {
      if (2 * calls > most_calls) long_runs.push_back(value);
      if (min_length_ratio * calls <= most_calls) short_runs.push_back(value);
    }
  }

  // Returns the log ratio of long runs to short ones, or 0 if there's none.
  double growth() const {
    const double growth = short_runs.empty() ? 0 : std::log(stats::median(long_runs) / stats::median(short_runs));
    return std::isfinite(growth) ? growth : 0;
  }
};

// Returns 1 if long runs have clearly higher values than short ones, -1 if they have lower ones, and otherwise 0.
int trend_with_length(const ValuesByLength& values, double allowed_change) {
  if (values.short_runs.size() < 2) return 0;
  const auto [lowest, highest] = std::ranges::minmax(values.short_runs);
  const double change = stats::median(values.long_runs) - stats::median(values.short_runs);
  if (!(std::abs(change) > 2 * std::max(allowed_change, highest - lowest))) return 0;
  return change > 0 ? 1 : -1;
}

double declared_minimum(const Benchmark& benchmark, const Series& series) {
  const auto declared = std::ranges::find(benchmark.metrics, series.metric, &MetricInfo::name);
  if (declared == benchmark.metrics.end()) return 0;
  std::string unit = declared->unit;
  return declared->least_change * scale_to_base(unit);
}

}  // namespace

std::optional<std::array<Launch, 2>> ReportedMetric::reduce(const std::array<Launch, 2>& pair) const {
  constexpr double max_corrected_ratio = 0.4;  // Google Benchmark's search may end a step early.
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
    const double missing_calls = side == 0 ? 0 : std::log(double(reduced[0].samples[0].iterations) / reading->calls);
    const double power = is_exact_sum ? 1 : std::abs(missing_calls) <= max_corrected_ratio ? power_of_calls : 0;
    launch.samples = {scale.sample_for_rule(series, reading->value * std::exp(power * missing_calls))};
    launch.samples[0].iterations = std::int64_t(reading->calls);
  }
  return reduced;
}

std::optional<ReportedMetric> examine_metric(const TimeState& benchmark, const Series& series, const Policy& policy) {
  std::array<MetricReadings, 2> sides;
  for (const auto* pair : benchmark.all_pairs()) {
    const auto base = read_metric((*pair)[0], series), head = read_metric((*pair)[1], series);
    if (!base || !head) continue;
    sides[0].push_back(*base);
    sides[1].push_back(*head);
  }
  if (sides[0].empty()) return std::nullopt;
  const Task& task = benchmark.measured.task;
  ReportedMetric metric{.series = series, .is_gated = series.judged && has_metric(policy.metrics, Metric::declared)};
  gate::Contrast values{series, {}, {}};
  for (const std::size_t side : {0u, 1u}) {
    for (const MetricReading& reading : sides[side]) (side == 0 ? values.base : values.head).push_back(reading.value);
  }
  const double tolerance = gate::tolerance_of(policy, series, {}).share;
  const Figure figure = gate::figure_of(policy, series, declared_minimum(task.base, series));
  metric.scale = gate::choose_scale(values, figure, tolerance);

  const ValuesByLength base(sides[0]), head(sides[1]);
  const double allowed_change = metric.scale.tolerance * metric.scale.unit;
  const int base_trend = trend_with_length(base, allowed_change), head_trend = trend_with_length(head, allowed_change);
  // Noise can feign a small trend in one version.
  metric.depends_on_length = base_trend != 0 && (head_trend == base_trend || std::abs(base.growth()) > std::log(2.0));
  metric.is_level = base.short_runs.size() > 1 && head.short_runs.size() > 1 && base_trend == 0 && head_trend == 0;
  if (base_trend != 0) metric.power_of_calls = std::clamp(base.growth() / std::log(base.length_ratio), -1.0, 1.0);
  const auto [least, most] = std::ranges::minmax(sides[0], {}, &MetricReading::per_call);
  metric.is_exact_sum = base.length_ratio > 1.001 && least.value > 0 && most.per_call() < (1 + 1e-6) * least.per_call();
  const auto [shortest, longest] = std::ranges::minmax(sides[0], {}, &MetricReading::calls);
  metric.needs_more_calls =
      shortest.calls < std::min(longest.calls, percentile_call_factor * calls_for_percentile(task.base, series.metric));
  if (metric.depends_on_length || metric.needs_more_calls || task.is_long)
    metric.scale = gate::choose_scale({series, base.long_runs, head.long_runs}, figure, tolerance);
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
