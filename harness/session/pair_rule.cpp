#include "harness/session/pair_rule.h"

#include <algorithm>
#include <cmath>

#include "harness/launches/deferred.h"
#include "harness/session/gathered_launches.h"
#include "harness/session/long_runs.h"
#include "harness/session/turns_taken.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

constexpr std::size_t exact_pairs = 2;  // show whether a number repeats, as sizes and counts do

void judge(Subject& subject, const PairRule& rule, std::size_t benchmarks, bool final) {
  if (subject.measured.pairs.empty()) return;
  const gate::Contrast contrast = contrast_of(subject.measured);
  subject.tolerance = gate::Tolerance(rule.tolerance, true);
  subject.judged = gate::judge(contrast, subject.tolerance, true);
  gate::Judged& judged = subject.judged;
  const bool has_answer = judged.judgement.error == 0;  // exact, or of values that can't be compared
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
  std::vector<double> shares;
  for (const double difference : judged.differences) shares.push_back(difference / unit);
  gate::Judgement now = rule.judge(shares, benchmarks, final);
  for (double* value : {&now.lo, &now.estimate, &now.hi, &now.spread}) *value *= unit;
  judged.judgement = now;
  if (now.call != gate::Call::faster) return;
  subject.recheck = gate::Recheck{.confirmation = {now.lo, now.estimate, now.hi, 0},
                                  .adjusted_p = 0,
                                  .pairs = shares.size(),
                                  .is_first_look = true};
}

// As many as all cores take at once; where there are many already, one more changes little.
std::size_t next_pairs(std::size_t have, std::size_t fewest, std::size_t cores) {
  return std::max(fewest, have + std::max(cores, have / 8));
}

// Until there's an answer, the next look may not be the last one: people see a plan that has time for more.
std::size_t expected_pairs(std::size_t wanted, const PairRule& rule) {
  return rule.usual_pairs == 0 ? rule.fewest_pairs : std::max(rule.usual_pairs, wanted + wanted / 2);
}

// Returns false if the deadline came first.
bool take_until_answered(std::span<Subject* const> open, std::size_t benchmarks, Launcher& launcher, Random& random,
                         const PairRule& rule, Deadline deadline, const PairEvent& looked) {
  std::vector<PairedTask*> tasks;
  for (Subject* subject : open) {
    PairedTask& task = subject->measured;
    task.wanted = task.task.seen ? 1 : exact_pairs;
    task.expected = task.task.seen ? 1 : expected_pairs(task.wanted, rule);
    tasks.push_back(&task);
  }
  const OnPair on_pair = telling(tasks, looked, &launcher, deadline);
  const std::size_t cores = launcher.places().size();
  bool in_time = true;
  for (bool is_open = true; is_open;) {
    in_time = take_pairs(tasks, launcher, random, deadline, on_pair);
    is_open = false;
    for (Subject* subject : open) {
      PairedTask& task = subject->measured;
      const bool was_settled = task.wanted == 0;
      if (was_settled || !task.failure.empty()) continue;
      judge(*subject, rule, benchmarks, !in_time);
      const bool wants_more = in_time && subject->judged.judgement.call == gate::Call::open;
      task.wanted = wants_more ? next_pairs(task.pairs.size(), rule.fewest_pairs, cores) : 0;
      task.expected = wants_more ? expected_pairs(task.wanted, rule) : 0;
      is_open |= wants_more;
    }
  }
  return in_time;
}

void take_long_pairs(std::span<Subject* const> subjects, Launcher& launcher, Random& random, Deadline deadline,
                     const PairEvent& looked) {
  const PairEvent stored = [&](const PairedTask& now, std::span<const Launch> pair, double done, double left_s) {
    if (looked) looked(now, stored_long_pair(pair), done, left_s);
  };
  while (true) {
    std::vector<PairedTask*> tasks;
    for (Subject* subject : subjects) {
      const std::size_t more = check_long_runs(*subject);
      subject->long_pairs.wanted = subject->long_pairs.pairs.size() + more;
      if (more > 0) tasks.push_back(&subject->long_pairs);
    }
    if (tasks.empty() || launcher.now() >= deadline) return;
    take_pairs(tasks, launcher, random, deadline, telling(tasks, stored, &launcher, deadline));
  }
}

}  // namespace

void run_by_rule(std::span<Subject> subjects, Launcher& launcher, Random& random, const PairRule& rule,
                 Deadline deadline, const PairEvent& looked) {
  std::vector<Subject*> open;
  for (Subject& subject : subjects) open.push_back(&subject);
  while (!open.empty() && take_until_answered(open, subjects.size(), launcher, random, rule, deadline, looked)) {
    take_long_pairs(open, launcher, random, deadline, looked);
    // Long runs may have replaced the pairs of some.
    std::erase_if(open, [](const Subject* s) { return !s->measured.pairs.empty() || !s->measured.failure.empty(); });
  }
}

Measured compare_by_rule(std::vector<Task> tasks, const Comparing& with, const PairRule& rule, const TimeLimit& limit) {
  Tools& tools = with.tools;
  Measured found = try_benchmarks(std::move(tasks), limit.for_trials_s(), tools, with.random);
  for (Subject& subject : found.subjects) plan_long_run(subject);
  GatheredLaunches gathered(tools.store);
  const PairEvent took = [&](const PairedTask& now, std::span<const Launch> pair, double done, double left_s) {
    gathered.add(with.session.id(), pair);
    tools.launcher.will_take(left_s);
    tools.listener.show(done, left_s, now.task.base.name);
  };
  Deferred storing;
  storing.set([&] { gathered.store(); });
  finishing(storing, [&] {
    run_by_rule(found.subjects, tools.launcher, with.random, rule, after(tools.launcher, limit.left_s()), took);
  });
  found.told.add(turns_taken(found.subjects));
  return found;
}

}  // namespace harness
