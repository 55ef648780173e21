#include "harness/record/round_timing.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/model/platforms.h"
#include "harness/pairing/exclusive_runs.h"
#include "harness/pairing/overlap.h"
#include "harness/pairing/parallel_for_each.h"
#include "harness/record/launch_rules.h"
#include "harness/record/round_plan.h"
#include "harness/stats/summary.h"
#include "harness/targets/session_values.h"
#include "harness/targets/undecided_places.h"
#include "harness/text/plural.h"
#include "harness/text/text.h"

namespace harness {
namespace {

// Launches the processes of one job of a round.

struct JobLaunch {
  std::size_t task;  // a position in the list of tasks
  Launch launch;
  bool is_calibration = false;  // only measured how long an operation takes; its values don't count
};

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

Task for_own_process(const RoundTask& t) {
  Task task = t.task;
  task.batches = 1;
  task.min_time_s = first_batch_s;
  if (t.operation_s == 0) {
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
    task.iterations = std::max<std::int64_t>(1, std::llround(job_batch_s / t.operation_s));
  // Metrics may add up over the batches, so a benchmark with metrics gets as many batches as in any other run.
  const double long_s = task.base.metrics.empty() ? 0.1 : self_sufficient_operation_s;
  const std::int64_t batches_that_fit =
      std::llround(job_batch_s * double(batches_in_own_process) / std::max(job_batch_s, t.operation_s));
  task.batches = t.operation_s >= long_s ? 1 : std::max(min_batches, batches_that_fit);
  return task;
}

JobLaunch launch_in_own_process(std::size_t position, const RoundTask& t, Launcher& launcher, Random& random) {
  const Task task = for_own_process(t);
  JobLaunch result{position, launcher.alone(task, 0, random, {})};
  const Launch& launch = result.launch;
  if (t.operation_s > 0 || !launch.failure.empty() || can_count_as_launch(launch)) return result;
  const double operation_s = launch.samples.front().values.back();
  const Task next = for_own_process({.task = t.task, .operation_s = operation_s});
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

// Returns a launch for each task of the job. Their side is `solo`, and the halves of a ratio have a pairing. If a
// shared process fails, its benchmarks are launched again one by one, because one crash makes all of them fail.
std::vector<JobLaunch> run_job(const RoundJob& job, std::span<const RoundTask> tasks, Launcher& launcher,
                               Random& random) {
  std::vector<JobLaunch> results;
  if (job.method == JobMethod::own_processes) {
    std::vector<std::size_t> order = job.first;
    std::shuffle(order.begin(), order.end(), random);
    std::ranges::stable_sort(order, {}, [&](std::size_t i) { return tasks[i].x; });
    for (const std::size_t i : order) {
      results.push_back(launch_in_own_process(i, tasks[i], launcher, random));
      if (order.size() > 1) results.back().launch.pairing = Pairing::alternate;
    }
    return results;
  }
  results = job.method == JobMethod::lockstep ? launch_in_lockstep(job, tasks, launcher, random)
                                              : launch_in_one_process(job, tasks, launcher, random);
  for (JobLaunch& result : results) {
    if (results.size() > 1 && !result.launch.failure.empty() && !result.launch.skipped)
      result = launch_in_own_process(result.task, tasks[result.task], launcher, random);
  }
  return results;
}

constexpr std::int64_t usual_rounds = 3;  // a comparison with an earlier run needs this many launches
constexpr std::int64_t chart_rounds = 6;  // for the quick ratios of a chart; the fewest that give an exact interval
constexpr std::int64_t line_chart_rounds = 9;  // With this many, an interval leaves out an outlier on each side.
constexpr std::int64_t max_rounds_per_quantity = 24;
constexpr double quick_ratio_s = 0.3, costly_launch_s = 1.5, costly_history_s = 5;
// Undecided targets get extra time: `extra_time_fraction` of what the usual rounds took, but at least
// `min_extra_time_s`, and at most `max_extra_time_s`.
constexpr double extra_time_fraction = 0.25, min_extra_time_s = 10, max_extra_time_s = 60;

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

struct RoundTally {
  std::int64_t launches = 0, disturbed = 0;  // both only include launches that count towards the task's value
  bool was_repeated = false, has_failed = false;
  std::vector<double> quiet_s = {}, concurrent_s = {};  // times measured alone, and next to other work
};

class RoundTiming {
 public:
  RoundTiming(const RoundContext& context, std::span<const Task> offered, std::span<const Need> needs)
      : context_(context), cores_(context.tools.launcher.places()) {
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
  }

  std::vector<BenchmarkFailure> run() {
    std::set<std::string> names;  // The summary also counts names, whatever their platforms.
    for (const RoundTask& t : tasks_) names.insert(t.task.base.name);
    say("Measuring " + number_of(names.size(), "benchmark"));
    take_usual_rounds();
    decide_targets();
    report_disturbances();
    report_effect_of_other_work();
    return failures_;
  }

 private:
  using QuantityKey = std::pair<std::size_t, std::size_t>;  // a value has the same position twice

  void say(const std::string& line) { context_.tools.listener.say(line); }
  double elapsed_s() const { return seconds_since(context_.tools.launcher, start_); }

  void add_task(const Task& task) {
    const bool has_history = has_own_history(task) && !is_on_demand(task) && !has_exact_value(task);
    if (has_history) quantity_for({tasks_.size()});
    tasks_.push_back({task, has_history});
    tallies_.emplace_back();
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
  bool has_failed(const RoundQuantity& q) const {
    return std::ranges::any_of(members_of(q), [&](std::size_t i) { return tallies_[i].has_failed; });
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
    return q.request.other ? q.pairs : tallies_[q.request.own].launches;
  }

  // Returns how often the quantity is measured even if no target is left undecided.
  std::int64_t min_rounds(const RoundQuantity& q) const {
    const RoundTask& own = tasks_[q.request.own];
    if (has_exact_value(own.task)) return q.request.other ? 2 : 1;
    if (has_browser(q)) return q.is_for_target ? usual_rounds : 2;
    if (q.is_for_chart && is_quick_line_chart(own.chart_group)) return line_chart_rounds;
    const bool is_only_a_bar = q.is_for_chart && !q.is_for_target && own.chart_group == 0;
    if (!q.request.other)
      return cost_s(q) < (own.has_history && !is_only_a_bar ? costly_history_s : costly_launch_s) ? usual_rounds : 2;
    // A slow baseline is called once. The launches of our own implementation show how much such a value varies.
    // They don't show that for a bound, which a busy host slows much less.
    const RoundTask& other = tasks_[*q.request.other];
    const double costly_s = other.is_bound && q.is_for_target ? costly_history_s : costly_launch_s;
    if (cost_s(q) >= costly_s && !other.has_history) return 1;
    return q.is_for_chart && cost_s(q) < quick_ratio_s ? chart_rounds : usual_rounds;
  }

  bool is_in_time() const { return context_.limit_s == 0 || elapsed_s() < context_.limit_s; }

  double usual_rounds_left_s() const {
    double left_s = 0;
    for (const auto& [key, q] : quantities_) {
      const double cores = q.request.other ? double(cores_.size()) : 1;
      if (!has_failed(q))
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
    constexpr double slow_launch_s = 1;
    const RoundTask& own = tasks_[q.request.own];
    return q.is_for_target && !q.request.other && own.chart_group == 0 && rounds_done(q) >= 2 &&
           cost_s(q) >= slow_launch_s && !undecided.contains(place_of_task(own.task));
  }

  void take_usual_rounds() {
    for (std::int64_t round = 1; round == 1 || is_in_time(); ++round) {
      std::vector<RoundRequest> requests;
      const std::set<budget::Place> undecided =
          round >= usual_rounds ? all_undecided_places() : std::set<budget::Place>();
      for (const auto& [key, q] : quantities_) {
        if (has_failed(q) || rounds_done(q) >= min_rounds(q)) continue;
        if (round < usual_rounds || !is_far_from_limit(q, undecided)) requests.push_back(q.request);
      }
      if (requests.empty()) return;
      if (round > 1) expected_end_s_ = with_extra_time_s(elapsed_s() + usual_rounds_left_s());
      const auto [concurrent_s, quiet_s] = take_round(requests);
      if (round <= usual_rounds)
        say(fmt::format("round {}  {} on all cores, {} with one process at a time", round, duration_text(concurrent_s),
                        duration_text(quiet_s)));
    }
  }

  // Returns the quantities that could decide a target, and that can still be measured in `left_s`. The first half of
  // the extra time goes to must-haves, if any of them needs it.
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
      if (!has_failed(q) && rounds_done(q) < max_rounds_per_quantity && deciding_cost_s(q) <= left_s)
        found.push_back(&q);
    }
    return found.empty() && only_must_haves ? deciding_quantities(left_s, false) : found;
  }

  // Each undecided quantity gets about the same time, so that a slow one can't use up the time of many quick ones.
  void decide_targets() {
    constexpr double allowance_step_s = 1, max_quick_launch_s = 0.5, quick_share_s = 3;
    const double begin_s = elapsed_s();
    expected_end_s_ = with_extra_time_s(begin_s);
    if (context_.limit_s > 0) expected_end_s_ = context_.limit_s;
    double allowance_s = 0;
    std::size_t max_undecided = 0;
    for (;;) {
      const double left_s = expected_end_s_ - elapsed_s();
      std::vector<RoundQuantity*> open = deciding_quantities(left_s, 2 * left_s > expected_end_s_ - begin_s);
      if (open.empty()) break;
      max_undecided = std::max(max_undecided, undecided_targets_);
      const auto spent_after_next_s = [&](const RoundQuantity* q) { return q->extra_s + deciding_cost_s(*q); };
      // Quick quantities get their share first, because one round of the slow ones may take all of the time.
      const auto goes_first = [&](const RoundQuantity* q) {
        return deciding_cost_s(*q) < max_quick_launch_s && q->extra_s < quick_share_s;
      };
      if (std::ranges::any_of(open, goes_first)) {
        std::erase_if(open, std::not_fn(goes_first));
      } else {
        allowance_s = std::max(allowance_s + allowance_step_s,
                               spent_after_next_s(std::ranges::min(open, {}, spent_after_next_s)));
        // A slow quantity with fewer than the usual launches is measured right away, because one more launch narrows
        // its interval the most.
        std::erase_if(open, [&](const RoundQuantity* q) {
          return spent_after_next_s(q) > allowance_s && rounds_done(*q) >= usual_rounds;
        });
      }
      std::vector<RoundRequest> requests;
      for (RoundQuantity* q : open) {
        q->extra_s = spent_after_next_s(q);
        requests.push_back(q->request);
      }
      take_round(requests);
    }
    if (max_undecided > 0)
      say(fmt::format("then     {} for {} near the limit", duration_text(elapsed_s() - begin_s),
                      number_of(max_undecided, "target")));
  }

  // Returns how long the concurrent jobs took, and how long the quiet ones took.
  std::pair<double, double> take_round(const std::vector<RoundRequest>& requests) {
    const double begin_s = elapsed_s();
    std::vector<RoundJob> jobs = plan_round(tasks_, requests);
    std::erase_if(jobs, [](const RoundJob& job) { return job.is_quiet; });
    std::vector<Random> generators;  // seeded up front, so that seeds don't depend on which core is faster
    for (std::size_t i = 0; i < jobs.size(); ++i) generators.emplace_back(context_.random());
    const std::vector<RoundTask> snapshot = tasks_;  // for other threads, since record_job() changes tasks_
    parallel_for_each<std::vector<JobLaunch>>(
        jobs.size(), std::min(cores_.size(), jobs.size()), [] { return true; },
        [&](std::size_t i, std::size_t core) { return run_job(jobs[i], snapshot, *cores_[core], generators[i]); },
        [&](std::size_t i, std::vector<JobLaunch> launches) { record_job(jobs[i], std::move(launches)); });
    const double middle_s = elapsed_s();
    // Plan again, because the launches so far have shown how long operations take, and which benchmarks fail.
    std::vector<RoundRequest> not_failed = requests;
    std::erase_if(not_failed, [&](const RoundRequest& request) { return has_failed({request}); });
    jobs = plan_round(tasks_, not_failed);
    std::erase_if(jobs, [](const RoundJob& job) { return !job.is_quiet; });
    std::shuffle(jobs.begin(), jobs.end(), context_.random);
    for (const RoundJob& job : jobs) record_job(job, run_job(job, tasks_, context_.tools.launcher, context_.random));
    return {middle_s - begin_s, elapsed_s() - middle_s};
  }

  // Records the launches of a job. They get a unique round number, which is used to match up the halves of a pair.
  void record_job(const RoundJob& job, std::vector<JobLaunch> results) {
    std::vector<Launch> launches;
    std::set<std::size_t> measured;
    for (JobLaunch& result : results) {
      result.launch.round = jobs_done_;
      if (tallies_[result.task].has_failed) continue;  // it failed in another job of this round
      if (result.launch.failure.empty()) note_duration(tasks_[result.task], result.launch, job);
      if (result.is_calibration) continue;
      if (record_launch(result.task, result.launch, job)) measured.insert(result.task);
      launches.push_back(std::move(result.launch));
    }
    ++jobs_done_;
    for (auto& [key, q] : quantities_) q.pairs += measured.contains(key.first) && measured.contains(key.second);
    store_launches(context_.tools.store, context_.session, launches);
    values_.add(launches);
    const double done_s = elapsed_s(), left_s = std::max(0.0, expected_end_s_ - done_s);
    context_.tools.listener.show(done_s / (done_s + left_s + 1e-9), left_s, tasks_[job.first[0]].task.base.name);
  }

  static void note_duration(RoundTask& t, const Launch& launch, const RoundJob& job) {
    constexpr double least_launch_s = 0.05;
    t.operation_s = stats::median(launch.samples.front().values);
    // The time of a shared process can't be divided among its benchmarks. Each benchmark calls its operation at least
    // twice.
    t.launch_s = job.method == JobMethod::own_processes ? double(launch.elapsed_ns) * 1e-9
                                                        : std::max(least_launch_s, 2 * t.operation_s);
  }

  // Returns whether the launch has values that count, at least for a ratio.
  bool record_launch(std::size_t position, Launch& launch, const RoundJob& job) {
    RoundTask& t = tasks_[position];
    RoundTally& tally = tallies_[position];
    if (!job.is_quiet && separate_if_collided(t.task, std::span(&launch, 1))) {
      set_aside(launch, Aside::repeated, std::string(launch.failure));
      return false;
    }
    if (!launch.failure.empty()) {
      tally.has_failed = true;
      failures_.push_back(failed(context_.session, t.task, launch));
      return false;
    }
    // While all cores are measuring, our own processes can't be distinguished from other programs.
    if (!job.is_quiet) launch.steal.reset();
    const std::string why = t.task.base.clock == cpu_clock || has_exact_value(t.task) ? "" : disturbance(launch);
    if (!why.empty() && !std::exchange(tally.was_repeated, true)) {
      set_aside(launch, Aside::repeated, why);
      return false;
    }
    if (t.has_history) (counts_for_value(t, job) ? tally.quiet_s : tally.concurrent_s).push_back(t.operation_s);
    if (counts_for_value(t, job)) {
      ++tally.launches;
      tally.disturbed += !why.empty();
    } else {
      set_aside(launch, Aside::apart, "half of a ratio, measured next to other work");
    }
    return true;
  }

  void report_disturbances() {
    std::set<std::string> names;
    for (std::size_t i = 0; i < tasks_.size(); ++i) {
      if (2 * tallies_[i].disturbed > tallies_[i].launches) names.insert(tasks_[i].task.base.name);
    }
    if (!names.empty()) context_.tools.store.add(context_.session, disturbed_finding(*names.begin(), names.size() - 1));
  }

  // Reports how much the history's times would change if they were measured on all cores at once, too.
  void report_effect_of_other_work() {
    constexpr std::size_t min_benchmarks = 10;
    std::vector<double> changes;
    for (const RoundTally& tally : tallies_) {
      if (!tally.quiet_s.empty() && !tally.concurrent_s.empty())
        changes.push_back(100 * (stats::median(tally.concurrent_s) / stats::median(tally.quiet_s) - 1));
    }
    if (changes.size() < min_benchmarks) return;
    say(fmt::format(
        "next to other work, the times of {} benchmarks changed by {:+.1f} % (median; {:+.0f} % or more for a tenth)",
        changes.size(), stats::median(changes), stats::quantile(changes, 0.9)));
  }

  const RoundContext& context_;
  const Deadline start_ = context_.tools.launcher.now();
  const std::vector<Launcher*> cores_;
  std::vector<RoundTask> tasks_;
  std::vector<RoundTally> tallies_;  // one for each task
  std::map<budget::Place, std::size_t> positions_;
  std::map<std::pair<std::string, std::string>, std::size_t> first_points_;  // by line chart and platform
  std::map<QuantityKey, RoundQuantity> quantities_;
  budget::SessionValues values_;
  std::vector<BenchmarkFailure> failures_;
  std::int64_t jobs_done_ = 0;
  std::size_t undecided_targets_ = 0;
  double expected_end_s_ = std::numeric_limits<double>::infinity();  // unknown in the first round
};

}  // namespace

std::vector<BenchmarkFailure> time_in_rounds(const RoundContext& context, std::span<const Task> offered,
                                             std::span<const Need> needs) {
  return RoundTiming(context, offered, needs).run();
}

}  // namespace harness
