#include "harness/impact/entered_functions.h"

#include <fmt/format.h>
#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <functional>
#include <numeric>
#include <optional>
#include <set>
#include <sstream>
#include <string_view>
#include <utility>

#include "harness/binary/instruction_set.h"
#include "harness/binary/symbols.h"
#include "harness/binary/trapped_copy.h"
#include "harness/impact/executed_functions.h"
#include "harness/pairing/pairs.h"
#include "harness/pairing/plain_pair.h"
#include "harness/process/machine/machine.h"
#include "harness/process/machine/machine_queue.h"
#include "harness/process/starting/started_program.h"
#include "harness/process/tracing/breakpoint_tracer.h"
#include "harness/process/tracing/opened_files.h"
#include "harness/source/file_kinds.h"
#include "harness/source/functions.h"
#include "harness/source/words.h"
#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

using FunctionNameSet = std::set<std::string>;

// Recognises the project's own functions by scanning its sources.
class ProjectFunctions {
 public:
  explicit ProjectFunctions(const Footprints& version) {
    for (const auto& [path, entry] : version.manifest()) {
      const bool is_module = fs::path(path).filename() == "go.mod";
      if (!entry.is_tracked || !(is_module || (is_compiled_source(path) && !path.ends_with(".go")))) continue;
      const std::string text = whole_file(version.folders().root + "/" + path).value_or("");
      if (is_module) {
        std::istringstream words(text.substr(std::min(text.find("module "), text.size())));
        if (std::string keyword, name; words >> keyword >> name) go_modules_.push_back(name);
      } else {
        for (SourceFunction& function : functions_in(text)) unqualified_names_.insert(std::move(function.name));
      }
    }
  }

  bool has(const std::string& function) const {
    const auto has_prefix = [&](std::string_view prefix) { return function.starts_with(prefix); };
    constexpr std::string_view libraries[] = {"__",      "alloc::",     "<alloc::", "benchmark::", "Catch::", "core::",
                                              "<core::", "criterion::", "divan::",  "std::",       "<std::"};
    if (std::ranges::any_of(go_modules_, has_prefix)) return true;
    const bool is_library = std::ranges::any_of(libraries, has_prefix) || function.find(" std::") < function.find('<');
    return !is_library && unqualified_names_.contains(last_name(function));
  }

 private:
  FunctionNameSet unqualified_names_;
  std::vector<std::string> go_modules_;
};

struct WatchedFunctions {
  std::multimap<std::string, CodeActivity> entered;  // by readable name, which overloads share
  Launch launch;
};

// Runs a copy of the executable in which the functions that `is_watched` accepts are filled with breakpoints.
std::optional<WatchedFunctions> watch_machine_code(const Arm& original, const LaunchRequest& request,
                                                   const std::function<bool(const std::string&)>& is_watched,
                                                   std::optional<BreakpointRenewal> renewal) {
  std::error_code ignored;
  const std::string executable = fs::path(original.suite.folder) / program_path(original.suite.command);
  const std::string suffix = fmt::format("{}{}-entered", trapped_ending, getpid());
  const Symbols symbols(executable);
  const std::string bytes = whole_file(executable).value_or("");
  const InstructionSet* const instructions = instruction_set_of(bytes);
  if (instructions == nullptr || !fs::path(program_path(original.suite.command)).is_relative()) return std::nullopt;
  const std::string_view breakpoint = instructions->breakpoint;
  std::string trapped = bytes;
  std::map<std::uint64_t, std::string> originals;
  for (const std::string& name : symbols.names()) {
    if (!is_watched(function_name(name))) continue;
    for (const FilePart& range : symbols.places_of({name}).value_or(std::vector<FilePart>())) {
      if (range.offset + range.size > bytes.size()) return std::nullopt;
      // A function that contains the benchmark's loop is entered before the timing, so its start doesn't show enough.
      const std::size_t size = renewal ? range.size : std::min<std::size_t>(range.size, breakpoint.size());
      if (!originals.try_emplace(range.offset, bytes, range.offset, size).second) continue;
      for (std::size_t i = 0; i < size; ++i) trapped[range.offset + i] = breakpoint[i % breakpoint.size()];
    }
  }
  if (originals.empty()) return std::nullopt;
  const struct FileRemover {
    std::string file;
    ~FileRemover() { unlink(file.c_str()); }
  } copy{fs::weakly_canonical(executable + suffix, ignored)};
  std::ofstream(copy.file, std::ios::binary) << trapped;
  fs::permissions(copy.file, fs::perms::owner_all, ignored);
  Arm arm = original;
  arm.suite.command[program_index(arm.suite.command)] += suffix;
  const PreparedLaunch prepared(arm.suite, arm.listing, request);
  Command command = prepared.command();
  if (renewal) command.cores = {renewal->core};
  BreakpointTracer tracer(copy.file, std::move(originals), renewal);
  const WatchedRun run = watched_run(command, arm.suite.limit_s, {}, tracer);
  if (!run.has_succeeded) return std::nullopt;
  Outcome outcome;
  outcome.output = run.output;
  WatchedFunctions watched{{}, prepared.finish(outcome)};
  for (const CodeActivity& code : tracer.activity()) {
    if (code.hits > 0) watched.entered.emplace(function_name(symbols.at(code.offset)), code);
  }
  return watched;
}

LaunchRequest watched_request(const Arm& arm, const Benchmark& benchmark, double seconds) {
  LaunchRequest request;
  request.benchmarks = {benchmark};
  request.lane_arguments = arm.lane_arguments;
  request.min_time_s = seconds;
  return request;
}

std::optional<FunctionNameSet> entered_machine_code(const Arm& arm, const Benchmark& benchmark, double seconds,
                                                    const ProjectFunctions& project) {
  const auto is_watched = [&](const std::string& function) { return project.has(function); };
  const auto watched = watch_machine_code(arm, watched_request(arm, benchmark, seconds), is_watched, std::nullopt);
  if (!watched) return std::nullopt;
  FunctionNameSet entered;
  for (const auto& [function, code] : watched->entered) entered.insert(function);
  return entered;
}

LaunchRequest long_watched_request(const Task& task) {
  LaunchRequest request = watched_request(*task.head_arm, task.head, 0);
  ask_for_full_length(*task.head_arm, request);
  return request;
}

// In the old version, only calls during the measurement count. In the new version, every call counts.
std::optional<FunctionNameSet> entered_script_code(const Arm& arm, const Benchmark& benchmark, const Version& version,
                                                   TrialLength length) {
  const ExecutedFunctions executed =
      parse_executed_functions(trace_benchmarks(arm, {benchmark}, version.footprints->folders(), length).functions);
  if (executed.benchmarks.empty()) return std::nullopt;
  FunctionNameSet function_ids;
  for (const ExecutedFunctions::BenchmarkRun& benchmark_run : executed.benchmarks) {
    if (benchmark_run.benchmark == benchmark.suite_name || length == TrialLength::full)
      function_ids.insert(benchmark_run.measured.begin(), benchmark_run.measured.end());
    if (length == TrialLength::full) function_ids.insert(benchmark_run.before.begin(), benchmark_run.before.end());
  }
  const std::vector<std::string> names = executed.names_of(function_ids);
  return FunctionNameSet(names.begin(), names.end());
}

}  // namespace

std::vector<std::string> functions_no_longer_entered(const Task& task, const Version& base, const Version& head) {
  if (!base.footprints || !head.footprints || !can_trace_files()) return {};
  std::optional<FunctionNameSet> before, now;
  if (!base.footprints->of(*task.base_arm, task.base).functions.empty()) {
    before = entered_script_code(*task.base_arm, task.base, base, TrialLength::brief);
    if (before) now = entered_script_code(*task.head_arm, task.head, head, TrialLength::full);
  } else {
    constexpr double brief_s = 0.01;
    before = entered_machine_code(*task.base_arm, task.base, brief_s, ProjectFunctions(*base.footprints));
    if (before) {
      now = entered_machine_code(*task.head_arm, task.head, usual_plain_run_s(*task.head_arm),
                                 ProjectFunctions(*head.footprints));
    }
  }
  if (!now) return {};
  std::erase_if(*before, [&](const std::string& function) { return now->contains(function); });
  return {before->begin(), before->end()};
}

std::vector<std::string> only_project_functions(std::vector<std::string> functions, const Version& version) {
  const ProjectFunctions project(*version.footprints);
  std::erase_if(functions, [&](const std::string& function) { return !project.has(function); });
  return functions;
}

// Native tools don't report when they time, only for how long. But it's the last long thing that they do.
std::optional<TimedFunctions> timed_machine_functions(const Task& task, const std::vector<std::string>& functions) {
  FunctionNameSet plain_names;
  for (const std::string& function : functions) plain_names.insert(last_name(function));
  const auto is_watched = [&](const std::string& function) { return plain_names.contains(last_name(function)); };
  const LaunchRequest request = long_watched_request(task);
  const std::vector<int> cores = cores_for_untimed(machine_users(), measuring_cores(), allowed_cores());
  const BreakpointRenewal renewal{cores.empty() ? sched_getcpu() : cores.back(), task.head.clock == wall_clock};
  const auto watched = watch_machine_code(*task.head_arm, request, is_watched, renewal);
  if (!watched || !watched->launch.failure.empty()) return std::nullopt;
  const Sample& times = primary_sample(watched->launch);
  if (times.series.kind != MetricKind::time) return std::nullopt;
  const double operations = double(times.iterations) * double(times.values.size());
  const double timed_s = std::max(double(times.iterations) * std::reduce(times.values.begin(), times.values.end()),
                                  request.min_time_s / 2);
  TimedFunctions timed;
  for (const auto& [function, code] : watched->entered) {
    // Code that ran about as often as timed code would may only be idle because of a slow teardown.
    const bool ran_often = code.hits >= std::min(timed_s / breakpoint_period_s, operations) / 2;
    timed[function] |= ran_often || code.idle_s < 0.8 * timed_s;
  }
  return timed;
}

std::optional<TimedFunctions> timed_script_functions(const Task& task, const Version& head) {
  const PreparedLaunch prepared(task.head_arm->suite, task.head_arm->listing, long_watched_request(task));
  const TemporaryFolder folder;
  Command command = prepared.command();
  record_functions(command, folder.path + "/functions", head.footprints->folders().root);
  if (!prepared.finish(run(command, prepared.limits())).failure.empty()) return std::nullopt;
  const ExecutedFunctions executed = read_executed_functions(folder.path + "/functions");
  if (executed.benchmarks.empty()) return std::nullopt;
  TimedFunctions functions;
  const auto add = [&](const std::vector<std::string>& ids, bool is_timed) {
    for (const std::string& name : executed.names_of({ids.begin(), ids.end()})) functions[name] |= is_timed;
  };
  add(executed.beside, true);  // A worker thread doesn't know when the timing begins.
  for (const ExecutedFunctions::BenchmarkRun& benchmark : executed.benchmarks) {
    add(benchmark.before, false);
    add(benchmark.measured, true);
  }
  return functions;
}

}  // namespace harness
