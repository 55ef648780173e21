#include "harness/record/target_timing.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <numeric>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/model/platforms.h"
#include "harness/record/round_loop.h"
#include "harness/stats/summary.h"
#include "harness/targets/session_values.h"
#include "harness/targets/undecided_places.h"
#include "harness/text/plural.h"
#include "harness/text/text.h"

namespace harness {
namespace {

constexpr double job_batch_s = 0.005;
constexpr double first_batch_s = 0.01;  // the only batch of a benchmark's first launch
constexpr std::int64_t batches_in_shared_process = 5, batches_in_own_process = 6, min_batches = 3;
// Starting a browser costs seconds, so more batches narrow an interval more cheaply than more processes.
constexpr std::int64_t batches_with_browser = 15;
constexpr double self_sufficient_operation_s = 0.5;  // an operation this long needn't be repeated

// The suite finds the number of iterations itself, because the number differs between the benchmarks of a process.
Task for_shared_process(Task task, const RoundJob& job) {
  task.batches = job.is_brief ? 1 : batches_in_shared_process;
  task.min_time_s = job.is_brief ? first_batch_s : job_batch_s;
  return task;
}

Task for_own_process(Task task, double operation_s) {
  task.batches = 1;
  task.min_time_s = first_batch_s;
  if (operation_s == 0) {
    // Threads under Node take seconds to warm up, so the first launch has the usual shape of a later one, and may
    // count.
    const Listing& listing = task.base_arm->listing;
    if (!is_native_platform(listing.lane) && listing.fixed_iterations && !task.base.single_threaded &&
        !task.base.metrics.empty()) {
      task.iterations = 1;
      task.batches = min_batches;
    }
    return task;
  }
  task.min_time_s = job_batch_s;
  if (task.base_arm->listing.fixed_iterations)
    task.iterations = std::max<std::int64_t>(1, std::llround(job_batch_s / operation_s));
  // Metrics may add up over the batches, so a benchmark with metrics gets as many batches as in any other run.
  const double long_s = task.base.metrics.empty() ? 0.1 : self_sufficient_operation_s;
  const std::int64_t batches_that_fit =
      std::llround(job_batch_s * double(batches_in_own_process) / std::max(job_batch_s, operation_s));
  task.batches = operation_s >= long_s ? 1 : std::max(min_batches, batches_that_fit);
  return task;
}

JobLaunch launch_in_own_process(std::size_t position, const RoundTask& t, Launcher& launcher, Random& random) {
  const Task task = for_own_process(t.task, t.operation_s);
  JobLaunch result{position, launcher.alone(task, 0, random, {})};
  const Launch& launch = result.launch;
  if (t.operation_s > 0 || !launch.failure.empty() || can_count_as_launch(launch)) return result;
  const double operation_s = launch.samples.front().values.back();
  const Task next = for_own_process(t.task, operation_s);
  result.is_calibration =
      operation_s < self_sufficient_operation_s && (next.iterations != task.iterations || next.batches != task.batches);
  return result;
}

std::vector<const Task*> addresses_of_tasks(const std::vector<Task>& tasks) {
  std::vector<const Task*> addresses;
  addresses.reserve(tasks.size());
  for (const Task& task : tasks) addresses.push_back(&task);
  return addresses;
}

// If one benchmark fails, its suite exits with an error, but the other benchmarks' values are still valid.
void keep_values_of_other_benchmarks(std::vector<Launch>& process_launches) {
  const auto has_own_failure = [](const Launch& launch) { return launch.samples.empty() && !launch.skipped; };
  if (process_launches[0].exit <= 0 || std::ranges::none_of(process_launches, has_own_failure)) return;
  for (Launch& launch : process_launches) {
    if (launch.samples.empty()) continue;
    launch.failure.clear();
    launch.exit = 0;
  }
}

std::vector<JobLaunch> launch_in_one_process(const RoundJob& job, std::span<const RoundTask> tasks, Launcher& launcher,
                                             Random& random) {
  std::vector<Task> group;
  group.reserve(job.first.size());
  for (const std::size_t i : job.first) group.push_back(for_shared_process(tasks[i].task, job));
  std::vector<Launch> launches = launcher.alone_together(addresses_of_tasks(group), random);
  keep_values_of_other_benchmarks(launches);
  std::vector<JobLaunch> results;
  for (std::size_t i = 0; i < group.size(); ++i) {
    const auto has_same_name = [&](const Task& other) { return other.base.name == group[i].base.name; };
    if (std::ranges::count_if(group, has_same_name) > 1) launches[i].pairing = Pairing::alternate;
    results.push_back({job.first[i], std::move(launches[i])});
  }
  return results;
}

std::vector<JobLaunch> launch_in_lockstep(const RoundJob& job, std::span<const RoundTask> tasks, Launcher& launcher,
                                          Random& random) {
  std::vector<Task> group;
  for (std::size_t i = 0; i < job.first.size(); ++i) {
    Task& task = group.emplace_back(for_shared_process(tasks[job.first[i]].task, job));
    task.head = tasks[job.second[i]].task.base;
    task.head_arm = tasks[job.second[i]].task.base_arm;
    task.pairing = Pairing::lockstep;
    if (is_browser_platform(task.base_arm->listing.lane) || is_browser_platform(task.head_arm->listing.lane))
      task.batches = batches_with_browser;
  }
  std::array<std::vector<Launch>, 2> sides;
  for (std::array<Launch, 2>& pair : launcher.pair_together(addresses_of_tasks(group), random, {})) {
    sides[0].push_back(std::move(pair[0]));
    sides[1].push_back(std::move(pair[1]));
  }
  std::vector<JobLaunch> results;
  for (const std::size_t side : {0U, 1U}) {
    keep_values_of_other_benchmarks(sides[side]);
    for (std::size_t i = 0; i < group.size(); ++i) {
      sides[side][i].side = Side::solo;
      sides[side][i].pairing = Pairing::lockstep;
      results.push_back({(side == 0 ? job.first : job.second)[i], std::move(sides[side][i])});
    }
  }
  return results;
}

std::vector<JobLaunch> launch_in_own_processes(const RoundJob& job, std::span<const RoundTask> tasks,
                                               Launcher& launcher, Random& random) {
  std::vector<std::size_t> order = job.first;
  std::shuffle(order.begin(), order.end(), random);
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return tasks[i].x; });
  std::vector<JobLaunch> results;
  for (const std::size_t i : order) {
    results.push_back(launch_in_own_process(i, tasks[i], launcher, random));
    if (order.size() > 1) results.back().launch.pairing = Pairing::alternate;
  }
  return results;
}

constexpr std::int64_t usual_rounds = 3;  // a comparison with an earlier run needs this many launches
constexpr std::int64_t chart_rounds = 6;  // for the quick ratios of a chart; the fewest that give an exact interval
constexpr std::int64_t line_chart_rounds = 9;  // With this many, an interval leaves out an outlier on each side.
constexpr std::int64_t max_rounds_per_quantity = 24;
constexpr double quick_ratio_s = 0.3, slow_launch_s = 0.5, costly_launch_s = 1.5, costly_history_s = 5;
// Undecided targets get extra time: `extra_time_fraction` of what the usual rounds took, but at least
// `min_extra_time_s`, and at most `max_extra_time_s`. Only must-haves may use more than its first 20 s.
constexpr double extra_time_fraction = 0.25, min_extra_time_s = 10, max_extra_time_s = 60;
constexpr double max_extra_time_of_others_s = 20;

double with_extra_time_s(double usual_s) {
  return usual_s + std::clamp(extra_time_fraction * usual_s, min_extra_time_s, max_extra_time_s);
}

// A quantity to measure, which is a value or a ratio, and the time spent on it so far.
struct RoundQuantity {
  RoundRequest request;
  bool is_for_target = false, is_for_chart = false;
  std::int64_t pairs = 0;
  double extra_s = 0;  // spent after the usual rounds
};

class TargetSchedule final : public RoundLoop {
 public:
  TargetSchedule(const RoundContext& context, std::span<const Task> offered, std::span<const Need> needs)
      : RoundLoop(context.tools, context.random, context.limit_s), context_(context) {
    tolerated_disturbed_share_ = 0.5;  // A target is judged by the median.
    std::map<budget::Place, const Task*> by_place;
    for (const Task& task : offered) by_place[place_of_task(task)] = &task;
    const auto position_of = [&](const budget::Place& place) {
      const auto [found, is_new] = positions_.try_emplace(place, tasks_.size());
      if (is_new) add_task(*by_place.at(place));
      return found->second;
    };
    for (const Need& need : needs) {
      RoundRequest request{position_of(need.own)};
      if (need.other) request.other = position_of(*need.other);
      if (need.is_bound) tasks_[*request.other].is_bound = true;
      RoundQuantity& quantity = quantity_for(request);
      (need.is_for_chart ? quantity.is_for_chart : quantity.is_for_target) = true;
      if (!need.line_chart.empty() && !has_browser(quantity)) join_line_chart(need, quantity);
    }
    for (RoundTask& task : tasks_) track(task);
    std::vector<std::size_t> all(tasks_.size());
    std::iota(all.begin(), all.end(), 0);
    say("Measuring " + benchmarks_text(all));
  }

 private:
  using QuantityKey = std::pair<std::size_t, std::size_t>;  // a value has the same position twice

  void say(const std::string& line) { tools_.listener.say(line); }

  void add_task(const Task& task) {
    const bool has_history = has_own_history(task) && !is_on_demand(task) && !has_exact_value(task);
    if (has_history) quantity_for({tasks_.size()});
    tasks_.push_back({{task, context_.session}, has_history});
  }

  // Each platform of a chart has its own group. Charts that share a point share their group, too.
  void join_line_chart(const Need& need, const RoundQuantity& quantity) {
    const std::size_t first =
        first_points_.try_emplace({need.line_chart, need.own.lane}, quantity.request.own).first->second;
    const std::size_t group = tasks_[first].chart_group != 0 ? tasks_[first].chart_group : first + 1;
    for (const std::size_t i : members_of(quantity)) {
      tasks_[i].x = need.x;
      const std::size_t earlier_group = std::exchange(tasks_[i].chart_group, group);
      for (RoundTask& task : tasks_) {
        if (earlier_group != 0 && task.chart_group == earlier_group) task.chart_group = group;
      }
    }
  }

  // The points of a chart all get the same number of rounds, because only whole rounds can be compared.
  bool is_quick_line_chart(std::size_t group) const {
    double excess_s = 0;
    for (const RoundTask& task : tasks_) excess_s += task.chart_group == group ? task.launch_s - quick_ratio_s : 0;
    return group != 0 && excess_s < 0;
  }

  // One pair serves a ratio and its inverse.
  static QuantityKey key_of(const RoundRequest& request) {
    const std::size_t other = request.other.value_or(request.own);
    return {std::min(request.own, other), std::max(request.own, other)};
  }
  RoundQuantity& quantity_for(const RoundRequest& request) {
    return quantities_.try_emplace(key_of(request), RoundQuantity{request}).first->second;
  }

  static std::vector<std::size_t> members_of(const RoundQuantity& q) {
    return q.request.other ? std::vector{q.request.own, *q.request.other} : std::vector{q.request.own};
  }
  bool has_failure(const RoundQuantity& q) const {
    return std::ranges::any_of(members_of(q), [&](std::size_t i) { return has_failed(i); });
  }
  bool has_browser(const RoundQuantity& q) const {
    return std::ranges::any_of(
        members_of(q), [&](std::size_t i) { return is_browser_platform(tasks_[i].task.base_arm->listing.lane); });
  }
  double cost_s(const RoundQuantity& q) const {
    return tasks_[q.request.own].launch_s + (q.request.other ? tasks_[*q.request.other].launch_s : 0);
  }
  // Few benchmarks are left to share a process after the usual rounds, so the process's start-up time counts, too.
  double deciding_cost_s(const RoundQuantity& q) const {
    double start_s = 0;
    for (const std::size_t i : members_of(q)) start_s = std::max(start_s, tasks_[i].task.base_arm->listing.start_s);
    return cost_s(q) + start_s;
  }
  std::int64_t rounds_done(const RoundQuantity& q) const {
    return q.request.other ? q.pairs : tasks_[q.request.own].taken;
  }

  // Returns how often the quantity is measured even if no target is left undecided.
  std::int64_t min_rounds(const RoundQuantity& q) const {
    const RoundTask& own = tasks_[q.request.own];
    if (has_exact_value(own.task)) return 1;
    if (has_browser(q)) return q.is_for_target ? usual_rounds : 2;
    if (q.is_for_chart && is_quick_line_chart(own.chart_group)) return line_chart_rounds;
    const bool is_only_a_bar = q.is_for_chart && !q.is_for_target && own.chart_group == 0;
    const double max_usual_s = is_only_a_bar ? slow_launch_s : own.has_history ? costly_history_s : costly_launch_s;
    if (!q.request.other) return cost_s(q) < max_usual_s ? usual_rounds : 2;
    // A slow baseline is called once. The launches of our own implementation show how much such a value varies.
    // They don't show that for a bound, which a busy host slows much less.
    const RoundTask& other = tasks_[*q.request.other];
    const double costly_s = other.is_bound && q.is_for_target ? costly_history_s : costly_launch_s;
    if (cost_s(q) >= costly_s && !other.has_history) return 1;
    return q.is_for_chart && cost_s(q) < quick_ratio_s ? chart_rounds : usual_rounds;
  }

  double usual_rounds_left_s() const {
    double left_s = 0;
    for (const auto& [key, q] : quantities_) {
      const double cores = q.request.other ? double(cores_.size()) : 1;
      if (!has_failure(q))
        left_s += double(std::max<std::int64_t>(0, min_rounds(q) - rounds_done(q))) * cost_s(q) / cores;
    }
    return left_s;
  }

  // Returns both halves of each ratio, too.
  std::set<budget::Place> all_undecided_places() const {
    const budget::Sources sources = values_.sources();
    std::set<budget::Place> places;
    for (const budget::Budget& target : context_.targets) {
      if (target.benchmark.empty()) continue;
      for (const budget::Place& place : budget::undecided_places(target, sources))
        places.insert({place, budget::arm_of(place, budget::compared_with(target))});
    }
    return places;
  }

  // A slow value needs no third launch if two have decided its targets. The points of a line chart need their
  // intervals.
  bool is_far_from_limit(const RoundQuantity& q, const std::set<budget::Place>& undecided) const {
    const RoundTask& own = tasks_[q.request.own];
    return q.is_for_target && !q.request.other && own.chart_group == 0 && rounds_done(q) >= 2 &&
           cost_s(q) >= slow_launch_s && !undecided.contains(place_of_task(own.task));
  }

  bool choose_round() override {
    requests_.clear();
    if (!deciding_since_s_) choose_usual_round();
    if (requests_.empty()) choose_deciding_round();
    if (!requests_.empty()) return true;
    if (max_undecided_ > 0)
      say(fmt::format("then     {} for {} near the limit", duration_text(elapsed_s() - *deciding_since_s_),
                      number_of(max_undecided_, "target")));
    report_effect_of_other_work();
    return false;
  }

  void choose_usual_round() {
    if (round_ > 0 && round_ <= usual_rounds)
      say(fmt::format("round {}  {} on all cores, {} with one process at a time", round_, duration_text(concurrent_s_),
                      duration_text(quiet_s_)));
    if (++round_ > 1 && !is_in_time()) return;
    const std::set<budget::Place> undecided =
        round_ >= usual_rounds ? all_undecided_places() : std::set<budget::Place>();
    for (const auto& [key, q] : quantities_) {
      if (has_failure(q) || rounds_done(q) >= min_rounds(q)) continue;
      if (round_ < usual_rounds || !is_far_from_limit(q, undecided)) requests_.push_back(q.request);
    }
    if (round_ > 1) expected_end_s_ = with_extra_time_s(elapsed_s() + usual_rounds_left_s());
  }

  // Returns the quantities that could decide a target, and that can still be measured in `left_s`.
  std::vector<RoundQuantity*> deciding_quantities(double left_s, bool only_must_haves) {
    const budget::Sources sources = values_.sources();
    std::set<QuantityKey> keys;
    undecided_targets_ = 0;
    for (const budget::Budget& target : context_.targets) {
      if (target.benchmark.empty() || (only_must_haves && target.tier != must_have)) continue;
      const std::vector<budget::Place> places = budget::undecided_places(target, sources);
      undecided_targets_ += !places.empty();
      const std::string arm = budget::compared_with(target);
      for (const budget::Place& place : places) {
        RoundRequest request{positions_.at(place)};
        if (!arm.empty()) request.other = positions_.at(budget::arm_of(place, arm));
        quantity_for(request);  // adds the ratio if its halves were only measured for other targets
        keys.insert(key_of(request));
      }
    }
    std::vector<RoundQuantity*> found;
    for (const QuantityKey& key : keys) {
      RoundQuantity& q = quantities_.at(key);
      if (!has_failure(q) && rounds_done(q) < max_rounds_per_quantity && deciding_cost_s(q) <= left_s)
        found.push_back(&q);
    }
    return found;
  }

  // Each undecided quantity gets about the same time, so that a slow one can't use up the time of many quick ones.
  void choose_deciding_round() {
    constexpr double allowance_step_s = 1, max_quick_launch_s = 0.5, quick_share_s = 3;
    if (!deciding_since_s_) {
      deciding_since_s_ = elapsed_s();
      expected_end_s_ = limit_s_ > 0 ? limit_s_ : with_extra_time_s(*deciding_since_s_);
    }
    std::vector<RoundQuantity*> open = deciding_quantities(expected_end_s_ - elapsed_s(), true);
    if (open.empty()) {
      if (limit_s_ == 0) expected_end_s_ = std::min(expected_end_s_, *deciding_since_s_ + max_extra_time_of_others_s);
      open = deciding_quantities(expected_end_s_ - elapsed_s(), false);
    }
    if (open.empty()) return;
    max_undecided_ = std::max(max_undecided_, undecided_targets_);
    const auto spent_after_next_s = [&](const RoundQuantity* q) { return q->extra_s + deciding_cost_s(*q); };
    // Quick quantities get their share first, because one round of the slow ones may take all of the time.
    const auto goes_first = [&](const RoundQuantity* q) {
      return deciding_cost_s(*q) < max_quick_launch_s && q->extra_s < quick_share_s;
    };
    if (std::ranges::any_of(open, goes_first)) {
      std::erase_if(open, std::not_fn(goes_first));
    } else {
      allowance_s_ =
          std::max(allowance_s_ + allowance_step_s, spent_after_next_s(std::ranges::min(open, {}, spent_after_next_s)));
      // A slow quantity with fewer than the usual launches is measured right away, because one more launch narrows
      // its interval the most.
      std::erase_if(open, [&](const RoundQuantity* q) {
        return spent_after_next_s(q) > allowance_s_ && rounds_done(*q) >= usual_rounds;
      });
    }
    for (RoundQuantity* q : open) {
      q->extra_s = spent_after_next_s(q);
      requests_.push_back(q->request);
    }
  }

  // The quiet jobs are planned anew, because the others have shown how long operations take, and which benchmarks fail.
  std::vector<RoundJob> jobs(bool are_quiet) override {
    std::erase_if(requests_, [&](const RoundRequest& request) { return has_failure({request}); });
    std::vector<RoundJob> planned = plan_round(tasks_, requests_);
    std::erase_if(planned, [&](const RoundJob& job) { return job.is_quiet != are_quiet; });
    if (are_quiet) std::shuffle(planned.begin(), planned.end(), random_);
    if (!are_quiet) snapshot_ = tasks_;
    return planned;
  }

  // The launches' side is `solo`, and the halves of a ratio have a pairing. Nothing is stored meanwhile, because a
  // quiet job may need all cores.
  std::vector<JobLaunch> launch(const RoundJob& job, Launcher& launcher, Random& random, const Meanwhile&) override {
    if (job.is_quiet) pending_write_.now();
    const std::span<const RoundTask> tasks = job.is_quiet ? tasks_ : snapshot_;
    if (job.method == JobMethod::lockstep) return launch_in_lockstep(job, tasks, launcher, random);
    if (job.method == JobMethod::one_process) return launch_in_one_process(job, tasks, launcher, random);
    return launch_in_own_processes(job, tasks, launcher, random);
  }

  // The launches of a job get a unique round number, which is used to match up the halves of a pair.
  std::vector<Launch> record(const RoundJob& job, std::vector<JobLaunch> results) override {
    std::vector<Launch> launches;
    std::set<std::size_t> measured;
    for (auto& [task, launch, is_calibration] : results) {
      if (has_failed(task)) continue;  // it failed in another job of this round
      launch.round = jobs_done_;
      if (launch.failure.empty()) note_duration(tasks_[task], launch, job);
      if (is_calibration) continue;
      // While all cores are measuring, our own processes can't be distinguished from other programs.
      if (!job.is_quiet) launch.steal.reset();
      if (accept(task, launch, job)) {
        measured.insert(task);
        count_or_set_aside(task, launch, job);
      }
      launches.push_back(std::move(launch));
    }
    ++jobs_done_;
    for (auto& [key, q] : quantities_) q.pairs += measured.contains(key.first) && measured.contains(key.second);
    values_.add(launches);
    left_s_ = std::max(0.0, expected_end_s_ - elapsed_s());
    return launches;
  }

  static void note_duration(RoundTask& t, const Launch& launch, const RoundJob& job) {
    constexpr double least_launch_s = 0.05;
    t.operation_s = stats::median(launch.samples.front().values);
    // The time of a shared process can't be divided among its benchmarks. Each benchmark calls its operation at least
    // twice.
    t.launch_s = job.method == JobMethod::own_processes ? double(launch.elapsed_ns) * 1e-9
                                                        : std::max(least_launch_s, 2 * t.operation_s);
  }

  void count_or_set_aside(std::size_t task, Launch& launch, const RoundJob& job) {
    const RoundTask& t = tasks_[task];
    const bool counts = counts_for_value(t, job);
    if (t.has_history) (counts ? quiet_times_s_ : concurrent_times_s_)[task].push_back(t.operation_s);
    if (counts) count(task, launch);
    if (!counts) set_aside(launch, Aside::apart, "half of a ratio, measured next to other work");
  }

  // Reports how much the history's times would change if they were measured on all cores at once, too.
  void report_effect_of_other_work() {
    constexpr std::size_t min_benchmarks = 10;
    std::vector<double> changes;
    for (const auto& [task, times_s] : concurrent_times_s_) {
      if (quiet_times_s_.contains(task))
        changes.push_back(100 * (stats::median(times_s) / stats::median(quiet_times_s_[task]) - 1));
    }
    if (changes.size() < min_benchmarks) return;
    say(fmt::format(
        "next to other work, the times of {} benchmarks changed by {:+.1f} % (median; {:+.0f} % or more for a tenth)",
        changes.size(), stats::median(changes), stats::quantile(changes, 0.9)));
  }

  const RoundContext& context_;
  std::vector<RoundTask> tasks_, snapshot_;  // Other threads read the snapshot, since record() changes tasks_.
  std::map<std::size_t, std::vector<double>> quiet_times_s_, concurrent_times_s_;  // by task
  std::map<budget::Place, std::size_t> positions_;
  std::map<std::pair<std::string, std::string>, std::size_t> first_points_;  // by line chart and platform
  std::map<QuantityKey, RoundQuantity> quantities_;
  budget::SessionValues values_;
  std::vector<RoundRequest> requests_;  // for the current round
  std::int64_t round_ = 0, jobs_done_ = 0;
  std::size_t undecided_targets_ = 0, max_undecided_ = 0;
  std::optional<double> deciding_since_s_;  // the end of the usual rounds
  double allowance_s_ = 0;                  // the extra time that each undecided quantity may have used so far
  double expected_end_s_ = std::numeric_limits<double>::infinity();  // unknown in the first round
};

}  // namespace

std::vector<BenchmarkFailure> time_in_rounds(const RoundContext& context, std::span<const Task> offered,
                                             std::span<const Need> needs) {
  return TargetSchedule(context, offered, needs).run();
}

}  // namespace harness
