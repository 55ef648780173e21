#include "harness/session/paired_times.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <optional>

#include "harness/launches/batch_length.h"
#include "harness/launches/deferred.h"
#include "harness/notices.h"
#include "harness/session/control_session.h"
#include "harness/session/gathered_launches.h"
#include "harness/session/layout_probe.h"
#include "harness/session/long_runs.h"
#include "harness/session/plan_text.h"
#include "harness/session/remarks.h"
#include "harness/session/remembered.h"
#include "harness/session/resume.h"
#include "harness/session/sequential_test.h"
#include "harness/session/settled_by_counts.h"
#include "harness/session/turns_taken.h"
#include "harness/stats/summary.h"
#include "harness/suite/others_load.h"
#include "harness/suite/runtime_habits.h"

namespace harness {
namespace {

// Most benchmarks are decided by short batches, for which it pays to share a process. The long pair checks them.
void plan_rounds(Subject& subject) {
  Task& task = subject.measured.task;
  if (can_shorten(task) && first_share(task.base_arm->suite.kind) < 1) {
    task.grouping = Grouping::always;
    subject.usual_task = task;
    grow_batches(subject);
  }
  plan_long_run(subject);
}

TimeForPairs time_for(std::span<const Subject> subjects, const TimeLimit& limit) {
  double first_look_s = 0, rechecks_s = 0;
  for (const Subject& subject : subjects) {
    first_look_s += subject.measured.pair_s * double(subject.measured.wanted);
    if (subject.needs_long_run) first_look_s += subject.long_pairs.pair_s;
    if (!subject.is_control) rechecks_s += subject.measured.pair_s * double(gate::confirmation_pairs(0));
  }
  return limit.for_pairs(first_look_s, rechecks_s);
}

// Notes how many pairs each benchmark needed in earlier comparisons on this kind of machine. If its values never vary,
// one is enough.
void remember_pairs(std::span<Subject> subjects, const RememberedSpreads& remembered, double tolerance) {
  for (Subject& subject : subjects) {
    const std::optional<double> spread = remembered.of(subject.measured.task);
    if (spread && !subject.measured.task.seen) subject.usual_pairs = gate::expected_pairs(*spread, tolerance);
  }
}

// ", +49 % so far", once there are a few pairs.
std::string change_so_far(const PairedTask& task) {
  constexpr std::size_t fewest = 3;
  const gate::Contrast contrast = contrast_of(task);
  if (contrast.base.size() < fewest || !has_ratios(contrast.series.kind)) return "";
  const double base = stats::median(contrast.base), head = stats::median(contrast.head);
  return base > 0 && head > 0 ? fmt::format(", {:+.1f} % so far", 100 * (head / base - 1)) : "";
}

// By the rule of runner.h. What is measured anew goes into a session of its own: new processes, new layouts, new coins.
void measure(std::span<Subject> subjects, const Comparing& with, const TimeForPairs& time) {
  Tools& tools = with.tools;
  std::optional<OpenSession> recheck;
  GatheredLaunches gathered(tools.store);
  const auto took = [&](const PairedTask& now, std::span<const Launch> pair, double done, double left_s) {
    gathered.add((recheck ? *recheck : with.session).id(), pair);
    tools.launcher.will_take(left_s);
    tools.listener.show(done, left_s, now.task.base.name + change_so_far(now));
  };
  const auto will_recheck = [&](std::span<Subject* const> suspects) {
    tools.listener.say(fmt::format("confirm  measuring {} again", suspects.size() == 1
                                                                      ? suspects[0]->measured.task.base.name
                                                                      : fmt::format("{} benchmarks", suspects.size())));
    NewSession confirm = with.wanted;
    confirm.kind = SessionKind::confirm;
    confirm.parent = with.session.id();
    confirm.seed = with.random() >> 1;
    recheck.emplace(tools.store, confirm);
  };
  const SessionRule rule{.policy = with.policy,
                         .time_limit_s = time.usual_s,
                         .planned_s = time.planned_s,
                         .longest_s = time.longest_s,
                         .versions = with.request.versions,
                         .precision = with.request.precision.value_or(0)};
  Deferred storing;
  storing.set([&] { gathered.store(); });
  finishing(storing, [&] {
    run_session(subjects, tools.launcher, with.random, rule,
                {.looked = took, .rechecked = took, .will_recheck = will_recheck});
  });
  if (recheck) recheck->done();
}

// What the self-checks say of the session.
SelfCheck self_check_of(std::span<const Subject> subjects, Told& told) {
  const std::vector<Finding> failed = judge_controls(subjects), unfinished = unfinished_controls(subjects);
  told.doubt(failed);
  told.doubt(unfinished);
  if (!failed.empty()) return SelfCheck::failed;
  return unfinished.empty() ? SelfCheck::passed : SelfCheck::unfinished;
}

}  // namespace

Measured compare_times(std::vector<Task> tasks, const Comparing& with, const TimeLimit& limit) {
  Tools& tools = with.tools;
  const std::int64_t session = with.session.id();
  Measured found = try_benchmarks(std::move(tasks), limit.for_trials_s(), tools, with.random);
  std::vector<Subject>& subjects = found.subjects;
  for (Subject& subject : subjects) plan_rounds(subject);
  std::vector<Task> controls = control_tasks(with.policy.tolerance, tools.launcher, found.control_arms);
  const bool has_controls = !controls.empty();
  if (!has_controls) found.told.doubt(std::vector{notices::no_self_check("")});
  std::ranges::move(try_controls(std::move(controls), tools, with.random).subjects, std::back_inserter(subjects));
  if (with.request.resume) take_back_pairs(tools.store, session, subjects);

  const TimeForPairs time = time_for(subjects, limit);
  remember_pairs(subjects, RememberedSpreads(tools.store, with.session.record().machine.machine_class),
                 with.policy.tolerance);
  tools.listener.say(plan_text(subjects, time, with.wanted.seed, tools.launcher));
  std::size_t taken = 0;
  for (const Subject& subject : subjects) taken += subject.measured.pairs.size();
  if (taken > 0) tools.listener.say(fmt::format("resume  {} pairs were already measured", taken));
  const Deadline start = tools.launcher.now();
  const OthersLoad others;
  measure(subjects, with, time);
  found.told.add(turns_taken(subjects));
  found.others_share = others.share().value_or(0);
  if (has_controls) found.self_check = self_check_of(subjects, found.told);
  found.told.add(remark(subjects, with.sides.is_one_build));
  found.told.add(probe_layouts(subjects, tools.launcher, with.random, time.usual_s * layout_share, tools.listener,
                               [&](std::span<const Launch> pair) { tools.store.add(session, pair); }));
  const double left_s = time.usual_s - seconds_since(tools.launcher, start);
  const Effort effort;
  settle_by_counts(subjects, {tools, session, effort, with.random, left_s}, with.policy, today());
  return found;
}

Measured launch_programs(std::vector<Task> tasks, const Comparing& with, const TimeLimit& limit) {
  Tools& tools = with.tools;
  Measured found = try_benchmarks(std::move(tasks), limit.for_trials_s(), tools, with.random);
  std::vector<PairedTask*> programs;
  for (Subject& subject : found.subjects) programs.push_back(&subject.measured);
  const Deadline end = after(tools.launcher, limit.left_s());
  const PairEvent took = [&](const PairedTask& now, std::span<const Launch> pair, double done, double left_s) {
    tools.store.add(with.session.id(), pair);
    tools.listener.show(done, left_s, now.task.base.name);
  };
  take_pairs(programs, tools.launcher, with.random, end, telling(programs, took, &tools.launcher, end));
  return found;
}

}  // namespace harness
