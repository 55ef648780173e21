#include "harness/profile/suspect_clues.h"

#include <optional>

#include "harness/builds/committed_programs.h"
#include "harness/impact/entered_functions.h"
#include "harness/model/platforms.h"
#include "harness/process/language.h"
#include "harness/process/tracing/opened_files.h"
#include "harness/profile/program_contents.h"
#include "harness/source/words.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

std::optional<TimedFunctions> functions_that_run(const Slowdown& slowdown, const Version& head, double limit_s) {
  constexpr double brief_run_s = 0.02;
  Task task = slowdown.measured->task;
  Arm arm = *task.head_arm;
  arm.suite.long_run_s = brief_run_s;
  arm.suite.has_explicit_long_run = true;
  arm.suite.limit_s = limit_s;
  task.head_arm = &arm;
  const double launch_s = 1e-9 * double(slowdown.measured->pairs.back()[1].elapsed_ns);
  if (is_whole_program(arm.suite.kind) || launch_s / 2 + arm.listing.start_s > limit_s) return std::nullopt;
  if (!language_of(arm.suite.kind).is_linked) return timed_script_functions(task, head);
  const std::vector<std::string>& reachable = slowdown.verdict->changed_functions;
  if (reachable.size() < 2 || !is_native_platform(arm.listing.lane) || !can_trace_files()) return std::nullopt;
  return timed_machine_functions(task, reachable);
}

}  // namespace

SuspectClues collect_clues(const Slowdown& slowdown, const Version& head, double limit_s) {
  SuspectClues clues;
  if (const std::optional<AllocationChange>& change = slowdown.verdict->allocations) {
    clues.allocates_more = change->head_bytes > change->base_bytes || change->head_calls > change->base_calls;
    clues.allocating_function = change->function;
  }
  const Task& task = slowdown.measured->task;
  if (const Footprint* const footprint = head.footprints->surveyed(*task.head_arm, task.head))
    clues.files = footprint->read;
  const std::string root = head.footprints->folders().root + '/';
  for (const std::string& file : clues.files) {
    if (is_machine_code(root + file)) clues.compiled_names.merge(source_names_in(root + file));
  }
  const std::optional<TimedFunctions> running = functions_that_run(slowdown, head, limit_s);
  if (!running) {
    for (const std::string& function : slowdown.verdict->changed_functions)
      clues.functions.emplace("", name_in_source(function));
    return clues;
  }
  clues.has_all_functions = !language_of(task.head_arm->suite.kind).is_linked;
  for (const auto& [function, is_timed] : *running) {
    // A script's function is called "parse (lib/index.js)", or only by its file if it has no name.
    const std::size_t open = function.ends_with(')') ? function.find(" (") : std::string::npos;
    if (!clues.has_all_functions) {
      clues.functions.emplace("", name_in_source(function));
    } else if (open == std::string::npos) {
      clues.functions.emplace(function, "");
    } else {
      clues.functions.emplace(function.substr(open + 2, function.size() - open - 3),
                              name_in_source(function.substr(0, open)));
    }
  }
  return clues;
}

}  // namespace harness
