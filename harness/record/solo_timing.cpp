#include "harness/record/solo_timing.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <cmath>
#include <functional>
#include <iterator>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "harness/pairing/groups.h"
#include "harness/pairing/pairs.h"
#include "harness/pairing/time_left.h"
#include "harness/process/machine/machine.h"
#include "harness/record/calibration_forecast.h"
#include "harness/record/launch_history.h"
#include "harness/record/round_loop.h"
#include "harness/stats/summary.h"
#include "harness/text/text.h"

namespace harness {
namespace {

constexpr std::int64_t max_solo_launches = 30;
constexpr double long_batch_s = 0.5;   // two such batches per process suffice
constexpr double longest_batch_s = 5;  // one such batch suffices for a rough answer
constexpr double long_launch_s = 20;   // a first launch this long may run concurrently if it's only for a target

using Key = std::tuple<std::string, std::string, std::string>;

// The results so far for one benchmark of one build.
struct SoloProgress {
  LaunchHistory history = {};
  bool must_run_alone = false;               // a benchmark on another core changes its time
  std::optional<Launch> calibration = {};    // until a launch confirms it
  std::vector<std::size_t> duplicates = {};  // tasks of other builds with the same code, which share its calibration
};

Key benchmark_of(const TimedTask& t) { return {t.task.base.name, t.task.base.impl, t.task.base_arm->listing.lane}; }

class SoloSchedule final : public RoundLoop {
 public:
  SoloSchedule(const TimingContext& context, std::vector<TimedTask> tasks)
      : RoundLoop(context.tools, context.random, context.limit_s), context_(context), tasks_(std::move(tasks)) {
    std::map<std::pair<Key, std::string>, std::size_t> first_with_code;
    for (std::size_t i = 0; i < tasks_.size(); ++i) {
      TimedTask& t = tasks_[i];
      track(t);
      builds_.insert(t.session);
      active_.push_back(i);
      const auto [first, is_new] = first_with_code.try_emplace({benchmark_of(t), t.code}, i);
      (is_new || t.code.empty() ? to_calibrate_ : progress_[first->second].duplicates).push_back(i);
    }
    for (const std::size_t i : to_calibrate_) forecast_.expect(tasks_[i].task);
    // Several builds use one core: a partial history is useless, and all builds must see the same machine conditions.
    if (builds_.size() > 1) cores_ = {&tools_.launcher};
    is_adaptive_ = builds_.size() == 1 && context.launches == 0;
    if (is_adaptive_) expect_earlier_times();
  }

  std::vector<std::string> left_out;  // benchmarks that didn't fit into the time limit

 private:
  SoloProgress& progress_of(const TimedTask& t) { return progress_[std::size_t(&t - tasks_.data())]; }
  bool is_calibrating() const { return rounds_ == 0; }

  bool choose_round() override {
    std::vector<std::size_t> chosen = std::exchange(to_calibrate_, {});
    if (chosen.empty() && is_calibrating()) plan_rounds();
    if (chosen.empty()) chosen = tasks_of_next_round();
    // Split before grouping, because a group has to run alone if any of its benchmarks does.
    concurrent_.clear(), quiet_.clear();
    for (const std::size_t i : chosen) (runs_concurrently(tasks_[i]) ? concurrent_ : quiet_).push_back(i);
    return !chosen.empty();
  }

  // Fixes the number of rounds, once the calibrations have shown how long a round takes.
  void plan_rounds() {
    for (const std::size_t i : active_) {
      if (tasks_[i].launch_s == 0 && !has_failed(i)) left_out.push_back(tasks_[i].task.base.name);
    }
    std::erase_if(active_, [&](std::size_t i) { return has_failed(i) || tasks_[i].launch_s == 0; });
    if (active_.empty()) return;
    double round_s = 0;
    for (const std::size_t i : active_) round_s += tasks_[i].launch_s;
    rounds_ = context_.launches > 0 ? context_.launches : usual_launches;
    if (context_.launches == 0 && limit_s_ > 0) {
      const auto rounds_that_fit = std::int64_t((limit_s_ - elapsed_s()) / round_s);
      // If time is short, spend it on the benchmarks that need more launches.
      is_adaptive_ = is_adaptive_ && rounds_that_fit < usual_launches;
      if (!is_adaptive_) rounds_ = std::clamp<std::int64_t>(rounds_that_fit, 1, max_solo_launches);
    }
    repeats_per_task_ = usual_launches;
    repeats_left_ = std::int64_t(std::ceil(double(active_.size()) * double(rounds_) / 4));
    tools_.listener.say(fmt::format("Measuring {}{}, about {}", benchmarks_text(active_),
                                    builds_.size() > 1 ? fmt::format(" in {} builds", builds_.size()) : "",
                                    duration_text(std::max(1.0, time_left_s()))));
  }

  // Returns the tasks that need another launch: none after the last round, or if time has run out.
  std::vector<std::size_t> tasks_of_next_round() {
    std::erase_if(active_, [&](std::size_t i) { return has_failed(i); });
    std::vector<std::size_t> wanted;
    while (!active_.empty() && (++round_ == 0 || is_in_time())) {
      shuffle_tasks();
      std::ranges::copy_if(active_, std::back_inserter(wanted), [&](std::size_t i) { return wants_launch(tasks_[i]); });
      if (!wanted.empty() || (round_ >= rounds_ && !request_more_precision())) break;
      if (round_ >= rounds_) --round_;  // An empty round gets no number.
    }
    left_s_ = time_left_s();
    return wanted;
  }

  // Reference implementations, such as plain loops, don't change, so their earlier times are expected again.
  void expect_earlier_times() {
    const std::string machine = this_machine().machine_class;
    std::map<std::pair<Key, std::int64_t>, std::int64_t> known;  // by benchmark and version
    for (const StoredSeries& s : tools_.store.history().series()) {
      const bool is_time = s.series.primary && s.series.mode == Mode::time && s.series.machine_class == machine;
      if (is_time && s.series.impl != own_impl)
        known[{{s.series.benchmark, s.series.impl, s.series.lane}, s.series.version}] = s.id;
    }
    for (const TimedTask& t : tasks_) {
      const auto found = known.find({benchmark_of(t), t.task.base.version});
      const auto point = found == known.end() ? std::nullopt : tools_.store.history().newest(found->second);
      if (point) progress_of(t).history.expect(stats::median(point->launches));
    }
  }

  // Whether another core may measure at the same time. The first launch runs alone, as a baseline for the next one.
  bool runs_concurrently(const TimedTask& t) {
    const bool is_long = t.launch_s >= long_launch_s && t.wanted.from_single_values;
    return (is_calibrating() || t.taken > 0 || is_long) && may_run_concurrently(t);
  }
  bool may_run_concurrently(const TimedTask& t) {
    return cores_.size() > 1 && !progress_of(t).must_run_alone && fits_one_core(t.task);
  }

  bool has_enough(const TimedTask& t) { return is_adaptive_ && progress_of(t).history.suffice(t.wanted); }

  // Requests another launch of each benchmark that leaves a target unclear. Returns false if there's none to launch.
  bool request_more_precision() {
    if (!context_.still_unclear) return false;
    pending_write_.now();
    const std::function<bool(const Task&)> is_unclear = context_.still_unclear();
    bool any = false;
    for (const std::size_t i : active_) {
      TimedTask& t = tasks_[i];
      if (t.taken >= rounds_ || !is_unclear(t.task)) continue;
      t.wanted = {.fewest = t.taken + 1,
                  .share = std::numeric_limits<double>::infinity(),
                  .from_single_values = t.wanted.from_single_values};
      any = any || !has_enough(t);  // a benchmark that took its expected time isn't launched again
    }
    return any;
  }

  bool wants_launch(const TimedTask& t) {
    if (has_enough(t)) return false;
    // Extra rounds only replace launches that were set aside.
    return t.taken < std::min(round_ + 1, rounds_);
  }

  // Estimates the remaining time from each benchmark's last launch.
  double time_left_s() {
    std::vector<RemainingWork> first_launches, later_launches;  // first launches ignore the time limit
    for (const std::size_t i : active_) {
      const TimedTask& t = tasks_[i];
      const std::int64_t launches = has_enough(t) ? 0 : launches_left(t);
      const auto work_of = [&](std::int64_t launch_count, bool are_concurrent) {
        return RemainingWork{&t.task, double(launch_count), t.launch_s, std::size_t(t.together),
                             are_concurrent ? cores_.size() : 1};
      };
      const std::int64_t alone = launches > 0 && t.taken == 0 ? 1 : 0;
      if (alone > 0) first_launches.push_back(work_of(alone, runs_concurrently(t)));
      if (launches > alone) later_launches.push_back(work_of(launches - alone, may_run_concurrently(t)));
    }
    const double first_s = time_left(first_launches, false), later_s = time_left(later_launches, false);
    if (limit_s_ == 0 || later_launches.empty()) return first_s + later_s;
    const double spare_s = limit_s_ - elapsed_s() - first_s;
    const double launch_s =
        later_launches[0].launch_s * double(later_launches[0].together);  // the last launch may overrun the limit
    return first_s + (spare_s > 0 ? std::min(later_s, std::max(spare_s, launch_s)) : 0);
  }

  // An estimate for use until the number of rounds is known.
  std::int64_t launches_planned(const TimedTask& t) const {
    if (context_.launches > 0) return context_.launches;
    if (limit_s_ > 0) return max_solo_launches;
    return is_adaptive_ ? t.wanted.fewest : usual_launches;
  }

  // If its launches agree, a benchmark needs only the minimum. Otherwise, the number is unknown, so this expects half
  // of the remaining rounds.
  std::int64_t launches_left(const TimedTask& t) {
    const std::int64_t max_left = rounds_ - t.taken;
    if (!is_adaptive_) return std::max<std::int64_t>(max_left, 0);
    if (t.taken >= t.wanted.fewest) return (std::max<std::int64_t>(max_left, 0) + 1) / 2;
    return t.wanted.fewest + 1 - (progress_of(t).calibration ? 1 : 0) - t.taken;
  }

  // Splits the round's tasks into groups that share a launch.
  std::vector<RoundJob> jobs(bool are_quiet) override {
    const std::vector<std::size_t>& chosen = are_quiet ? quiet_ : concurrent_;
    std::vector<RoundJob> all;
    for (const auto& group : groups_of(chosen, [&](std::size_t i) -> const Task& { return tasks_[i].task; })) {
      all.push_back({.method = JobMethod::one_process, .is_quiet = are_quiet, .is_calibration = is_calibrating()});
      for (const std::size_t i : group) all.back().first.push_back(chosen[i]);
    }
    return all;
  }

  // A partial history is useless, so with several builds, each gets its first round regardless of the limit.
  bool may_begin_job() const override {
    if (!is_calibrating()) return round_ == 0 || is_in_time();
    return limit_s_ == 0 || first_round_s_ == 0 || builds_.size() > 1 || elapsed_s() + first_round_s_ <= limit_s_;
  }

  std::vector<JobLaunch> launch(const RoundJob& job, Launcher& launcher, Random& random,
                                const Meanwhile& meanwhile) override {
    if (job.first.size() == 1 && !job.is_calibration)
      return {{job.first[0], launcher.alone(tasks_[job.first[0]].task, round_, random, meanwhile)}};
    if (meanwhile) meanwhile();
    std::vector<Task*> group;
    group.reserve(job.first.size());
    for (const std::size_t i : job.first) group.push_back(&tasks_[i].task);
    std::vector<Launch> launches = job.is_calibration ? calibrate_together(group, context_.effort, launcher, random)
                                                      : launcher.alone_together(group, random);
    std::vector<JobLaunch> results;
    for (std::size_t i = 0; i < group.size(); ++i) {
      if (!job.is_calibration) launches[i].round = round_;
      results.push_back({job.first[i], std::move(launches[i])});
    }
    return results;
  }

  std::vector<Launch> record(const RoundJob& job, std::vector<JobLaunch> results) override {
    std::vector<Launch> launches;
    for (JobLaunch& result : results) {
      tasks_[result.task].together = std::int64_t(results.size());
      if (job.is_calibration) record_calibration(result.task, result.launch, job);
      if (!job.is_calibration) record_launch(result.task, result.launch, job);
      // A failed calibration is stored, because the session has no other record of its benchmark.
      if (!job.is_calibration || has_failed(result.task)) launches.push_back(std::move(result.launch));
    }
    for (const std::size_t i : job.first) {
      if (std::optional<Launch> calibration = confirmed_calibration(tasks_[i]))
        launches.push_back(std::move(*calibration));
    }
    left_s_ = job.is_calibration ? forecast_.left_s() : time_left_s();
    if (job.is_calibration && limit_s_ > 0) left_s_ = std::clamp(limit_s_ - elapsed_s(), 0.0, left_s_);
    return launches;
  }

  void record_launch(std::size_t task, Launch& launch, const RoundJob& job) {
    SoloProgress& progress = progress_[task];
    tasks_[task].launch_s = double(launch.elapsed_ns) * 1e-9;
    if (!job.is_quiet && launch.failure.empty() && progress.history.differ_from(launch, tasks_[task].wanted)) {
      progress.must_run_alone = true;
      set_aside(launch, Aside::repeated, "another benchmark ran at the same time and changed its time");
    } else if (accept(task, launch, job)) {
      count(task, launch);
      progress.history.add(launch);
    }
  }

  void record_calibration(std::size_t task, Launch& launch, const RoundJob& job) {
    if (!accept(task, launch, job) && !has_failed(task)) {
      to_calibrate_.push_back(task);  // It collided with another process, and runs alone from now on.
      return;
    }
    TimedTask& t = tasks_[task];
    apply_calibration(t, launch);
    const double cores = may_run_concurrently(t) ? double(cores_.size()) : 1;
    const double later_s = t.launch_s * double(launches_planned(t));
    forecast_.tried(t.task, double(launch.elapsed_ns) * 1e-9 / cores, later_s / (t.together > 1 ? 1 : cores));
    first_round_s_ = first_round_s_ + t.launch_s;
    for (const std::size_t i : progress_[task].duplicates) {
      TimedTask& copy = tasks_[i];
      copy.task.iterations = t.task.iterations;
      copy.task.batches = t.task.batches;
      copy.task.min_time_s = t.task.min_time_s;
      copy.launch_s = t.launch_s;
      copy.together = t.together;
      if (!accept(i, launch, job)) store(copy.session, {launch});
    }
  }

  void apply_calibration(TimedTask& t, const Launch& launch) {
    double measured_s = std::max(context_.effort.batch_s * double(context_.effort.batches), t.task.measured_s);
    // An operation that is longer than a batch ran once, and will run once in each batch.
    if (launch.failure.empty())
      measured_s = std::max(measured_s, launch.samples.at(0).values.back() * double(t.task.batches - 1));
    if (t.task.batches > 2 && measured_s > long_batch_s * double(t.task.batches)) {
      const std::int64_t enough =
          is_adaptive_ && t.wanted.from_single_values && measured_s > longest_batch_s * double(t.task.batches) ? 1 : 2;
      measured_s *= double(enough) / double(t.task.batches);
      t.task.batches = enough;
    }
    t.launch_s = double(launch.elapsed_ns) * 1e-9 + longer_than_calibration_s(t.task, measured_s);
    if (is_adaptive_ && can_count_as_launch(launch)) progress_of(t).calibration = launch;
  }

  // Returns the calibration launch once another value agrees with it. The calibration then counts as a launch, which
  // saves one process start.
  std::optional<Launch> confirmed_calibration(TimedTask& t) {
    SoloProgress& progress = progress_of(t);
    if (!progress.calibration || !progress.history.confirm(*progress.calibration, t.wanted)) {
      if (t.taken > 0) progress.calibration.reset();
      return std::nullopt;
    }
    ++t.taken;
    progress.history.add(*progress.calibration);
    return std::exchange(progress.calibration, std::nullopt);
  }

  // Shuffles each round, but keeps the builds of a benchmark together, so that they see the same machine conditions.
  void shuffle_tasks() {
    std::shuffle(active_.begin(), active_.end(), random_);
    std::map<Key, std::size_t> turn;
    for (const std::size_t i : active_) turn.emplace(benchmark_of(tasks_[i]), turn.size());
    std::ranges::stable_sort(active_, {}, [&](std::size_t i) { return turn.at(benchmark_of(tasks_[i])); });
  }

  const TimingContext& context_;
  std::vector<TimedTask> tasks_;
  std::vector<SoloProgress> progress_ = std::vector<SoloProgress>(tasks_.size());
  std::vector<std::size_t> active_, to_calibrate_;  // positions of tasks
  std::vector<std::size_t> concurrent_, quiet_;     // the tasks of the current round
  std::set<std::int64_t> builds_;                   // the session ID of each build
  bool is_adaptive_ = false;                        // stop once a benchmark is precise enough; calibration counts
  std::int64_t rounds_ = 0;                         // launches per benchmark, at most; 0 during calibration
  std::int64_t round_ = -1;
  CalibrationForecast forecast_;
  std::atomic<double> first_round_s_ = 0;  // for the benchmarks that are calibrated so far
};

}  // namespace

BenchmarkFailure failed(std::int64_t session, const Task& task, const Launch& launch) {
  return {session,        task.base.suite_name, task.base.name, task.base.impl, task.base_arm->listing.lane,
          launch.failure, launch.skipped};
}

TimingResult time_alone(const TimingContext& context, std::vector<TimedTask> tasks) {
  SoloSchedule schedule(context, std::move(tasks));
  return {schedule.run(), std::move(schedule.left_out)};
}

}  // namespace harness
