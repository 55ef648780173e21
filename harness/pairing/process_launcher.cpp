#include "harness/pairing/process_launcher.h"

#include <algorithm>
#include <atomic>
#include <shared_mutex>
#include <utility>

#include "harness/pairing/allocation_round.h"
#include "harness/pairing/callgrind.h"
#include "harness/pairing/counted.h"
#include "harness/pairing/long_slices.h"
#include "harness/process/clocks/shared_core.h"

namespace harness {
namespace {

// Runs a process at low priority. If the process isn't pinned, because it may need several cores, it gets every core
// that no other session is measuring on.
struct LowPriority final : Tap {
  Command instead_of(const Command& command) override {
    Command lower = command;
    lower.gives_way = true;
    if (lower.cores.empty()) lower.cores = unclaimed(machine_users(), allowed_cores());
    return lower;
  }
  void started() override {}
};

// Owns the claim. The launcher only keeps a weak pointer to it.
struct SharedClaim final : FileLock {
  explicit SharedClaim(std::shared_ptr<MachineClaim> owned) : claim(std::move(owned)) {}
  const std::shared_ptr<MachineClaim> claim;
};

// Returns one launcher per core, or none if there's only one core.
std::vector<std::unique_ptr<ProcessLauncher>> launchers_for(const std::vector<int>& cores, ProcessLauncher* parent) {
  std::vector<std::unique_ptr<ProcessLauncher>> launchers;
  if (cores.size() < 2) return launchers;
  for (const int core : cores) launchers.push_back(std::make_unique<ProcessLauncher>(core, false, parent));
  return launchers;
}

// Listings that run at the same time may compete for a port or a file, so one that fails then is repeated alone.
Listing list_among_others(const SuiteSpec& suite, const std::vector<std::string>& lane_arguments) {
  static std::shared_mutex turn;
  static std::atomic<int> begun = 0, ended = 0;
  {
    const std::shared_lock together(turn);
    const int ended_before = ended;
    ++begun;
    try {
      Listing listing = list_suite(suite, lane_arguments);
      ++ended;
      return listing;
    } catch (const Error& error) {
      const bool was_alone = begun == ended_before + 1;
      ++ended;
      if (was_alone || error.exit != Exit::benchmark || error.setting == Setting::launch_limit) throw;
    }
  }
  const std::unique_lock alone(turn);
  return list_suite(suite, lane_arguments);
}

bool is_calibrated_by_listing(const Task* task) {
  const auto is_known = [&](const Benchmark& b) {
    return b.single_threaded && (b.about_s > 0 || is_whole_program(task->base_arm->suite.kind));
  };
  const bool needs_metrics = !task->judged_metric.empty() || !task->base_arm->suite.metrics.empty();
  return task->head_arm != nullptr && is_known(task->base) && is_known(task->head) && !needs_metrics;
}

// Returns what the old version's listing showed, as if its benchmarks had been launched together.
std::vector<Launch> launches_of_listing(std::span<const Task* const> tasks) {
  std::vector<Launch> launches;
  for (const Task* task : tasks) {
    Launch& launch = launches.emplace_back();
    // A script's listing is a complete run.
    const double own_s = is_whole_program(task->base_arm->suite.kind) ? 0 : task->base.about_s;
    launch.elapsed_ns = std::int64_t(1e9 * (task->base_arm->listing.start_s / double(tasks.size()) + own_s));
    launch.samples = {{Series{}, 1, {task->base.about_s}}};
  }
  return launches;
}

}  // namespace

Listing ProcessLauncher::list(const SuiteSpec& suite, const std::vector<std::string>& lane_arguments) {
  const SuiteKey key{suite.name, suite.folder, suite.command, lane_arguments};
  std::unique_lock lock(query_mutex_);
  const auto cached = listings_.find(key);
  if (cached != listings_.end()) return cached->second;
  const auto failure = listing_errors_.find(key);
  if (failure != listing_errors_.end()) throw Error(failure->second);
  lock.unlock();
  try {
    Listing listing = list_among_others(suite, lane_arguments);
    lock.lock();
    return listings_.emplace(key, std::move(listing)).first->second;
  } catch (const Error& error) {
    lock.lock();
    listing_errors_.emplace(key, error);
    throw;
  }
}

Launch ProcessLauncher::alone(const Task& task, std::int64_t round, Random& random, const Meanwhile& meanwhile) {
  LowPriority tap;
  return launch_alone(task, round, core_, random, meanwhile, gives_way_ ? &tap : nullptr);
}

std::array<Launch, 2> ProcessLauncher::pair(const Task& task, std::int64_t round, Random& random,
                                            const Meanwhile& meanwhile) {
  return launch_pair(task, round, core_, random, meanwhile);
}

std::vector<Launch> ProcessLauncher::alone_together(std::span<const Task* const> tasks, Random& random) {
  LowPriority tap;
  return launch_alone_together(tasks, core_, random, {}, gives_way_ ? &tap : nullptr);
}

std::vector<std::array<Launch, 2>> ProcessLauncher::pair_together(std::span<const Task* const> tasks, Random& random,
                                                                  const Meanwhile& meanwhile) {
  return launch_pair_together(tasks, core_, random, meanwhile);
}

std::vector<Launch> ProcessLauncher::watched(const Task& task, std::int64_t round, Random& random,
                                             std::array<Tap*, 2> taps) {
  if (task.head_arm == nullptr) return {launch_alone(task, round, core_, random, {}, taps[0])};
  std::array<Launch, 2> both = launch_pair(task, round, core_, random, {}, taps);
  return {std::make_move_iterator(both.begin()), std::make_move_iterator(both.end())};
}

std::string ProcessLauncher::counting_obstacle() const { return harness::counting_obstacle(); }

std::vector<CountedLaunch> ProcessLauncher::counted(const Task& task, std::int64_t round, std::int64_t operations,
                                                    Misses misses, double limit_s) {
  return launch_counted(task, round, operations, misses, limit_s);
}

bool ProcessLauncher::count_allocations(AllocationRound& round) {
  launch_allocation_round(round);
  return true;
}

CoreSharingCheck ProcessLauncher::try_sharing(std::span<const Task* const> tasks, Random& random) {
  const Task& first = *tasks[0];
  // Whole programs are timed from outside, by the kernel's clock, and so are programs that can't load our clock.
  const bool loads_clock = first.compares_clocks ? first.base_arm->listing.loads_libraries
                                                 : first.base_arm->suite.kind != SuiteKind::command;
  const bool is_clock_wrong = loads_clock && [&] {
    const std::lock_guard lock(query_mutex_);
    if (!has_right_clock_) has_right_clock_ = has_right_clock(core_);
    return !*has_right_clock_;
  }();
  if (is_clock_wrong && !first.compares_clocks) return {NoSharingReason::wrong_clock};
  if (std::ranges::all_of(tasks, is_calibrated_by_listing)) return {.base = launches_of_listing(tasks)};
  CoreSharingCheck sharing = launch_each_alone(tasks, core_, random);
  // Without either helper, the time that a twin waits for the core would look like waiting of its own.
  const bool lacks_helpers =
      first.compares_clocks && !loads_clock && beside_this_executable("swarmperf-launch").empty();
  if (is_clock_wrong || lacks_helpers) sharing.why = NoSharingReason::wrong_clock;
  return sharing;
}

bool ProcessLauncher::takes_iterations(const Arm& arm) {
  if (all_ != nullptr) return all_->takes_iterations(arm);
  const std::lock_guard lock(query_mutex_);
  const auto [cached, is_new] = take_iterations_.try_emplace(
      SuiteKey{arm.suite.name, arm.suite.folder, arm.suite.command, arm.lane_arguments}, false);
  if (is_new) cached->second = harness::takes_iterations(arm.suite, arm.lane_arguments);
  return cached->second;
}

bool ProcessLauncher::has_long_turns() const { return LongSlices::are_available(); }

void ProcessLauncher::measure_on(const std::vector<int>& cores) {
  const bool is_unchanged = cores.size() == std::max<std::size_t>(1, places_.size()) && cores[0] == core_;
  if (is_unchanged) return;
  core_ = cores[0];
  places_ = launchers_for(cores, this);
  leave_cores(cores);
}

std::vector<Launcher*> ProcessLauncher::places() {
  if (const auto claim = claim_.lock()) measure_on(claim->cores());
  if (places_.empty()) return {this};
  std::vector<Launcher*> places;
  for (const auto& place : places_) places.push_back(place.get());
  return places;
}

std::vector<Launcher*> ProcessLauncher::untimed_places() {
  untimed_places_.clear();
  std::vector<Launcher*> places;
  for (const int core : cores_for_untimed(machine_users(), measuring_cores(), allowed_cores())) {
    untimed_places_.push_back(std::make_unique<ProcessLauncher>(core, true, this));
    places.push_back(untimed_places_.back().get());
  }
  return places;
}

void ProcessLauncher::will_take(double seconds) {
  if (const auto claim = claim_.lock()) claim->will_take(seconds);
}

std::unique_ptr<const FileLock> ProcessLauncher::claim_cores(std::size_t most_cores,
                                                             const std::function<void(const std::string&)>& say) {
  auto claim = std::make_shared<MachineClaim>(most_cores, say);
  claim_ = claim;
  places_.clear();
  core_ = -1;
  measure_on(claim->cores());
  return std::make_unique<SharedClaim>(std::move(claim));
}

std::unique_ptr<const FileLock> ProcessLauncher::claim_machine(const std::function<void(const std::string&)>& say) {
  auto lock = std::make_unique<MachineClaim>(MachineClaim::whole_machine, say);
  places_ = launchers_for(lock->cores(), this);
  leave_core(core_);  // single launches only run on this core
  return lock;
}

}  // namespace harness
