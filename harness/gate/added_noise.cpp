#include "harness/gate/added_noise.h"

#include <algorithm>
#include <cmath>

#include "harness/model/figure.h"
#include "harness/model/notice.h"
#include "harness/stats/binomial.h"

namespace gate {
namespace {

constexpr harness::Notice<double, double> became_noisy{
    "W168",
    "this change makes it noisy, or adds a second speed: its results now span {:.0f} %, and before {:.0f} %",
    {"head_percent", "base_percent"},
    harness::Urgency::urgent};

// Returns how far the values lie apart without the highest and lowest tenth, which may be disturbed runs.
double central_span(std::vector<double> values) {
  std::ranges::sort(values);
  const std::size_t outliers = values.size() / 10;
  return values[values.size() - 1 - outliers] / values[outliers] - 1;
}

// The mean of the two middle values could lie between two speeds, and so be far from every result.
double lower_median(std::vector<double> values) {
  std::ranges::sort(values);
  return values[(values.size() - 1) / 2];
}

// Returns the chance that equal versions would leave the new one alone with so many results that are `far` from its
// median. A busy machine disturbs either version of a pair with the same probability, so this is McNemar's test.
double chance_of_lone_outliers(const Contrast& contrast, double far) {
  const double base_median = lower_median(contrast.base), head_median = lower_median(contrast.head);
  std::size_t only_base = 0, only_head = 0;
  for (std::size_t i = 0; i < contrast.base.size(); ++i) {
    const bool is_base_far = std::abs(std::log(contrast.base[i] / base_median)) > far;
    const bool is_head_far = std::abs(std::log(contrast.head[i] / head_median)) > far;
    only_base += is_base_far && !is_head_far ? 1 : 0;
    only_head += is_head_far && !is_base_far ? 1 : 0;
  }
  return only_head > only_base ? stats::mcnemar_p(only_base, only_head) / 2 : 1;
}

}  // namespace

std::vector<harness::Finding> added_noise(const Contrast& contrast, const harness::Verdict& verdict, std::size_t rows) {
  constexpr std::size_t min_pairs = 12;
  constexpr double min_growth = 3, min_span_in_tolerances = 2, false_warning_chance = 0.02;
  const bool is_open = verdict.verdict == harness::VerdictKind::unsure || verdict.verdict == harness::VerdictKind::same;
  if (!is_open || !harness::Figure(verdict.series).is_ratio() || contrast.base.size() < min_pairs) return {};
  const double base = central_span(contrast.base), head = central_span(contrast.head);
  if (!std::isfinite(head) || !(head > min_growth * base) || head < min_span_in_tolerances * verdict.tolerance)
    return {};
  if (chance_of_lone_outliers(contrast, std::log1p(head) / min_growth) > false_warning_chance / double(rows)) return {};
  return {became_noisy(verdict.series.benchmark, 100 * head, 100 * base)};
}

}  // namespace gate
