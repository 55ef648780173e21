// A launcher for tests: each benchmark takes the times that the test gives it, on a simulated clock. No process is
// started.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "harness/compare/comparison.h"
#include "harness/pairing/batch_length.h"
#include "harness/pairing/equal_calls.h"
#include "harness/pairing/launcher.h"
#include "harness/support/error.h"
#include "harness/support/temporary.h"

namespace harness {

class ScriptedLauncher final : public Launcher {
 public:
  static constexpr double pair_s = 1;

  // Returns the seconds of base and head for the n-th pair, counted over the whole session.
  using Times = std::function<std::pair<double, double>(std::size_t pair)>;

  // The benchmarks of both versions, "old" and "new". A name such as "tool/a" belongs to the suite "tool".
  std::map<std::string, Times> benchmarks;
  std::map<std::string, Times> plain;              // for long runs whose times differ
  std::map<std::string, Times> in_suite_order;     // for plain pairs whose times differ from those, too
  std::map<std::string, std::size_t> plain_pairs;  // counts each benchmark's long pairs
  std::set<std::string> skipped, unlisted;         // keys such as "a old": a benchmark or suite, and a version
  std::map<std::string, std::string> broken;       // the same keys, with failure messages
  std::set<std::string> absent;                    // the same keys, for missing benchmarks
  std::map<std::string, double> base_factors;      // the same keys, for old versions whose times differ
  std::map<std::string, double> factors_in_group;  // These apply to head's time if benchmarks share a process.
  // The times of the self-check, "compute". In one of its two tasks, head is slowed on purpose.
  Times unchanged = [](std::size_t) { return std::pair(1e-6, 1e-6); };
  // Instructions per operation of base and head. If it's empty, the launcher can't count.
  std::map<std::string, std::array<double, 2>> instructions;
  double planted = 1.1;                 // the self-check's slowdown factor
  std::size_t interrupt_at = 0;         // the pair that a signal interrupts; 0: none
  bool interrupts_allocations = false;  // A signal arrives after the last pair.
  std::size_t pairs = 0, listed = 0;
  double takes_s = pair_s;
  std::map<std::string, double> longer;  // extra factor on a pair's duration that calibration misses
  double predicted_fraction = 1;         // the fraction of a pair's time that calibration predicts
  double calibration_s = 0;              // the duration of a calibration
  double usual_s = 0;                    // a full-length launch's measuring time; shorter ones cost less
  bool accepts_iterations = false;       // the suite accepts a number of iterations
  double start_s = 0;                    // process start-up; if set, benchmarks can share a process
  std::size_t starts = 0;                // counts pairs of processes, without calibration
  std::size_t plain_starts = 0;          // counts those of them that run long pairs
  double announced_s = 0;                // the last value passed to will_take()
  bool has_threads = false;              // each benchmark needs several cores
  bool reads_wall_clock = false;         // most tools read the wall clock
  std::size_t claimed = 0;               // the last claim's maximum number of cores
  double waits_s = 0;                    // how long a claim waits for its cores
  // The benchmarks that the coverage probe reports as running changed code, and the total seconds of all probes.
  std::set<std::string> run_changes;
  double probes_s = 0;
  bool gives_long_turns = true;  // The kernel can give a long pair long turns.
  // Returns the counters of one run of base (0) or head (1). If it's set, a run's calls depend on its length.
  std::function<std::map<std::string, double>(std::size_t side, double calls)> counters;
  std::vector<MetricInfo> listed_metrics;  // Each benchmark declares these through the suite protocol.
  // If this is set, the suite chooses its own calls, as Google Benchmark does. It turns the time that a version is
  // asked for into the time that it runs.
  std::function<double(double asked_s)> run_length;
  std::function<bool(std::size_t side)> crashes;  // It's asked for each run of a benchmark's pair.
  // With counters, each call also runs this long with its timer stopped, and a run ends at the suite's limit.
  double untimed_s = 0;
  std::vector<Task> paired_tasks;  // the task of each pair that had counters, or was long

  Listing list(const SuiteSpec& suite, const std::vector<std::string>&) override {
    ++listed;
    Listing listing;
    listing.start_s = suite.name == "control" ? 0 : start_s;
    listing.takes_several = listing.start_s > 0;
    listing.fixed_iterations = !listing.takes_several && (!run_length || suite.name == "control");
    const auto add = [&](const std::string& name) {
      Benchmark b;
      b.name = b.suite_name = name;
      const bool is_threaded = has_threads && suite.name != "control";
      b.single_threaded = b.twin = !is_threaded;
      if (is_threaded || (reads_wall_clock && suite.name != "control")) b.clock = wall_clock;
      if (suite.name != "control") b.metrics = listed_metrics;
      listing.benchmarks.push_back(b);
    };
    if (unlisted.contains(suite.name + " " + suite.command.at(0)))
      throw Error(Exit::benchmark, suite.name + " wants an argument");
    if (suite.name == "control") add("control/compute");
    for (const auto& [name, times] : benchmarks) {
      const std::size_t slash = name.find('/');
      const bool is_there = !absent.contains(name + " " + suite.command.at(0));
      if (is_there && suite.name == (slash == name.npos ? "suite" : name.substr(0, slash))) add(name);
    }
    return listing;
  }

  Launch alone(const Task& task, std::int64_t, Random&, const Meanwhile&) override {
    const bool has_traps = task.base_arm->suite.command.at(0).find(".trapped-") != std::string::npos;
    if (has_traps) {  // a probe runs in its own thread, so untimed_places() advances the clock instead
      Launch probe = launch(task, 0);
      if (run_changes.contains(task.base.name)) probe.failure = "exit code 99";
      return probe;
    }
    pass(calibration_s);
    const bool is_control = task.base.name.starts_with("control");
    Launch alone = launch(task, is_control ? unchanged(0).first : benchmarks.at(task.base.suite_name)(0).first);
    alone.elapsed_ns = std::int64_t(1e9 * (0.5 * predicted_fraction * takes_s - 0.06));  // calibration measures less
    add_counters(alone, task, 0);
    skip_or_fail(alone, task, *task.base_arm);
    return alone;
  }

  std::vector<Launch> alone_together(std::span<const Task* const> tasks, Random& random) override {
    pass(start_s);
    std::vector<Launch> launches;
    for (const Task* task : tasks) {
      launches.push_back(alone(*task, 0, random, {}));
      launches.back().elapsed_ns += std::int64_t(1e9 * start_s / double(tasks.size()));
    }
    return launches;
  }

  std::array<Launch, 2> pair(const Task& task, std::int64_t round, Random&, const Meanwhile& meanwhile) override {
    if (meanwhile) meanwhile();
    start(task);
    return measured(task, round);
  }

  std::vector<std::array<Launch, 2>> pair_together(std::span<const Task* const> tasks, Random&,
                                                   const Meanwhile& meanwhile) override {
    if (meanwhile) meanwhile();
    start(*tasks[0]);
    std::vector<std::array<Launch, 2>> launches;
    for (const Task* task : tasks) {
      double& head_s = launches.emplace_back(measured(*task, 0))[1].samples[0].values[0];
      if (factors_in_group.contains(task->base.name)) head_s *= factors_in_group.at(task->base.name);
    }
    return launches;
  }

  CoreSharingCheck try_sharing(std::span<const Task* const> tasks, Random& random) override {
    if (tasks[0]->compares_clocks) return {};  // its launches have only one clock
    CoreSharingCheck sharing;
    for (const Task* task : tasks) {
      sharing.base.push_back(alone(*task, 0, random, {}));
      pass(calibration_s);
      sharing.head.push_back(launch(*task, benchmarks.at(task->head.suite_name)(0).second));
    }
    return sharing;
  }

  bool takes_iterations(const Arm&) override { return accepts_iterations; }
  bool has_long_turns() const override { return gives_long_turns; }

  std::string counting_obstacle() const override { return instructions.empty() ? Launcher::counting_obstacle() : ""; }

  std::vector<CountedLaunch> counted(const Task& task, std::int64_t round, std::int64_t, Misses, double) override {
    std::vector<CountedLaunch> counted;
    for (const std::size_t side : {0, 1}) {
      Launch one = launch(task, instructions.at(task.base.name)[side]);
      one.side = side == 0 ? Side::base : Side::head;
      one.round = round;
      one.mode = Mode::insn;
      Series& series = one.samples[0].series;
      series.metric = series.unit = "instructions";
      series.kind = MetricKind::count;
      series.mode = Mode::insn;
      series.exact = true;
      counted.push_back({std::move(one), {}});
      counted.back().counts.instructions = instructions.at(task.base.name)[side];
    }
    return counted;
  }

  bool count_allocations(AllocationRound&) override {
    if (interrupts_allocations) throw Error(Exit::interrupted, "interrupted");
    return false;
  }

  std::vector<Launcher*> untimed_places() override {
    pass(probes_s);
    return {this};
  }
  void will_take(double seconds) override { announced_s = seconds; }
  std::unique_ptr<const FileLock> claim_cores(std::size_t most_cores,
                                              const std::function<void(const std::string&)>&) override {
    claimed = most_cores;
    pass(waits_s);
    return nullptr;
  }

  Deadline now() const override { return now_; }
  void pass(double seconds) {
    now_ += std::chrono::duration_cast<Deadline::duration>(std::chrono::duration<double>(seconds));
  }

 private:
  void start(const Task& task) {
    ++starts;
    plain_starts += task.is_long;
    pass(task.base_arm->listing.start_s);
  }

  std::array<Launch, 2> measured(const Task& task, std::int64_t round) {
    if (task.is_long || (counters && !task.base.name.starts_with("control"))) paired_tasks.push_back(task);
    if (task.is_long) return plain_pair(task);
    if (++pairs == interrupt_at) throw Error(Exit::interrupted, "interrupted");
    const auto found = longer.find(task.base.name);
    const double saved_s = 2 * std::max(0.0, usual_s - task.measured_s);
    pass((takes_s - saved_s) * (found == longer.end() ? 1 : found->second));
    const bool is_control = task.base.name.starts_with("control");
    const std::size_t taken = taken_[task.base.name]++;
    const double base_s = (is_control ? unchanged : benchmarks.at(task.base.suite_name))(taken).first;
    double head_s = (is_control ? unchanged : benchmarks.at(task.head.suite_name))(taken).second;
    if (task.base.name == "control/planted") head_s *= planted;
    return pair_of(task, round, base_s, head_s);
  }

  std::array<Launch, 2> plain_pair(const Task& task) {
    pass(takes_s + 2 * task.measured_s);
    if (task.order && in_suite_order.contains(task.base.name)) {
      const auto [base_s, head_s] = in_suite_order.at(task.base.name)(taken_["in order " + task.base.name]++);
      return pair_of(task, 0, base_s, head_s);
    }
    const auto own = plain.find(task.base.name);
    const auto [base_s, head_s] =
        (own == plain.end() ? benchmarks.at(task.base.suite_name) : own->second)(plain_pairs[task.base.name]++);
    return pair_of(task, 0, base_s, head_s);
  }

  std::array<Launch, 2> pair_of(const Task& task, std::int64_t round, double base_s, double head_s) {
    const auto factor = base_factors.find(task.base.name + " " + task.base_arm->suite.command.at(0));
    if (factor != base_factors.end()) base_s *= factor->second;
    std::array<Launch, 2> launches = {launch(task, base_s), launch(task, head_s)};
    for (std::size_t side = 0; side < 2; ++side) {
      launches[side].side = side == 0 ? Side::base : Side::head;
      launches[side].round = round;
      launches[side].pairing = task.pairing;
      launches[side].started_ns = std::int64_t(starts);
      add_counters(launches[side], task, side);
      if (counters) launches[side].slot = int((paired_tasks.size() + side) % 2);
      if (crashes && !task.base.name.starts_with("control") && crashes(side))
        std::tie(launches[side].exit, launches[side].failure) = std::pair(-6, "ended by SIGABRT");
      skip_or_fail(launches[side], task, side == 0 ? *task.base_arm : *task.head_arm);
    }
    pass(1e-9 * double(std::max(launches[0].elapsed_ns, launches[1].elapsed_ns)));
    return launches;
  }

  void add_counters(Launch& launch, const Task& task, std::size_t side) const {
    if (!counters || task.base.name.starts_with("control")) return;
    LaunchRequest request;
    request.iterations = task.iterations * task.batches;
    request.min_time_s = long_run_s(task);
    request.is_head = side == 1;
    ask_for_equal_calls(task, long_run_s(task), max_duration_ratio, request);
    const double run_s = run_length ? run_length(request.min_time_s) : request.min_time_s;
    const SuiteSpec& suite = task.base_arm->suite;
    const double timed_s = launch.samples[0].values[0];
    // Go ends a run by its real time, and Google Benchmark by the part that it measures.
    const double filled_s = suite.kind == SuiteKind::go ? timed_s + untimed_s : timed_s;
    const double calls =
        request.iterations > 0 ? double(request.iterations) : std::max(1.0, std::round(run_s / filled_s));
    if (untimed_s > 0) {
      const double real_s = (launch.pairing == Pairing::twin ? 2 : 1) * calls * (timed_s + untimed_s);
      launch.elapsed_ns = std::int64_t(1e9 * std::min(real_s, suite.limit_s));
      if (real_s > suite.limit_s) std::tie(launch.exit, launch.failure) = std::pair(-9, "it did not end within 60 s");
    }
    launch.samples[0].iterations = std::int64_t(calls);
    Series series = launch.samples[0].series;
    series.kind = MetricKind::count;
    series.primary = series.judged = false;
    for (const auto& [name, value] : counters(side, calls)) {
      series.metric = name;
      const auto declared = std::ranges::find(task.base.metrics, name, &MetricInfo::name);
      series.unit = declared == task.base.metrics.end() ? "1" : declared->unit;
      launch.samples.push_back({series, std::int64_t(calls), {value}});
    }
    apply_directions((side == 0 ? task.base_arm : task.head_arm)->suite, launch.samples);
  }

  void skip_or_fail(Launch& launch, const Task& task, const Arm& arm) const {
    launch.skipped = skipped.contains(task.base.name + " " + arm.suite.command.at(0));
    if (launch.skipped) launch.failure = "no GPU";
    const auto found = broken.find(task.base.name + " " + arm.suite.command.at(0));
    if (found != broken.end()) launch.failure = found->second;
  }

  static Launch launch(const Task& task, double seconds) {
    Series series = series_of(task.base, task.base_arm->listing.lane);
    Launch launch;
    launch.lane = series.lane;
    launch.benchmarks = {series.benchmark};
    launch.samples = {{series, 1000, {seconds}}};
    return launch;
  }

  std::map<std::string, std::size_t> taken_;
  Deadline now_ = {};
};

// Returns times for which base takes `seconds`, and head `factor` times as long. Head's time has noise of up to
// `spread`, derived from the pair's index.
inline ScriptedLauncher::Times scattered(double seconds, double factor, double spread = 0.002) {
  return [=](std::size_t pair) {
    const double noise = spread * (double((pair * 37) % 11) - 5) / 5;
    return std::pair(seconds, seconds * factor * (1 + noise));
  };
}

// A fixture that runs whole sessions with a ScriptedLauncher.
class Sessions : public testing::Test {
 protected:
  // Moves to an empty folder, because each gate would otherwise search this whole repository for the benchmarks'
  // declarations.
  Sessions() { std::filesystem::current_path(folder_.path); }
  ~Sessions() override { std::filesystem::current_path(first_folder_); }

  ComparisonResult compare(const Request& request = {}, const VersionPair& sides = sides_of("suite", "")) {
    Tools tools{*store_, launcher_, listener_};
    return harness::compare(request, sides, tools);
  }
  // The suites have no long runs, so that tests can count pairs and seconds.
  static VersionPair sides_of(const std::string& suite, const std::string& another) {
    VersionPair sides;
    for (Version* version : {&sides.base, &sides.head}) {
      version->build.key = version == &sides.base ? "old" : "new";
      version->suites = {{.name = suite, .command = {version->build.key}, .long_run_s = 0}};
      if (!another.empty())
        version->suites.push_back({.name = another, .command = {version->build.key}, .long_run_s = 0});
    }
    sides.policy.tags.clear();
    return sides;
  }
  static const Verdict& verdict(const ComparisonResult& result, const std::string& name) {
    return *std::find_if(result.verdicts.begin(), result.verdicts.end(),
                         [&](const Verdict& v) { return v.series.benchmark == name; });
  }
  std::size_t sessions_of(SessionKind kind) {
    const std::vector<Session> all = store_->sessions();
    return std::size_t(std::count_if(all.begin(), all.end(), [&](const Session& s) { return s.kind == kind; }));
  }

  const std::filesystem::path first_folder_ = std::filesystem::current_path();
  const TemporaryFolder folder_;
  const std::unique_ptr<Store> store_ = open_sqlite(folder_.path + "/x.db", Access::write);
  ScriptedLauncher launcher_;
  Listener listener_;
};

}  // namespace harness
