#include "harness/impact/entered_functions.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <optional>
#include <set>
#include <sstream>
#include <string_view>
#include <utility>

#include "harness/impact/binary/instruction_set.h"
#include "harness/impact/binary/symbols.h"
#include "harness/impact/binary/trapped_copy.h"
#include "harness/impact/executed_functions.h"
#include "harness/process/opened_files.h"
#include "harness/process/started_program.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/git/file_kinds.h"
#include "harness/versions/git/source_functions.h"
#include "harness/whole_file.h"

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

// Runs a copy of the executable that has a breakpoint in each of the project's functions.
std::optional<FunctionNameSet> entered_machine_code(const Arm& original, const Benchmark& benchmark, double seconds,
                                                    const ProjectFunctions& project) {
  std::error_code ignored;
  const std::string executable = fs::path(original.suite.folder) / program_path(original.suite.command);
  const std::string suffix = fmt::format("{}{}-entered", trapped_ending, getpid());
  const Symbols symbols(executable);
  std::string bytes = whole_file(executable).value_or("");
  const InstructionSet* const instructions = instruction_set_of(bytes);
  if (instructions == nullptr) return std::nullopt;
  const std::string_view breakpoint = instructions->breakpoint;
  Breakpoints breakpoints{.file = fs::weakly_canonical(executable + suffix, ignored)};
  for (const std::string& name : symbols.names()) {
    if (!project.has(function_name(name))) continue;
    for (const FilePart& range : symbols.places_of({name}).value_or(std::vector<FilePart>())) {
      for (std::size_t i = 0; i < breakpoint.size() && range.offset + i < bytes.size(); ++i)
        breakpoints.originals.try_emplace(range.offset + i, std::exchange(bytes[range.offset + i], breakpoint[i]));
    }
  }
  if (breakpoints.originals.empty()) return std::nullopt;
  const struct FileRemover {
    const std::string& file;
    ~FileRemover() { unlink(file.c_str()); }
  } copy{breakpoints.file};
  std::ofstream(copy.file, std::ios::binary) << bytes;
  fs::permissions(copy.file, fs::perms::owner_all, ignored);
  Arm arm = original;
  arm.suite.command[program_index(arm.suite.command)] += suffix;
  LaunchRequest request;
  request.benchmarks = {benchmark};
  request.lane_arguments = arm.lane_arguments;
  request.min_time_s = seconds;
  const PreparedLaunch prepared(arm.suite, arm.listing, std::move(request));
  const WatchedRun run = watched_run(prepared.command(), arm.suite.limit_s, {}, breakpoints);
  if (!run.has_succeeded) return std::nullopt;
  FunctionNameSet entered;
  for (const std::uint64_t offset : run.hit_breakpoints) entered.insert(function_name(symbols.at(offset)));
  return entered;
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
  } else if (fs::path(program_path(task.base_arm->suite.command)).is_relative()) {
    constexpr double brief_s = 0.01;
    before = entered_machine_code(*task.base_arm, task.base, brief_s, ProjectFunctions(*base.footprints));
    if (before) {
      now = entered_machine_code(*task.head_arm, task.head, task.head_arm->suite.long_run_s,
                                 ProjectFunctions(*head.footprints));
    }
  }
  if (!now) return {};
  std::erase_if(*before, [&](const std::string& function) { return now->contains(function); });
  return {before->begin(), before->end()};
}

}  // namespace harness
