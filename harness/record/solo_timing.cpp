#include "harness/record/solo_timing.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <cmath>
#include <functional>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "harness/pairing/deferred.h"
#include "harness/pairing/exclusive_runs.h"
#include "harness/pairing/groups.h"
#include "harness/pairing/overlap.h"
#include "harness/pairing/pairs.h"
#include "harness/pairing/parallel_for_each.h"
#include "harness/pairing/time_left.h"
#include "harness/process/machine/machine.h"
#include "harness/record/calibration_forecast.h"
#include "harness/record/launch_history.h"
#include "harness/record/launch_rules.h"
#include "harness/record/shared_code.h"
#include "harness/stats/summary.h"
#include "harness/text/plural.h"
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
  bool must_run_alone = false;  // a benchmark on another core changes its time
  std::int64_t repeated = 0;    // launches that were repeated after a disturbance
  std::optional<Launch> calibration = {};
};

Key benchmark_of(const TimedTask& t) { return {t.task.base.name, t.task.base.impl, t.task.base_arm->listing.lane}; }

// Returns how often the task is launched in the first `rounds` rounds.
std::int64_t turns_in(const TimedTask& t, std::int64_t rounds) { return (rounds - t.turn + t.turns - 1) / t.turns; }

class SoloTiming {
 public:
  SoloTiming(const TimingContext& context, std::vector<TimedTask> tasks)
      : context_(context), tasks_(std::move(tasks)), cores_(context.tools.launcher.places()) {
    for (const TimedTask& t : tasks_) builds_.insert(t.session);
    // Several builds use one core: a partial history is useless, and all builds must see the same machine conditions.
    if (builds_.size() > 1) cores_ = {&context.tools.launcher};
    is_adaptive_ = builds_.size() == 1 && context.launches == 0;
  }

  TimingResult run() {
    if (is_adaptive_) expect_earlier_times();
    calibrate_all();
    if (tasks_.empty()) return {failures_, left_out_};
    double round_s = 0;
    std::set<std::string> benchmarks;  // The summary also counts names, whatever their platforms.
    for (const TimedTask& t : tasks_) {
      round_s += t.launch_s / double(t.turns);
      benchmarks.insert(t.task.base.name);
    }
    rounds_ = context_.launches > 0 ? context_.launches : usual_launches;
    if (context_.launches == 0 && context_.limit_s > 0) {
      const double left_s = context_.limit_s - seconds_since(context_.tools.launcher, start_);
      const auto rounds_that_fit = std::int64_t(left_s / round_s);
      // If time is short, spend it on the benchmarks that need more launches.
      is_adaptive_ = is_adaptive_ && rounds_that_fit < usual_launches;
      if (!is_adaptive_) rounds_ = std::clamp<std::int64_t>(rounds_that_fit, 1, max_solo_launches);
    }
    fit_turns(tasks_, rounds_);
    max_repeats_ = std::size_t(std::ceil(double(tasks_.size()) * double(rounds_) / 4));
    context_.tools.listener.say(fmt::format("Measuring {}{}, about {}", number_of(benchmarks.size(), "benchmark"),
                                            builds_.size() > 1 ? fmt::format(" in {} builds", builds_.size()) : "",
                                            duration_text(std::max(1.0, left_s()))));
    Deferred pending_write;
    finishing(pending_write, [&] {
      std::int64_t round = 0;
      do {
        while (take_round(round, pending_write)) ++round;
        pending_write.now();
      } while (is_in_time() && request_more_precision());
    });
    if (!disturbed_.empty()) {
      const auto& [session, first] = *disturbed_.begin();
      context_.tools.store.add(session, disturbed_finding(first, disturbed_.size() - 1));
    }
    return {failures_, left_out_};
  }

 private:
  using Group = std::vector<TimedTask*>;

  SoloProgress& progress_of(const TimedTask& t) { return progress_[{t.session, benchmark_of(t)}]; }

  // Reference implementations, such as plain loops, don't change, so their earlier times are expected again.
  void expect_earlier_times() {
    const std::string machine = this_machine().machine_class;
    std::map<std::pair<Key, std::int64_t>, std::int64_t> known;  // by benchmark and version
    for (const StoredSeries& s : context_.tools.store.history().series()) {
      const bool is_time = s.series.primary && s.series.mode == Mode::time && s.series.machine_class == machine;
      if (is_time && s.series.impl != own_impl)
        known[{{s.series.benchmark, s.series.impl, s.series.lane}, s.series.version}] = s.id;
    }
    for (const TimedTask& t : tasks_) {
      const auto found = known.find({benchmark_of(t), t.task.base.version});
      const auto point = found == known.end() ? std::nullopt : context_.tools.store.history().newest(found->second);
      if (point) progress_of(t).history.expect(stats::median(point->launches));
    }
  }

  std::int64_t fewest() const {
    return std::ranges::min(tasks_, {}, [](const TimedTask& t) { return t.wanted.fewest; }).wanted.fewest;
  }

  // Whether another core may measure at the same time. The first launch runs alone, as a baseline for the next one.
  bool runs_concurrently(const TimedTask& t) {
    const bool is_long = t.launch_s >= long_launch_s && t.wanted.from_single_values;
    return (t.taken > 0 || is_long) && may_run_concurrently(t);
  }
  bool may_run_concurrently(const TimedTask& t) {
    return cores_.size() > 1 && !progress_of(t).must_run_alone && fits_one_core(t.task);
  }

  bool has_enough(const TimedTask& t) { return is_adaptive_ && progress_of(t).history.suffice(t.wanted); }

  // Requests another launch of each benchmark that leaves a target unclear. Returns false if there's none to launch.
  bool request_more_precision() {
    if (!context_.still_unclear) return false;
    const std::function<bool(const Task&)> is_unclear = context_.still_unclear();
    bool any = false;
    for (TimedTask& t : tasks_) {
      if (t.taken >= turns_in(t, rounds_) || !is_unclear(t.task)) continue;
      t.wanted = {.fewest = t.taken + 1,
                  .share = std::numeric_limits<double>::infinity(),
                  .from_single_values = t.wanted.from_single_values};
      any = any || !has_enough(t);  // a benchmark that took its expected time isn't launched again
    }
    return any;
  }

  bool wants_launch(const TimedTask& t, std::int64_t round) {
    if (has_enough(t)) return false;
    // Extra rounds only replace launches that were set aside.
    if (round >= rounds_) return t.taken < turns_in(t, rounds_);
    return round % t.turns == t.turn && t.taken <= round / t.turns;
  }

  // Estimates the remaining time from each benchmark's last launch.
  double left_s() {
    std::vector<RemainingWork> first_launches, later_launches;  // first launches ignore the time limit
    for (const TimedTask& t : tasks_) {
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
    if (context_.limit_s == 0 || later_launches.empty()) return first_s + later_s;
    const double spare_s = context_.limit_s - seconds_since(context_.tools.launcher, start_) - first_s;
    const double launch_s =
        later_launches[0].launch_s * double(later_launches[0].together);  // the last launch may overrun the limit
    return first_s + (spare_s > 0 ? std::min(later_s, std::max(spare_s, launch_s)) : 0);
  }

  void update_forecast(double forecast_s) {
    const double done_s = seconds_since(context_.tools.launcher, start_);
    forecast_left_s_ = forecast_s;
    fraction_done_ = done_s / (done_s + forecast_s + 1e-9);
  }

  // An estimate for use until the number of rounds is known.
  std::int64_t launches_planned(const TimedTask& t) const {
    if (context_.launches > 0) return context_.launches;
    if (context_.limit_s > 0) return max_solo_launches;
    return is_adaptive_ ? t.wanted.fewest : usual_launches;
  }

  // If its launches agree, a benchmark needs only the minimum. Otherwise, the number is unknown, so this expects half
  // of the remaining rounds.
  std::int64_t launches_left(const TimedTask& t) {
    const std::int64_t max_left = turns_in(t, rounds_) - t.taken;
    if (!is_adaptive_) return std::max<std::int64_t>(max_left, 0);
    if (t.taken >= t.wanted.fewest) return (std::max<std::int64_t>(max_left, 0) + 1) / 2;
    return t.wanted.fewest + 1 - (progress_of(t).calibration ? 1 : 0) - t.taken;
  }

  bool is_in_time() const {
    return context_.limit_s == 0 || seconds_since(context_.tools.launcher, start_) <= context_.limit_s;
  }

  // Reports the next group, and the latest estimate of the remaining time.
  void show(const Group& next) {
    context_.tools.listener.show(fraction_done_, forecast_left_s_,
                                 (rounds_ == 0 ? "trying " : "") + next[0]->task.base.name);
  }

  // Splits tasks into groups that share a launch.
  static std::vector<Group> groups(const Group& tasks) {
    std::vector<Group> all;
    for (const std::vector<std::size_t>& positions : groups_of(tasks, &TimedTask::task)) {
      Group& group = all.emplace_back();
      for (const std::size_t i : positions) group.push_back(tasks[i]);
    }
    return all;
  }

  // Runs `work` for each group: on all cores at once if `concurrent` allows it, and otherwise one after the other.
  // `on_result` gets the results in this thread. Returns whether there was time for all groups.
  template <class Result>
  bool for_each(const std::vector<Group>& all, const std::function<bool(const TimedTask&)>& concurrent,
                const std::function<bool()>& may_begin,
                const std::function<Result(const Group&, Launcher&, Random&)>& work,
                const std::function<void(const Group&, Result)>& on_result) {
    std::vector<const Group*> together, alone;
    for (const Group& group : all) {
      const bool is_concurrent = std::ranges::all_of(group, [&](const TimedTask* t) { return concurrent(*t); });
      (is_concurrent ? together : alone).push_back(&group);
    }
    if (!together.empty()) {
      std::vector<Random> generators;  // seeded up front, so that seeds don't depend on which core is faster
      for (std::size_t i = 0; i < together.size(); ++i) generators.emplace_back(context_.random());
      const bool are_done = parallel_for_each<Result>(
          together.size(), std::min(cores_.size(), together.size()), may_begin,
          [&](std::size_t i, std::size_t core) { return work(*together[i], *cores_[core], generators[i]); },
          [&](std::size_t i, Result result) { on_result(*together[i], std::move(result)); });
      if (!are_done) return false;
    }
    for (const Group* group : alone) {
      if (!may_begin()) return false;
      show(*group);
      on_result(*group, work(*group, context_.tools.launcher, context_.random));
    }
    return true;
  }

  void calibrate_all() {
    Group to_calibrate;
    std::vector<std::pair<TimedTask*, TimedTask*>> duplicates;  // a task, and a calibrated one with the same code
    std::map<std::pair<Key, std::string>, TimedTask*> first;
    for (TimedTask& t : tasks_) {
      const auto [found, is_new] = first.try_emplace({benchmark_of(t), t.code}, &t);
      if (is_new || t.code.empty()) {
        to_calibrate.push_back(&t);
      } else {
        duplicates.emplace_back(&t, found->second);
      }
    }
    CalibrationForecast forecast;
    for (const TimedTask* t : to_calibrate) forecast.expect(t->task);
    std::map<const TimedTask*, Launch> launches;
    std::atomic<double> round_s = 0;
    std::atomic<std::size_t> done = 0;
    // A partial history is useless, so with several builds, each gets its first round regardless of the limit.
    const auto may_begin = [&] {
      return context_.limit_s == 0 || done == 0 || builds_.size() > 1 ||
             seconds_since(context_.tools.launcher, start_) + round_s <= context_.limit_s;
    };
    Group collided;
    const auto calibrates_concurrently = [&](const TimedTask& t) { return cores_.size() > 1 && fits_one_core(t.task); };
    const auto calibrate_subset = [&](const Group& some) {
      for_each<std::vector<Launch>>(
          groups(some), calibrates_concurrently, may_begin,
          [&](const Group& group, Launcher& launcher, Random& random) {
            std::vector<Task*> tasks;
            for (TimedTask* t : group) tasks.push_back(&t->task);
            return calibrate_together(tasks, context_.effort, launcher, random);
          },
          [&](const Group& group, std::vector<Launch> calibrations) {
            for (std::size_t i = 0; i < group.size(); ++i) {
              TimedTask& t = *group[i];
              if (calibrates_concurrently(t) && separate_if_collided(t.task, std::span(&calibrations[i], 1))) {
                collided.push_back(&t);
                continue;
              }
              t.together = std::int64_t(group.size());
              apply_calibration_launch(t, calibrations[i]);
              const double cores = may_run_concurrently(t) ? double(cores_.size()) : 1;
              const double later_s = t.launch_s * double(launches_planned(t));
              forecast.tried(t.task, double(calibrations[i].elapsed_ns) * 1e-9 / cores,
                             later_s / (t.together > 1 ? 1 : cores));
              round_s = round_s + t.launch_s;
              launches[group[i]] = std::move(calibrations[i]);
            }
            done += group.size();
            const double spare_s = context_.limit_s - seconds_since(context_.tools.launcher, start_);
            update_forecast(context_.limit_s > 0 ? std::clamp(spare_s, 0.0, forecast.left_s()) : forecast.left_s());
            show(group);
          });
    };
    calibrate_subset(to_calibrate);
    if (!collided.empty()) calibrate_subset(std::exchange(collided, {}));
    for (const TimedTask* t : to_calibrate) {
      if (!launches.contains(t)) left_out_.push_back(t->task.base.name);
    }
    for (const auto& [t, other] : duplicates) copy_calibration(*other, launches[other], *t);
    drop_failed();
    std::erase_if(tasks_, [](const TimedTask& t) { return t.launch_s == 0; });
  }

  void copy_calibration(const TimedTask& other, const Launch& launch, TimedTask& t) {
    t.task.iterations = other.task.iterations;
    t.task.batches = other.task.batches;
    t.task.min_time_s = other.task.min_time_s;
    t.launch_s = other.launch_s;
    t.together = other.together;
    if (launch.failure.empty()) return;
    store_launches(context_.tools.store, t.session, std::span(&launch, 1));
    failures_.push_back(failed(t.session, t.task, launch));
  }

  void apply_calibration_launch(TimedTask& t, const Launch& launch) {
    double measured_s = std::max(context_.effort.batch_s * double(context_.effort.batches), t.task.measured_s);
    if (!launch.failure.empty()) {
      // Store the failed calibration, because the session has no other record of this benchmark.
      store_launches(context_.tools.store, t.session, std::span(&launch, 1));
      failures_.push_back(failed(t.session, t.task, launch));
    } else {
      // An operation that is longer than a batch ran once, and will run once in each batch.
      measured_s = std::max(measured_s, launch.samples.at(0).values.back() * double(t.task.batches - 1));
    }
    if (t.task.batches > 2 && measured_s > long_batch_s * double(t.task.batches)) {
      const std::int64_t enough =
          is_adaptive_ && t.wanted.from_single_values && measured_s > longest_batch_s * double(t.task.batches) ? 1 : 2;
      measured_s *= double(enough) / double(t.task.batches);
      t.task.batches = enough;
    }
    t.launch_s = double(launch.elapsed_ns) * 1e-9 + longer_than_calibration_s(t.task, measured_s);
    if (!is_adaptive_ || !can_count_as_launch(launch)) return;
    progress_of(t).calibration = launch;
    if (const std::optional<Launch> calibration = confirmed_calibration(t))
      context_.tools.store.add(t.session, std::span(&*calibration, 1));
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

  // Launches the group once. Failed benchmarks are launched again alone, because one crash makes the whole group fail.
  std::vector<Launch> launches_of(const Group& group, std::int64_t round, Launcher& launcher, Random& random,
                                  const Meanwhile& meanwhile) {
    const auto alone = [&](const TimedTask& t) { return launcher.alone(t.task, round, random, meanwhile); };
    if (group.size() == 1) return {alone(*group[0])};
    if (meanwhile) meanwhile();
    std::vector<const Task*> tasks;
    tasks.reserve(group.size());
    for (const TimedTask* t : group) tasks.push_back(&t->task);
    std::vector<Launch> launches = launcher.alone_together(tasks, random);
    for (std::size_t i = 0; i < group.size(); ++i) {
      launches[i].round = round;
      if (!launches[i].failure.empty()) launches[i] = alone(*group[i]);
    }
    return launches;
  }

  // Records a launch. A disturbed one is set aside, and will be repeated.
  void record_launch(TimedTask& t, Launch& launch, bool was_concurrent) {
    if (was_concurrent && separate_if_collided(t.task, std::span(&launch, 1))) {
      set_aside(launch, Aside::repeated, std::string(launch.failure));
      return;
    }
    if (!launch.failure.empty()) {
      failures_.push_back(failed(t.session, t.task, launch));
      return;
    }
    if (was_concurrent && progress_of(t).history.differ_from(launch, t.wanted)) {
      progress_of(t).must_run_alone = true;
      set_aside(launch, Aside::repeated, "another benchmark ran at the same time and changed its time");
      return;
    }
    // CPU time is hardly affected by other programs.
    const bool is_sensitive_to_load = t.task.base.clock != cpu_clock && !primary_sample(launch).series.exact;
    const std::string why = is_sensitive_to_load ? disturbance(launch) : "";
    if (!why.empty() && repeated_ < max_repeats_ && progress_of(t).repeated < usual_launches) {
      ++repeated_, ++progress_of(t).repeated;
      set_aside(launch, Aside::repeated, why);
      return;
    }
    if (!why.empty()) disturbed_.emplace(t.session, t.task.base.name);
    ++t.taken;
    progress_of(t).history.add(launch);
  }

  // Launches each benchmark that needs another launch. Returns false after the last round, or if time has run out.
  bool take_round(std::int64_t round, Deferred& pending_write) {
    shuffle_tasks();
    Group wanted;
    for (TimedTask& t : tasks_) {
      if (wants_launch(t, round)) wanted.push_back(&t);
    }
    if (wanted.empty()) return round < rounds_;
    update_forecast(left_s());
    // Split before grouping, because a group has to run alone if any of its benchmarks does.
    std::stable_partition(wanted.begin(), wanted.end(), [&](const TimedTask* t) { return runs_concurrently(*t); });
    const auto split = std::ranges::find_if(wanted, [&](const TimedTask* t) { return !runs_concurrently(*t); });
    const auto launch_all = [&](const Group& some, bool are_concurrent) {
      return for_each<std::vector<Launch>>(
          groups(some), [&](const TimedTask&) { return are_concurrent; }, [&] { return round == 0 || is_in_time(); },
          [&](const Group& group, Launcher& launcher, Random& random) {
            return launches_of(group, round, launcher, random,
                               are_concurrent ? Meanwhile() : Meanwhile([&] { pending_write.now(); }));
          },
          [&](const Group& group, std::vector<Launch> launches) {
            for (std::size_t i = 0; i < group.size(); ++i) {
              group[i]->launch_s = double(launches[i].elapsed_ns) * 1e-9;
              group[i]->together = std::int64_t(group.size());
              record_launch(*group[i], launches[i], are_concurrent);
            }
            for (TimedTask* t : group) {
              if (std::optional<Launch> calibration = confirmed_calibration(*t))
                launches.push_back(std::move(*calibration));
            }
            update_forecast(left_s());
            show(group);
            pending_write.now();
            const std::int64_t session = group[0]->session;  // a group has one arm, and so one build
            pending_write.set([this, session, launches = std::move(launches)] {
              store_launches(context_.tools.store, session, launches);
            });
          });
    };
    const bool are_done =
        launch_all(Group(wanted.begin(), split), true) && launch_all(Group(split, wanted.end()), false);
    drop_failed();
    return are_done;
  }

  // Shuffles each round, but keeps the builds of a benchmark together, so that they see the same machine conditions.
  void shuffle_tasks() {
    std::shuffle(tasks_.begin(), tasks_.end(), context_.random);
    std::map<Key, std::size_t> turn;
    for (const TimedTask& t : tasks_) turn.emplace(benchmark_of(t), turn.size());
    std::stable_sort(tasks_.begin(), tasks_.end(), [&](const TimedTask& a, const TimedTask& b) {
      return turn.at(benchmark_of(a)) < turn.at(benchmark_of(b));
    });
  }

  void drop_failed() {
    std::erase_if(tasks_, [&](const TimedTask& t) {
      return std::any_of(failures_.begin(), failures_.end(), [&](const BenchmarkFailure& f) {
        return f.session == t.session && Key(f.benchmark, f.impl, f.lane) == benchmark_of(t);
      });
    });
  }

  const TimingContext& context_;
  const Deadline start_ = context_.tools.launcher.now();
  std::vector<TimedTask> tasks_;
  std::vector<Launcher*> cores_;
  std::set<std::int64_t> builds_;  // the session ID of each build
  bool is_adaptive_ = false;       // stop once a benchmark is precise enough; calibration counts
  std::int64_t rounds_ = 0;        // launches per benchmark, at most; 0 during calibration
  double fraction_done_ = 0;       // the fraction that is done, for the listener
  double forecast_left_s_ = std::numeric_limits<double>::infinity();  // unknown at first
  std::size_t repeated_ = 0, max_repeats_ = 0;
  std::vector<BenchmarkFailure> failures_;
  std::vector<std::string> left_out_;
  std::set<std::pair<std::int64_t, std::string>> disturbed_;  // still disturbed after all repeats
  std::map<std::pair<std::int64_t, Key>, SoloProgress> progress_;
};

}  // namespace

BenchmarkFailure failed(std::int64_t session, const Task& task, const Launch& launch) {
  return {session,        task.base.suite_name, task.base.name, task.base.impl, task.base_arm->listing.lane,
          launch.failure, launch.skipped};
}

TimingResult time_alone(const TimingContext& context, std::vector<TimedTask> tasks) {
  return SoloTiming(context, std::move(tasks)).run();
}

}  // namespace harness
