#include "harness/session/settled_by_counts.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "harness/launches/counted.h"
#include "harness/launches/pace.h"
#include "harness/launches/same_work.h"

namespace harness {
namespace {

// Whether that time suffices to prepare its data under the counter.
bool prepares_within(const Task& task, double limit_s) {
  constexpr double times_as_long = 50;
  return times_as_long * task.prepared_s < std::min(limit_s, task.base_arm->suite.limit_s);
}

std::vector<Subject*> open_ones(std::span<Subject> subjects, double limit_s, const Policy& policy, Date today) {
  std::vector<Subject*> open;
  for (Subject& subject : subjects) {
    // A few operations under the counter show neither waiting nor rare costs.
    if (subject.measured.task.is_plain || subject.measured.task.cpu_shares) continue;
    if (!subject.is_control && gate::is_open_to_counts(evidence_of(subject), policy, today) &&
        uncountable(subject.measured.task).empty() && prepares_within(subject.measured.task, limit_s)) {
      open.push_back(&subject);
    }
  }
  std::stable_sort(open.begin(), open.end(),
                   [](const Subject* a, const Subject* b) { return a->judged.judgement.hi > b->judged.judgement.hi; });
  return open;
}

// Of one benchmark; what cannot be counted stays open.
bool does_same_work(const Subject& subject, const CountingContext& with, double limit_s) {
  const Task& task = subject.measured.task;
  const std::vector<CountedLaunch> both =
      with.tools.launcher.counted(task, 0, counted_operations(task, with.effort), Misses::simulated, limit_s);
  std::vector<Launch> launches;
  for (const CountedLaunch& counted : both) {
    if (!counted.launch.failure.empty()) return false;
    launches.push_back(counted.launch);
  }
  with.tools.store.add(with.session, launches);
  return is_same_work(both[0].counts, both[1].counts, subject.tolerance.share);
}

}  // namespace

void settle_by_counts(std::span<Subject> subjects, const CountingContext& with, const Policy& policy, Date today) {
  if (with.limit_s <= 0 || !with.tools.launcher.counting_obstacle().empty()) return;
  const std::vector<Subject*> open = open_ones(subjects, with.limit_s, policy, today);
  if (open.empty()) return;
  with.tools.listener.say(
      fmt::format("count  the instructions of {}, because times alone don't settle {}",
                  open.size() == 1 ? open[0]->measured.task.base.name : fmt::format("{} benchmarks", open.size()),
                  open.size() == 1 ? "it" : "them"));
  const Deadline start = with.tools.launcher.now();
  for (std::size_t i = 0; i < open.size(); ++i) {
    const double spent_s = seconds_since(with.tools.launcher, start);
    if (spent_s >= with.limit_s) return;
    with.tools.listener.show(double(i) / double(open.size()), left_by_pace(spent_s, i, open.size()),
                             "counting " + open[i]->measured.task.base.name);
    open[i]->does_same_work = does_same_work(*open[i], with, with.limit_s - spent_s);
  }
}

}  // namespace harness
