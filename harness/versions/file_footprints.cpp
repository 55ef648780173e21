#include "harness/versions/file_footprints.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <limits>
#include <optional>
#include <string_view>

#include "harness/git/artefacts.h"
#include "harness/model/platforms.h"
#include "harness/pairing/batch_length.h"
#include "harness/pairing/benchmark_function.h"
#include "harness/pairing/groups.h"
#include "harness/pairing/parallel_for_each.h"
#include "harness/pairing/plain_pair.h"
#include "harness/pairing/real_time_fallback.h"
#include "harness/process/adapter.h"
#include "harness/process/clocks/fair_clock/warm_up_jump.h"
#include "harness/process/clocks/shared_core.h"
#include "harness/process/language.h"
#include "harness/process/machine/machine.h"
#include "harness/process/machine/machine_queue.h"
#include "harness/process/protocol/runtime_traits.h"
#include "harness/process/server/server_suite.h"
#include "harness/process/starting/private_folders.h"
#include "harness/process/starting/started_program.h"
#include "harness/process/tracing/opened_files.h"
#include "harness/source/file_kinds.h"
#include "harness/support/hash_text.h"
#include "harness/support/script_files.h"
#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"
#include "harness/versions/home_cache.h"
#include "harness/versions/stored_footprints.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

constexpr double brief_trial_s = 0.01;
constexpr std::chrono::milliseconds file_clock_lag(10);  // Files get their time from a clock that ticks.
constexpr double whole_program_limit_s = 10;             // Tracing a longer run would cost more than it can save.

// Returns the suite's adapter if its tool, when given a time of zero, runs each benchmark of a file or of the whole
// suite once. Otherwise returns nullptr.
const Adapter* adapter_with_parts(const SuiteSpec& suite) {
  if (suite.kind == SuiteKind::benchmark || is_whole_program(suite.kind)) return nullptr;
  const Adapter& adapter = adapter_of(suite.kind);
  return adapter.part_of ? &adapter : nullptr;
}

void note_operation_time(const std::string& name, const Sample& sample, Footprint& footprint) {
  if (sample.series.kind == MetricKind::time && !sample.values.empty())
    footprint.operation_s.try_emplace(name, sample.values.back());
}

// Checks the results, because the tools behind these adapters exit with 0 even if a benchmark throws.
bool has_all_results(const Adapter& adapter, const std::string& result_file, Footprint& footprint) {
  std::set<std::string> names = footprint.benchmarks;
  try {
    for (const Sample& sample : adapter.read({.answer = result_file}, {})) {
      names.erase(sample.series.benchmark);
      if (footprint.is_full) note_operation_time(sample.series.benchmark, sample, footprint);
    }
  } catch (const std::runtime_error&) {
    return false;
  }
  return names.empty();
}

// A process that exits with 0 may still have failed to run a benchmark.
bool ran_or_skipped_all(const PreparedLaunch& prepared, const std::vector<Benchmark>& benchmarks,
                        const Outcome& outcome, bool can_calibrate, Footprint& footprint) {
  const std::vector<Launch> launches = prepared.finish_each(outcome);
  for (std::size_t i = 0; i < launches.size(); ++i) {
    if (launches[i].skipped) footprint.skipped[benchmarks[i].suite_name] = launches[i].failure;
    if (!launches[i].samples.empty()) note_operation_time(benchmarks[i].suite_name, launches[i].samples[0], footprint);
    // A stop for the tracer looks like waiting, so such a benchmark is calibrated again without it.
    if (can_calibrate && launches[i].failure.empty() && !has_waited_in_brief_run(launches[i]))
      footprint.calibrations[benchmarks[i].suite_name] = launches[i];
  }
  return std::ranges::all_of(launches, [](const Launch& launch) { return launch.failure.empty() || launch.skipped; });
}

// Trials don't claim a core, so they avoid the cores that other sessions have claimed.
void avoid_claimed_cores(Command& command) {
  const auto users = machine_users();
  command.gives_way = !users.empty();
  if (command.gives_way) command.cores = cores_for_untimed(users, measuring_cores(), allowed_cores());
}

// Returns the time of one operation without the tracer, or 0 if the benchmark fails.
double untraced_operation_s(const Arm& arm, const Benchmark& benchmark) {
  LaunchRequest request;
  request.benchmarks = {benchmark};
  request.lane_arguments = arm.lane_arguments;
  request.min_time_s = brief_trial_s;
  const PreparedLaunch prepared(arm.suite, arm.listing, std::move(request));
  Command command = prepared.command();
  avoid_claimed_cores(command);
  const Launch launch = prepared.finish(run(command, prepared.limits()));
  Footprint times;
  if (!launch.samples.empty()) note_operation_time("", launch.samples[0], times);
  return times.operation_s[""];
}

// With `operation_s`, the benchmark does as many operations as in its long pair, however long that takes.
WatchedRun traced_run(const Arm& arm, const std::vector<Benchmark>& benchmarks, const VersionFolders& folders,
                      RecordedCalls calls, Footprint& footprint, double operation_s = 0) {
  const std::vector<std::string> watched =
      is_whole_program(arm.suite.kind) ? with_home_cache(folders.watched()) : folders.watched();
  if (arm.suite.kind == SuiteKind::server) {
    return trace_server(arm.suite, benchmarks, [&](Command server) {
      avoid_claimed_cores(server);
      return watched_run(server, arm.suite.limit_s, watched);
    });
  }
  const TemporaryFolder temporary;
  const std::string functions = temporary.path + "/functions", result_file = temporary.path + "/answer";
  const Adapter* const adapter = adapter_with_parts(arm.suite);
  const bool is_timed_as_a_whole = is_whole_program(arm.suite.kind),
             is_long_run = footprint.is_full && !is_timed_as_a_whole;
  LaunchRequest request;
  request.min_time_s = brief_trial_s;
  if (is_long_run) ask_for_full_length(arm, request);
  const double longest_run_s = std::max(arm.suite.long_run_s, request.own_length_limit_s);
  std::optional<PreparedLaunch> prepared;
  Command command;
  if (adapter != nullptr || benchmarks.empty()) {
    command.arguments = arm.suite.command;
    command.folder = arm.suite.folder;
    use_own_folders(command, arm.suite);
    run_prepare(arm.suite, command);  // If it fails, the measurement will report that.
    const AdapterRequest question{.benchmarks = benchmarks,
                                  .seconds = is_long_run ? request.min_time_s : 0,
                                  .repetitions = 1,
                                  .answer = result_file,
                                  .is_plain = is_long_run,
                                  .own_length_limit_s = request.own_length_limit_s};
    if (arm.suite.kind == SuiteKind::benchmark) {
      command.arguments.emplace_back("--benchmark_list_tests=true");
    } else {
      adapter_of(arm.suite.kind).ask(question, command);
    }
  } else {
    request.benchmarks = benchmarks;
    request.lane_arguments = arm.lane_arguments;
    if (!footprint.is_full && benchmarks[0].twin) {
      request.core = 0;  // This selects the clock of the pairs, which also reports threads.
      request.compares_clocks = arm.suite.kind == SuiteKind::benchmark && arm.listing.loads_libraries;
    }
    if (operation_s > 0) {
      request.iterations = std::int64_t(std::ceil(Effort().lockstep_batch_s / operation_s));
      request.batches = std::int64_t(std::ceil(arm.suite.long_run_s / operation_s / double(request.iterations)));
    }
    command = prepared.emplace(arm.suite, arm.listing, std::move(request)).command();
    command.cores.clear();
    if (!footprint.is_full && benchmarks[0].twin) let_spread(arm.suite.kind, command);
  }
  record_functions(command, functions, folders.root);
  avoid_claimed_cores(command);
  double limit_s = is_timed_as_a_whole ? std::min(whole_program_limit_s, arm.suite.limit_s) : arm.suite.limit_s;
  if (is_long_run || calls == RecordedCalls::first) command.added["SWARMPERF_FIRST_CALLS"] = "1";
  // If timed by the wall clock, the benchmark would do fewer operations on a busy machine. Even Google Benchmark limits
  // the real time. A tool that only accepts whole seconds needs the clock to run briefly.
  if ((is_long_run || command.added.contains(fair_clock::short_second_variable)) && !loads_shared_core_clock(command) &&
      (arm.listing.loads_libraries || (benchmarks[0].twin && benchmarks[0].clock == wall_clock)))
    load_shared_core_clock(command, temporary.path);
  if (is_long_run) {
    limit_s += 3 * longest_run_s * double(benchmarks.size());
  } else if (!prepared || is_timed_as_a_whole) {
    command.output = Command::Keep::nothing;
  }
  const Deadline start = Deadline::clock::now();
  WatchedRun run = watched_run(command, limit_s, watched);
  Outcome outcome;
  outcome.elapsed_ns = std::chrono::nanoseconds(Deadline::clock::now() - start).count();
  outcome.output = run.output;
  if (adapter != nullptr && !has_all_results(*adapter, result_file, footprint)) run.has_succeeded = false;
  if (run.has_succeeded && !is_timed_as_a_whole && prepared) {
    // Many programs only start threads if they see several cores.
    const bool can_calibrate =
        !is_long_run && !command.gives_way && no_sharing_reason(command) == NoSharingReason::nothing;
    run.has_succeeded = ran_or_skipped_all(*prepared, benchmarks, outcome, can_calibrate, footprint);
  }
  footprint.functions = whole_file(functions).value_or("");
  return run;
}

// An engine takes as long to start as a trial to run. The benchmarks of a WebAssembly module can share it, because each
// gets an instance of its own. Those in JavaScript can't, and they open different files.
std::vector<std::vector<Benchmark>> group_by_module(const Arm& arm, const std::vector<Benchmark>& benchmarks) {
  constexpr double runs_in_limit = 6;
  const double max_size = std::min(16.0, arm.suite.limit_s / runs_in_limit / std::max(arm.suite.long_run_s, 0.1));
  std::vector<std::vector<Benchmark>> groups, in_module;
  for (const Benchmark& benchmark : benchmarks) {
    const std::string file = benchmark.source.substr(0, benchmark.source.rfind(':'));
    if (file.empty() || is_javascript_file(file)) {
      groups.push_back({benchmark});
      continue;
    }
    if (in_module.empty() || double(in_module.back().size()) >= max_size) in_module.emplace_back();
    in_module.back().push_back(benchmark);
  }
  groups.insert(groups.begin(), in_module.begin(), in_module.end());
  return groups;
}

// Splits benchmarks into the groups that share a process.
std::vector<std::vector<Benchmark>> group_by_process(const Arm& arm, const std::vector<Benchmark>& benchmarks,
                                                     TrialLength length) {
  std::vector<std::vector<Benchmark>> groups;
  if (const Adapter* const adapter = adapter_with_parts(arm.suite)) {
    std::map<std::string, std::vector<Benchmark>> parts;
    for (const Benchmark& benchmark : benchmarks) parts[adapter->part_of(benchmark.suite_name)].push_back(benchmark);
    for (auto& [name, part] : parts) groups.push_back(std::move(part));
    return groups;
  }
  if (is_webassembly(arm.listing.lane)) return group_by_module(arm, benchmarks);
  // In a shared process, files and threads count for all benchmarks. So only those of one function share it, and only
  // in a large suite.
  constexpr std::size_t max_separate_trials = 40;
  const bool shares = length == TrialLength::brief && benchmarks.size() > max_separate_trials &&
                      has_sub_benchmarks(arm.suite.kind) && arm.listing.start_s < slow_start_s;
  std::map<BenchmarkFunction, std::vector<Task>> functions;
  for (const Benchmark& benchmark : benchmarks) {
    Task task;
    task.base = benchmark;
    task.base_arm = &arm;
    if (shares) task.grouping = Grouping::always;
    if (length == TrialLength::full) task.measured_s = usual_plain_run_s(arm);
    functions[shares ? benchmark_function(task) : BenchmarkFunction()].push_back(task);
  }
  for (const auto& [function, tasks] : functions) {
    for (const std::vector<std::size_t>& members : groups_of(tasks, std::identity())) {
      groups.emplace_back();
      for (const std::size_t i : members) groups.back().push_back(tasks[i].base);
    }
  }
  return groups;
}

// Splits the largest runs in half until each core has a run, as long as a split saves more time than starting another
// process takes.
void spread_over_cores(std::vector<Footprints::TraceRequest>& runs, std::size_t cores) {
  while (!runs.empty() && runs.size() < cores) {
    Footprints::TraceRequest& largest =
        *std::ranges::max_element(runs, {}, [](const Footprints::TraceRequest& run) { return run.benchmarks.size(); });
    const Arm& arm = *largest.arm;
    const std::size_t half = largest.benchmarks.size() / 2;
    if (arm.listing.measures_all || double(half) * usual_plain_run_s(arm) <= arm.listing.start_s) return;
    Footprints::TraceRequest second = largest;
    second.benchmarks.erase(second.benchmarks.begin(), second.benchmarks.begin() + std::ptrdiff_t(half));
    largest.benchmarks.resize(half);
    runs.push_back(std::move(second));
  }
}

// Any environment variable may affect what a benchmark reads. The variables that are excluded here only describe the
// shell or the CI job, and differ from run to run.
std::string stable_environment() {
  constexpr std::string_view volatile_prefixes[] = {
      "_=",     "ACTIONS_", "CI_",  "COLUMNS=", "GITHUB_", "HOSTNAME=", "INVOCATION_ID=", "JOURNAL_STREAM=",
      "LINES=", "OLDPWD=",  "PWD=", "RUNNER_",  "SHLVL=",  "SSH_",      "SWARMPERF_",     "SYSTEMD_EXEC_PID="};
  std::set<std::string_view> variables;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view variable = *entry;
    if (std::ranges::none_of(volatile_prefixes, [&](std::string_view start) { return variable.starts_with(start); }))
      variables.insert(variable);
  }
  return fmt::format("{}", fmt::join(variables, "\n"));
}

void add_trace(const WatchedRun& run, const Arm& arm, const VersionFolders& folders, Footprint& footprint) {
  const auto classify = [&](const std::string& path, std::set<std::string>& destination) {
    for (const std::string& own_folder : {folders.root, folders.own_build}) {
      if (own_folder.empty() || !lies_in(own_folder, path)) continue;
      destination.insert(path.substr(std::min(own_folder.size() + 1, path.size())));
      return;
    }
    if (&destination == &footprint.missing) return;  // The first missing part of the path is among the probed ones.
    if (!folders.cache.empty() && path.starts_with(folders.cache + "/source/")) {
      // Tools also look for their settings in parent folders, where they find nothing.
      if (fs::path(path).parent_path() != folders.cache + "/source" || fs::is_directory(path))
        footprint.reaches_build_folder = true;
    } else if (&destination == &footprint.read) {
      footprint.outside.insert(path);
    }
  };
  for (const std::string& file : run.files) classify(source_of(file), footprint.read);
  for (const std::string& file : run.loaded) classify(file, footprint.loaded);
  for (const std::string& folder : run.folders) classify(folder, footprint.listed);
  for (const std::string& path : run.probed) classify(source_of(path), footprint.probed);
  for (const std::string& path : run.created) classify(path, footprint.created);
  for (const std::string& path : run.missing) {
    std::error_code ignored;
    if (!fs::exists(path, ignored)) classify(path, footprint.missing);  // A rename may have made it.
  }
  for (const std::string& path : footprint.created) footprint.missing.erase(path);
  if (const Language& language = language_of(arm.suite.kind); !language.settings_files.empty()) {
    fs::path folder = (arm.suite.folder / without_env_prefix(arm.suite.command).entered).lexically_normal();
    for (; lies_in(folders.root, folder / language.settings_folder); folder = folder.parent_path()) {
      for (const std::string_view name : language.settings_files) {
        const fs::path file = folder / language.settings_folder / name;
        classify(file, fs::exists(file) ? footprint.read : footprint.probed);
      }
    }
  }
  if (const std::string_view name = language_of(arm.suite.kind).settings_beside_program; !name.empty()) {
    const fs::path file = (arm.suite.folder / fs::path(program_path(arm.suite.command))).replace_filename(name);
    if (fs::exists(file)) classify(file.lexically_normal(), footprint.read);
  }
  footprint.has_timed_out = run.has_timed_out;
  footprint.has_failed = !run.has_succeeded && !run.has_timed_out;
  if (footprint.has_timed_out) {
    footprint.blind_spot = "it runs too long to watch which files it reads";
  } else if (footprint.has_failed) {
    footprint.blind_spot = "it failed while swarmperf watched which files it reads";
  } else if (!run.blind_spot.empty()) {
    footprint.blind_spot = run.blind_spot;
  } else if (arm.suite.kind == SuiteKind::server) {
    // The trial still shows whether the server runs code of another version.
    footprint.blind_spot = "a server may read any file at any time, and so may its load";
  } else if (!arm.suite.prepare.empty() && !measures_first_runs(arm.suite)) {
    footprint.blind_spot = "the suite's prepare command may read changed files";
  } else if (run.has_connected && is_whole_program(arm.suite.kind)) {
    footprint.blind_spot = "it connects to a server, which may read changed files";
  } else if (run.was_slowed && footprint.is_full && !is_whole_program(arm.suite.kind)) {
    footprint.blind_spot = "it opens files or starts threads so often that swarmperf can't watch it for long enough";
  }
}

}  // namespace

Footprint trace_benchmarks(const Arm& arm, const std::vector<Benchmark>& benchmarks, const VersionFolders& folders,
                           TrialLength length, RecordedCalls calls) {
  Footprint footprint;
  footprint.is_full = length == TrialLength::full || is_whole_program(arm.suite.kind);
  for (const Benchmark& benchmark : benchmarks) footprint.benchmarks.insert(benchmark.suite_name);
  if (!can_trace_files()) {
    footprint.blind_spot = "this system doesn't allow ptrace, so the files that benchmarks read are unknown";
    return footprint;
  }
  const fs::file_time_type began = fs::file_time_type::clock::now();
  WatchedRun run = traced_run(arm, benchmarks, folders, calls, footprint);
  const bool can_count = footprint.is_full && arm.listing.fixed_iterations && benchmarks.size() == 1;
  if (const double operation_s = run.was_slowed && can_count ? untraced_operation_s(arm, benchmarks[0]) : 0;
      operation_s > 0) {
    const WatchedRun first = std::exchange(run, traced_run(arm, benchmarks, folders, calls, footprint, operation_s));
    run.was_slowed = false;
    // The first run may have filled a cache, which spares the second one some files.
    for (const auto paths : {&WatchedRun::files, &WatchedRun::folders, &WatchedRun::probed})
      std::ranges::copy(first.*paths, std::back_inserter(run.*paths));
  }
  footprint.keeps_files =
      is_whole_program(arm.suite.kind) && (extract_home_cache(run, folders.watched()) || has_left_own_files(arm.suite));
  add_trace(run, arm, folders, footprint);
  for (const std::string& path : footprint.read) {
    // The trace doesn't show writes to an open file, or the target of a rename.
    std::error_code removed;
    const fs::file_time_type written = fs::last_write_time(fs::path(folders.root) / path, removed);
    if (!removed && written > began - file_clock_lag && written <= fs::file_time_type::clock::now())
      footprint.rewritten.insert(path);
  }
  return footprint;
}

Footprint footprint_of_listing(const Arm& arm, const VersionFolders& folders) {
  Footprint footprint;
  for (const Benchmark& benchmark : arm.listing.benchmarks) {
    if (arm.listing.has_run_all) footprint.benchmarks.insert(benchmark.suite_name);
  }
  add_trace(*arm.listing.trace, arm, folders, footprint);
  return footprint;
}

std::vector<std::string> VersionFolders::watched() const {
  std::vector<std::string> all = {root, cache, checkout};
  std::erase(all, "");
  return all;
}

std::string Footprints::key_of(const Arm& arm) const {
  static const std::string variables = stable_environment();
  return hash_text(fmt::format("{}\n{}\n{}\n{}\n{}\n{}\n{} {}\n{}", SWARMPERF_VERSION, int(SuiteKind(arm.suite.kind)),
                               arm.suite.folder, arm.suite.command, arm.suite.prepare, arm.lane_arguments,
                               arm.suite.long_run_s, arm.suite.has_explicit_long_run, variables));
}

Footprints::FootprintsByBenchmark& Footprints::known_for(const Arm& arm) {
  const auto [found, is_new] = known_.try_emplace(key_of(arm));
  if (!is_new) return found->second;
  std::error_code ignored;
  for (const fs::directory_entry& file : fs::directory_iterator(folders_.root + ".traces/" + found->first, ignored)) {
    std::optional<Footprint> loaded = load_footprint(file.path(), manifest_);
    if (loaded) remember(found->second, std::make_shared<const Footprint>(std::move(*loaded)));
  }
  return found->second;
}

void Footprints::remember(FootprintsByBenchmark& known, const std::shared_ptr<const Footprint>& footprint) {
  for (const std::string& name : footprint->benchmarks) {
    const auto [found, is_new] = known.try_emplace(name, footprint);
    if (!is_new && footprint->is_full) replaced_.push_back(std::exchange(found->second, footprint));
  }
}

void Footprints::store(const Arm& arm, const Footprint& footprint) const {
  if (!footprint.blind_spot.empty() || footprint.reaches_build_folder) return;
  const std::string name = hash_text(fmt::format("{} {}", footprint.benchmarks, footprint.is_full));
  store_footprint(footprint, manifest_, folders_.root + ".traces/" + key_of(arm) + "/" + name);
}

void Footprints::add(const Arm& arm, Footprint footprint) {
  FootprintsByBenchmark& known = known_for(arm);
  store(arm, footprint);
  remember(known, std::make_shared<const Footprint>(std::move(footprint)));
}

void Footprints::inherit(const Arm& arm, const Benchmark& benchmark, const Footprint& trial) const {
  // The trial of a script also has the text of functions that didn't run, and those may have changed. Files outside of
  // the version have to be checked for each version.
  if (!trial.functions.empty() || !trial.outside.empty()) return;
  Footprint own = trial;
  own.benchmarks = {benchmark.suite_name};
  store(arm, own);
}

const Footprint& Footprints::of(const Arm& arm, const Benchmark& benchmark) {
  if (known(arm, benchmark) == nullptr)
    add(arm, trace_benchmarks(arm, {benchmark}, folders_, TrialLength::brief, RecordedCalls::first));
  return *known(arm, benchmark);
}

const Footprint* Footprints::known(const Arm& arm, const Benchmark& benchmark) {
  const FootprintsByBenchmark& all = known_for(arm);
  const auto found = all.find(benchmark.suite_name);
  return found == all.end() ? nullptr : found->second.get();
}

void Footprints::add_listing(const Arm& arm, Footprint footprint) {
  if (footprint.blind_spot.empty()) listings_.try_emplace(key_of(arm), std::move(footprint));
}

const Footprint* Footprints::surveyed(const Arm& arm, const Benchmark& benchmark) {
  if (const Footprint* const own = known(arm, benchmark)) return own;
  const auto found = listings_.find(key_of(arm));
  return found != listings_.end() && found->second.benchmarks.contains(benchmark.suite_name) ? &found->second : nullptr;
}

Footprint Footprints::of_listing(const SuiteSpec& suite) const {
  Arm arm;
  arm.suite = suite;
  if (const auto found = listings_.find(key_of(arm)); found != listings_.end()) return found->second;
  const std::string file = folders_.root + ".traces/" + key_of(arm) + ".listing";
  if (std::optional<Footprint> kept = load_footprint(file, manifest_)) return std::move(*kept);
  Footprint footprint = trace_benchmarks(arm, {}, folders_, TrialLength::brief, RecordedCalls::first);
  if (!footprint.has_failed && !footprint.has_timed_out) store_footprint(footprint, manifest_, file);
  return footprint;
}

std::vector<const Footprint*> Footprints::all_of(const Arm& arm) {
  std::set<const Footprint*> all;
  for (const auto& [name, footprint] : known_for(arm)) all.insert(footprint.get());
  if (const auto found = listings_.find(key_of(arm)); found != listings_.end()) all.insert(&found->second);
  return {all.begin(), all.end()};
}

void Footprints::adopt(const Arm& arm, Footprints& other, const Arm& other_arm) {
  const SuiteSpec &ours = arm.suite, &theirs = other_arm.suite;
  const bool has_same_command =
      ours.kind == theirs.kind && ours.command == theirs.command && ours.prepare == theirs.prepare &&
      has_equal_run_length(ours, theirs) && arm.lane_arguments == other_arm.lane_arguments &&
      ours.folder.substr(folders_.root.size()) == theirs.folder.substr(other.folders_.root.size());
  if (!has_same_command) return;
  const std::set<std::string> differing = differing_paths(other.manifest_, manifest_);
  std::set<const Footprint*> seen;
  for (const auto& entry : other.known_for(other_arm)) {
    const Footprint& footprint = *entry.second;
    const auto is_touched = [&](const std::string& path) {
      const bool is_added_or_removed = manifest_.contains(path) != other.manifest_.contains(path);
      return footprint.read.contains(path) || footprint.probed.contains(path) || footprint.listed.contains(path) ||
             (is_added_or_removed && footprint.listed.contains(fs::path(path).parent_path()));
    };
    if (seen.insert(&footprint).second && footprint.blind_spot.empty() && std::ranges::none_of(differing, is_touched))
      remember(known_for(arm), entry.second);
  }
}

Footprints::TraceResult Footprints::trace_all(std::span<const TraceRequest> requests, TrialLength length,
                                              std::size_t cores, Listener& listener,
                                              const std::function<void(const std::set<std::string>&)>& announce,
                                              std::optional<TrialCount> count) {
  std::vector<TraceRequest> runs;
  std::set<std::string> names;
  TraceResult result;
  for (TraceRequest request : requests) {
    const FootprintsByBenchmark& known = request.footprints->known_for(*request.arm);
    std::erase_if(request.benchmarks, [&](const Benchmark& benchmark) {
      const auto found = known.find(benchmark.suite_name);
      return request.trapped == nullptr && found != known.end() &&
             (found->second->is_full || length == TrialLength::brief);
    });
    for (const Benchmark& benchmark : request.benchmarks) names.insert(benchmark.name);
    for (std::vector<Benchmark>& group : group_by_process(*request.arm, request.benchmarks, length))
      runs.push_back({request.footprints, request.arm, std::move(group), request.trapped});
  }
  if (runs.empty() || !can_trace_files()) return {};
  announce(names);
  if (length == TrialLength::full) spread_over_cores(runs, cores);
  const auto trace = [&](std::size_t run, std::size_t /*core*/) {
    const TraceRequest& request = runs[run];
    return trace_benchmarks(request.trapped != nullptr ? *request.trapped : *request.arm, request.benchmarks,
                            request.footprints->folders_, length, RecordedCalls::first);
  };
  const auto record_result = [&](const TraceRequest& request, Footprint footprint) {
    if (!footprint.has_failed && !footprint.has_timed_out) {
      for (const std::string& name : footprint.benchmarks) result.succeeded.emplace(request.arm, name);
    }
    if (request.trapped != nullptr) {  // The trapped copy ran instead of the original program.
      const auto program_of = [](const Arm& arm) {
        return (fs::path(arm.suite.folder) / program_path(arm.suite.command)).lexically_normal();
      };
      const std::string& root = request.footprints->folders_.root;
      const fs::path program = program_of(*request.arm);
      const std::string copy = fs::weakly_canonical(program_of(*request.trapped)).lexically_relative(root);
      for (const fs::path& path : {program, fs::weakly_canonical(program)}) {
        const std::string file = path.lexically_relative(root);
        if (footprint.read.insert(file).second && footprint.loaded.contains(copy)) footprint.loaded.insert(file);
      }
    }
    request.footprints->add(*request.arm, std::move(footprint));
  };
  cores = std::clamp<std::size_t>(cores, 1, runs.size());
  std::vector<std::size_t> failed_runs;
  if (!count) {
    count = {0, 0};
    for (const TraceRequest& run : runs) count->total += run.benchmarks.size();
  }
  parallel_for_each<Footprint>(
      runs.size(), cores, [] { return true; }, trace,
      [&](std::size_t run, Footprint footprint) {
        auto& [done, total] = *count;
        done = std::min(done + runs[run].benchmarks.size(), total);
        listener.show(double(done) / double(total), std::numeric_limits<double>::infinity(),
                      fmt::format("{} of {} checked  {}", done, total, runs[run].benchmarks[0].name));
        if (footprint.has_failed && runs[run].trapped != nullptr) return;  // The run entered changed code.
        if (footprint.has_failed && cores > 1) return failed_runs.push_back(run);
        record_result(runs[run], std::move(footprint));
      });
  // Retry failures one at a time, because parallel processes may have competed for a port or a file.
  for (const std::size_t run : failed_runs) record_result(runs[run], trace(run, 0));
  return result;
}

std::string survey_line(const std::set<std::string>& benchmarks) {
  return fmt::format("running {} briefly, to see which files are used",
                     benchmarks.size() == 1 ? *benchmarks.begin() : fmt::format("{} benchmarks", benchmarks.size()));
}

bool differ_only_in_documents(const Footprints& first, const Footprints& last) {
  return std::ranges::all_of(differing_paths(first.manifest(), last.manifest()), [&](const std::string& path) {
    const Manifest& manifest = (last.manifest().contains(path) ? last : first).manifest();
    if (!manifest.at(path).is_tracked) return true;  // Logs differ with every build.
    return is_document(path) || path.starts_with(".github") || path == "docs" || path.starts_with("docs/");
  });
}

}  // namespace harness
