#include "harness/compare/leak_check.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "harness/compare/allocation_counts.h"
#include "harness/compare/unmeasured_reasons.h"
#include "harness/gate/leak_rule.h"
#include "harness/gate/policy.h"
#include "harness/model/notice.h"
#include "harness/model/platforms.h"
#include "harness/pairing/groups.h"
#include "harness/profile/retaining_line.h"
#include "harness/text/effect_text.h"

namespace harness {
namespace {

using gate::LeakCall;

constexpr Notice<std::string, std::string, std::int64_t, std::string> benchmark_leaks{
    "W172",
    "it {}{}; the memory still grew after {} calls on {}",
    {"effect", "place", "calls", "lane"},
    Urgency::urgent};
constexpr Notice<std::string, std::string> memory_not_compared{
    "W150", "the memory of {} wasn't compared: {}", {"benchmarks", "why"}, Urgency::urgent};
constexpr const char* no_time_for_leaks = "time ran out";
constexpr const char* other_leak_came_first = "another leak was found first";

struct LeakState {
  Task task;
  Series series = {};
  double tolerance = 0;
  std::string problem = {};  // why there are no more runs
  std::vector<gate::LeakRun> runs = {};
  double last_run_s = 0;
  double stretch = 1;
  RetainingLine line = {};
  int head_crashes = 0;
  std::optional<gate::Obstacle> obstacle = {};  // A crash or a lack of time means the same as it does for a time.

  gate::LeakJudgement judgement() const {
    return runs.empty() ? gate::LeakJudgement{LeakCall::open} : gate::judge_leak(runs, tolerance);
  }
  // A quick leak gets shorter runs, and even a slow benchmark has to do more operations in each.
  double run_s(std::size_t run) const {
    constexpr double step = 2.1;
    if (run == 0) return std::max(gate::leak_run_seconds[0], step * task.operation_s);
    const double bytes_per_s = judgement().head * runs.back()[1].operations / last_run_s;
    return stretch *
           std::max(step * last_run_s, std::min(gate::leak_run_seconds.at(run), gate::leak_proof_bytes / bytes_per_s));
  }
  bool is_open() const { return problem.empty() && judgement().call == LeakCall::open; }
};

// Counting slows a program down, so reaching the time limit doesn't count as a crash.
bool has_only_head_crashed(const std::array<CountedAllocations, 2>& pair, const Task& task) {
  const Launch &base = pair[0].launch, &head = pair[1].launch;
  return base.failure.empty() && !head.failure.empty() && head.exit != 0 && !head.skipped &&
         1e-9 * double(head.elapsed_ns) < task.head_arm->suite.limit_s;
}

class LeakCheck {
 public:
  LeakCheck(std::span<const Task> tasks, const ComparisonContext& context, double limit_s)
      : context_(context), end_(after(context.tools.launcher, limit_s)) {
    for (const Task& task : tasks) {
      Series series = series_of(task.head, task.head_arm->listing.lane);
      series.metric = retained_metric;
      series.unit = "B";
      series.kind = MetricKind::count;  // A ratio couldn't describe a change from 0.
      series.mode = Mode::insn;
      series.exact = true;
      series.primary = false;
      states_.push_back({task_for_counting(task, task.operation_s * task.pilot_ratio), series,
                         gate::tolerance_of(context.policy, series, {}).share, why_no_leak_check(task)});
    }
  }

  MetricResults run() {
    screen();
    for (LeakState& state : states_) {
      while (state.is_open() && state.runs.size() < 2) add_run({&state});
    }
    // Long runs are expensive, so they end when the answer is known.
    std::ranges::stable_sort(states_, std::greater(), [](const LeakState& state) {
      return (state.judgement().head - state.judgement().base) / std::max(state.task.operation_s, 1e-12);
    });
    bool is_first = true, is_answer_known = false;
    for (LeakState& state : states_) {
      if (!state.is_open() && state.judgement().call != LeakCall::leak) continue;
      if (state.is_open() && !std::exchange(is_first, false) && (is_answer_known || !has_time())) {
        state.problem = is_answer_known ? other_leak_came_first : no_time_for_leaks;
        continue;
      }
      follow_up(state);
      const bool is_leak = shown_as(gate::decide(evidence(state), context_.policy, today())) == Shown::slower;
      is_answer_known |= is_leak && gate::fails_on(context_.policy, state.series, Shown::slower);
    }
    return results();
  }

 private:
  bool has_time() const { return context_.tools.launcher.now() < end_; }

  void screen() {
    std::vector<LeakState*> all;
    for (LeakState& state : states_) {
      // A native tool's single batch can't be told apart from those of other benchmarks.
      state.task.grouping =
          state.task.base_arm->suite.kind == SuiteKind::benchmark ? Grouping::never : Grouping::if_start_is_slow;
      if (!state.is_open()) continue;
      const Arm& arm = *state.task.base_arm;
      if (!allocation_counter_of(arm.suite.kind)->takes_several(arm.suite, arm.listing))
        state.task.grouping = Grouping::never;
      all.push_back(&state);
    }
    const auto groups = groups_of(all, [](const LeakState* state) -> const Task& { return state->task; });
    for (std::size_t done = 0; done < groups.size(); ++done) {
      std::vector<LeakState*> group;
      for (const std::size_t i : groups[done]) group.push_back(all[i]);
      context_.tools.listener.show(double(done) / double(groups.size()), HUGE_VAL,
                                   "memory of " + group[0]->series.benchmark);
      if (done == 0 || has_time()) add_run(group);
      for (LeakState* state : group) {
        if (!state->runs.empty() || !state->problem.empty() || state->head_crashes > 0) continue;
        state->problem = no_time_for_leaks;
        state->obstacle = not_in_time();
      }
    }
  }

  AllocationRound launch(const std::vector<LeakState*>& group, std::size_t run, bool finds_line) const {
    Launcher& launcher = context_.tools.launcher;
    AllocationRound round = new_allocation_round(launcher, context_.random);
    for (const LeakState* state : group) round.tasks.push_back(&state->task);
    round.finds_functions = finds_line;
    round.retention_s = group.size() > 1 ? gate::leak_run_seconds[0] : group[0]->run_s(run);
    launcher.untimed_places().at(0)->count_allocations(round);
    return round;
  }

  void add_run(const std::vector<LeakState*>& group) const {
    const AllocationRound round = launch(group, group[0]->runs.size(), false);
    for (std::size_t i = 0; i < group.size(); ++i) {
      const auto pair = round.results.empty() ? std::array<CountedAllocations, 2>() : round.results[i];
      if (const std::optional<gate::LeakRun> run = leak_run_of(pair)) {
        group[i]->runs.push_back(*run);
        // A tool that chooses its own iterations may just have had a slow moment.
        constexpr double max_stretch = 2;
        if (group[i]->judgement().call == LeakCall::fixed_length && group[i]->stretch < max_stretch) {
          group[i]->runs.pop_back();
          group[i]->stretch *= 1.5;
        } else {
          group[i]->last_run_s = round.retention_s;
          group[i]->stretch = 1;
        }
        continue;
      }
      // The run is repeated alone, because a neighbour may have crashed, or the old version may be just as flaky.
      if (has_only_head_crashed(pair, group[i]->task)) {
        if (++group[i]->head_crashes < 2) continue;
        group[i]->obstacle = {VerdictKind::failed, "head: " + pair[1].launch.failure + " (in a run to look for leaks)"};
      }
      const std::string& why = std::max(pair[0].count.why, pair[1].count.why);
      group[i]->problem = why.empty() ? "its tool runs it in a way that hides its heap" : why;
    }
  }

  void follow_up(LeakState& state) const {
    if (state.is_open())
      context_.tools.listener.say(
          fmt::format("confirm  running {} longer, to see whether its memory stops growing", state.series.benchmark));
    while (state.is_open()) add_run({&state});
    if (state.judgement().call != LeakCall::leak) return;
    const auto [base, head] = launch({&state}, 0, true).results.at(0);
    if (base.count.retention && head.count.retention)
      state.line = find_retaining_line(*base.count.retention, *head.count.retention, context_.sides);
  }

  static gate::Evidence evidence(const LeakState& state) {
    const auto [call, base_bytes, head_bytes] = state.judgement();
    const double steps = call == LeakCall::none || head_bytes >= 10 ? 1 : 1000;  // in each byte
    const auto rounded = [&](double bytes) {
      return std::round(steps * bytes * state.line.requested_fraction) / steps;
    };
    const double base = rounded(base_bytes), head = rounded(head_bytes);
    gate::Evidence row{.contrast = {state.series, {base}, {head}}, .tolerance = state.tolerance};
    row.judged.scale = stats::Scale::difference;
    row.judged.tolerance = state.tolerance * base;
    gate::Judgement& j = row.judged.judgement;
    j.lo = j.estimate = j.hi = head - base;
    j.call = call == LeakCall::leak   ? gate::Call::suspect
             : call == LeakCall::none ? gate::Call::same
                                      : gate::Call::unsure;
    if (call == LeakCall::open) j.note = "it wasn't run for longer, because " + state.problem;
    if (!state.line.place.empty()) j.note = "allocated at " + state.line.place;
    return row;
  }

  void store_runs(const LeakState& state) const {
    std::vector<Launch> launches;
    for (const gate::LeakRun& run : state.runs) {
      for (const gate::HeapGrowth& growth : run) {
        Launch launch;
        launch.round = std::int64_t(launches.size() / 2);
        launch.slot = int(launches.size() % 2);
        launch.side = launch.slot == 0 ? Side::base : Side::head;
        launch.mode = Mode::insn;
        launch.impl = state.series.impl;
        launch.lane = state.series.lane;
        launch.benchmarks = {state.series.benchmark};
        launch.samples = {{state.series, std::llround(growth.operations), {growth.bytes / growth.operations}}};
        set_aside(launch, Aside::apart, "a run to look for leaks");
        launches.push_back(std::move(launch));
      }
    }
    context_.tools.store.add(context_.session.id(), launches);
  }

  // The author can't mend these, so they don't block.
  static std::string why_no_verdict(const LeakState& state) {
    if (state.runs.empty()) return state.problem;
    const LeakCall call = state.judgement().call;
    if (call == LeakCall::unsteady) return "it retained more in each run, but not at a steady rate";
    if (call == LeakCall::fixed_length)
      return "it retains more, but its iterations are fixed, so a cache would look the same";
    const bool is_put_off = state.problem == no_time_for_leaks || state.problem == other_leak_came_first;
    return call == LeakCall::open && !is_put_off ? "it retains more in one run, but in the next, " + state.problem : "";
  }

  MetricResults results() const {
    MetricResults all;
    std::map<std::string, std::set<std::string>> unmeasured;  // by reason
    for (const LeakState& state : states_) {
      if (state.obstacle) {
        all.evidence.push_back({.contrast = {state.series, {}, {}}, .obstacle = state.obstacle});
        if (state.obstacle->kind == VerdictKind::failed && !measures_memory(context_.policy.metrics))
          all.findings.push_back(memory_not_compared("", state.series.benchmark, state.obstacle->why));
        continue;
      }
      if (const std::string why = why_no_verdict(state); !why.empty()) {
        unmeasured[why].insert(state.series.benchmark);
        continue;
      }
      const Verdict verdict = gate::decide(all.evidence.emplace_back(evidence(state)), context_.policy, today());
      if (state.runs.size() > 1) store_runs(state);
      if (verdict.verdict != VerdictKind::slower) continue;
      all.findings.push_back(benchmark_leaks(state.series.benchmark, effect_text(verdict),
                                             state.line.place.empty() ? "" : ", allocated at " + state.line.place,
                                             std::llround(state.runs.back()[1].operations), state.series.lane));
    }
    if (!measures_memory(context_.policy.metrics)) return {{}, all.findings};
    for (const auto& [why, names] : unmeasured)
      all.findings.push_back(memory_not_compared("", fmt::format("{}", fmt::join(names, ", ")), why));
    return all;
  }

  const ComparisonContext& context_;
  const Deadline end_;
  std::vector<LeakState> states_;
};

}  // namespace

std::string why_no_leak_check(const Task& task) {
  for (const Arm* arm : {task.base_arm, task.head_arm}) {
    if (allocation_counter_of(arm->suite.kind) == nullptr || arm->suite.kind != task.base_arm->suite.kind)
      return fmt::format("swarmperf can't watch the heap of a suite of kind = \"{}\"", arm->suite.kind);
    if (arm->listing.declared && !is_native_platform(arm->listing.lane) && !arm->listing.reports_retention)
      return "its suite doesn't report retained memory";
  }
  return "";
}

MetricResults check_for_leaks(std::span<const Task> calibrated, const ComparisonContext& context, double limit_s) {
  return LeakCheck(calibrated, context, limit_s).run();
}

}  // namespace harness
