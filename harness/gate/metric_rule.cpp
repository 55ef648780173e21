#include "harness/gate/metric_rule.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <optional>

#include "harness/gate/rule.h"
#include "harness/stats/summary.h"

namespace gate {
namespace {

using harness::MetricKind;

// A confirmation has two looks, and half of the gate's error rate.
double metric_tests(std::size_t suspects) { return 4.0 * double(std::max<std::size_t>(suspects, 1)); }

std::size_t first_metric_look(std::size_t suspects) {
  return std::size_t(std::ceil(std::log2(metric_tests(suspects) / confirmation_error)));
}
std::size_t last_metric_look(std::size_t suspects) { return 2 * first_metric_look(suspects) + 2; }

Contrast all_metric_pairs(const MetricPairs& pairs) {
  Contrast all = pairs.first;
  all.base.insert(all.base.end(), pairs.fresh.base.begin(), pairs.fresh.base.end());
  all.head.insert(all.head.end(), pairs.fresh.head.begin(), pairs.fresh.head.end());
  return all;
}

// Ratios of figures near zero are mostly noise, so those are judged by their differences, against this tolerance.
std::optional<double> absolute_tolerance(const MetricPairs& pairs) {
  const Contrast all = all_metric_pairs(pairs);
  const double relative =
      pairs.tolerance * (all.series.kind == MetricKind::share ? 1 : std::abs(stats::median(pairs.first.base)));
  const bool is_positive = std::min(std::ranges::min(all.base), std::ranges::min(all.head)) > 0;
  if (has_ratios(all.series.kind) && is_positive && pairs.least_change <= relative) return std::nullopt;
  return std::max(relative, pairs.least_change);
}

Judged judge_metric(const MetricPairs& pairs, Contrast values) {
  const std::optional<double> absolute = absolute_tolerance(pairs);
  values.series = pairs.first.series;
  if (absolute) values.series.kind = MetricKind::share;  // The tolerance of a share is absolute.
  Judged judged = judge(values, {absolute.value_or(pairs.tolerance), true}, true);
  Judgement& j = judged.judgement;
  if (absolute) j.note.clear();  // Its percentages would be wrong.
  if (j.error == 0 || values.base.size() >= looks.front().pairs) return judged;
  j.lo = std::ranges::min(judged.differences), j.hi = std::ranges::max(judged.differences);
  j.error = std::ldexp(1.0, -int(values.base.size()));
  j.note = "it varies by more than its tolerance, but doesn't look worse";
  j = judge_agreement(judged, 0).value_or(j);
  if (j.lo == 0 && j.hi == 0) j.call = Call::same, j.note = "";
  return judged;
}

// Returns how close the pairs come to zero if all are on one side of it, and otherwise at most zero.
double least_difference(const Judged& judged) {
  return std::max(std::ranges::min(judged.differences), -std::ranges::max(judged.differences));
}

// Whether all pairs are beyond the tolerance, and further from zero than from each other.
bool is_obvious_change(const Judged& judged) {
  const auto [lowest, highest] = std::ranges::minmax(judged.differences);
  return judged.differences.size() >= thresholds.agreeing_pairs &&
         least_difference(judged) > std::max(judged.tolerance, highest - lowest);
}

std::optional<ConfirmationResult> confirm_metric(const MetricPairs& pairs, std::size_t suspects) {
  const Judged all = judge_metric(pairs, all_metric_pairs(pairs));
  const Judgement& j = all.judgement;
  if (!pairs.is_gated && is_obvious_change(all))
    return ConfirmationResult{.confirmation = {j.lo, j.estimate, j.hi, 0}, .adjusted_p = 0, .is_first_look = true};
  if (pairs.fresh.base.size() < first_metric_look(suspects) || std::abs(j.estimate) < all.tolerance)
    return std::nullopt;
  const Confirmation confirmation = confirm(judge_metric(pairs, pairs.fresh).differences, j.estimate > 0);
  const double adjusted_p = metric_tests(suspects) * confirmation.p;
  if (!confirmed(confirmation, adjusted_p, all.tolerance)) return std::nullopt;
  return ConfirmationResult{confirmation, adjusted_p, pairs.fresh.base.size(), stats::median(pairs.fresh.base),
                            stats::median(pairs.fresh.head)};
}

// Verdicts on times and bytes always have log ratios.
void convert_to_log_ratios(Evidence& evidence) {
  const double base = stats::median(evidence.contrast.base);
  const double sign = evidence.contrast.series.better == harness::Better::more ? -1 : 1;
  const auto convert = [&](auto& interval) {
    for (double* value : {&interval.lo, &interval.estimate, &interval.hi}) {
      if (*value == 0) continue;
      const double head = base + sign * *value;
      *value = base > 0 && head > 0 ? sign * std::log(head / base) : *value * std::numeric_limits<double>::infinity();
    }
  };
  convert(evidence.judged.judgement);
  if (evidence.recheck) convert(evidence.recheck->confirmation);
  evidence.judged.tolerance = std::log1p(evidence.tolerance);
  evidence.judged.judgement.detectable = std::numeric_limits<double>::infinity();
  evidence.judged.judgement.spread = base > 0 ? evidence.judged.judgement.spread / base : 0;
}

}  // namespace

bool is_metric_suspect(const MetricPairs& pairs) {
  const Judged judged = judge_metric(pairs, pairs.first);
  const Judgement& j = judged.judgement;
  if (j.error == 0 || j.call == Call::same) return false;
  if (j.call == Call::suspect || j.call == Call::faster || least_difference(judged) > judged.tolerance) return true;
  return pairs.is_gated && (pairs.unsure_blocks || j.estimate >= judged.tolerance / 2 ||
                            judged.differences.size() < thresholds.agreeing_pairs);
}

std::size_t fresh_pairs_for_metric(const MetricPairs& pairs, std::size_t suspects) {
  const std::size_t done = pairs.fresh.base.size();
  if (!is_metric_suspect(pairs) || confirm_metric(pairs, suspects)) return done;
  if (done < thresholds.agreeing_pairs) return thresholds.agreeing_pairs;
  const Judged all = judge_metric(pairs, all_metric_pairs(pairs));
  const Judgement& j = all.judgement;
  const bool is_open = pairs.is_gated && (pairs.unsure_blocks || j.estimate >= all.tolerance / 2);
  if (j.error == 0 || j.call == Call::same || (!is_open && j.call == Call::unsure)) return done;
  return done < first_metric_look(suspects) ? first_metric_look(suspects) : last_metric_look(suspects);
}

Evidence metric_evidence(const MetricPairs& pairs, std::size_t suspects) {
  Evidence evidence{.contrast = all_metric_pairs(pairs), .tolerance = pairs.tolerance};
  Judged& judged = evidence.judged = judge_metric(pairs, evidence.contrast);
  Judgement& j = judged.judgement;
  if (j.error > 0) evidence.recheck = confirm_metric(pairs, suspects);
  if (evidence.recheck) {
    j.call = j.estimate > 0 ? Call::suspect : Call::faster;
    if (!evidence.recheck->is_first_look) evidence.contrast = pairs.first;
  } else if (fresh_pairs_for_metric(pairs, suspects) > pairs.fresh.base.size()) {
    constexpr double far_in_tolerances = 10;
    j.note = "time ran out before it was settled; allow more time";
    evidence.lacks_pairs = j.estimate > 0;
    if (is_obvious_change(judged) && j.lo > far_in_tolerances * judged.tolerance)
      evidence.far_slower_pairs = judged.differences.size();
  }
  if (const std::optional<double> absolute = absolute_tolerance(pairs)) {
    const MetricKind kind = pairs.first.series.kind;
    const double unit = kind == MetricKind::share ? 1 : std::abs(stats::median(pairs.first.base));
    if (unit > 0 && *absolute == pairs.least_change) evidence.tolerance = *absolute / unit;
    if (has_ratios(kind)) convert_to_log_ratios(evidence);
  }
  return evidence;
}

}  // namespace gate
