#include "harness/compare/memory/allocation_comparison.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "harness/compare/memory/allocation_counts.h"
#include "harness/compare/metrics/counting.h"
#include "harness/gate/policy.h"
#include "harness/impact/allocating_function.h"
#include "harness/model/notice.h"
#include "harness/model/platforms.h"
#include "harness/pairing/call_cost.h"
#include "harness/pairing/counted.h"
#include "harness/stats/summary.h"
#include "harness/support/error.h"
#include "harness/text/allocation_text.h"

namespace harness {
namespace {

constexpr Notice<std::size_t> allocations_left_out{
    "N081",
    "the allocations of {} of the benchmarks weren't compared, because that would have taken too long",
    {"benchmarks"}};
constexpr Notice<std::size_t, std::string> allocations_unsupported{
    "W170",
    "allocations aren't judged for {} of the benchmarks, such as this one: {}",
    {"benchmarks", "why"},
    Urgency::urgent};

// Returns why the runtime's allocation counter can't be used for this task, or nothing if it can.
std::optional<AllocationCount> why_not_launched(const Task& task, bool needs_verdict) {
  const auto unsupported = [](std::string why) {
    return AllocationCount::none_because(AllocationCount::Problem::unsupported, std::move(why));
  };
  for (const Arm* arm : {task.base_arm, task.head_arm}) {
    const SuiteKind kind = arm->suite.kind;
    if (kind == SuiteKind::command) return unsupported("whole programs need Valgrind, and counts that repeat exactly");
    if (allocation_counter_of(kind) == nullptr || kind != task.base_arm->suite.kind)
      return unsupported(fmt::format("suites of kind = \"{}\" can't be counted", text_of(kind)));
    if (allocation_counter_of(kind)->is_only_on_request && !needs_verdict) return unsupported("it takes too long");
    if (!arm->listing.declared) continue;
    if (!is_native_platform(arm->listing.lane)) return unsupported(arm->listing.lane + " is not native code");
    // Such a suite may be a script that gets its times from elsewhere, so it's only tried on request.
    if (!arm->listing.marks_batches && !needs_verdict) return unsupported("its suite doesn't mark its batches");
  }
  return std::nullopt;
}

// Throws Error(usage) unless at least one task can be counted, either by its runtime's counter or by Valgrind.
void require_countable_benchmark(std::span<const Task> tasks) {
  if (tasks.empty()) return;  // New, missing and failed benchmarks have their own verdicts.
  std::string why;
  for (const Task& task : tasks) {
    const std::optional<AllocationCount> obstacle = why_not_launched(task, true);
    if (!obstacle || uncountable(task).empty()) return;
    why = obstacle->why;
  }
  throw Error(Exit::usage, "allocations cannot be counted for any of the benchmarks: " + why, Setting::metrics);
}

std::vector<AllocationState> allocation_states(std::span<const TimeState> timed, const Policy& policy) {
  const bool needs_verdicts = has_metric(policy.metrics, Metric::allocations);
  std::vector<const TimeState*> runnable;
  for (const TimeState& state : timed) {
    const bool is_comparable =
        state.measured.pairs.empty() ? needs_verdicts && state.measured.failure.empty() : !evidence_of(state).obstacle;
    if (is_comparable) runnable.push_back(&state);
  }
  // Start with the benchmarks that may have become slower or faster, in case time runs out.
  std::stable_partition(runnable.begin(), runnable.end(),
                        [](const TimeState* state) { return state->judged.judgement.call != gate::Call::same; });
  std::vector<AllocationState> states;
  for (const TimeState* state : runnable) {
    const gate::Contrast times = state->measured.pairs.empty() ? gate::Contrast() : contrast_of(state->measured);
    const bool has_times = !times.head.empty() && times.series.kind == MetricKind::time;
    Task task = state->measured.task;
    task.call_cost = slower_of(estimate_call_costs(state->measured, state->long_runs.paired));
    states.push_back({task_for_counting(std::move(task), has_times ? stats::median(times.head) : 0)});
    AllocationState& added = states.back();
    added.judges_small_changes = needs_verdicts;
    added.failure = why_not_launched(added.task, needs_verdicts);
    const gate::Tolerance tolerance = gate::tolerance_of(policy, added.calls().contrast.series, {});
    if (needs_verdicts && tolerance.named) added.tolerance = tolerance.share;
  }
  return states;
}

void store_allocation_pairs(const AllocationState& state, const ComparisonContext& context) {
  const std::array metrics{state.calls().contrast, state.bytes().contrast};
  std::vector<Launch> launches;
  for (std::size_t round = 0; round < state.pairs.size(); ++round) {
    for (std::size_t side = 0; side < 2; ++side) {
      const CountedAllocations& counted = state.pairs[round][side];
      Launch& launch = launches.emplace_back(counted.launch);
      launch.mode = Mode::insn;
      launch.round = std::int64_t(round);
      launch.side = side == 0 ? Side::base : Side::head;
      launch.slot = int(side);
      launch.core.reset();
      launch.peak_rss_bytes = 0;  // it includes the counter's log
      for (const stats::Contrast& metric : metrics) {
        if (metric.base.size() != state.pairs.size()) continue;
        launch.samples.push_back(
            {metric.series, std::llround(counted.count.operations), {(side == 0 ? metric.base : metric.head)[round]}});
      }
    }
  }
  context.tools.store.add(context.session.id(), launches);
}

AllocationChange change_of_allocations(const AllocationState& state, bool finds_function,
                                       const ComparisonContext& context) {
  const JudgedAllocations calls = state.calls(), bytes = state.bytes();
  AllocationChange change{.base_bytes = stats::median(bytes.contrast.base),
                          .head_bytes = stats::median(bytes.contrast.head)};
  if (calls.contrast.base.empty()) return change;
  const double base_calls = stats::median(calls.contrast.base), head_calls = stats::median(calls.contrast.head);
  change.base_calls = base_calls;
  change.head_calls = head_calls;
  if (!finds_function || calls.shift != gate::AllocationShift::more) return change;
  if (const auto counts = count_by_function(state.task, context.tools.launcher, context.random)) {
    change.function =
        function_that_allocates_more((*counts)[0], (*counts)[1], head_calls - base_calls,
                                     allocation_counter_of(state.task.base_arm->suite.kind)->library_prefixes);
  }
  return change;
}

gate::Evidence unsure_allocation_evidence(const AllocationState& state, const std::string& why,
                                          Unmeasured reason = Unmeasured::not_counted) {
  return {.contrast = {state.calls().contrast.series, {}, {}},
          .obstacle = gate::Obstacle{VerdictKind::unsure, why, reason}};
}

gate::Evidence decided_allocation_evidence(const JudgedAllocations& counts, gate::Call call, double tolerance) {
  const stats::Contrast& contrast = counts.contrast;
  const double base = stats::median(contrast.base), head = stats::median(contrast.head);
  gate::Judged judged;
  judged.scale = stats::scale_of(contrast.series.kind);
  judged.tolerance = stats::tolerance_on_scale(tolerance, contrast.series.kind, base);
  gate::Judgement& judgement = judged.judgement;
  judgement.call = call;
  judgement.lo = judgement.estimate = judgement.hi = head - base;
  return {.contrast = contrast, .judged = judged, .tolerance = tolerance};
}

// Each benchmark gets one row in the results. It reports the number of allocation calls, unless the allocated bytes
// have a worse result or are the only metric that changed.
gate::Evidence allocation_evidence(const AllocationState& state, const Policy& policy) {
  using gate::AllocationShift;
  std::vector<JudgedAllocations> metrics = {state.calls(), state.bytes()};
  std::erase_if(metrics, [](const JudgedAllocations& metric) { return metric.contrast.base.empty(); });
  const auto find_shift = [&](AllocationShift shift) {
    return std::ranges::find(metrics, shift, &JudgedAllocations::shift);
  };
  if (find_shift(AllocationShift::more) != metrics.end())
    return decided_allocation_evidence(*find_shift(AllocationShift::more), gate::Call::suspect, state.tolerance);
  const bool is_unsteady = find_shift(AllocationShift::unsteady) != metrics.end();
  if (state.pairs.size() < (is_unsteady ? gate::allocation_pairs : 2) ||
      find_shift(AllocationShift::open) != metrics.end())
    return unsure_allocation_evidence(state, "time ran out before its allocations were counted", Unmeasured::no_time);
  for (const auto& [contrast, least_change, shift] : metrics) {
    const double tolerance = std::max(least_change, policy.tolerance * stats::median(contrast.base));
    if (shift == AllocationShift::unsteady && !gate::stays_within(contrast.base, contrast.head, tolerance))
      return unsure_allocation_evidence(state, "its allocations differ too much from process to process");
  }
  if (find_shift(AllocationShift::fewer) != metrics.end())
    return decided_allocation_evidence(*find_shift(AllocationShift::fewer), gate::Call::faster, state.tolerance);
  gate::Evidence same = decided_allocation_evidence(metrics[0], gate::Call::same,
                                                    std::max(state.tolerance, is_unsteady ? policy.tolerance : 0));
  if (is_unsteady) same.remark = {Reason::within_tolerance, "its allocations vary, but within the tolerance"};
  return same;
}

// Whether the new version allocated more in every pair, even if that isn't enough for a verdict.
bool grew_in_every_pair(const JudgedAllocations& counts) {
  const stats::Contrast& contrast = counts.contrast;
  for (std::size_t i = 0; i < contrast.base.size(); ++i) {
    if (contrast.head[i] - contrast.base[i] < counts.least_change) return false;
  }
  return !contrast.base.empty();
}

bool has_more_calls_in_any_pair(const AllocationState& state) {
  return std::ranges::any_of(state.pairs, [](const auto& pair) { return pair[1].count.calls > pair[0].count.calls; });
}

bool shows_more_allocations(const gate::Evidence& counted) {
  return !counted.obstacle && counted.judged.judgement.call == gate::Call::suspect;
}

// Collects the verdicts on allocations. Valgrind counts what the runtime's counter can't.
class AllocationVerdicts {
 public:
  AllocationVerdicts(const ComparisonContext& context, std::vector<gate::Evidence>& evidence)
      : context_(context), evidence_(evidence) {}

  void add(const AllocationState& state, Deadline end) {
    const std::string& lane = state.task.base_arm->listing.lane;
    const auto is_from_valgrind = [&](const gate::Evidence& e) {
      const Series& series = e.contrast.series;
      return series.mode == Mode::insn && series.metric == text_of(Metric::allocations) &&
             series.benchmark == state.task.base.name && series.impl == state.task.base.impl &&
             (series.lane == lane || (state.failure && lane == avx512_platform && series.lane == avx2_platform));
    };
    using Problem = AllocationCount::Problem;
    // If time is also measured, allocations that can't be judged only cause a warning, unless they grew in every pair.
    const bool is_timed = measures_time(context_.policy.metrics);
    // If instructions are a metric, Valgrind has already counted.
    const bool may_start_valgrind =
        !has_metric(context_.policy.metrics, Metric::instructions) && context_.tools.launcher.now() < end;
    if (!state.failure) {
      gate::Evidence counted = allocation_evidence(state, context_.policy);
      if (!shows_more_allocations(counted)) {
        // Valgrind's counts repeat exactly, so they can prove a growth that is too small for the runtime's counter.
        if (may_start_valgrind && has_more_calls_in_any_pair(state)) add_from_valgrind(state.task, false);
        const auto proves_growth = [&](const gate::Evidence& e) {
          return is_from_valgrind(e) && shows_more_allocations(e);
        };
        if (std::ranges::any_of(evidence_, proves_growth)) return;
      }
      if (counted.obstacle && std::ranges::any_of(evidence_, is_from_valgrind)) return;
      std::erase_if(evidence_, is_from_valgrind);
      if (counted.obstacle && is_timed && !grew_in_every_pair(state.calls()) && !grew_in_every_pair(state.bytes()))
        return leave_unjudged(state, counted.obstacle->why);
      return evidence_.push_back(std::move(counted));
    }
    // Valgrind sees an allocator that's linked into the program, but only if its function is called malloc.
    const bool needs_calls = state.failure->problem == Problem::own_allocator;
    if (needs_calls)
      std::erase_if(evidence_, [&](const gate::Evidence& e) { return is_from_valgrind(e) && !has_calls(e); });
    if (std::ranges::any_of(evidence_, is_from_valgrind)) return;
    if (may_start_valgrind && add_from_valgrind(state.task, needs_calls)) return;
    // A gate that relies on Valgrind mustn't start passing just because Valgrind was uninstalled.
    const std::string no_valgrind = uncountable(state.task).empty() ? context_.tools.launcher.counting_obstacle() : "";
    if (is_timed && state.failure->problem != Problem::failed && no_valgrind.empty())
      return leave_unjudged(state, state.failure->why);
    const std::string why = state.failure->why + (no_valgrind.empty() ? "" : "; " + no_valgrind);
    evidence_.push_back(unsure_allocation_evidence(state, "its allocations weren't counted: " + why));
  }

  std::vector<Finding> findings() const {
    std::vector<Finding> all;
    all.reserve(unsupported_.size());
    for (const auto& [why, names] : unsupported_) all.push_back(allocations_unsupported(names[0], names.size(), why));
    return all;
  }

 private:
  static bool has_calls(const gate::Evidence& counted) {
    return std::ranges::any_of(counted.contrast.head, [](double calls) { return calls > 0; });
  }

  // The row keeps the headline from saying that the gate has passed.
  void leave_unjudged(const AllocationState& state, const std::string& why) {
    unsupported_[why].push_back(state.task.base.name);
    evidence_.emplace_back(unsure_allocation_evidence(state, why)).obstacle->kind = VerdictKind::skipped;
  }

  bool add_from_valgrind(const Task& task, bool needs_calls) {
    const Effort effort;
    std::optional<gate::Evidence> counted = count_allocations_with_valgrind(
        {context_.tools, context_.session.id(), effort, context_.random, 0}, context_.policy, task);
    if (!counted || (needs_calls && !has_calls(*counted))) return false;
    evidence_.push_back(std::move(*counted));
    return true;
  }

  const ComparisonContext& context_;
  std::vector<gate::Evidence>& evidence_;
  std::map<std::string, std::vector<std::string>> unsupported_;  // benchmarks by reason
};

// If no verdicts are needed, the first pairs of all benchmarks together get a tenth as long as the timing step took. If
// verdicts are needed, counting continues even if that step has used up the limit, because the gate would otherwise
// have no verdict.
AllocationPlan allocation_plan(const AllocationInput& input, const Policy& policy, const Launcher& launcher) {
  constexpr double first_pairs_fraction = 0.1, min_first_pairs_s = 2;
  if (has_metric(policy.metrics, Metric::allocations)) {
    const Deadline end = after(launcher, std::max(input.left_s, counting_share * input.timing_s));
    return {true, end, end};
  }
  return {false, after(launcher, std::max(min_first_pairs_s, first_pairs_fraction * input.timing_s)),
          after(launcher, input.left_s)};
}

}  // namespace

AllocationResults compare_allocations(const AllocationInput& input, const ComparisonContext& context,
                                      std::vector<gate::Evidence>& evidence) {
  const Policy& policy = context.policy;
  Launcher& launcher = context.tools.launcher;
  PairedResults untimed;
  std::unique_ptr<const FileLock> claim;
  if (has_metric(policy.metrics, Metric::allocations) && !measures_time(policy.metrics)) {
    if (!has_metric(policy.metrics, Metric::instructions)) require_countable_benchmark(input.selected);
    if (policy.metrics.size() == 1)  // no other step has claimed a core
      claim = launcher.claim_cores(1, [&](const std::string& line) { context.tools.listener.say(line); });
    untimed = calibrate_benchmarks({input.selected.begin(), input.selected.end()}, trying_share * input.left_s,
                                   context.tools, context.random);
    // Instruction counting has already reported the benchmarks that don't run.
    if (!has_metric(policy.metrics, Metric::instructions))
      std::ranges::move(untimed.uncalibrated, std::back_inserter(evidence));
  }
  std::vector<AllocationState> states =
      allocation_states(measures_time(policy.metrics) ? input.timed : untimed.states, policy);
  const AllocationPlan plan = allocation_plan(input, policy, launcher);
  take_allocation_pairs(states, plan, launcher, context.random);

  std::vector<Finding> findings;
  std::vector<std::pair<Series, AllocationChange>> changes;
  std::vector<Task> growing, retaining;
  AllocationVerdicts verdicts(context, evidence);
  std::size_t left_out = 0;
  for (const AllocationState& state : states) {
    const bool has_changed = !state.failure && (state.calls().is_clear() || state.bytes().is_clear());
    if (has_changed) {
      const bool finds_function = plan.needs_verdicts && launcher.now() < plan.end;
      const auto& [series, change] =
          changes.emplace_back(state.bytes().contrast.series, change_of_allocations(state, finds_function, context));
      findings.push_back(allocation_finding(series, change));
    }
    if (!state.failure && (has_changed || plan.needs_verdicts)) store_allocation_pairs(state, context);
    if (!state.failure && (grew_in_every_pair(state.calls()) || grew_in_every_pair(state.bytes())))
      growing.push_back(state.task);
    if (state.may_leak) retaining.push_back(state.task);
    if (plan.needs_verdicts) verdicts.add(state, plan.end);
    const bool is_undecided = state.pairs.empty() || state.calls().shift == gate::AllocationShift::open ||
                              state.bytes().shift == gate::AllocationShift::open;
    if (!state.failure && is_undecided) ++left_out;
  }
  if (left_out > 0 && !plan.needs_verdicts && input.left_s > 0) findings.push_back(allocations_left_out("", left_out));
  std::ranges::move(verdicts.findings(), std::back_inserter(findings));
  return {std::move(findings), std::move(changes), std::move(growing), std::move(retaining)};
}

}  // namespace harness
