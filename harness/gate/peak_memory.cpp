#include "harness/gate/peak_memory.h"

#include <fmt/format.h>

#include <cmath>
#include <cstddef>

#include "harness/gate/policy.h"
#include "harness/model/platforms.h"
#include "harness/stats/contrast.h"
#include "harness/stats/multiple.h"
#include "harness/stats/planning.h"
#include "harness/stats/rank_sum.h"
#include "harness/stats/summary.h"

namespace gate {
namespace {

std::vector<double> logarithms(std::vector<double> values) {
  for (double& x : values) x = std::log(x);
  return values;
}

Judgement judgement_of(const stats::Interval& shift, double tolerance, std::size_t pairs) {
  Judgement j;
  j.lo = shift.lo, j.estimate = shift.estimate, j.hi = shift.hi, j.error = confirmation_error;
  j.detectable = stats::detectable_change(0.5 * (j.hi - j.lo), j.error);
  if (j.lo > -tolerance && j.hi < tolerance) {
    j.call = Call::same;
  } else if (j.lo > 0 && j.estimate >= tolerance) {
    j.call = Call::suspect;
  } else if (j.hi < 0 && j.estimate <= -tolerance) {
    j.call = Call::faster;
  } else {
    j.call = Call::unsure;
    j.note = std::isfinite(shift.lo)
                 ? harness::Note(harness::Reason::noise, "its memory differs too much from process to process")
                 : harness::Note(harness::Reason::needs_time,
                                 fmt::format("only {} of {} pairs measured", pairs, looks[0].pairs));
  }
  return j;
}

}  // namespace

std::optional<harness::Sample> peak_of(const harness::Launch& launch) {
  if (launch.lane != harness::process_platform || launch.benchmarks.size() != 1 || launch.peak_rss_bytes <= 0)
    return std::nullopt;
  harness::Sample peak;
  peak.series = {.benchmark = launch.benchmarks[0],
                 .metric = text_of(harness::Metric::memory),
                 .unit = "B",
                 .kind = harness::MetricKind::bytes,
                 .primary = false,
                 .lane = launch.lane,
                 .clock = "wall"};
  peak.values = {double(launch.peak_rss_bytes)};
  return peak;
}

std::vector<Evidence> judge_peaks(std::vector<Contrast> peaks, const harness::Policy& policy) {
  std::vector<Evidence> evidence;
  std::vector<double> p;
  for (Contrast& c : peaks) {
    const Tolerance tolerance = tolerance_of(policy, c.series, c.base);
    Judged judged;
    judged.tolerance = stats::tolerance_on_scale(tolerance.share, c.series.kind, stats::median(c.base));
    const stats::Interval shift = stats::shift_interval(logarithms(c.base), logarithms(c.head), confirmation_error);
    judged.judgement = judgement_of(shift, judged.tolerance, c.base.size());
    p.push_back(0.5 * stats::rank_sum_p(c.base, c.head));  // one-sided
    evidence.push_back({.contrast = std::move(c), .judged = judged, .tolerance = tolerance.share});
  }
  const std::vector<double> adjusted = stats::holm(p);
  for (std::size_t i = 0; i < evidence.size(); ++i) {
    const Judgement& j = evidence[i].judged.judgement;
    if (j.call != Call::suspect && j.call != Call::faster) continue;
    evidence[i].recheck = {.confirmation = {j.lo, j.estimate, j.hi, p[i]},
                           .adjusted_p = adjusted[i],
                           .pairs = evidence[i].contrast.base.size(),
                           .is_first_look = true};
  }
  return evidence;
}

}  // namespace gate
