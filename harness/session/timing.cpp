#include "harness/session/timing.h"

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

#include "harness/launches/all_alone.h"
#include "harness/launches/deferred.h"
#include "harness/launches/groups.h"
#include "harness/launches/overlap.h"
#include "harness/launches/pairs.h"
#include "harness/launches/side_by_side.h"
#include "harness/launches/time_left.h"
#include "harness/notice.h"
#include "harness/output/number_of.h"
#include "harness/output/text.h"
#include "harness/session/launches_so_far.h"
#include "harness/session/shared_code.h"
#include "harness/session/trial_pace.h"
#include "harness/stats/summary.h"
#include "harness/suite/machine.h"

namespace harness {
namespace {

constexpr std::int64_t most_launches = 30;
constexpr double long_batch_s = 0.5;   // of which two in a process tell enough
constexpr double longest_batch_s = 5;  // of which one does, where a rough answer suffices
constexpr double long_launch_s = 20;   // for which no other core waits if its benchmark is there for a target alone

using Key = std::tuple<std::string, std::string, std::string>;

// What a benchmark of a build has shown.
struct Shown {
  LaunchesSoFar so_far = {};
  bool wants_quiet = false;   // another benchmark on another core changes its time
  std::int64_t repeated = 0;  // launches, because others disturbed them
  std::optional<Launch> trial = {};
};

// The first of them is the subject.
constexpr Notice<> disturbed{
    "W127", "other programs used its cores, so its times may be too long; measure again when those have ended"};
constexpr Notice<std::size_t> several_disturbed{
    "W127",
    "other programs used its cores and those of {} more, so their times may be too long; measure again when "
    "those have ended",
    {"more"}};

Key benchmark_of(const TimedTask& t) { return {t.task.base.name, t.task.base.impl, t.task.base_arm->listing.lane}; }

// How many of the first `rounds` are its own.
std::int64_t turns_in(const TimedTask& t, std::int64_t rounds) { return (rounds - t.turn + t.turns - 1) / t.turns; }

class Timing {
 public:
  Timing(const TimingContext& with, std::vector<TimedTask> tasks)
      : with_(with), tasks_(std::move(tasks)), cores_(with.tools.launcher.places()) {
    for (const TimedTask& t : tasks_) builds_.insert(t.session);
    // Half a history of a benchmark is none, and its builds have to meet the same moments.
    if (builds_.size() > 1) cores_ = {&with.tools.launcher};
    until_sure_ = builds_.size() == 1 && with.launches == 0;
  }

  Timed run() {
    if (until_sure_) expect_earlier_times();
    try_all();
    if (tasks_.empty()) return {failures_, left_out_};
    double round_s = 0;
    std::set<Key> benchmarks;
    for (const TimedTask& t : tasks_) {
      round_s += t.launch_s / double(t.turns);
      benchmarks.insert(benchmark_of(t));
    }
    rounds_ = with_.launches > 0 ? with_.launches : usual_launches;
    if (with_.launches == 0 && with_.limit_s > 0) {
      const double left_s = with_.limit_s - seconds_since(with_.tools.launcher, start_);
      const auto fitting = std::int64_t(left_s / round_s);
      // Little time goes to those that need it.
      until_sure_ = until_sure_ && fitting < usual_launches;
      if (!until_sure_) rounds_ = std::clamp<std::int64_t>(fitting, 1, most_launches);
    }
    fit_turns(tasks_, rounds_);
    most_repeated_ = std::size_t(std::ceil(double(tasks_.size()) * double(rounds_) / 4));
    with_.tools.listener.say(
        fmt::format("plan   {}{}, {}{} each, on {}, about {}; seed {}", number_of(benchmarks.size(), "benchmark"),
                    builds_.size() > 1 ? fmt::format(" in {} builds", builds_.size()) : "",
                    until_sure_ ? fmt::format("{} to ", fewest()) : "", number_of(std::size_t(rounds_), "process"),
                    cores_.size() > 1 ? fmt::format("{} cores", cores_.size())
                                      : fmt::format("core {}", with_.tools.launcher.core()),
                    duration_text(left_s()), with_.seed));
    Deferred storing;
    finishing(storing, [&] {
      std::int64_t round = 0;
      do {
        while (take_round(round, storing)) ++round;
        storing.now();
      } while (is_in_time() && want_better());
    });
    if (!disturbed_.empty()) {
      const auto& [session, first] = *disturbed_.begin();
      const std::size_t more = disturbed_.size() - 1;
      with_.tools.store.add(session, more == 0 ? disturbed(first) : several_disturbed(first, more));
    }
    return {failures_, left_out_};
  }

 private:
  using Group = std::vector<TimedTask*>;

  Shown& of(const TimedTask& t) { return shown_[{t.session, benchmark_of(t)}]; }

  // Plain loops and other implementations don't change: what an earlier run measured of them is expected again.
  void expect_earlier_times() {
    const std::string machine = this_machine().machine_class;
    std::map<std::pair<Key, std::int64_t>, std::int64_t> known;  // by benchmark and version
    for (const StoredSeries& s : with_.tools.store.history().series()) {
      const bool is_time = s.series.primary && s.series.mode == Mode::time && s.series.machine_class == machine;
      if (is_time && s.series.impl != own_impl)
        known[{{s.series.benchmark, s.series.impl, s.series.lane}, s.series.version}] = s.id;
    }
    for (const TimedTask& t : tasks_) {
      const auto found = known.find({benchmark_of(t), t.task.base.version});
      const auto point = found == known.end() ? std::nullopt : with_.tools.store.history().newest(found->second);
      if (point) of(t).so_far.expect(stats::median(point->launches));
    }
  }

  std::int64_t fewest() const {
    return std::ranges::min(tasks_, {}, [](const TimedTask& t) { return t.wanted.fewest; }).wanted.fewest;
  }

  // Whether another core may measure something else meanwhile. The first launch is alone, to be compared with the next.
  bool goes_beside(const TimedTask& t) {
    const bool is_long = t.launch_s >= long_launch_s && t.wanted.from_single_values;
    return (t.taken > 0 || is_long) && may_go_beside(t);
  }
  bool may_go_beside(const TimedTask& t) { return cores_.size() > 1 && !of(t).wants_quiet && fits_one_core(t.task); }

  bool has_enough(const TimedTask& t) { return until_sure_ && of(t).so_far.suffice(t.wanted); }

  // Another launch for each benchmark that leaves something unclear; false if none does, or none may have another.
  bool want_better() {
    if (!with_.still_unclear) return false;
    const std::function<bool(const Task&)> is_unclear = with_.still_unclear();
    bool any = false;
    for (TimedTask& t : tasks_) {
      if (t.taken >= turns_in(t, rounds_) || !is_unclear(t.task)) continue;
      t.wanted = {.fewest = t.taken + 1,
                  .share = std::numeric_limits<double>::infinity(),
                  .from_single_values = t.wanted.from_single_values};
      any = any || !has_enough(t);  // what took its expected time isn't launched again
    }
    return any;
  }

  bool wants_launch(const TimedTask& t, std::int64_t round) {
    if (has_enough(t)) return false;
    // Afterwards only what was taken in vain.
    if (round >= rounds_) return t.taken < turns_in(t, rounds_);
    return round % t.turns == t.turn && t.taken <= round / t.turns;
  }

  // What is left to do, by what the last launch of each took.
  double left_s() {
    std::vector<ToCome> first, then;  // there's always time for the first launch of each
    for (const TimedTask& t : tasks_) {
      const std::int64_t launches = has_enough(t) ? 0 : launches_left(t);
      const auto to_come = [&](std::int64_t some, bool are_beside) {
        return ToCome{&t.task, double(some), t.launch_s, std::size_t(t.together), are_beside ? cores_.size() : 1};
      };
      const std::int64_t alone = launches > 0 && t.taken == 0 ? 1 : 0;
      if (alone > 0) first.push_back(to_come(alone, goes_beside(t)));
      if (launches > alone) then.push_back(to_come(launches - alone, may_go_beside(t)));
    }
    const double first_s = time_left(first, false), then_s = time_left(then, false);
    if (with_.limit_s == 0 || then.empty()) return first_s + then_s;
    const double spare_s = with_.limit_s - seconds_since(with_.tools.launcher, start_) - first_s;
    const double launch_s = then[0].launch_s * double(then[0].together);  // the last one may end after the limit
    return first_s + (spare_s > 0 ? std::min(then_s, std::max(spare_s, launch_s)) : 0);
  }

  void look_ahead(double rest_s) {
    const double done_s = seconds_since(with_.tools.launcher, start_);
    rest_s_ = rest_s;
    share_ = done_s / (done_s + rest_s + 1e-9);
  }

  // An estimate for as long as the number of rounds isn't known.
  std::int64_t launches_planned(const TimedTask& t) const {
    if (with_.launches > 0) return with_.launches;
    if (with_.limit_s > 0) return most_launches;
    return until_sure_ ? t.wanted.fewest : usual_launches;
  }

  // If its launches agree, a benchmark needs the fewest. If they don't, nobody knows how many more it needs, so this
  // expects half of those that are left.
  std::int64_t launches_left(const TimedTask& t) {
    const std::int64_t most = turns_in(t, rounds_) - t.taken;
    if (!until_sure_) return std::max<std::int64_t>(most, 0);
    if (t.taken >= t.wanted.fewest) return (std::max<std::int64_t>(most, 0) + 1) / 2;
    return t.wanted.fewest + 1 - (of(t).trial ? 1 : 0) - t.taken;
  }

  bool is_in_time() const { return with_.limit_s == 0 || seconds_since(with_.tools.launcher, start_) <= with_.limit_s; }

  // Says what comes next, with what is known of the rest.
  void show(const Group& next) {
    with_.tools.listener.show(share_, rest_s_, (rounds_ == 0 ? "trying " : "") + next[0]->task.base.name);
  }

  // Those of one launch, for the given tasks.
  static std::vector<Group> groups(const Group& tasks) {
    std::vector<Group> all;
    for (const std::vector<std::size_t>& positions : groups_of(tasks, &TimedTask::task)) {
      Group& group = all.emplace_back();
      for (const std::size_t i : positions) group.push_back(tasks[i]);
    }
    return all;
  }

  // Does `work` for each group: on all cores at once where `beside` says so, and for the others one after the other.
  // What it returns is taken here. Returns whether there was time for all.
  template <class Result>
  bool for_each(const std::vector<Group>& all, const std::function<bool(const TimedTask&)>& beside,
                const std::function<bool()>& may_begin,
                const std::function<Result(const Group&, Launcher&, Random&)>& work,
                const std::function<void(const Group&, Result)>& take) {
    std::vector<const Group*> together, alone;
    for (const Group& group : all) {
      const bool goes = std::ranges::all_of(group, [&](const TimedTask* t) { return beside(*t); });
      (goes ? together : alone).push_back(&group);
    }
    if (!together.empty()) {
      std::vector<Random> seeded;  // beforehand, so that they don't depend on which core is faster
      for (std::size_t i = 0; i < together.size(); ++i) seeded.emplace_back(with_.random());
      const bool are_done = side_by_side<Result>(
          together.size(), std::min(cores_.size(), together.size()), may_begin,
          [&](std::size_t i, std::size_t core) { return work(*together[i], *cores_[core], seeded[i]); },
          [&](std::size_t i, Result result) { take(*together[i], std::move(result)); });
      if (!are_done) return false;
    }
    for (const Group* group : alone) {
      if (!may_begin()) return false;
      show(*group);
      take(*group, work(*group, with_.tools.launcher, with_.random));
    }
    return true;
  }

  void try_all() {
    Group tried;
    std::vector<std::pair<TimedTask*, TimedTask*>> like_another;  // which runs the same code
    std::map<std::pair<Key, std::string>, TimedTask*> first;
    for (TimedTask& t : tasks_) {
      const auto [found, is_new] = first.try_emplace({benchmark_of(t), t.code}, &t);
      if (is_new || t.code.empty()) {
        tried.push_back(&t);
      } else {
        like_another.emplace_back(&t, found->second);
      }
    }
    TrialPace pace;
    for (const TimedTask* t : tried) pace.expect(t->task);
    std::map<const TimedTask*, Launch> launches;
    std::atomic<double> round_s = 0;
    std::atomic<std::size_t> done = 0;
    // Half a history of a benchmark is none: if there are several builds, each of them gets its first round.
    const auto may_begin = [&] {
      return with_.limit_s == 0 || done == 0 || builds_.size() > 1 ||
             seconds_since(with_.tools.launcher, start_) + round_s <= with_.limit_s;
    };
    Group collided;
    const auto goes_with_others = [&](const TimedTask& t) { return cores_.size() > 1 && fits_one_core(t.task); };
    const auto try_some = [&](const Group& some) {
      for_each<std::vector<Launch>>(
          groups(some), goes_with_others, may_begin,
          [&](const Group& group, Launcher& launcher, Random& random) {
            std::vector<Task*> tasks;
            for (TimedTask* t : group) tasks.push_back(&t->task);
            return pilot_together(tasks, with_.effort, launcher, random);
          },
          [&](const Group& group, std::vector<Launch> pilots) {
            for (std::size_t i = 0; i < group.size(); ++i) {
              TimedTask& t = *group[i];
              if (goes_with_others(t) && separate_if_collided(t.task, std::span(&pilots[i], 1))) {
                collided.push_back(&t);
                continue;
              }
              t.together = std::int64_t(group.size());
              take_up(t, pilots[i]);
              const double cores = may_go_beside(t) ? double(cores_.size()) : 1;
              const double later_s = t.launch_s * double(launches_planned(t));
              pace.tried(t.task, double(pilots[i].elapsed_ns) * 1e-9 / cores, later_s / (t.together > 1 ? 1 : cores));
              round_s = round_s + t.launch_s;
              launches[group[i]] = std::move(pilots[i]);
            }
            done += group.size();
            const double spare_s = with_.limit_s - seconds_since(with_.tools.launcher, start_);
            look_ahead(with_.limit_s > 0 ? std::clamp(spare_s, 0.0, pace.left_s()) : pace.left_s());
            show(group);
          });
    };
    try_some(tried);
    if (!collided.empty()) try_some(std::exchange(collided, {}));
    for (const TimedTask* t : tried) {
      if (!launches.contains(t)) left_out_.push_back(t->task.base.name);
    }
    for (const auto& [t, other] : like_another) take_over(*other, launches[other], *t);
    drop_failed();
    std::erase_if(tasks_, [](const TimedTask& t) { return t.launch_s == 0; });
  }

  void take_over(const TimedTask& other, const Launch& launch, TimedTask& t) {
    t.task.iterations = other.task.iterations;
    t.task.batches = other.task.batches;
    t.task.min_time_s = other.task.min_time_s;
    t.launch_s = other.launch_s;
    t.together = other.together;
    if (launch.failure.empty()) return;
    with_.tools.store.add(t.session, std::span(&launch, 1));
    failures_.push_back(failed(t.session, t.task, launch));
  }

  void take_up(TimedTask& t, const Launch& launch) {
    double measured_s = std::max(with_.effort.batch_s * double(with_.effort.batches), t.task.measured_s);
    if (!launch.failure.empty()) {
      // It has no other launch: without this one the session would not know of it.
      with_.tools.store.add(t.session, std::span(&launch, 1));
      failures_.push_back(failed(t.session, t.task, launch));
    } else {
      // What takes longer than a batch ran once, and will run once in each batch.
      measured_s = std::max(measured_s, launch.samples.at(0).values.back() * double(t.task.batches - 1));
    }
    if (t.task.batches > 2 && measured_s > long_batch_s * double(t.task.batches)) {
      const std::int64_t enough =
          until_sure_ && t.wanted.from_single_values && measured_s > longest_batch_s * double(t.task.batches) ? 1 : 2;
      measured_s *= double(enough) / double(t.task.batches);
      t.task.batches = enough;
    }
    t.launch_s = double(launch.elapsed_ns) * 1e-9 + longer_than_pilot_s(t.task, measured_s);
    if (!until_sure_ || !measures_as_much(launch)) return;
    of(t).trial = launch;
    if (const std::optional<Launch> trial = confirmed_trial(t)) with_.tools.store.add(t.session, std::span(&*trial, 1));
  }

  // A trial is shorter than a launch. That matters only to what is read once in a process, such as a 99th percentile.
  static bool measures_as_much(const Launch& trial) {
    return trial.failure.empty() && std::ranges::all_of(trial.samples, [](const Sample& sample) {
             return !sample.series.judged || sample.series.exact || sample.series.metric == "time";
           });
  }

  // The trial, which counts as a launch as soon as something agrees with it: most of what both take is the start.
  std::optional<Launch> confirmed_trial(TimedTask& t) {
    Shown& shown = of(t);
    if (!shown.trial || !shown.so_far.confirm(*shown.trial, t.wanted)) {
      if (t.taken > 0) shown.trial.reset();
      return std::nullopt;
    }
    ++t.taken;
    shown.so_far.add(*shown.trial);
    return std::exchange(shown.trial, std::nullopt);
  }

  // One launch of each. What fails beside others is launched again alone, for one that crashes takes them with it.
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

  // Notes what a launch says. One that something disturbed is set aside, and will be taken again.
  void take(TimedTask& t, Launch& launch, bool was_beside) {
    if (was_beside && separate_if_collided(t.task, std::span(&launch, 1))) {
      set_aside(launch, Aside::repeated, std::string(launch.failure));
      return;
    }
    if (!launch.failure.empty()) {
      failures_.push_back(failed(t.session, t.task, launch));
      return;
    }
    if (was_beside && of(t).so_far.differ_from(launch, t.wanted)) {
      of(t).wants_quiet = true;
      set_aside(launch, Aside::repeated, "another benchmark ran at the same time and changed its time");
      return;
    }
    // Processor time hardly has in it what others take.
    const bool minds_others = t.task.base.clock != cpu_clock && !primary_sample(launch).series.exact;
    const std::string why = minds_others ? disturbance(launch) : "";
    if (!why.empty() && repeated_ < most_repeated_ && of(t).repeated < usual_launches) {
      ++repeated_, ++of(t).repeated;
      set_aside(launch, Aside::repeated, why);
      return;
    }
    if (!why.empty()) disturbed_.emplace(t.session, t.task.base.name);
    ++t.taken;
    of(t).so_far.add(launch);
  }

  // One launch of each that wants another; false after the last one, or where time is over.
  bool take_round(std::int64_t round, Deferred& storing) {
    draw_order();
    Group wanted;
    for (TimedTask& t : tasks_) {
      if (wants_launch(t, round)) wanted.push_back(&t);
    }
    if (wanted.empty()) return round < rounds_;
    look_ahead(left_s());
    // A launch of several is alone if one of them has to be.
    std::stable_partition(wanted.begin(), wanted.end(), [&](const TimedTask* t) { return goes_beside(*t); });
    const auto split = std::ranges::find_if(wanted, [&](const TimedTask* t) { return !goes_beside(*t); });
    const auto take_all = [&](const Group& some, bool are_beside) {
      return for_each<std::vector<Launch>>(
          groups(some), [&](const TimedTask&) { return are_beside; }, [&] { return round == 0 || is_in_time(); },
          [&](const Group& group, Launcher& launcher, Random& random) {
            return launches_of(group, round, launcher, random,
                               are_beside ? Meanwhile() : Meanwhile([&] { storing.now(); }));
          },
          [&](const Group& group, std::vector<Launch> launches) {
            for (std::size_t i = 0; i < group.size(); ++i) {
              group[i]->launch_s = double(launches[i].elapsed_ns) * 1e-9;
              group[i]->together = std::int64_t(group.size());
              take(*group[i], launches[i], are_beside);
            }
            for (TimedTask* t : group) {
              if (std::optional<Launch> trial = confirmed_trial(*t)) launches.push_back(std::move(*trial));
            }
            look_ahead(left_s());
            show(group);
            storing.now();
            const std::int64_t session = group[0]->session;  // of one arm, and so of one build
            storing.set([this, session, launches = std::move(launches)] { with_.tools.store.add(session, launches); });
          });
    };
    const bool are_done = take_all(Group(wanted.begin(), split), true) && take_all(Group(split, wanted.end()), false);
    drop_failed();
    return are_done;
  }

  // Anew in each round, but all builds of one benchmark after each other: they meet the same moments, too.
  void draw_order() {
    std::shuffle(tasks_.begin(), tasks_.end(), with_.random);
    std::map<Key, std::size_t> turn;
    for (const TimedTask& t : tasks_) turn.emplace(benchmark_of(t), turn.size());
    std::stable_sort(tasks_.begin(), tasks_.end(), [&](const TimedTask& a, const TimedTask& b) {
      return turn.at(benchmark_of(a)) < turn.at(benchmark_of(b));
    });
  }

  void drop_failed() {
    std::erase_if(tasks_, [&](const TimedTask& t) {
      return std::any_of(failures_.begin(), failures_.end(), [&](const Failed& f) {
        return f.session == t.session && f.lane == t.task.base_arm->listing.lane &&
               f.suite_name == t.task.base.suite_name;
      });
    });
  }

  const TimingContext& with_;
  const Deadline start_ = with_.tools.launcher.now();
  std::vector<TimedTask> tasks_;
  std::vector<Launcher*> cores_;
  std::set<std::int64_t> builds_;  // their sessions
  bool until_sure_ = false;        // each benchmark is launched until its launches suffice; trials count
  std::int64_t rounds_ = 0;        // launches of each, at most or exactly; 0 while they are tried
  double share_ = 0;               // of what is being done, as the listener is told
  double rest_s_ = std::numeric_limits<double>::infinity();  // unknown at first
  std::size_t repeated_ = 0, most_repeated_ = 0;
  std::vector<Failed> failures_;
  std::vector<std::string> left_out_;
  std::set<std::pair<std::int64_t, std::string>> disturbed_;  // benchmarks that others disturbed to the end
  std::map<std::pair<std::int64_t, Key>, Shown> shown_;
};

}  // namespace

Failed failed(std::int64_t session, const Task& task, const Launch& launch) {
  return {session,        task.base.suite_name, task.base.name, task.base.impl, task.base_arm->listing.lane,
          launch.failure, launch.skipped};
}

Timed time_alone(const TimingContext& with, std::vector<TimedTask> tasks) {
  return Timing(with, std::move(tasks)).run();
}

}  // namespace harness
