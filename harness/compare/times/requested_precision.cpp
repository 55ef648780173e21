#include "harness/compare/times/requested_precision.h"

#include "harness/model/notices.h"
#include "harness/stats/contrast.h"
#include "harness/text/plural.h"

namespace harness {

std::optional<Finding> apply_precision(double precision, std::span<const gate::Evidence> evidence,
                                       std::span<Verdict> verdicts) {
  static constexpr Notice<std::string, double, double> missed_precision{
      "W174",
      "{} missed the precision of {:.3g} %; this one's interval reaches {:.2g} % to either side",
      {"benchmarks", "asked", "reached"},
      Urgency::urgent};
  std::size_t misses = 0;
  double worst_excess = 1;
  std::string worst;
  for (std::size_t i = 0; i < verdicts.size(); ++i) {
    Verdict& verdict = verdicts[i];
    if (!verdict.series.primary || !verdict.lo || !verdict.hi || evidence[i].contrast.base.empty()) continue;
    const gate::Judgement& precise = evidence[i].judged.judgement;
    if (verdict.confirmed.value_or(false) && precise.hi - precise.lo < *verdict.hi - *verdict.lo) {
      verdict.lo = precise.lo;
      verdict.change = precise.estimate;
      verdict.hi = precise.hi;
      verdict.error = precise.error;
      gate::set_deciding_pairs(evidence[i].contrast, verdict);
    }
    const double excess = 0.5 * (*verdict.hi - *verdict.lo) /
                          stats::tolerance_on_scale(precision, verdict.series.kind, verdict.base_median.value_or(0));
    misses += excess > 1 ? 1 : 0;
    if (excess > worst_excess) {
      worst_excess = excess;
      worst = verdict.series.benchmark;
    }
  }
  if (misses == 0) return std::nullopt;
  return missed_precision(worst, number_of(misses, "benchmark"), 100 * precision, 100 * precision * worst_excess);
}

}  // namespace harness
