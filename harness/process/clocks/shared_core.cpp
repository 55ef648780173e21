#include "harness/process/clocks/shared_core.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <fstream>
#include <optional>
#include <utility>
#include <vector>

#include "harness/process/clocks/fair_clock/self_check.h"
#include "harness/process/clocks/fair_clock/summary.h"
#include "harness/process/clocks/fair_clock/time_of_day.h"
#include "harness/process/starting/preloaded.h"
#include "harness/process/tracing/opened_files.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

constexpr const char* clock_library = "swarmperf-clock.so";

// These are fractions of the busiest thread's CPU time. The measuring thread may wait for other threads only briefly,
// so that its times stay accurate to within 3 %. Other threads may compute, as a runtime's compilers and garbage
// collectors do. If they use more than half as much CPU time, the work is most likely parallel, and a single core would
// slow it down.
constexpr double max_blocked_fraction = 0.03, max_other_threads_fraction = 0.5;

// The clock needs dlsym(). Before glibc 2.34, that's in a separate library, which not every program loads; newer
// versions have an empty library of the same name. We don't know which version a program uses.
constexpr const char* dlsym_library = "libdl.so.2";
// The same goes for threads and timers, which the self-check needs.
constexpr const char* thread_libraries = "libpthread.so.0:librt.so.1";

// Creates a file that processes append lines to, and passes its path in `variable`.
void create_report_file(Command& command, const char* variable, const std::string& path) {
  std::ofstream(path).flush();
  command.added[variable] = path;
}

std::vector<std::vector<double>> read_report_lines(const Command& command, const char* variable,
                                                   std::size_t numbers_per_line, const char* suffix = "") {
  std::vector<std::vector<double>> lines;
  const auto file = command.added.find(variable);
  if (file == command.added.end()) return lines;
  std::vector<double> line;
  double number = 0;
  for (std::ifstream text(file->second + suffix); text >> number;) {
    line.push_back(number);
    if (line.size() < numbers_per_line) continue;
    lines.push_back(std::move(line));
    line.clear();
  }
  return lines;
}

bool is_single_threaded(double ran_ns, double blocked_ns, double others_ns) {
  return blocked_ns <= max_blocked_fraction * ran_ns && others_ns <= max_other_threads_fraction * ran_ns;
}

}  // namespace

bool has_shared_core_clock() { return can_preload(clock_library); }

void load_shared_core_clock(Command& command, const std::string& folder, TimeOfDay time_of_day) {
  if (time_of_day == TimeOfDay::stops) command.added[fair_clock::time_of_day_variable] = "1";
  preload(command, clock_library, folder);
  preload_installed(command, dlsym_library);
  create_report_file(command, fair_clock::summary_variable, folder + "/summary");
}

void unload_shared_core_clock(Command& command) {
  if (!loads_shared_core_clock(command)) return;
  for (const char* library : {clock_library, dlsym_library}) remove_preload(command, library);
  command.added.erase(fair_clock::summary_variable);
}

bool loads_shared_core_clock(const Command& command) { return command.added.contains(fair_clock::summary_variable); }

void ask_for_waiting(Command& command, const std::string& folder) {
  create_report_file(command, fair_clock::waiting_variable, folder + "/waiting");
}

std::int64_t elapsed_without_waiting_ns(const Command& command, const Outcome& outcome) {
  const auto report = read_report_lines(command, fair_clock::waiting_variable, 3);
  if (report.empty()) return outcome.elapsed_ns;
  const double ran_ns = report[0][0], waited_ns = report[0][2];
  return std::int64_t(std::max(double(outcome.elapsed_ns) - waited_ns, ran_ns));
}

bool has_reported_several_threads(const Command& command) {
  return !std::ranges::all_of(read_report_lines(command, fair_clock::summary_variable, 3, ".measured"),
                              [](const auto& line) { return is_single_threaded(line[0], line[1], line[2]); });
}

NoSharingReason no_sharing_reason(const Command& command) {
  const auto program_report = read_report_lines(command, fair_clock::waiting_variable, 3);
  if (!program_report.empty()) {
    // The waits of the program's other threads and child processes wouldn't be counted.
    return program_report[0][1] <= max_blocked_fraction * program_report[0][0] ? NoSharingReason::nothing
                                                                               : NoSharingReason::several_threads;
  }
  const auto process_reports = read_report_lines(command, fair_clock::summary_variable, 3);
  if (process_reports.empty()) return NoSharingReason::not_loaded;
  // A suite may also write a line for each benchmark, which excludes its startup. A benchmark that only waits for other
  // threads uses the least CPU time, so every line counts.
  if (!read_report_lines(command, fair_clock::summary_variable, 3, ".measured").empty())
    return has_reported_several_threads(command) ? NoSharingReason::several_threads : NoSharingReason::nothing;
  // Assume that the measuring process is the one whose clock-reading thread used the most CPU time.
  const auto& busiest = *std::max_element(process_reports.begin(), process_reports.end());
  if (busiest[0] == 0) return NoSharingReason::other_clock;
  return is_single_threaded(busiest[0], busiest[1], busiest[2]) ? NoSharingReason::nothing
                                                                : NoSharingReason::several_threads;
}

namespace {

RunWithClock with_clock_reports(const Command& command, Outcome outcome) {
  const NoSharingReason reason = no_sharing_reason(command);
  RunWithClock listed = {std::move(outcome), reason != NoSharingReason::not_loaded};
  for (const auto& line : read_report_lines(command, fair_clock::summary_variable, 3, ".measured"))
    listed.used_one_thread.push_back(is_single_threaded(line[0], line[1], line[2]));
  if (reason == NoSharingReason::nothing) listed.single_threaded = listed.used_one_thread.size();
  return listed;
}

// Returns the median ratio of clock time to CPU time in a few processes, or nothing if one of them failed.
std::optional<double> clock_to_cpu_time_ratio(int core) {
  constexpr std::size_t processes = 3;
  Limits limits;
  limits.seconds = 10;
  const TemporaryFolder folder;
  Command command;
  command.arguments = {"/bin/sh", "-c", ":"};
  command.cores = {core};
  load_shared_core_clock(command, folder.path);
  preload_installed(command, thread_libraries);
  create_report_file(command, fair_clock::check_variable, folder.path + "/check");
  run_all(std::vector(processes, command), std::vector(processes, limits));
  std::vector<double> ratios;
  for (const auto& times : read_report_lines(command, fair_clock::check_variable, 2))
    ratios.push_back(times[0] / times[1]);
  if (ratios.size() != processes) return std::nullopt;
  std::sort(ratios.begin(), ratios.end());
  return ratios[processes / 2];
}

}  // namespace

bool has_right_clock(int core) {
  constexpr double tolerance = 0.05;
  // A correct clock seems wrong while the host takes the core away. A broken one is always three times too fast,
  // because three processes share the core.
  constexpr int max_attempts = 5;
  if (!has_shared_core_clock()) return false;
  for (int i = 0; i < max_attempts; ++i) {
    const std::optional<double> ratio = clock_to_cpu_time_ratio(core);
    if (!ratio) return false;
    if (std::abs(*ratio - 1) <= tolerance) return true;
  }
  return false;
}

RunWithClock run_with_clock(const Command& command, const Limits& limits) {
  if (has_shared_core_clock()) {
    const TemporaryFolder folder;
    Command with_clock = command;
    load_shared_core_clock(with_clock, folder.path);
    RunWithClock listed = with_clock_reports(with_clock, run(with_clock, limits));
    const bool has_succeeded = listed.outcome.failure.empty() && listed.outcome.exit == 0;
    if (has_succeeded || listed.outcome.took_too_long) return listed;
  }
  return {run(command, limits)};
}

RunWithClock trace_with_clock(Command command, const Limits& limits, const std::vector<std::string>& folders) {
  const TemporaryFolder folder;
  if (has_shared_core_clock()) load_shared_core_clock(command, folder.path);
  const auto start = std::chrono::steady_clock::now();
  WatchedRun trace = watched_run(command, limits.seconds, folders);
  Outcome outcome;
  outcome.elapsed_ns = std::chrono::nanoseconds(std::chrono::steady_clock::now() - start).count();
  outcome.output = std::exchange(trace.output, "");
  RunWithClock listed = with_clock_reports(command, std::move(outcome));
  if (trace.has_succeeded) listed.trace = std::make_shared<const WatchedRun>(std::move(trace));
  return listed;
}

}  // namespace harness
