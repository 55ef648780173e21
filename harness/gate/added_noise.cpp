#include "harness/gate/added_noise.h"

#include <algorithm>
#include <cmath>

#include "harness/model/figure.h"
#include "harness/model/notice.h"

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

}  // namespace

std::vector<harness::Finding> added_noise(const Contrast& contrast, const harness::Verdict& verdict) {
  constexpr std::size_t min_pairs = 12;
  constexpr double min_growth = 3, min_span_in_tolerances = 2;
  const bool is_open = verdict.verdict == harness::VerdictKind::unsure || verdict.verdict == harness::VerdictKind::same;
  if (!is_open || !harness::Figure(verdict.series).is_ratio() || contrast.base.size() < min_pairs) return {};
  const double base = central_span(contrast.base), head = central_span(contrast.head);
  if (!std::isfinite(head) || !(head > min_growth * base) || head < min_span_in_tolerances * verdict.tolerance)
    return {};
  return {became_noisy(verdict.series.benchmark, 100 * head, 100 * base)};
}

}  // namespace gate
