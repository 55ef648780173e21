#include "harness/gate/judge.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <vector>

#include "harness/gate/pairs_to_decide.h"
#include "harness/gate/unsure.h"
#include "harness/model/figure.h"
#include "harness/stats/binomial.h"
#include "harness/stats/contrast.h"
#include "harness/stats/planning.h"
#include "harness/stats/signed_rank.h"
#include "harness/stats/small_sample_intervals.h"
#include "harness/stats/summary.h"

namespace gate {
namespace {

using harness::Note;
using harness::Reason;

// Mean pairs of unchanged normal benchmarks by their tolerance in spreads: 10,000 sessions a row by this very rule,
// with a standard error of 0.1. An interval of few pairs at a small error is far wider than normal quantiles would have
// it.
struct Expected {
  double tolerance_in_spreads, pairs;
};
constexpr std::array<Expected, 18> expected = {{{0.1, 8.9},
                                                {0.2, 9.0},
                                                {0.3, 9.2},
                                                {0.4, 10.0},
                                                {0.5, 11.9},
                                                {0.6, 15.2},
                                                {0.7, 18.1},
                                                {0.8, 20.1},
                                                {0.9, 20.3},
                                                {1.0, 19.4},
                                                {1.2, 16.3},
                                                {1.4, 13.5},
                                                {1.6, 11.6},
                                                {1.8, 10.3},
                                                {2.0, 9.5},
                                                {2.5, 8.4},
                                                {3.0, 8.1},
                                                {4.0, 8.0}}};
// In spreads, the tolerance by which 0.99 of 40,000 simulated benchmarks were the same at one of the first two looks.
constexpr double most_reach = 2.43;

const Look* reached(std::size_t pairs) {
  const Look* last = nullptr;
  for (const Look& look : looks) {
    if (look.pairs <= pairs) last = &look;
  }
  return last;
}

// What is judged at which error. Where no more can be had between two looks, the next one is taken early, at its own
// error. Pairs that are too few for that error get their whole range, which includes the last look's interval, and so
// spends no more.
struct Counted {
  std::size_t pairs;
  double error;
};
Counted seen_at(const Look& look, std::size_t pairs, bool final) {
  if (!final || pairs == look.pairs) return {look.pairs, look.error};
  const Look& next = &look == &looks.back() ? look : *(&look + 1);
  return {pairs, std::max(next.error, std::ldexp(1.0, -int(pairs)))};
}

// The signed-rank test needs 24 pairs to outweigh a single outlier. The sign test forgives one pair in eight from the
// second look on, and together they still err in less than 1 % of all sessions. An outlier may be a rare cost or a slow
// alignment, so the mean has to be within the tolerance, too.
void narrow_by_sign_test(std::span<const double> differences, double tolerance, double slack, bool are_log_ratios,
                         Judgement& j) {
  if (differences.size() < looks[1].pairs || (j.lo > -tolerance && j.hi < tolerance)) return;
  std::vector<double> sorted(differences.begin(), differences.end());
  std::ranges::sort(sorted);
  const std::size_t outliers = sorted.size() / looks[0].pairs, others = sorted.size() - outliers;
  // Only the signed-rank test may exclude 0, because the p-value comes from it.
  const double lo = j.lo > -tolerance ? j.lo : std::min(0.0, sorted[outliers] - slack);
  const double hi = j.hi < tolerance ? j.hi : std::max(0.0, sorted[others - 1] + slack);
  for (double& value : sorted) value = are_log_ratios ? std::expm1(value) : value;
  if (!(lo > -tolerance && hi < tolerance && std::abs(stats::mean(sorted)) < tolerance)) return;
  j.lo = lo, j.hi = hi;
  j.error += stats::mcnemar_p(outliers, others) / 2;
}

Note hopeless_note(double spread, const Measure& m) {
  const auto percent = [&](double on_scale) {
    return 100 * stats::tolerance_of_scale(on_scale, m.kind, m.base_median);
  };
  if (!stats::has_shares(m.kind, m.base_median)) {
    return {Reason::noise, fmt::format("noise {:.3g}", spread),
            "the old value is 0, so a percentage tolerance does not apply"};
  }
  const double works = std::ceil(percent(workable_tolerance(spread)));
  return {Reason::noise, fmt::format("too noisy ({:.1f} %) for its tolerance", percent(spread)),
          works > 100 * widest_tolerance ? "make it repeatable" : fmt::format("{:.0f} % or more would work", works)};
}

// More pairs than those of the last look are never taken: what else helps is a tolerance that the interval fits into.
Note close_note(const Judgement& j, std::size_t pairs, const Measure& m) {
  const std::string why = fmt::format("too close to the tolerance for {} pairs", pairs);
  if (!stats::has_shares(m.kind, m.base_median)) return {Reason::near_tolerance, why};
  const double works = std::floor(100 * stats::tolerance_of_scale(std::max(-j.lo, j.hi), m.kind, m.base_median)) + 1;
  return {
      Reason::near_tolerance, why,
      works > 100 * widest_tolerance ? "make it repeatable" : fmt::format("they fit a tolerance of {:.0f} %", works)};
}

}  // namespace

std::size_t pairs_to_decide(const ObservedInterval& seen, std::size_t have, double tolerance) {
  // The interval of 8 pairs reaches from the least to the greatest, so one of them that went wrong makes it wide. More
  // pairs leave it out, and the others' spread decides. It's doubled, since 8 pairs may show only half of it.
  const double of_spread = 2 * seen.spread * stats::normal_quantile_above(seen.error) / std::sqrt(double(have));
  const double half_width = std::min(0.5 * (seen.hi - seen.lo), of_spread > 0 ? of_spread : seen.hi - seen.lo);
  const double size = std::abs(seen.estimate), distance = size < tolerance ? tolerance - size : size;
  const std::size_t needed = stats::pairs_needed(have, half_width, seen.error, distance);
  return needed <= looks.back().pairs ? needed : 0;
}

Call call_of(double lo, double estimate, double hi, double tolerance) {
  if (lo > -tolerance && hi < tolerance) return Call::same;
  if (lo > 0 && estimate >= tolerance) return Call::suspect;
  if (hi < 0 && estimate <= -tolerance) return Call::faster;
  return Call::open;
}

Judgement judge(std::span<const double> differences, double tolerance, bool final, double slack,
                const Measure& measure) {
  Judgement j;
  const bool bounded = std::all_of(differences.begin(), differences.end(), [](double d) { return std::isfinite(d); });
  if (bounded) j.spread = stats::robust_spread(differences);
  const Look* look = reached(differences.size());
  if (look == nullptr) {
    j.call = final ? Call::unsure : Call::open;
    const auto rough = stats::signed_rank_interval(differences, 1.0 / 16);
    j.lo = rough.lo, j.estimate = rough.estimate, j.hi = rough.hi, j.error = 1.0 / 16;
    j.note = {Reason::needs_time, fmt::format("only {} of {} pairs measured", differences.size(), looks[0].pairs)};
    return j;
  }
  const Counted seen = seen_at(*look, differences.size(), final);
  const auto interval = stats::signed_rank_interval(differences.first(seen.pairs), seen.error);
  j.lo = interval.lo - slack, j.estimate = interval.estimate, j.hi = interval.hi + slack, j.error = seen.error;
  narrow_by_sign_test(differences.first(seen.pairs), tolerance, slack, harness::Figure(measure.kind).is_ratio(), j);
  const double half_width = 0.5 * (j.hi - j.lo);
  j.detectable = stats::detectable_change(half_width, j.error);
  const bool unchanged = j.lo == 0 && j.hi == 0;  // of counts that are 0 the tolerance is 0 as well
  j.call = unchanged ? Call::same : call_of(j.lo, j.estimate, j.hi, tolerance);
  if (j.call != Call::open) return j;
  if (std::max(tolerance, std::abs(j.estimate)) < hopeless_ratio * j.spread) {
    j.call = Call::unsure;
    j.note = hopeless_note(j.spread, measure);
  } else if (final || look == &looks.back()) {
    j.call = Call::unsure;
    const std::size_t needed = pairs_to_decide({j.lo, j.estimate, j.hi, j.error, j.spread}, seen.pairs, tolerance);
    // Pairs are only judged at a look, and those since the last one may not have counted.
    const auto next = std::ranges::find_if(
        looks, [&](const Look& later) { return later.pairs >= needed && later.pairs > differences.size(); });
    j.note = needed > 0 && next != looks.end()
                 ? Note(Reason::needs_time, fmt::format("about {} pairs would settle it", next->pairs))
                 : close_note(j, differences.size(), measure);
  }
  return j;
}

Judgement judge_late(std::span<const double> differences, double tolerance, double slack, const Measure& measure) {
  const auto interval = stats::signed_rank_interval(differences, late_look_error);
  Judgement j;
  j.lo = interval.lo - slack, j.estimate = interval.estimate, j.hi = interval.hi + slack, j.error = late_look_error;
  j.spread = stats::robust_spread(differences);
  j.detectable = stats::detectable_change(0.5 * (j.hi - j.lo), j.error);
  j.call = call_of(j.lo, j.estimate, j.hi, tolerance);
  if (j.call != Call::open) return j;
  j.call = Call::unsure;
  j.note =
      workable_tolerance(j.spread) > tolerance
          ? hopeless_note(j.spread, measure)
          : Note(Reason::near_tolerance, fmt::format("too close to the tolerance for {} pairs", differences.size()));
  return j;
}

double expected_pairs(double spread, double tolerance) {
  const double ratio = spread > 0 ? tolerance / spread : expected.back().tolerance_in_spreads;
  const auto above = std::find_if(expected.begin(), expected.end(),
                                  [ratio](const Expected& e) { return e.tolerance_in_spreads >= ratio; });
  if (above == expected.begin()) return above->pairs;
  if (above == expected.end()) return expected.back().pairs;
  const Expected& below = *(above - 1);
  const double share =
      (ratio - below.tolerance_in_spreads) / (above->tolerance_in_spreads - below.tolerance_in_spreads);
  return below.pairs + share * (above->pairs - below.pairs);
}

double fit_tolerance(double spread) { return most_reach * spread; }

double look_adjusted(double p, double error) {
  constexpr double total = 0.01;
  return std::min(1.0, p * std::max(1.0, total / error));
}

std::size_t confirmation_pairs(double spread) { return spread <= 0.02 ? 20 : 32; }

Confirmation confirm(std::span<const double> fresh, bool worse, double slack) {
  const auto interval = stats::signed_rank_interval(fresh, confirmation_error);
  std::vector<double> turned(fresh.begin(), fresh.end());
  if (!worse) {
    for (double& d : turned) d = -d;
  }
  return {interval.lo - slack, interval.estimate, interval.hi + slack, stats::signed_rank_p_greater(turned)};
}

bool is_within_tolerance(const Confirmation& confirmation, double tolerance) {
  return confirmation.lo > -tolerance && confirmation.hi < tolerance;
}

bool confirmed(const Confirmation& confirmation, double adjusted_p, double tolerance) {
  return adjusted_p <= confirmation_error && std::abs(confirmation.estimate) >= tolerance / 2 &&
         !is_within_tolerance(confirmation, tolerance);
}

std::optional<Judgement> judge_exact(std::span<const double> base, std::span<const double> head, double difference,
                                     double tolerance) {
  const auto agree = [](std::span<const double> v) {
    return !v.empty() && std::all_of(v.begin(), v.end(), [&](double x) { return x == v[0]; });
  };
  if (!agree(base) || !agree(head)) return std::nullopt;
  Judgement j;
  j.lo = j.estimate = j.hi = difference;
  j.call = difference > tolerance ? Call::suspect : difference < -tolerance ? Call::faster : Call::same;
  return j;
}

std::optional<Judgement> judge_nearly_exact(std::span<const double> base, std::span<const double> head,
                                            double tolerance) {
  constexpr double trifle = 0.1;  // of the tolerance
  if (base.empty() || head.empty()) return std::nullopt;
  const auto [least_base, most_base] = std::minmax_element(base.begin(), base.end());
  const auto [least_head, most_head] = std::minmax_element(head.begin(), head.end());
  if (std::max(*most_base - *least_base, *most_head - *least_head) > trifle * tolerance) return std::nullopt;
  Judgement j;
  j.lo = *least_head - *most_base;
  j.hi = *most_head - *least_base;
  j.estimate = stats::median(head) - stats::median(base);
  if (j.lo > tolerance) {
    j.call = Call::suspect;
  } else if (j.hi < -tolerance) {
    j.call = Call::faster;
  } else if (j.lo >= -tolerance && j.hi <= tolerance) {
    j.call = Call::same;
  } else {
    return std::nullopt;
  }
  return j;
}

}  // namespace gate
