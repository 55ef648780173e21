#include "harness/compare/paired_measurement.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <optional>

#include "harness/compare/control_session.h"
#include "harness/compare/core_sharing_notes.h"
#include "harness/compare/launch_buffer.h"
#include "harness/compare/layout_probe.h"
#include "harness/compare/long_runs.h"
#include "harness/compare/noise_notes.h"
#include "harness/compare/plan_text.h"
#include "harness/compare/remembered.h"
#include "harness/compare/resume.h"
#include "harness/compare/sequential_test.h"
#include "harness/compare/settled_by_counts.h"
#include "harness/notices.h"
#include "harness/pairing/batch_length.h"
#include "harness/pairing/deferred.h"
#include "harness/process/background_load.h"
#include "harness/process/runtime_traits.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

// Most benchmarks are decided by short batches, for which it pays to share a process. The long pair checks them.
void plan_rounds(BenchmarkState& state) {
  Task& task = state.measured.task;
  if (can_shorten(task) && first_share(task.base_arm->suite.kind) < 1) {
    task.grouping = Grouping::always;
    state.usual_task = task;
    grow_batches(state);
  }
  plan_long_run(state);
}

TimeForPairs time_for(std::span<const BenchmarkState> states, const TimeLimit& limit) {
  double first_look_s = 0, confirmations_s = 0;
  for (const BenchmarkState& state : states) {
    first_look_s += state.measured.pair_s * double(state.measured.wanted);
    if (state.needs_long_run) first_look_s += state.long_pairs.pair_s;
    if (!state.is_control) confirmations_s += state.measured.pair_s * double(gate::confirmation_pairs(0));
  }
  return limit.for_pairs(first_look_s, confirmations_s);
}

// Notes how many pairs each benchmark needed in earlier comparisons on this kind of machine. If its values never vary,
// one is enough.
void remember_pairs(std::span<BenchmarkState> states, const RememberedSpreads& remembered, double tolerance) {
  for (BenchmarkState& state : states) {
    const std::optional<double> spread = remembered.of(state.measured.task);
    if (spread && !state.measured.task.seen) state.usual_pairs = gate::expected_pairs(*spread, tolerance);
  }
}

// Returns text such as ", +49 % so far", once there are a few pairs.
std::string change_so_far(const PairedTask& task) {
  constexpr std::size_t fewest = 3;
  const gate::Contrast contrast = contrast_of(task);
  if (contrast.base.size() < fewest || !has_ratios(contrast.series.kind)) return "";
  const double base = stats::median(contrast.base), head = stats::median(contrast.head);
  return base > 0 && head > 0 ? fmt::format(", {:+.1f} % so far", 100 * (head / base - 1)) : "";
}

// Runs the rule of runner.h. Confirmations get a session of their own, with new processes, layouts and start orders.
void measure(std::span<BenchmarkState> states, const ComparisonContext& context, const TimeForPairs& time) {
  Tools& tools = context.tools;
  std::optional<OpenSession> confirmation_session;
  LaunchBuffer buffer(tools.store);
  const auto on_pair = [&](const PairedTask& task, std::span<const Launch> pair, double done, double left_s) {
    buffer.add((confirmation_session ? *confirmation_session : context.session).id(), pair);
    tools.launcher.will_take(left_s);
    tools.listener.show(done, left_s, task.name() + change_so_far(task));
  };
  const auto will_recheck = [&](std::span<BenchmarkState* const> suspects) {
    tools.listener.say(fmt::format("confirm  measuring {} again", suspects.size() == 1
                                                                      ? suspects[0]->name()
                                                                      : fmt::format("{} benchmarks", suspects.size())));
    NewSession confirm = context.wanted;
    confirm.kind = SessionKind::confirm;
    confirm.parent = context.session.id();
    confirm.seed = context.random() >> 1;
    confirmation_session.emplace(tools.store, confirm);
  };
  const SessionRule rule{.policy = context.policy,
                         .time_limit_s = time.usual_s,
                         .planned_s = time.planned_s,
                         .longest_s = time.longest_s,
                         .versions = context.request.versions,
                         .precision = context.request.precision.value_or(0)};
  Deferred storing;
  storing.set([&] { buffer.store(); });
  finishing(storing, [&] {
    run_session(states, tools.launcher, context.random, rule,
                {.looked = on_pair, .rechecked = on_pair, .will_recheck = will_recheck});
  });
  if (confirmation_session) confirmation_session->done();
}

// Judges the session's self-checks, and adds a blocking finding for each that failed or didn't finish.
SelfCheck self_check_of(std::span<const BenchmarkState> states, Diagnostics& diagnostics) {
  const std::vector<Finding> failed = judge_controls(states), unfinished = unfinished_controls(states);
  diagnostics.add_blocking(failed);
  diagnostics.add_blocking(unfinished);
  if (!failed.empty()) return SelfCheck::failed;
  return unfinished.empty() ? SelfCheck::passed : SelfCheck::unfinished;
}

}  // namespace

PairedResults compare_times(std::vector<Task> tasks, const ComparisonContext& context, const TimeLimit& limit) {
  Tools& tools = context.tools;
  const std::int64_t session = context.session.id();
  PairedResults results = calibrate_benchmarks(std::move(tasks), limit.for_trials_s(), tools, context.random);
  std::vector<BenchmarkState>& states = results.states;
  for (BenchmarkState& state : states) plan_rounds(state);
  std::vector<Task> controls = control_tasks(context.policy.tolerance, tools.launcher, results.control_arms);
  const bool has_controls = !controls.empty();
  if (!has_controls) results.diagnostics.add_blocking(std::vector{notices::no_self_check("")});
  std::ranges::move(calibrate_self_checks(std::move(controls), tools, context.random).states,
                    std::back_inserter(states));
  if (context.request.resume) restore_pairs(tools.store, session, states);

  const TimeForPairs time = time_for(states, limit);
  remember_pairs(states, RememberedSpreads(tools.store, context.session.record().machine.machine_class),
                 context.policy.tolerance);
  tools.listener.say(plan_text(states, time, context.wanted.seed, tools.launcher));
  std::size_t taken = 0;
  for (const BenchmarkState& state : states) taken += state.measured.pairs.size();
  if (taken > 0) tools.listener.say(fmt::format("resume  {} pairs were already measured", taken));
  const Deadline start = tools.launcher.now();
  const BackgroundLoad others;
  measure(states, context, time);
  results.diagnostics.add(core_sharing_notes(states));
  results.others_share = others.share().value_or(0);
  if (has_controls) results.self_check = self_check_of(states, results.diagnostics);
  results.diagnostics.add(add_noise_notes(states, context.sides.is_one_build));
  results.diagnostics.add(probe_layouts(states, tools.launcher, context.random, time.usual_s * layout_share,
                                        tools.listener,
                                        [&](std::span<const Launch> pair) { tools.store.add(session, pair); }));
  const double left_s = time.usual_s - seconds_since(tools.launcher, start);
  const Effort effort;
  settle_by_counts(states, {tools, session, effort, context.random, left_s}, context.policy, today());
  return results;
}

PairedResults measure_peak_memory(std::vector<Task> tasks, const ComparisonContext& context, const TimeLimit& limit) {
  Tools& tools = context.tools;
  PairedResults results = calibrate_benchmarks(std::move(tasks), limit.for_trials_s(), tools, context.random);
  std::vector<PairedTask*> programs;
  for (BenchmarkState& state : results.states) programs.push_back(&state.measured);
  const Deadline end = after(tools.launcher, limit.left_s());
  const PairEvent on_pair = [&](const PairedTask& task, std::span<const Launch> pair, double done, double left_s) {
    tools.store.add(context.session.id(), pair);
    tools.listener.show(done, left_s, task.name());
  };
  take_pairs(programs, tools.launcher, context.random, end, progress_callback(programs, on_pair, &tools.launcher, end));
  return results;
}

}  // namespace harness
