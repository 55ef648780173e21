#include "harness/compare/times/stopping_rule.h"

#include <algorithm>
#include <cmath>

#include "harness/compare/times/core_sharing_notes.h"
#include "harness/compare/times/launch_buffer.h"
#include "harness/compare/times/long_runs.h"
#include "harness/pairing/deferred.h"
#include "harness/stats/signed_rank.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

constexpr std::size_t exact_pairs = 2;  // enough to see whether a size or count is reproducible

void judge(PairedState& state, const StoppingRule& rule, std::size_t benchmarks, bool final) {
  if (state.measured.pairs.empty()) return;
  const gate::Contrast contrast = contrast_of(state.measured);
  state.tolerance = gate::Tolerance(rule.tolerance, true);
  state.judged = gate::judge(contrast, state.tolerance, true);
  gate::Judged& judged = state.judged;
  const bool has_answer = judged.judgement.error == 0;  // the values are exact, or can't be compared
  if (has_answer) return;
  if (judged.differences.size() < rule.fewest_pairs && !final) {
    judged.judgement.call = gate::Call::open;
    return;
  }
  double unit = 1;
  if (judged.scale == stats::Scale::difference) {
    unit = std::abs(stats::median(contrast.base));
    if (unit == 0) return;
  }
  std::vector<double> relative_differences;
  relative_differences.reserve(judged.differences.size());
  for (const double difference : judged.differences) relative_differences.push_back(difference / unit);
  gate::Judgement judgement = rule.judge(relative_differences, benchmarks, final);
  for (double* value : {&judgement.lo, &judgement.estimate, &judgement.hi, &judgement.spread}) *value *= unit;
  judged.judgement = judgement;
  if (judgement.call != gate::Call::faster) return;
  state.recheck = gate::ConfirmationResult{.confirmation = {judgement.lo, judgement.estimate, judgement.hi, 0},
                                           .adjusted_p = 0,
                                           .pairs = relative_differences.size(),
                                           .is_first_look = true};
}

// Returns how many pairs a benchmark needs next, while it may still end early. The rule only looks at the interval's
// width, and so doesn't bias the estimate.
std::optional<std::size_t> pairs_if_heavy(PairedState& state, const StoppingRule& rule) {
  constexpr double heavy_pair_s = 0.4;
  constexpr std::size_t pairs_for_interval = 6;
  const PairedTask& task = state.measured;
  const std::size_t pairs = task.pairs.size();
  if (!rule.tolerance_if_heavy || pairs == 0 || pairs >= rule.fewest_pairs) return std::nullopt;
  const auto& [base, head] = task.pairs.back();
  if (1e-9 * double(base.elapsed_ns + head.elapsed_ns) < heavy_pair_s * double(task.together)) return std::nullopt;
  judge(state, rule, 1, true);
  gate::Judgement& j = state.judged.judgement;
  if (j.error == 0) return std::nullopt;
  if (pairs >= pairs_for_interval && j.hi - j.lo <= std::log1p(rule.tolerance_if_heavy(primary_sample(head).series)))
    return pairs;
  j.call = gate::Call::open;
  return std::min(rule.fewest_pairs, std::max(pairs_for_interval, pairs + 2));
}

// Adds one pair per core, or an eighth of the pairs so far if that's more, because by then a single pair changes
// little.
std::size_t next_pairs(std::size_t pairs_done, std::size_t min_pairs, std::size_t cores) {
  return std::max(min_pairs, pairs_done + std::max(cores, pairs_done / 8));
}

// The next look may not be the last one, so the displayed estimate allows for more pairs.
double expected_pairs(std::size_t wanted, const StoppingRule& rule) {
  return double(rule.usual_pairs == 0 ? rule.fewest_pairs : std::max(rule.usual_pairs, wanted + wanted / 2));
}

}  // namespace

StoppingRule rule_of_fixed_pairs(std::size_t pairs, double tolerance) {
  const auto estimate = [tolerance](std::span<const double> differences, std::size_t, bool) {
    constexpr double error = 0.025;
    const auto [lo, middle, hi] = stats::signed_rank_interval(differences, error);
    const gate::Call call = std::max(-lo, hi) <= std::log1p(tolerance) ? gate::Call::same : gate::Call::unsure;
    return gate::Judgement{call, lo, middle, hi, error, stats::robust_spread(differences), 0, {}};
  };
  return {.judge = estimate, .fewest_pairs = pairs, .tolerance = tolerance};
}

void run_by_rule(PairedStates states, Launcher& launcher, Random& random, const StoppingRule& rule, Deadline deadline,
                 const SamplingEvents& events) {
  const std::size_t cores = launcher.places().size();
  const auto test = [&](PairedState& state, bool final) {
    const PairedTask& task = state.measured;
    const std::size_t pairs = task.pairs.size();
    const std::size_t min_pairs = task.task.is_plain && !rule.tolerance_if_heavy ? rule.fewest_pairs
                                  : task.task.seen                               ? 1
                                                                                 : exact_pairs;
    const bool is_decided = state.judged.differences.size() == pairs && state.judged.judgement.call != gate::Call::open;
    if (is_decided) return pairs;
    state.recheck.reset();
    if (const auto wanted = final ? std::nullopt : pairs_if_heavy(state, rule)) return *wanted;
    judge(state, rule, states.size(), final);
    if (pairs < min_pairs && !final) {
      state.judged.judgement.call = gate::Call::open;
      return min_pairs;
    }
    const bool is_open = state.judged.judgement.call == gate::Call::open;
    const std::size_t wanted = is_open ? next_pairs(pairs, rule.fewest_pairs, cores) : pairs;
    state.plan.usual_pairs = is_open ? expected_pairs(wanted, rule) : 0;
    return wanted;
  };
  for (PairedState* state : states)
    state->plan.usual_pairs = state->measured.task.seen ? 1 : expected_pairs(rule.fewest_pairs, rule);
  const double limit_s = deadline == Deadline::max() ? SamplingRule().time_limit_s : seconds_until(launcher, deadline);
  sample_until_decided(states, launcher, random, {.time_limit_s = limit_s, .custom_test = test}, events);
}

PairedResults compare_by_rule(std::vector<Task> tasks, const ComparisonContext& context, const StoppingRule& rule,
                              const TimeLimit& limit, PlainPairScope scope) {
  Tools& tools = context.tools;
  PairedResults results = calibrate_benchmarks(std::move(tasks), limit.for_calibration_s(), tools, context.random);
  plan_runs(results.all(), limit.left_s());
  const double plain_pairs_s = plan_plain_pairs(results, scope, context.tools.launcher.places().size());
  LaunchBuffer buffer(tools.store);
  const PairEvent on_progress = [&](const PairedTask& task, std::span<const Launch> pair, double done, double left_s) {
    buffer.add(context.session.id(), pair);
    tools.launcher.will_take(left_s);
    tools.listener.show(done, left_s, task.name());
  };
  const auto replaced = [&](std::span<const Launch> pair) { buffer.replace(context.session.id(), pair); };
  Deferred final_flush;
  final_flush.set([&] { buffer.store(); });
  const auto measure = [&](PairedStates states, double seconds) {
    run_by_rule(states, tools.launcher, context.random, rule, after(tools.launcher, seconds),
                {.looked = on_progress, .replaced = replaced});
    buffer.store();
  };
  finishing(final_flush, [&] {
    measure(results.all(), limit.left_s() - (2 * plain_pairs_s < limit.left_s() ? plain_pairs_s : 0));
    run_plain_pairs(results, scope, context, limit,
                    [&](const std::vector<PairedState*>& states) { measure(states, limit.left_s()); });
  });
  results.diagnostics.add(core_sharing_notes(results.states));
  return results;
}

}  // namespace harness
