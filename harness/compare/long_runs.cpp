#include "harness/compare/long_runs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <numeric>
#include <vector>

#include "harness/languages/cpp/real_time_fallback.h"
#include "harness/pairing/alignment_parts.h"
#include "harness/pairing/batch_length.h"
#include "harness/pairing/groups.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

// A single process may be unlucky, so a disagreement has to persist. Four pairs also cover all code alignments.
constexpr std::size_t max_long_pairs = 4, min_disagreeing_long_pairs = 3;
// Single pairs differ by this much by chance, however small the tolerance is.
constexpr double min_long_run_margin = 0.02;
// A large change rarely has exactly the same size in short and long runs.
constexpr double margin_fraction_of_change = 0.15;
// If CPU time is below this fraction of real time, it can't be used instead of real time.
constexpr double min_long_run_cpu_fraction = 0.97;
// Runs that replace the short pairs are longer, so that they include a rare cost often enough to get its size right.
constexpr double replacement_length_factor = 1.4;

using LongPair = std::array<Launch, 2>;

// A process has to end within the suite's limit, on half a core, even if it spends most of its time untimed.
double long_run_seconds(const BenchmarkState& state) {
  constexpr double runs_in_limit = 6;
  const PairedTask& measured = state.measured;
  const SuiteSpec& suite = measured.task.base_arm->suite;
  double slowdown = 1;
  if (measures_as_long_as_asked(suite.kind) && measured.task.measured_s > 0) {
    const double launch_s = measured.pair_s * double(measured.cores) / 2;
    const double starts_s = start_s(measured.task) * double(measured.task.parts) / double(measured.together);
    slowdown = std::max(1.0, (launch_s - starts_s) / measured.task.measured_s);
  }
  // A smaller slowdown may just be caused by short batches or a busy machine.
  constexpr double significant_slowdown = 20;
  if (slowdown < significant_slowdown) slowdown = 1;
  return std::min(suite.long_run_s, suite.limit_s / runs_in_limit / slowdown);
}

PairedTask plain_pairs(const BenchmarkState& state, double seconds) {
  const PairedTask& measured = state.measured;
  Task task = measured.task;
  if (state.usual_task) {
    task.batches = state.usual_task->batches;
    task.min_time_s = state.usual_task->min_time_s;
  }
  if (!measured.pairs.empty() && std::isfinite(state.judged.judgement.estimate))
    task.pilot_ratio = std::exp(state.judged.judgement.estimate);
  PairedTask plain{.task = as_plain_run(std::move(task), seconds), .cores = measured.cores};
  const bool is_isolated = state.isolates_long_run && !is_indivisible(plain.task);
  if (is_isolated) plain.task.grouping = Grouping::never;
  const bool stays_in_group = start_s(plain.task) >= slow_start_s && !is_isolated;
  plain.together = stays_in_group ? std::min(measured.together, largest_group_of(plain.task)) : 1;
  plain.pair_s = pair_cost_s(measured, plain.together) +
                 2 * std::max(0.0, plain.task.measured_s - measured.task.measured_s) / double(measured.cores);
  return plain;
}

std::array<double, 2> cpu_shares_of(const LongPair& pair) { return {cpu_share(pair[0]), cpu_share(pair[1])}; }

bool has_waited(const Task& task, const LongPair& pair) {
  return task.compares_clocks && std::ranges::min(cpu_shares_of(pair)) < min_long_run_cpu_fraction;
}

// Returns the log ratio of each long pair, based on real time if a version waited.
std::vector<double> long_differences(const PairedTask& task) {
  const gate::Contrast contrast = contrast_of(task);
  std::vector<double> differences;
  for (std::size_t i = 0; i < task.pairs.size(); ++i) {
    const auto [base_share, head_share] =
        has_waited(task.task, task.pairs[i]) ? cpu_shares_of(task.pairs[i]) : std::array{1.0, 1.0};
    differences.push_back(std::log((contrast.head[i] / head_share) / (contrast.base[i] / base_share)));
  }
  return differences;
}

// Returns the most negative discrepancy among the suite's benchmarks, or 0.
double lowest_discrepancy_in_suite(std::span<const BenchmarkState> states, const Arm* suite) {
  double lowest = 0;
  for (const BenchmarkState& state : states) {
    if (state.measured.task.base_arm == suite) lowest = std::min(lowest, state.long_run_discrepancy);
  }
  return lowest;
}

double disagreement_margin(const gate::Judged& judged) {
  const gate::Judgement& j = judged.judgement;
  const double margin =
      std::max({judged.tolerance, min_long_run_margin, margin_fraction_of_change * std::abs(j.estimate)});
  // The verdict `same` asserts that the change is small, so a wide interval doesn't widen its margin.
  return j.call == gate::Call::same ? margin : margin + 0.5 * (j.hi - j.lo);
}

std::string percent_text(double difference) { return fmt::format("{:+.1f} %", 100 * std::expm1(difference)); }

void replace_short_pairs(BenchmarkState& state) {
  const PairedTask& long_task = state.long_pairs;
  PairedTask plain = plain_pairs(state, replacement_length_factor * long_run_seconds(state));
  plain.pair_s = replacement_length_factor * long_task.pair_s;
  plain.together = long_task.together;
  plain.task.pairing = long_task.task.pairing;
  plain.task.turns_for = long_task.task.turns_for;
  const auto holds_for_most = [&](const auto& holds) {
    return 2 * std::size_t(std::ranges::count_if(long_task.pairs, holds)) > long_task.pairs.size();
  };
  const bool uses_threads =
      holds_for_most([](const LongPair& pair) { return pair[0].used_several_threads || pair[1].used_several_threads; });
  if (holds_for_most([&](const LongPair& pair) { return has_waited(long_task.task, pair); })) {
    std::array<std::vector<double>, 2> shares;
    for (const LongPair& pair : long_task.pairs) {
      for (const std::size_t side : {0u, 1u}) shares[side].push_back(cpu_share(pair[side]));
    }
    judge_by_real_time(plain.task, {stats::median(shares[0]), stats::median(shares[1])},
                       uses_threads ? NoSharingReason::several_threads : NoSharingReason::nothing);
  } else if (uses_threads && plain.task.base.clock == wall_clock && plain.task.pairing == Pairing::twin) {
    plain.task.turns_for = NoSharingReason::several_threads;
    plain.task.pairing = best_pairing(plain.task);
  }
  state.long_run_note = fmt::format(
      "judged by the means of long runs; short batches showed {}, and missed a cost that comes rarely or only in a "
      "plain run",
      percent_text(state.judged.judgement.estimate));
  state.measured = std::move(plain);
  state.judged = {};
  state.fresh = {};
  state.recheck.reset();
  state.usual_task.reset();
  state.usual_pairs = 0;
}

}  // namespace

void isolate_long_runs_if_affordable(std::span<BenchmarkState> states, double left_s) {
  constexpr double max_extra_s = 60, max_fraction_of_time = 0.25;
  double extra_s = 0;
  for (const BenchmarkState& state : states) {
    const PairedTask& task = state.measured;
    if (!is_indivisible(task.task)) extra_s += pair_cost_s(task, 1) - task.pair_s;
  }
  const bool is_affordable = extra_s <= std::min(max_extra_s, max_fraction_of_time * left_s);
  for (BenchmarkState& state : states) state.isolates_long_run = is_affordable;
}

PairedTask planned_long_pairs(const BenchmarkState& state) { return plain_pairs(state, long_run_seconds(state)); }

void plan_long_run(BenchmarkState& state) {
  const Task& task = state.measured.task;
  state.needs_long_run = has_plain_run(task) && task.base_arm->suite.long_run_s > 0;
  if (state.needs_long_run) state.long_pairs = planned_long_pairs(state);
}

std::size_t check_long_runs(BenchmarkState& state) {
  PairedTask &measured = state.measured, &long_task = state.long_pairs;
  if (!state.needs_long_run || !measured.failure.empty() || measured.pairs.empty()) return 0;
  if (!long_task.failure.empty()) {
    measured.failure = long_task.failure + " (in a long run)";
    measured.base_failure = long_task.base_failure;
    measured.common_failure = long_task.common_failure;
    return 0;
  }
  if (long_task.pairs.empty()) {
    // Plan again, because the short pairs have shown how long each version takes.
    const double seconds = long_run_seconds(state), requested_s = measured.task.base_arm->suite.long_run_s;
    if (long_task.task.turns_for != NoSharingReason::collision) long_task = plain_pairs(state, seconds);
    if (seconds < 0.8 * requested_s)
      state.long_run_note =
          fmt::format("its long run was cut to {:.2g} s to fit into the suite's limit; raise that", seconds);
    return 1;
  }
  const double estimate = state.judged.judgement.estimate, margin = disagreement_margin(state.judged);
  const std::vector<double> differences = long_differences(long_task);
  const double discrepancy =
      std::accumulate(differences.begin(), differences.end(), 0.0) / double(differences.size()) - estimate;
  state.long_run_discrepancy = std::abs(discrepancy) > margin ? discrepancy : 0;
  if (std::abs(discrepancy) > margin && differences.size() < max_long_pairs)
    return std::min(differences.size(), max_long_pairs - differences.size());
  state.needs_long_run = false;
  if (!(std::abs(discrepancy) > margin)) return 0;
  const auto disagreeing = std::size_t(std::ranges::count_if(differences, [&](double difference) {
    return std::copysign(1.0, discrepancy) * (difference - estimate) > margin;
  }));
  if (disagreeing >= min_disagreeing_long_pairs) {
    replace_short_pairs(state);
  } else {
    state.long_run_discrepancy = 0;
    state.long_run_note = fmt::format(
        "{} of {} long runs showed up to {}; if that's a rare cost, a larger long_run in its [[suite]] measures it",
        disagreeing, differences.size(),
        percent_text(discrepancy > 0 ? std::ranges::max(differences) : std::ranges::min(differences)));
  }
  return 0;
}

std::vector<PairRequest> missing_long_pairs(std::vector<BenchmarkState*> suspects, double left_s) {
  constexpr double max_fraction_of_time = 1.0 / 3;
  std::ranges::stable_sort(suspects, std::greater(),
                           [](const BenchmarkState* suspect) { return suspect->judged.judgement.estimate; });
  std::vector<PairRequest> requests;
  double spare_s = max_fraction_of_time * left_s;
  for (BenchmarkState* suspect : suspects) {
    PairedTask& long_task = suspect->long_pairs;
    if (!suspect->needs_long_run || !long_task.pairs.empty()) continue;
    const double cost_s = pair_cost_s(long_task, 1);
    if (cost_s > spare_s) continue;
    spare_s -= cost_s;
    requests.push_back({suspect, &long_task, 1});
  }
  return requests;
}

void flag_contradicted_slowdowns(std::span<BenchmarkState> states) {
  for (BenchmarkState& state : states) {
    const gate::Judgement& j = state.judged.judgement;
    if (!state.needs_long_run || !state.measured.failure.empty() || j.call != gate::Call::suspect) continue;
    const std::size_t own_pairs = state.long_pairs.pairs.size();
    const double discrepancy =
        own_pairs > 0 ? state.long_run_discrepancy : lowest_discrepancy_in_suite(states, state.measured.task.base_arm);
    const double long_estimate = j.estimate + discrepancy;
    if (-discrepancy <= disagreement_margin(state.judged) || long_estimate > state.judged.tolerance) continue;
    state.long_run_contradiction =
        own_pairs == 0 ? "they were wrong for other benchmarks, and time ran out before this one had a long run"
                       : fmt::format("{} {}, and time ran out before more could settle it",
                                     own_pairs == 1 ? "a long run shows" : fmt::format("{} long runs show", own_pairs),
                                     percent_text(long_estimate));
  }
}

std::array<Launch, 2> stored_long_pair(std::span<const Launch> pair) {
  std::array<Launch, 2> stored = {pair[0], pair[1]};
  for (Launch& launch : stored) {
    if (launch.failure.empty()) set_aside(launch, Aside::apart, "a long run, to look for rare costs");
  }
  return stored;
}

std::string method_note(const BenchmarkState& state) {
  const auto& shares = state.measured.task.cpu_shares;
  if (!shares) return state.long_run_note;
  const auto waits = [](double share) { return share < min_long_run_cpu_fraction; };
  const char* const why = waits((*shares)[0]) && waits((*shares)[1]) ? "both versions wait"
                          : waits((*shares)[1])                      ? "the new version waits"
                          : waits((*shares)[0])                      ? "the old version waits"
                                                                     : "other threads do a part of the work";
  return fmt::format("judged by real time, because {}{}{}", why, state.long_run_note.empty() ? "" : "; ",
                     state.long_run_note);
}

}  // namespace harness
