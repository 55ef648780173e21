#include "harness/suite/shared_core.h"

#include <algorithm>
#include <cmath>
#include <fstream>
#include <optional>
#include <vector>

#include "harness/suite/fair_clock/self_check.h"
#include "harness/suite/fair_clock/summary.h"
#include "harness/suite/preloaded.h"
#include "harness/suite/temporary.h"

namespace harness {
namespace {

constexpr const char* clock_library = "swarmperf-clock.so";

// Shares of the processor time of the busiest thread. The one that measures may wait for others for as long as leaves
// its times right within 3 %. Others may compute beside the busiest: compilers and collectors of a runtime do. Above a
// half, the work is most likely shared out among threads, which one core would slow down.
constexpr double most_blocked = 0.03, most_beside = 0.5;

// The clock needs dlsym(). Before glibc 2.34 that has a library of its own, which not every program loads; newer ones
// have an empty one in its place. Which of them a program uses is not known here.
constexpr const char* with_dlsym = "libdl.so.2";
// The same goes for threads and timers, which the self-check needs.
constexpr const char* with_threads = "libpthread.so.0:librt.so.1";

// Gives the command the path of a new file that processes add lines to.
void name_file(Command& command, const char* variable, const std::string& path) {
  std::ofstream(path).flush();
  command.added[variable] = path;
}

std::vector<std::vector<double>> lines_of(const Command& command, const char* variable, std::size_t numbers,
                                          const char* ending = "") {
  std::vector<std::vector<double>> lines;
  const auto file = command.added.find(variable);
  if (file == command.added.end()) return lines;
  std::vector<double> line;
  double number = 0;
  for (std::ifstream text(file->second + ending); text >> number;) {
    line.push_back(number);
    if (line.size() < numbers) continue;
    lines.push_back(std::move(line));
    line.clear();
  }
  return lines;
}

bool is_of_one_thread(double ran_ns, double blocked_ns, double others_ns) {
  return blocked_ns <= most_blocked * ran_ns && others_ns <= most_beside * ran_ns;
}

}  // namespace

bool has_shared_core_clock() { return can_preload(clock_library); }

void load_shared_core_clock(Command& command, const std::string& folder) {
  preload(command, clock_library, folder);
  preload_installed(command, with_dlsym);
  name_file(command, fair_clock::summary_variable, folder + "/summary");
}

void unload_shared_core_clock(Command& command) {
  if (!loads_shared_core_clock(command)) return;
  for (const char* library : {clock_library, with_dlsym}) preload_no_more(command, library);
  command.added.erase(fair_clock::summary_variable);
}

bool loads_shared_core_clock(const Command& command) { return command.added.contains(fair_clock::summary_variable); }

void ask_for_waiting(Command& command, const std::string& folder) {
  name_file(command, fair_clock::waiting_variable, folder + "/waiting");
}

std::int64_t elapsed_without_waiting_ns(const Command& command, const Outcome& outcome) {
  const auto told = lines_of(command, fair_clock::waiting_variable, 3);
  if (told.empty()) return outcome.elapsed_ns;
  const double ran_ns = told[0][0], waited_ns = told[0][2];
  return std::int64_t(std::max(double(outcome.elapsed_ns) - waited_ns, ran_ns));
}

TurnsFor turns_for(const Command& command) {
  const auto of_program = lines_of(command, fair_clock::waiting_variable, 3);
  if (!of_program.empty()) {
    // Whoever it starts would wait uncounted.
    return of_program[0][1] <= most_blocked * of_program[0][0] ? TurnsFor::nothing : TurnsFor::several_threads;
  }
  const auto of_processes = lines_of(command, fair_clock::summary_variable, 3);
  if (of_processes.empty()) return TurnsFor::not_loaded;
  // A suite may say the same of each benchmark that it measured, and leave out how it started. One that only waits for
  // other threads computes least, so every line counts.
  if (const auto measured = lines_of(command, fair_clock::summary_variable, 3, ".measured"); !measured.empty()) {
    const auto is_alone = [](const std::vector<double>& line) { return is_of_one_thread(line[0], line[1], line[2]); };
    return std::all_of(measured.begin(), measured.end(), is_alone) ? TurnsFor::nothing : TurnsFor::several_threads;
  }
  // The process whose clock-reading thread computed most is the one that measured.
  const auto& most = *std::max_element(of_processes.begin(), of_processes.end());
  if (most[0] == 0) return TurnsFor::other_clock;
  return is_of_one_thread(most[0], most[1], most[2]) ? TurnsFor::nothing : TurnsFor::several_threads;
}

namespace {

// Returns the time of a few processes by the clock, divided by their processor time; nothing if one of them failed.
std::optional<double> clock_by_processor_time(int core) {
  constexpr std::size_t processes = 3;
  Limits limits;
  limits.seconds = 10;
  const TemporaryFolder folder;
  Command command;
  command.arguments = {"/bin/sh", "-c", ":"};
  command.cores = {core};
  load_shared_core_clock(command, folder.path);
  preload_installed(command, with_threads);
  name_file(command, fair_clock::check_variable, folder.path + "/check");
  run_all(std::vector(processes, command), std::vector(processes, limits));
  std::vector<double> ratios;
  for (const auto& times : lines_of(command, fair_clock::check_variable, 2)) ratios.push_back(times[0] / times[1]);
  if (ratios.size() != processes) return std::nullopt;
  std::sort(ratios.begin(), ratios.end());
  return ratios[processes / 2];
}

}  // namespace

bool has_right_clock(int core) {
  constexpr double tolerance = 0.05;
  // A right clock seems wrong while the host takes the core away. A wrong one is three times too fast every time.
  constexpr int tries = 5;
  if (!has_shared_core_clock()) return false;
  for (int i = 0; i < tries; ++i) {
    const std::optional<double> ratio = clock_by_processor_time(core);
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
    RunWithClock listed = {run(with_clock, limits), turns_for(with_clock) != TurnsFor::not_loaded};
    const bool is_well = listed.outcome.failure.empty() && listed.outcome.exit == 0;
    if (is_well || listed.outcome.took_too_long) return listed;
  }
  return {run(command, limits)};
}

}  // namespace harness
