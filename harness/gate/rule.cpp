#include "harness/gate/rule.h"

#include <algorithm>
#include <cmath>

#include "harness/gate/pairs_to_decide.h"
#include "harness/gate/settle.h"
#include "harness/stats/planning.h"
#include "harness/stats/signed_rank.h"
#include "harness/stats/small_sample_intervals.h"
#include "harness/stats/summary.h"

namespace gate {
namespace {

std::vector<double> counted_and_fresh(const Observations& seen) {
  std::vector<double> all = seen.judged.differences;
  all.insert(all.end(), seen.fresh.begin(), seen.fresh.end());
  return all;
}

// The row will have the size of the new pairs, so long ones have to agree with those, too, but not with themselves.
std::vector<double> short_pairs_of(const Observations& seen) {
  std::vector<double> all = counted_and_fresh(seen);
  const auto is_long = [&](double difference) { return std::abs(difference - seen.long_runs[0]) < 1e-9; };
  const auto counted = std::ranges::find_if(all, is_long);
  if (seen.long_run_counts && counted != all.end() && all.size() > 1) all.erase(counted);
  return all;
}

// Takes at least three values, and leaves out the one that's furthest from the others.
double range_without_outlier(std::vector<double> values) {
  std::ranges::sort(values);
  return std::min(values.back() - values[1], values.end()[-2] - values.front());
}

bool is_noisy(const Observations& seen) {
  if (seen.pairs < looks.front().pairs) return false;
  const Judged& judged = seen.judged;
  const auto is_far = [&](double difference) {
    return std::abs(difference - judged.judgement.estimate) > judged.tolerance;
  };
  return double(std::ranges::count_if(judged.differences, is_far)) >= thresholds.noisy_fraction * double(seen.pairs);
}

// Returns how many more new pairs a large change needs, both for its size and to rule out processes with two speeds.
std::size_t missing_early_pairs(const Observations& seen) {
  const double error = thresholds.early_error / double(seen.benchmarks);
  const auto in_all = std::size_t(std::ceil(std::log(error) / std::log(thresholds.two_speeds_chance)));
  const std::size_t counted = std::min(in_all, std::max(seen.pairs, thresholds.early_pairs));
  return std::max({early_new_pairs(large_change(seen)), in_all - counted, seen.fresh.size()}) - seen.fresh.size();
}

// Estimates the total number of pairs for a verdict by Noether's formula. Like the signed-rank test, it
// counts the means of any two pairs, so it also works for outliers and two speeds.
double pairs_to_settle(const Judged& judged) {
  std::vector<double> sorted = judged.differences;
  std::ranges::sort(sorted);
  const double count = double(sorted.size()), estimate = judged.judgement.estimate, tolerance = judged.tolerance;
  const auto excess_below = [&](double limit) {
    double below = 0;
    for (const double one : sorted) below += double(std::ranges::lower_bound(sorted, 2 * limit - one) - sorted.begin());
    return below / (count * count) - 0.5;
  };
  double margin = std::min(excess_below(tolerance), -excess_below(-tolerance));
  // With enough pairs, ranks would ignore a slow minority of processes, although it raises the mean.
  if (sorted.size() >= looks.back().pairs && stats::mean(sorted) >= tolerance) margin = 0;
  // An estimate below the tolerance may still turn out to be a slowdown.
  if (estimate >= tolerance / 2 || estimate <= -tolerance) margin = std::max(margin, std::abs(excess_below(0)));
  // Adds half a standard error, so that a few unlucky pairs don't end the test.
  margin = std::max(margin, 0.0) + 0.5 / std::sqrt(3 * count);
  const auto pairs_at = [&](double error) { return std::pow(stats::normal_quantile_above(error) / margin, 2) / 3; };
  const double pairs = pairs_at(looks.back().error);
  return pairs <= double(looks.back().pairs) ? pairs : pairs_at(late_look_error);
}

// A change may also show only in long runs, but then it has to stand out from the noise of the other pairs.
bool may_be_clear_change(const Observations& seen) {
  constexpr double spreads = 6;
  const Judged& judged = seen.judged;
  return needs_confirmation(judged) || all_show_change(judged.differences, judged.tolerance) ||
         all_show_change(seen.long_runs, judged.tolerance + spreads * judged.judgement.spread);
}

// Returns half the width of Student's interval for the mean of so many `pairs` that scatter like the `differences`.
double student_half_width(std::span<const double> differences, double one_sided_error, std::size_t pairs) {
  const double mean = stats::mean(differences);
  double squares = 0;
  for (const double difference : differences) squares += (difference - mean) * (difference - mean);
  const double deviation = std::sqrt(squares / double(differences.size() - 1));
  return stats::student_quantile_above(differences.size() - 1, one_sided_error) * deviation / std::sqrt(double(pairs));
}

Step confirmation_step(const Observations& seen) {
  if (!seen.is_confirmable || !needs_confirmation(seen.judged)) return {};
  // While other tests are running, it only takes the pairs that it needs however many suspects there will be.
  const std::size_t done = seen.fresh.size(), if_all_agree = clear_pairs(std::max<std::size_t>(seen.suspects, 1));
  // If the first new pairs point the other way, the rest would hardly ever confirm the change. This has to use the
  // verdict's own estimate, or the verdict would blame a lack of time, and block the gate.
  const bool is_futile = !seen.unsure_blocks && done >= if_all_agree &&
                         confirm(seen.fresh, true).estimate * seen.judged.judgement.estimate <= 0;
  const bool may_stop = done < if_all_agree || seen.suspects == 0 || is_clear(seen.judged, seen.fresh) || is_futile;
  // The robust spread ignores outliers, but a few of them can refute a real change among the pairs of a quiet figure.
  const auto points_back = [&](double difference) { return difference * seen.judged.judgement.estimate <= 0; };
  const bool has_outliers = std::ranges::count_if(seen.fresh, points_back) > 1 &&
                            std::abs(stats::median(seen.fresh)) >= seen.judged.tolerance / 2;
  const std::size_t total =
      may_stop ? if_all_agree : confirmation_pairs(has_outliers ? HUGE_VAL : seen.judged.judgement.spread);
  return total > done ? Step{.phase = Phase::confirming, .fresh_pairs = total - done} : Step{};
}

// Takes a benchmark whose long pairs disagree with the short ones. The step is `done` if they're put down to chance.
Step step_after_disagreement(const Observations& seen, const LongRunCheck& check) {
  const std::size_t taken = seen.long_runs.size();
  if (taken < thresholds.max_long_pairs)
    return {Phase::checking_long_runs, 0, std::min(taken, thresholds.max_long_pairs - taken)};
  const bool has_ratios = seen.judged.scale == stats::Scale::ratio;
  const SlowRunCount slow =
      has_ratios ? count_slow_runs(seen.long_runs, check.short_change, far_slower_run) : SlowRunCount();
  const bool do_most_disagree =
      check.disagreeing * thresholds.max_long_pairs >= thresholds.min_disagreeing_long_pairs * taken;
  if (do_most_disagree || slow.has_several_in_head_only()) return {Phase::switching_to_long};
  if (slow.has_one_in_head_only() && taken < thresholds.long_pairs_after_slow_run)
    return {Phase::checking_long_runs, 0, 2};
  return {};
}

bool is_clearly_slower(const Observations& seen) {
  if (is_early_suspect(seen)) return large_change(seen) > 0;
  return seen.judged.judgement.call == Call::suspect && !seen.fresh.empty() && is_clear(seen.judged, seen.fresh);
}

Step follow_up_of_slow_runs(const Observations& seen) {
  constexpr std::size_t pairs_in_step = 8;
  const bool are_tests_over = seen.suspects > 0;
  if (are_tests_over || !seen.is_confirmable || !seen.is_gated || is_clearly_slower(seen) || is_slower_by_mean(seen) ||
      !need_follow_up(seen.slow_runs, seen.are_pairs_cheap))
    return {};
  const bool has_next_look = seen.pairs < looks.back().pairs;
  return {Phase::testing, has_next_look ? next_look(seen.pairs) - seen.pairs : pairs_in_step};
}

Step step_by_typical_pairs(const Observations& seen) {
  if (seen.pairs == 0) return {Phase::screening, 1};
  if (!seen.is_gated && !may_be_clear_change(seen)) return {};
  const bool is_early = is_early_suspect(seen);
  const bool are_tests_over = seen.suspects > 0;
  const std::size_t total = is_early ? std::max(seen.pairs, thresholds.early_pairs) : pairs_for_test(seen);
  const std::size_t pairs = are_tests_over ? 0 : total - seen.pairs;
  const Phase testing = is_early ? Phase::suspecting : Phase::testing;

  if (seen.has_short_runs && !are_tests_over) {
    // A few short pairs may all have met the same alignment, and more of them cost less than a long one.
    const bool has_too_few_short_pairs = !is_early && pairs > 0 && seen.pairs < seen.first_look;
    if (seen.long_runs.empty()) {
      // A noisy benchmark's test can go on until time runs out, and without a long pair it would block the merge.
      const bool is_overdue = !seen.long_run_counts && seen.pairs >= seen.first_look;
      if (pairs == 0 || is_overdue) return {Phase::checking_long_runs, 0, 1};
      // The new pairs don't wait for the long one, which would leave the other cores idle.
      if (seen.long_run_counts && is_early && pairs == 1)
        return {Phase::confirming_early, 0, 1, missing_early_pairs(seen)};
      if (seen.long_run_counts) return {testing, pairs - 1, 1};
    } else if (const LongRunCheck check = check_long_runs(seen); !check.agrees && !has_too_few_short_pairs) {
      if (const Step step = step_after_disagreement(seen, check); step.phase != Phase::done) return step;
    }
  }
  if (pairs > 0)
    return {
        .phase = testing, .pairs = pairs, .needs_quieter_pairs = is_noisy(seen), .is_cheap = next_cheap_look(seen) > 0};
  if (!is_early || seen.pairs < thresholds.early_pairs) return confirmation_step(seen);
  if (early_confirmation(seen)) return {};
  return {.phase = Phase::confirming_early, .fresh_pairs = std::max<std::size_t>(missing_early_pairs(seen), 1)};
}

}  // namespace

Step next_step(const Observations& seen) {
  if (seen.has_slower_plain_pairs && seen.pairs > 0) return {Phase::switching_to_long};
  if (is_slower_by_mean(seen) && seen.judged.judgement.call != Call::suspect) return {};
  const Step step = step_by_typical_pairs(seen);
  if (step.phase == Phase::done) return follow_up_of_slow_runs(seen);
  // A few slow runs can make a suspect, but new pairs, which are judged by their ranks, would hardly confirm it.
  const bool are_most_runs_unchanged =
      step.phase == Phase::confirming && stats::median(seen.judged.differences) < seen.judged.tolerance / 2;
  const Step follow_up = are_most_runs_unchanged ? follow_up_of_slow_runs(seen) : Step();
  return follow_up.phase == Phase::done ? step : follow_up;
}

bool is_slower_by_mean(const Observations& seen) {
  return seen.is_confirmable && prove_slowdown(seen.slow_runs, seen.benchmarks);
}

std::optional<Judgement> judge_agreement(const Judged& judged, double slack) {
  const std::span<const double> all = judged.differences;
  Judgement j = judged.judgement;
  if (all.size() < thresholds.agreeing_pairs || all.size() >= looks.front().pairs || j.error == 0) return std::nullopt;
  j.lo = std::ranges::min(all) - slack, j.hi = std::ranges::max(all) + slack;
  // A later pair can undo the agreement, but never bring it about.
  const double mean = std::max(std::abs(stats::mean(all.first(thresholds.agreeing_pairs))), std::abs(stats::mean(all)));
  const bool are_equal = j.lo == 0 && j.hi == 0;  // A count that's always 0 has a tolerance of 0.
  if (!are_equal && !(j.lo > -judged.tolerance && j.hi < judged.tolerance && mean < judged.tolerance / 2))
    return std::nullopt;
  j.call = Call::same;
  j.error = std::ldexp(1.0, -int(all.size()));
  j.detectable = std::max(judged.tolerance / 2, stats::detectable_change((j.hi - j.lo) / 2, j.error));
  j.note = {};
  return j;
}

bool all_show_change(std::span<const double> differences, double tolerance) {
  return !differences.empty() && std::max(std::ranges::min(differences), -std::ranges::max(differences)) > tolerance;
}

bool looks_changed(const Observations& seen) { return needs_confirmation(seen.judged) || large_change(seen) != 0; }

bool calls_for_long_pair(const Observations& seen) {
  const Judged& judged = seen.judged;
  if (judged.differences.size() < 2) return false;
  const double spike = std::ranges::max(judged.differences) - stats::median(judged.differences);
  // Even a speed-up may only have put its work off.
  return spike > thresholds.spike_in_tolerances * judged.tolerance || looks_changed(seen);
}

std::size_t pairs_for_test(const Observations& seen) {
  if (seen.custom_pairs) return std::max(seen.pairs, *seen.custom_pairs);
  if (seen.ends_if_pairs_agree && seen.pairs < seen.first_look) {
    if (seen.judged.judgement.call == Call::same && seen.pairs >= thresholds.agreeing_pairs) return seen.pairs;
    if (seen.pairs < thresholds.agreeing_pairs) return thresholds.agreeing_pairs;
  }
  if (seen.pairs < seen.first_look) return seen.first_look;
  if (is_hidden_by_rounding(seen.judged) && seen.pairs >= looks.front().pairs) return seen.pairs;
  if (const std::size_t look = next_cheap_look(seen); look > 0) return look;
  const Judgement& j = seen.judged.judgement;
  const double tolerance = seen.judged.tolerance;
  const bool is_bounded = !seen.unsure_blocks && j.hi < 2 * tolerance && j.estimate < tolerance / 2;
  // If noise doesn't block, giving up passes the benchmark, so one that looks much slower goes on.
  const bool may_pass_unseen = !seen.unsure_blocks && j.estimate >= 2 * tolerance;
  const bool retries = may_pass_unseen || ((seen.may_get_quieter || !seen.unsure_blocks) &&
                                           seen.pairs < thresholds.pairs_before_giving_up);
  const bool is_undecided = j.call == Call::open || (j.call == Call::unsure && retries);
  const bool is_futile = is_undecided && !seen.unsure_blocks && !retries && j.estimate < tolerance / 2 &&
                         pairs_to_settle(seen.judged) > double(looks.back().pairs);
  const bool goes_on = (is_undecided && !is_bounded && !is_futile) || seen.is_too_imprecise;
  return goes_on ? std::max(seen.pairs, next_look(seen.pairs)) : seen.pairs;
}

std::size_t next_cheap_look(const Observations& seen) {
  const Judged& judged = seen.judged;
  const bool is_undecided = judged.judgement.call == Call::open || judged.judgement.call == Call::unsure;
  if (!is_undecided || judged.differences.size() < looks.front().pairs) return 0;
  const auto late = std::ranges::upper_bound(late_looks, seen.pairs);
  if (late == late_looks.end()) return 0;
  const std::size_t look = seen.pairs < looks.back().pairs ? next_look(seen.pairs) : *late;
  // With few pairs, one outlier makes the rank-based estimate too pessimistic, so the robust spread counts, too.
  const Judgement& j = judged.judgement;
  const std::size_t by_spread =
      pairs_to_decide({j.lo, j.estimate, j.hi, j.error, j.spread}, seen.pairs, judged.tolerance);
  const bool has_few_pairs = seen.pairs < looks[2].pairs;
  const double needed =
      has_few_pairs && by_spread > 0 ? std::min(double(by_spread), pairs_to_settle(judged)) : pairs_to_settle(judged);
  return std::max(double(look), needed) <= double(seen.cheap_pairs) ? look : 0;
}

// An early suspicion ends when a pair contradicts it, or when so many pairs agree that the exact test is just as quick.
bool is_early_suspect(const Observations& seen) {
  return seen.may_stop_early && seen.is_confirmable && large_change(seen) != 0 &&
         (seen.fresh.size() < clear_pairs(1) || early_confirmation(seen));
}

std::size_t next_look(std::size_t pairs) {
  const auto next = std::ranges::find_if(looks, [&](const Look& look) { return look.pairs > pairs; });
  return (next == looks.end() ? looks.back() : *next).pairs;
}

LongRunCheck check_long_runs(const Observations& seen) {
  if (seen.judged.differences.empty()) return {};
  const std::vector<double> short_runs = short_pairs_of(seen);
  LongRunCheck check{.mean = stats::mean(seen.long_runs), .short_change = stats::median(short_runs)};
  // The verdict `same` asserts that a plain run shows no change, so noise doesn't widen its margin.
  const bool is_same = seen.judged.judgement.call == Call::same;
  const double expected = is_same ? 0 : check.short_change, tolerance = seen.judged.tolerance;
  const double direction = std::copysign(1.0, check.mean - expected);
  // Short turns may be the very cause of the short pairs' noise, so it only excuses long pairs that are noisy, too.
  const bool has_all = seen.long_runs.size() >= thresholds.max_long_pairs;
  const double noise =
      std::min(2 * stats::robust_spread(short_runs), has_all ? range_without_outlier(seen.long_runs) : tolerance);
  double margin =
      std::max({tolerance, thresholds.min_long_run_margin, thresholds.margin_fraction_of_change * std::abs(expected)}) +
      (is_same ? 0 : noise);
  // In any case, long pairs have to show at least half the tolerance of a change.
  if (direction * expected < 0 && needs_confirmation(seen.judged))
    margin = std::min(margin, std::max(std::abs(expected) - tolerance / 2, thresholds.min_long_run_margin));
  check.agrees = !(std::abs(check.mean - expected) > margin);
  for (const double difference : seen.long_runs) check.disagreeing += direction * (difference - expected) > margin;
  return check;
}

bool lacks_long_runs(const Observations& seen) {
  if (!seen.has_short_runs) return false;
  if (seen.long_runs.empty()) return true;
  const LongRunCheck check = check_long_runs(seen);
  return seen.has_slower_plain_pairs || (!check.agrees && step_after_disagreement(seen, check).phase != Phase::done);
}

double large_change(const Observations& seen) {
  const Judged& judged = seen.judged;
  const bool is_exact = judged.judgement.error == 0;
  const bool has_ratios = judged.scale == stats::Scale::ratio;
  if (is_exact || !(has_ratios || seen.has_relative_differences) || judged.differences.empty()) return 0;
  const auto [lowest, highest] = std::ranges::minmax(counted_and_fresh(seen));
  if (!std::isfinite(lowest) || !std::isfinite(highest)) return 0;
  const double large = std::max(thresholds.large_in_tolerances * judged.tolerance, thresholds.min_large_change);
  const double change = lowest >= large ? lowest : highest <= -large ? highest : 0;
  if (std::abs(change) <= judged.rounding + judged.tolerance) return 0;
  return has_ratios ? change : std::copysign(std::log1p(std::abs(change)), change);
}

std::size_t early_new_pairs(double change) {
  const auto pairs = std::size_t(std::lround(thresholds.early_new_pairs / std::sqrt(std::abs(change))));
  return std::max(pairs, thresholds.early_pairs);
}

// So few pairs are too few for a rank test, which would have to assume nothing about the noise. Instead, each way in
// which equal versions can look alike in all pairs is ruled out by itself.
std::optional<Confirmation> early_confirmation(const Observations& seen) {
  const double change = large_change(seen);
  if (!seen.may_stop_early || change == 0 || seen.fresh.size() < early_new_pairs(change)) return std::nullopt;
  // The version that starts first may be at a disadvantage.
  if (!seen.has_both_orders) return std::nullopt;
  // Processes may have two speeds.
  const std::vector<double> all = counted_and_fresh(seen);
  const double count = double(all.size()), error = thresholds.early_error / double(seen.benchmarks);
  if (std::pow(thresholds.two_speeds_chance, count) > error) return std::nullopt;
  // The noise may be as large as the change, which Student's test notices.
  if (std::abs(stats::mean(all)) - student_half_width(all, error, all.size()) <= seen.judged.tolerance)
    return std::nullopt;
  const double estimate = stats::median(seen.fresh);
  const double width = student_half_width(all, confirmation_error, seen.fresh.size());
  return Confirmation{estimate - width, estimate, estimate + width, thresholds.early_error};
}

bool is_far_slower(const Observations& seen) {
  const double change = large_change(seen), pairs = double(seen.pairs + seen.fresh.size());
  const auto is_far = [](double difference) { return difference >= thresholds.far_change; };
  return pairs >= 2 && is_far(change) && change * pairs >= thresholds.far_sum &&
         std::ranges::all_of(seen.long_runs, is_far);
}

bool proves_slowdown(const Judged& pooled, std::size_t benchmarks, bool has_both_orders) {
  const std::vector<double>& all = pooled.differences;
  if (pooled.judgement.call != Call::suspect || !needs_confirmation(pooled)) return false;
  // The first pairs may have stood out by chance, so the whole interval has to show what new pairs would have to.
  if (pooled.judgement.lo < pooled.tolerance / 2) return false;
  const double error = thresholds.pooled_error / double(benchmarks);
  if (stats::signed_rank_p_greater(all) <= error) return true;
  // A rank test needs more pairs than these, so each kind of accident is ruled out as in early_confirmation().
  const bool rules_out_two_speeds = std::pow(thresholds.two_speeds_chance, double(all.size())) <= error;
  const bool rules_out_noise = stats::mean(all) > student_half_width(all, error, all.size());
  return has_both_orders && rules_out_two_speeds && rules_out_noise;
}

}  // namespace gate
