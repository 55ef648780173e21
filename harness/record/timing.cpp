#include "harness/record/timing.h"

#include <algorithm>
#include <atomic>
#include <cmath>
#include <limits>
#include <optional>
#include <set>
#include <utility>

#include "harness/model/notice.h"
#include "harness/pairing/exclusive_runs.h"
#include "harness/pairing/overlap.h"
#include "harness/pairing/pairs.h"
#include "harness/pairing/parallel_for_each.h"
#include "harness/pairing/time_left.h"
#include "harness/record/calibration_forecast.h"
#include "harness/record/job_launches.h"
#include "harness/record/launch_history.h"
#include "harness/record/target_rounds.h"
#include "harness/stats/summary.h"
#include "harness/targets/skipped_benchmarks.h"
#include "harness/text/plural.h"
#include "harness/text/text.h"

namespace harness {
namespace {

constexpr std::int64_t usual_launches = 6;  // for a selected benchmark, unless fewer agree
constexpr std::int64_t max_launches = 30;   // if a time limit leaves room for more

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

std::set<budget::Place> needed_places(std::span<const Need> needs) {
  std::set<budget::Place> places;
  for (const Need& need : needs) places.insert({need.own, need.other.value_or(need.own)});
  return places;
}

std::vector<RoundTask> tasks_of_plan(const TimingPlan& plan) {
  const std::set<budget::Place> needed = needed_places(plan.needs);
  std::vector<RoundTask> tasks;
  for (Task& task : plan.tasks()) {
    const bool is_on_request = task.base_arm->listing.declared && needed.contains(place_of_task(task));
    const std::int64_t taken = tasks.size() < plan.selected.size() ? plan.selected[tasks.size()].taken : 0;
    tasks.push_back(
        {{std::move(task), taken}, is_on_request ? TaskState::ready : TaskState::needs_calibration, is_on_request});
  }
  return tasks;
}

// Gives a slow benchmark fewer batches, and returns how long its launches will take.
double fit_batches(Task& task, const Launch& calibration, const Effort& effort) {
  constexpr double long_batch_s = 0.5;  // Two such batches in a process suffice.
  // An operation that is longer than a batch ran once, and will run once in each batch.
  const double operations_s = calibration.samples.at(0).values.back() * double(task.batches - 1);
  double measured_s = std::max({effort.batch_s * double(effort.batches), task.measured_s, operations_s});
  if (task.batches > 2 && measured_s > long_batch_s * double(task.batches)) {
    measured_s *= 2 / double(task.batches);
    task.batches = 2;
  }
  return double(calibration.elapsed_ns) * 1e-9 + longer_than_calibration_s(task, measured_s);
}

void note_duration(RoundTask& t, const Launch& launch, const RoundJob& job) {
  constexpr double least_launch_s = 0.05;
  t.operation_s = stats::median(launch.samples.front().values);
  t.launch_s = double(launch.elapsed_ns) * 1e-9;
  t.together = job.method == JobMethod::as_calibrated ? job.first.size() : 1;
  // The time of such a process can't be divided among its benchmarks. Each one calls its operation at least twice.
  if (job.method == JobMethod::one_process || job.method == JobMethod::lockstep)
    t.launch_s = std::max(least_launch_s, 2 * t.operation_s);
}

class Schedule {
 public:
  Schedule(const TimingContext& context, const TimingPlan& plan)
      : context_(context),
        selected_(plan.selected.size()),
        tasks_(tasks_of_plan(plan)),
        targets_(plan.targets, plan.needs, tasks_) {
    for (RoundTask& t : tasks_) t.must_run_alone = cores_.size() == 1;
  }

  TimingResult run() {
    calibrate_all();
    plan_launches();
    for (round_ = 1; round_ == 1 || is_in_time(); ++round_) {
      const std::vector<RoundRequest> requests = next_requests();
      if (requests.empty()) break;
      take_round(requests);
    }
    report_disturbances();
    return std::move(result_);
  }

 private:
  struct Progress {
    LaunchHistory history;
    std::optional<Launch> calibration;  // until a launch confirms it
    std::int64_t repeats = 0, disturbed = 0;
  };

  double elapsed_s() const { return seconds_since(tools_.launcher, start_); }
  bool is_in_time() const { return context_.limit_s == 0 || elapsed_s() <= context_.limit_s; }
  bool is_calibrating() const { return round_ == 0; }
  bool is_selected(std::size_t task) const { return task < selected_; }

  void calibrate_all() {
    std::vector<RoundRequest> requests;
    for (std::size_t i = 0; i < tasks_.size(); ++i) {
      if (tasks_[i].state != TaskState::needs_calibration) continue;
      requests.push_back({i});
      calibration_forecast_.expect(tasks_[i].task);
    }
    take_round(requests);
  }

  // Fixes the number of launches, once the calibrations have shown how long a round takes.
  void plan_launches() {
    std::set<std::string> names;  // Like the summary, this counts names, whatever their platforms.
    for (const RoundTask& t : tasks_) {
      if (t.state == TaskState::needs_calibration) result_.left_out.push_back(t.task.base.name);
      if (t.state == TaskState::ready) names.insert(t.task.base.name);
    }
    // If time is short, it's better spent on the benchmarks whose launches disagree.
    const double rounds_that_fit = (context_.limit_s - elapsed_s()) / std::max(calibrated_round_s_.load(), 1e-3);
    if (fixed_launches_ == 0 && rounds_that_fit >= usual_launches)
      fixed_launches_ = std::int64_t(std::min(rounds_that_fit, double(max_launches)));
    repeats_left_ = std::int64_t(std::ceil(double(tasks_.size()) * double(most_launches()) / 4));
    if (names.empty()) return;
    const std::string duration = can_forecast() ? ", about " + duration_text(std::max(1.0, left_s())) : "";
    tools_.listener.say("Measuring " + number_of(names.size(), "benchmark") + duration);
  }

  std::int64_t most_launches() const { return fixed_launches_ > 0 ? fixed_launches_ : usual_launches; }

  bool needs_precision(std::size_t task) const {
    if (!can_measure({task}, tasks_) || tasks_[task].taken >= most_launches()) return false;
    return fixed_launches_ > 0 || !progress_[task].history.suffice();
  }

  std::vector<RoundRequest> next_requests() {
    std::vector<RoundRequest> values;
    for (std::size_t i = 0; i < selected_; ++i) {
      if (needs_precision(i)) values.push_back({i});
    }
    std::shuffle(values.begin(), values.end(), context_.random);
    std::vector<RoundRequest> requests = targets_.usual_requests(round_, context_.launches);
    // Without a time limit, undecided targets only have a short extra time, which other benchmarks mustn't use up.
    const bool may_decide = context_.launches == 0 && (values.empty() || context_.limit_s > 0);
    if (requests.empty() && may_decide) requests = targets_.deciding_requests(elapsed_s(), context_.limit_s);
    requests.insert(requests.end(), values.begin(), values.end());
    return requests;
  }

  // The quiet jobs are planned last, because the others show how long operations take, and which benchmarks fail.
  void take_round(const std::vector<RoundRequest>& requests) {
    const std::vector<RoundJob> concurrent = jobs_for(requests, false);
    const std::vector<RoundTask> snapshot = tasks_;  // Other threads read this while record() changes the tasks.
    std::vector<Random> generators;  // They're seeded up front, so that seeds don't depend on which core is faster.
    generators.reserve(concurrent.size());
    for (std::size_t i = 0; i < concurrent.size(); ++i) generators.emplace_back(context_.random());
    parallel_for_each<std::vector<JobLaunch>>(
        concurrent.size(), std::min(cores_.size(), concurrent.size()), [&] { return may_begin_job(); },
        [&](std::size_t i, std::size_t core) {
          return launch_job(concurrent[i], snapshot, {*cores_[core], generators[i], context_.effort, round_ - 1});
        },
        [&](std::size_t i, std::vector<JobLaunch> results) { record(concurrent[i], std::move(results)); });
    std::vector<RoundJob> quiet = jobs_for(requests, true);
    if (!is_calibrating()) std::shuffle(quiet.begin(), quiet.end(), context_.random);
    for (const RoundJob& job : quiet) {
      if (!may_begin_job()) break;
      show(job);
      record(job, launch_job(job, tasks_, {tools_.launcher, context_.random, context_.effort, round_ - 1}));
    }
  }

  std::vector<RoundJob> jobs_for(std::vector<RoundRequest> requests, bool are_quiet) const {
    std::erase_if(requests, [&](const RoundRequest& request) {
      return is_calibrating() ? tasks_[request.own].state != TaskState::needs_calibration
                              : !can_measure(request, tasks_);
    });
    std::vector<RoundJob> jobs = plan_round(tasks_, requests);
    std::erase_if(jobs, [&](const RoundJob& job) { return job.is_quiet != are_quiet; });
    return jobs;
  }

  // A benchmark is only calibrated if the first round still fits into the time limit.
  bool may_begin_job() const {
    if (!is_calibrating()) return round_ == 1 || is_in_time();
    return context_.limit_s == 0 || calibrated_round_s_ == 0 || elapsed_s() + calibrated_round_s_ <= context_.limit_s;
  }

  void record(const RoundJob& job, std::vector<JobLaunch> results) {
    std::vector<Launch> launches;
    std::set<std::size_t> measured;
    for (auto& [task, launch, is_trial, calibrated] : results) {
      if (tasks_[task].state == TaskState::failed) continue;  // It failed in another job of this round.
      if (calibrated) {
        tasks_[task].task = std::move(*calibrated);
        record_calibration(task, launch, job);
        // A failed calibration is stored, because the session has no other record of its benchmark.
        if (tasks_[task].state == TaskState::failed) launches.push_back(std::move(launch));
        continue;
      }
      // The halves of a ratio are matched up by their round, so each of their jobs has its own number.
      launch.round = job.method == JobMethod::as_calibrated ? round_ - 1 : jobs_done_;
      if (launch.failure.empty()) note_duration(tasks_[task], launch, job);
      if (is_trial) continue;
      if (record_launch(task, launch, job)) measured.insert(task);
      launches.push_back(std::move(launch));
      if (std::optional<Launch> calibration = confirmed_calibration(task)) launches.push_back(std::move(*calibration));
    }
    ++jobs_done_;
    targets_.record(launches, measured);
    store(std::move(launches));
    show(job);
  }

  void record_calibration(std::size_t task, Launch& launch, const RoundJob& job) {
    RoundTask& t = tasks_[task];
    if (!has_values(task, launch, job)) return;
    t.state = TaskState::ready;
    t.together = job.first.size();
    t.launch_s = fit_batches(t.task, launch, context_.effort);
    calibrated_round_s_ = calibrated_round_s_ + t.launch_s;
    if (context_.launches == 0 && can_count_as_launch(launch)) progress_[task].calibration = launch;
    const double cores = may_run_concurrently(t) ? double(cores_.size()) : 1;
    const std::int64_t later = context_.launches > 0  ? context_.launches
                               : context_.limit_s > 0 ? max_launches
                                                      : usual_rounds;
    calibration_forecast_.tried(t.task, double(launch.elapsed_ns) * 1e-9 / cores,
                                t.launch_s * double(later) / (t.together > 1 ? 1 : cores));
  }

  // Returns false if the launch failed. If it only collided with another process, its task runs alone from now on.
  bool has_values(std::size_t task, Launch& launch, const RoundJob& job) {
    if (launch.failure.empty()) return true;
    if (!job.is_quiet && separate_if_collided(tasks_[task].task, std::span(&launch, 1))) {
      set_aside(launch, Aside::repeated, std::string(launch.failure));
    } else {
      tasks_[task].state = TaskState::failed;
      result_.failures.push_back(failed(context_.session, tasks_[task].task, launch));
    }
    return false;
  }

  // Returns false if the launch failed, or has to be repeated.
  bool record_launch(std::size_t task, Launch& launch, const RoundJob& job) {
    RoundTask& t = tasks_[task];
    Progress& progress = progress_[task];
    // While all cores are measuring, our own processes can't be told from other programs.
    if (!job.is_quiet) launch.steal.reset();
    if (!has_values(task, launch, job)) return false;
    if (job.method == JobMethod::as_calibrated && !job.is_quiet && progress.history.differ_from(launch)) {
      t.must_run_alone = true;
      set_aside(launch, Aside::repeated, "another benchmark ran at the same time and changed its time");
      return false;
    }
    const std::string disturbance = disturbance_by_load(t.task, launch);
    const std::int64_t max_repeats = is_selected(task) ? usual_launches : 1;
    if (!disturbance.empty() && repeats_left_ > 0 && progress.repeats < max_repeats) {
      --repeats_left_;
      ++progress.repeats;
      set_aside(launch, Aside::repeated, disturbance);
      return false;
    }
    if (counts_for_value(t, job)) {
      ++t.taken;
      progress.disturbed += !disturbance.empty();
      progress.history.add(launch);
    } else {
      set_aside(launch, Aside::apart, "half of a ratio, measured next to other work");
    }
    return true;
  }

  // If the first launch agrees with the calibration, that counts as a launch, too, which saves a process.
  std::optional<Launch> confirmed_calibration(std::size_t task) {
    Progress& progress = progress_[task];
    if (tasks_[task].taken == 0) return std::nullopt;
    std::optional<Launch> calibration = std::exchange(progress.calibration, std::nullopt);
    if (!calibration || !progress.history.confirm(*calibration)) return std::nullopt;
    ++tasks_[task].taken;
    progress.history.add(*calibration);
    return calibration;
  }

  // For a benchmark that its suite skipped, a finding is stored instead of the launch.
  void store(std::vector<Launch> launches) {
    for (const Launch& launch : launches) {
      if (launch.skipped) tools_.store.add(context_.session, budget::skipped_finding(launch));
    }
    std::erase_if(launches, [](const Launch& launch) { return launch.skipped; });
    if (!launches.empty()) tools_.store.add(context_.session, launches);
  }

  bool can_forecast() const {
    return std::ranges::none_of(tasks_,
                                [](const RoundTask& t) { return t.state == TaskState::ready && t.launch_s == 0; });
  }

  // If its launches agree, a benchmark only needs the usual rounds. Otherwise, this expects half of the remaining ones.
  std::int64_t launches_left(std::size_t task) const {
    const std::int64_t taken = tasks_[task].taken;
    if (fixed_launches_ > 0) return fixed_launches_ - taken;
    if (taken >= usual_rounds) return (usual_launches - taken + 1) / 2;
    return usual_rounds - taken + (progress_[task].calibration ? 0 : 1);
  }

  double left_s() const {
    if (!can_forecast()) return std::numeric_limits<double>::infinity();
    std::vector<RemainingWork> work;
    for (std::size_t i = 0; i < selected_; ++i) {
      const RoundTask& t = tasks_[i];
      if (needs_precision(i))
        work.push_back(
            {&t.task, double(launches_left(i)), t.launch_s, t.together, may_run_concurrently(t) ? cores_.size() : 1});
    }
    const double all_s = time_left(work, false) + targets_.left_s(elapsed_s(), cores_.size());
    return within_limit_s(all_s);
  }

  // The first round is completed regardless of the limit.
  double within_limit_s(double wanted_s) const {
    if (context_.limit_s == 0) return wanted_s;
    return std::min(wanted_s, std::max(context_.limit_s - elapsed_s(), round_ <= 1 ? calibrated_round_s_.load() : 0));
  }

  void show(const RoundJob& job) {
    const double done_s = elapsed_s();
    const double rest_s = is_calibrating() ? within_limit_s(calibration_forecast_.left_s()) : left_s();
    tools_.listener.show(done_s / (done_s + rest_s + 1e-9), rest_s,
                         (is_calibrating() ? "trying " : "") + tasks_[job.first[0]].task.base.name);
  }

  void report_disturbances() {
    std::set<std::string> disturbed;
    for (std::size_t i = 0; i < tasks_.size(); ++i) {
      const std::int64_t tolerated = is_selected(i) ? 0 : tasks_[i].taken / 2;  // A target is judged by the median.
      if (progress_[i].disturbed > tolerated) disturbed.insert(tasks_[i].task.base.name);
    }
    if (disturbed.empty()) return;
    const std::string& first = *disturbed.begin();
    const std::size_t more = disturbed.size() - 1;
    tools_.store.add(context_.session, more == 0 ? one_disturbed(first) : several_disturbed(first, more));
  }

  const TimingContext& context_;
  Tools& tools_ = context_.tools;
  const Deadline start_ = tools_.launcher.now();
  const std::vector<Launcher*> cores_ = tools_.launcher.places();
  const std::size_t selected_;  // how many of the tasks
  std::vector<RoundTask> tasks_;
  std::vector<Progress> progress_ = std::vector<Progress>(tasks_.size());
  TargetRounds targets_;
  CalibrationForecast calibration_forecast_;
  std::atomic<double> calibrated_round_s_ = 0;       // one launch of each benchmark that is calibrated so far
  std::int64_t fixed_launches_ = context_.launches;  // for each selected benchmark; 0: until its launches agree
  std::int64_t round_ = 0;                           // The calibrations come before round 1.
  std::int64_t jobs_done_ = 0, repeats_left_ = 0;
  TimingResult result_;
};

}  // namespace

std::vector<Task> TimingPlan::tasks() const {
  std::set<budget::Place> missing = needed_places(needs);
  std::vector<Task> all;
  for (const TimedTask& each : selected) missing.erase(place_of_task(all.emplace_back(each.task)));
  for (const Task& task : offered) {
    if (missing.erase(place_of_task(task)) > 0) all.push_back(task);
  }
  return all;
}

BenchmarkFailure failed(std::int64_t session, const Task& task, const Launch& launch) {
  return {session,        task.base.suite_name, task.base.name, task.base.impl, task.base_arm->listing.lane,
          launch.failure, launch.skipped};
}

TimingResult time_build(const TimingContext& context, const TimingPlan& plan) { return Schedule(context, plan).run(); }

}  // namespace harness
