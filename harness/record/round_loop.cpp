#include "harness/record/round_loop.h"

#include <algorithm>
#include <set>
#include <utility>

#include "harness/model/notice.h"
#include "harness/pairing/exclusive_runs.h"
#include "harness/pairing/overlap.h"
#include "harness/pairing/pairs.h"
#include "harness/pairing/parallel_for_each.h"
#include "harness/targets/skipped_benchmarks.h"
#include "harness/text/plural.h"

namespace harness {
namespace {

constexpr Notice<> one_disturbed{
    "W127", "other programs used its cores, so its times may be too long; measure again when those have ended"};
constexpr Notice<std::size_t> several_disturbed{
    "W127",
    "other programs used its cores and those of {} more, so their times may be too long; measure again when "
    "those have ended",
    {"more"}};

// CPU time is hardly affected by other programs.
std::string disturbance_by_load(const Task& task, const Launch& launch) {
  return task.base.clock == cpu_clock || primary_sample(launch).series.exact ? "" : disturbance(launch);
}

}  // namespace

bool can_count_as_launch(const Launch& calibration) {
  return calibration.failure.empty() && std::ranges::all_of(calibration.samples, [](const Sample& sample) {
           return !sample.series.judged || sample.series.exact || sample.series.metric == "time";
         });
}

std::vector<BenchmarkFailure> RoundLoop::run() {
  finishing(pending_write_, [&] {
    while (choose_round()) take_round();
  });
  report_disturbances();
  return failures_;
}

void RoundLoop::take_round() {
  const double begin_s = elapsed_s();
  const std::vector<RoundJob> concurrent = jobs(false);
  std::vector<Random> generators;  // seeded up front, so that seeds don't depend on which core is faster
  for (std::size_t i = 0; i < concurrent.size(); ++i) generators.emplace_back(random_());
  parallel_for_each<std::vector<JobLaunch>>(
      concurrent.size(), std::min(cores_.size(), concurrent.size()), [&] { return may_begin_job(); },
      [&](std::size_t i, std::size_t core) { return run_job(concurrent[i], *cores_[core], generators[i], {}); },
      [&](std::size_t i, std::vector<JobLaunch> results) { finish_job(concurrent[i], std::move(results)); });
  concurrent_s_ = elapsed_s() - begin_s;
  for (const RoundJob& job : jobs(true)) {
    if (!may_begin_job()) break;
    show(job);
    finish_job(job, run_job(job, tools_.launcher, random_, [&] { pending_write_.now(); }));
  }
  quiet_s_ = elapsed_s() - begin_s - concurrent_s_;
}

// One crash makes all benchmarks of a process fail, so each is launched again alone. A calibration does that itself.
std::vector<JobLaunch> RoundLoop::run_job(const RoundJob& job, Launcher& launcher, Random& random,
                                          const Meanwhile& meanwhile) {
  std::vector<JobLaunch> results = launch(job, launcher, random, meanwhile);
  if (results.size() == 1 || job.method == JobMethod::own_processes || job.is_calibration) return results;
  for (JobLaunch& result : results) {
    if (!result.launch.failure.empty() && !result.launch.skipped)
      result = launch({.is_quiet = job.is_quiet, .first = {result.task}}, launcher, random, meanwhile)[0];
  }
  return results;
}

void RoundLoop::finish_job(const RoundJob& job, std::vector<JobLaunch> results) {
  store(tallies_[job.first[0]].task->session, record(job, std::move(results)));  // a job has one build
  show(job);
}

void RoundLoop::show(const RoundJob& job) {
  const double done_s = elapsed_s();
  tools_.listener.show(done_s / (done_s + left_s_ + 1e-9), left_s_,
                       (job.is_calibration ? "trying " : "") + tallies_[job.first[0]].task->task.base.name);
}

bool RoundLoop::accept(std::size_t task, Launch& launch, const RoundJob& job) {
  Tally& tally = tallies_[task];
  if (!job.is_quiet && separate_if_collided(tally.task->task, std::span(&launch, 1))) {
    set_aside(launch, Aside::repeated, std::string(launch.failure));
    return false;
  }
  if (!launch.failure.empty()) {
    tally.has_failed = true;
    failures_.push_back(failed(tally.task->session, tally.task->task, launch));
    return false;
  }
  const std::string why = job.is_calibration ? "" : disturbance_by_load(tally.task->task, launch);
  if (why.empty() || repeats_left_ == 0 || tally.repeats == repeats_per_task_) return true;
  --repeats_left_, ++tally.repeats;
  set_aside(launch, Aside::repeated, why);
  return false;
}

void RoundLoop::count(std::size_t task, const Launch& launch) {
  Tally& tally = tallies_[task];
  ++tally.task->taken;
  tally.disturbed += !disturbance_by_load(tally.task->task, launch).empty();
}

// For a benchmark that its suite skipped, a finding is stored instead of the launch.
void RoundLoop::store(std::int64_t session, std::vector<Launch> launches) {
  pending_write_.now();
  pending_write_.set([this, session, launches = std::move(launches)]() mutable {
    for (const Launch& launch : launches) {
      if (launch.skipped) tools_.store.add(session, budget::skipped_finding(launch));
    }
    std::erase_if(launches, [](const Launch& launch) { return launch.skipped; });
    if (!launches.empty()) tools_.store.add(session, launches);
  });
}

std::string RoundLoop::benchmarks_text(std::span<const std::size_t> tasks) const {
  std::set<std::string> names;
  for (const std::size_t i : tasks) names.insert(tallies_[i].task->task.base.name);
  return number_of(names.size(), "benchmark");
}

void RoundLoop::report_disturbances() {
  std::set<std::pair<std::int64_t, std::string>> disturbed;
  for (const Tally& tally : tallies_) {
    if (double(tally.disturbed) > tolerated_disturbed_share_ * double(tally.task->taken))
      disturbed.emplace(tally.task->session, tally.task->task.base.name);
  }
  if (disturbed.empty()) return;
  const auto& [session, first] = *disturbed.begin();
  const std::size_t more = disturbed.size() - 1;
  tools_.store.add(session, more == 0 ? one_disturbed(first) : several_disturbed(first, more));
}

}  // namespace harness
