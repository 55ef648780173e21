#include "harness/compare/times/long_runs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <vector>

#include "harness/compare/metrics/reported_metric.h"
#include "harness/model/warm_up.h"
#include "harness/pairing/alignment_parts.h"
#include "harness/pairing/batch_length.h"
#include "harness/pairing/benchmark_function.h"
#include "harness/pairing/call_cost.h"
#include "harness/pairing/groups.h"
#include "harness/pairing/real_time_fallback.h"
#include "harness/pairing/server_turns.h"
#include "harness/process/clocks/sweep_barrier.h"
#include "harness/process/protocol/runtime_traits.h"
#include "harness/stats/summary.h"
#include "harness/support/script_files.h"

namespace harness {
namespace {

using LongPair = std::array<Launch, 2>;

// Returns how long a run has to be for the benchmark's declared percentiles.
double seconds_for_percentiles(const PairedTask& measured) {
  constexpr double max_s = 5;
  if (measured.pairs.empty()) return 0;
  double calls = 0;
  for (const Sample& sample : measured.pairs[0][0].samples) {
    if (sample.series.judged) calls = std::max(calls, calls_for_percentile(measured.task.base, sample.series.metric));
  }
  if (calls == 0) return 0;
  const CallCost cost = estimate_call_costs(measured, {})[0];
  const double call_s = measured.task.operation_s + (cost.tool_counts_untimed ? cost.untimed_s : 0);
  return std::min(max_s, percentile_call_factor * calls * call_s);
}

double long_run_seconds(const PairedState& state) {
  const PairedTask& measured = state.measured;
  const double wanted_s = std::max(measured.task.base_arm->suite.long_run_s, seconds_for_percentiles(measured));
  return std::min(wanted_s, affordable_run_s(measured, long_run_limit_fraction));
}

// `start_share_s` is how much of a process's start the benchmark has to pay for.
double short_run_seconds(const PairedState& state, double start_share_s = 0) {
  const Task& usual = *state.plan.usual_task;
  if (first_share(usual.base_arm->suite.kind) >= 1) return SuiteSpec().long_run_s;
  // Four parts are quieter than one run, even if each is half as long.
  const double factor = !state.plan.has_quieter_pairs ? 1 : usual.parts > 1 ? 0.5 : 2;
  const double wanted_s = std::clamp((start_share_s + usual.prepared_s) / 2, factor * gate::thresholds.short_run_s,
                                     gate::thresholds.max_short_run_s);
  return overrun_factor(usual.call_cost) > 1 ? std::min(wanted_s, affordable_run_s(usual, short_run_limit_fraction))
                                             : wanted_s;
}

void set_run_length(PairedTask& pairs, const Task& usual, double seconds) {
  Task& task = pairs.task;
  const Task resized = as_short_run(usual, seconds);
  const double measured_s = double(task.parts) * resized.measured_s;
  constexpr double min_cost_fraction = 0.2;  // because start-up takes time, too
  pairs.pair_s = std::max(pairs.pair_s + 2 * (measured_s - task.measured_s) / double(pairs.cores),
                          min_cost_fraction * pairs.pair_s);
  task.iterations = resized.iterations;
  task.batches = resized.batches;
  task.min_time_s = resized.min_time_s;
  task.measured_s = measured_s;
}

// Versions that take turns meet different noise, so they usually keep the medians of their batches. But if a runtime
// needs long batches, one short run costs a fraction of them, and is closer in time to the other version's.
bool prefers_short_runs(const Task& task) {
  if (task.pairing == Pairing::twin) return !is_server(task);  // A server's load has turns of its own.
  return task.turns_for == NoSharingReason::several_threads && start_s(task) < slow_start_s &&
         least_repetition_s(task.base_arm->suite.kind) > gate::thresholds.short_run_s;
}

// One command line sets the warm-up and the time for all benchmarks, so those with special needs stay alone.
bool sweeps_with_barrier(const Task& task) {
  return can_use_sweep_barrier(task.base_arm->suite.kind, task.base_arm->listing) && task.prepared_s == 0 &&
         !has_fixed_iterations(task.base);
}

// Suites that can't stay in step only share processes if they start slowly. In our own suites,
// benchmarks in JavaScript would share the state of the engine's compiler, and a neighbour could change a metric such
// as the size of the heap.
bool joins_sweeps(const Task& task) {
  const std::string& source = task.base.source;
  const bool is_in_step = stays_in_step(task.base_arm->suite.kind) || sweeps_with_barrier(task) ||
                          (task.base_arm->listing.sweeps && !is_javascript_file(source.substr(0, source.rfind(':'))));
  return is_in_step && task.pairing == Pairing::twin && task.operation_s < gate::thresholds.short_run_s &&
         std::ranges::all_of(task.base.metrics, &MetricInfo::exact) && task.grouping != Grouping::never;
}

void plan_short_runs(PairedState& state) {
  PairedTask& measured = state.measured;
  const Task usual = measured.task;
  if (!prefers_short_runs(usual)) return;
  state.plan.usual_task = usual;
  measured.task = as_short_run(usual, short_run_seconds(state));
  if (!state.is_self_check() && joins_sweeps(usual)) measured.task.grouping = Grouping::always;
  measured.task.measured_s = usual.measured_s;  // The planned cost is still that of the usual task.
  set_run_length(measured, usual, short_run_seconds(state));
}

// Returns one benchmark of each function. The one with the median time is least likely to be a trivial case.
std::vector<PairedState*> one_of_each_function(PairedStates states) {
  std::map<BenchmarkFunction, std::vector<PairedState*>> functions;
  for (PairedState* state : states) {
    if (state->long_runs.is_needed) functions[benchmark_function(state->measured.task)].push_back(state);
  }
  std::vector<PairedState*> chosen;
  for (auto& [function, members] : functions) {
    std::ranges::stable_sort(members, {}, [](const PairedState* each) { return each->measured.task.operation_s; });
    chosen.push_back(members[members.size() / 2]);
  }
  return chosen;
}

// An earlier benchmark in the same process can hide a slowdown, for example by filling a cache. So each benchmark gets
// a pair in processes of its own if that's cheap, and otherwise one of each function, unless a time limit is too short
// for it.
void isolate_long_runs(PairedStates states, double left_s) {
  constexpr double cheap_s = 10, max_fraction_of_time = 0.25;
  const auto isolate_within = [](PairedStates chosen, double limit_s) {
    double extra_s = 0;
    for (const PairedState* state : chosen) {
      const PairedTask& task = state->measured;
      if (!is_indivisible(task.task)) extra_s += pair_cost_s(task, 1) - task.pair_s;
    }
    for (PairedState* state : chosen) state->long_runs.is_isolated |= extra_s <= limit_s;
  };
  isolate_within(states, std::min(cheap_s, max_fraction_of_time * left_s));
  isolate_within(one_of_each_function(states), max_fraction_of_time * left_s);
}

std::array<double, 2> cpu_shares_of(const LongPair& pair) { return {cpu_share(pair[0]), cpu_share(pair[1])}; }

bool has_waited(const Task& task, const LongPair& pair) {
  return task.compares_clocks && needs_real_time(std::ranges::min(cpu_shares_of(pair)));
}

}  // namespace

void plan_runs(PairedStates states, double left_s) {
  for (PairedState* state : states) {
    const Task& task = state->measured.task;
    state->long_runs.is_needed = has_plain_run(task) && !state->is_self_check() && task.base_arm->suite.long_run_s > 0;
  }
  isolate_long_runs(states, left_s);
  for (PairedState* state : states) {
    if (has_plain_run(state->measured.task)) plan_short_runs(*state);
    if (state->long_runs.is_needed) require_long_pair(*state);
  }
}

void require_long_pair(PairedState& state) {
  state.long_runs.is_needed = true;
  state.long_runs.is_skipped = false;
  state.long_runs.paired = planned_long_pairs(state);
}

void run_long_pairs_in_turn(PairedState& state) {
  const Task& task = state.long_runs.paired.task;
  if (!task.is_long || task.pairing != Pairing::twin || is_server(task)) return;
  state.long_runs.is_in_turn = true;
  require_long_pair(state);
}

PairedTask planned_long_pairs(const PairedState& state) {
  const PairedTask& measured = state.measured;
  Task task = state.plan.usual_task.value_or(measured.task);
  // The short pairs may have collided.
  task.pairing = state.long_runs.is_in_turn ? Pairing::alternate : Pairing(measured.task.pairing);
  task.turns_for = measured.task.turns_for;
  if (!state.metric_series() && !measured.pairs.empty() && std::isfinite(state.judged.judgement.estimate))
    task.pilot_ratio = std::exp(state.judged.judgement.estimate);
  PairedTask plain{.task = as_plain_run(std::move(task), long_run_seconds(state)), .cores = measured.cores};
  const bool is_isolated = state.long_runs.is_isolated && !is_indivisible(plain.task);
  if (is_isolated) plain.task.grouping = Grouping::never;
  const bool stays_in_group = start_s(plain.task) >= slow_start_s && !is_isolated;
  plain.together = stays_in_group ? std::min(measured.together, largest_group_of(plain.task)) : 1;
  plain.pair_s = pair_cost_s(measured, plain.together) +
                 2 * std::max(0.0, plain.task.measured_s - measured.task.measured_s) / double(measured.cores);
  return plain;
}

void make_pairs_quieter(PairedState& state) {
  // If the versions take turns, longer runs would only be further apart.
  if (!state.plan.usual_task || state.plan.usual_task->pairing != Pairing::twin) return;
  if (std::exchange(state.plan.has_quieter_pairs, true)) return;
  // The noise may be a sign that the barrier doesn't work with this program.
  if (sweeps_with_barrier(*state.plan.usual_task)) state.measured.task.grouping = state.plan.usual_task->grouping;
  state.measured.task.parts = state.plan.usual_task->parts;
  set_run_length(state.measured, *state.plan.usual_task, short_run_seconds(state));
}

void fit_short_runs(std::span<const PairRequest> requests, bool is_urgent) {
  const auto pairs_of = [](const PairRequest& request) -> PairedTask& { return *request.parts().front().first; };
  for (const auto& group : groups_of(requests, [&](const PairRequest& r) -> const Task& { return pairs_of(r).task; })) {
    for (const std::size_t i : group) {
      const PairedState& state = *requests[i].state;
      PairedTask& pairs = pairs_of(requests[i]);
      // A quick start is mostly the listing's own work, such as one call of each benchmark.
      if (!state.plan.usual_task || pairs.task.is_long || start_s(pairs.task) < slow_start_s) continue;
      const double warm_up_s = warm_up_per_benchmark_s(pairs.task.base_arm->listing.lane);
      const double start_share_s = is_urgent ? 0 : start_s(pairs.task) / double(group.size()) + warm_up_s;
      set_run_length(pairs, *state.plan.usual_task, short_run_seconds(state, start_share_s));
    }
  }
}

std::vector<double> long_run_differences(const PairedTask& long_pairs) {
  std::vector<double> differences;
  if (long_pairs.pairs.empty()) return differences;
  const gate::Contrast contrast = contrast_of(long_pairs);
  for (std::size_t i = 0; i < long_pairs.pairs.size(); ++i) {
    const LongPair& pair = long_pairs.pairs[i];
    const auto [base_share, head_share] =
        has_waited(long_pairs.task, pair) ? cpu_shares_of(pair) : std::array{1.0, 1.0};
    differences.push_back(stats::difference(contrast.base[i] / base_share, contrast.head[i] / head_share,
                                            stats::scale_of(contrast.series.kind),
                                            contrast.series.better == Better::more));
  }
  return differences;
}

void switch_to_long_runs(PairedState& state, const gate::LongRunCheck& check) {
  PairedTask plain = std::exchange(state.long_runs.paired, {});
  if (!state.metric_series()) plain.task.pilot_ratio = std::exp(check.mean);
  const auto holds_for_most = [&](const auto& holds) {
    return 2 * std::size_t(std::ranges::count_if(plain.pairs, holds)) > plain.pairs.size();
  };
  const bool uses_threads =
      holds_for_most([](const LongPair& pair) { return pair[0].used_several_threads || pair[1].used_several_threads; });
  if (holds_for_most([&](const LongPair& pair) { return has_waited(plain.task, pair); })) {
    std::array<std::vector<double>, 2> shares;
    for (const LongPair& pair : plain.pairs) {
      for (const std::size_t side : {0u, 1u}) shares[side].push_back(cpu_share(pair[side]));
    }
    judge_by_real_time(plain.task, {stats::median(shares[0]), stats::median(shares[1])},
                       uses_threads ? NoSharingReason::several_threads : NoSharingReason::nothing);
    plain.pairs.clear();
  } else if (uses_threads && plain.task.base.clock == wall_clock && plain.task.pairing == Pairing::twin) {
    plain.task.turns_for = NoSharingReason::several_threads;
    plain.task.pairing = best_pairing(plain.task);
    plain.pairs.clear();
  }
  // The row will have the size that long runs show, so the note mustn't give another estimate of it.
  state.long_runs.note = {
      Reason::long_runs, plain.task.order ? "judged by plain runs" : "judged by the means of long runs",
      fmt::format("short ones show {}, but they {}", state.difference_text(check.short_change),
                  plain.task.order ? "get only one processor, and don't follow the suite's order"
                                   : "can miss a rare cost, and disturb caches and branch prediction")};
  state.long_runs.replaced = std::exchange(state.measured, std::move(plain));
  state.long_runs.replaced_change = check.short_change;
  state.judged = {};
  state.fresh = {};
  state.recheck.reset();
  state.slow_runs = {};
  state.plan.usual_task.reset();
  state.plan.usual_pairs = 0;
  state.long_runs.is_needed = false;
}

void conclude_long_runs(PairedState& state, const gate::Observations& seen) {
  state.long_runs.is_needed = gate::lacks_long_runs(seen);
  if (seen.long_runs.empty()) return;
  const gate::LongRunCheck check = gate::check_long_runs(seen);
  const std::size_t pairs = seen.long_runs.size();
  const double seconds = long_run_s(state.long_runs.paired.task);
  if (check.agrees) {
    if (seconds < 0.8 * state.measured.task.base_arm->suite.long_run_s)
      state.long_runs.note = {Reason::long_runs,
                              fmt::format("its long run was cut to {:.2g} s to fit into the suite's limit", seconds),
                              "raise that"};
  } else if (!state.long_runs.is_needed) {
    const auto [lowest, highest] = std::ranges::minmax(seen.long_runs);
    state.long_runs.note = {
        Reason::long_runs,
        fmt::format("{} of {} long runs showed up to {}, and the others didn't repeat it", check.disagreeing, pairs,
                    state.difference_text(check.mean > check.short_change ? highest : lowest))};
  } else if (check.short_change > seen.judged.tolerance && check.mean <= seen.judged.tolerance) {
    state.long_runs.contradiction = fmt::format(
        "{} {}, and time ran out before more could settle it",
        pairs == 1 ? "a long run shows" : fmt::format("{} long runs show", pairs), state.difference_text(check.mean));
  } else {
    state.long_runs.note = {Reason::long_runs, "long runs show " + state.difference_text(check.mean)};
  }
}

Note method_note(const PairedState& state) {
  const auto& shares = state.measured.task.cpu_shares;
  if (!shares) return state.long_runs.note;
  const auto waits = needs_real_time;
  const char* const why = waits((*shares)[0]) && waits((*shares)[1]) ? "both versions wait"
                          : waits((*shares)[1])                      ? "the new version waits"
                          : waits((*shares)[0])                      ? "the old version waits"
                                                                     : "other threads do a part of the work";
  return Note(Reason::real_time, fmt::format("judged by real time, because {}", why)) + state.long_runs.note;
}

}  // namespace harness
