// Installed headers declare these functions, but swarmperf no longer calls them.
#include <elf.h>
#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <utility>

#include "harness/git/artefacts.h"
#include "harness/impact/suite_files.h"
#include "harness/layouts/libraries.h"
#include "harness/layouts/linked_code.h"
#include "harness/pairing/launcher.h"
#include "harness/pairing/pairs.h"
#include "harness/pairing/time_left.h"
#include "harness/process/tracing/opened_files.h"
#include "harness/support/error.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// Executables and shared libraries, wherever they lie below `folder`.
std::vector<std::string> programs_in(const std::string& folder) {
  std::vector<std::string> found;
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(folder)) {
    char head[SELFMAG] = {};
    if (entry.is_regular_file() && !entry.is_symlink() && std::ifstream(entry.path()).read(head, SELFMAG) &&
        std::memcmp(head, ELFMAG, SELFMAG) == 0) {
      found.push_back(entry.path());
    }
  }
  return found;
}

// Returns the relative paths of the libraries that a program loads from below `folder`.
std::vector<std::string> loaded_from(const std::string& folder, const std::string& program) {
  std::vector<std::string> found;
  for (const fs::path& path : loaded_by(program)) {
    if (lies_in(folder, path)) found.push_back(path.lexically_relative(folder));
  }
  return found;
}

}  // namespace

void keep_libraries(const std::string& source, const std::string& kept, const std::string& final) {
  if (source == final) return;
  for (const std::string& program : programs_in(kept)) {
    const fs::path built = fs::path(source) / fs::path(program).lexically_relative(kept);
    for (const std::string& library : loaded_from(source, built)) {
      const fs::path to = fs::path(kept) / library;
      fs::create_directories(to.parent_path());
      fs::copy_file(fs::path(source) / library, to, fs::copy_options::skip_existing);
    }
  }
  for (const std::string& program : programs_in(kept)) {  // with the libraries
    redirect_libraries(program, source, final);
    const std::vector<std::string> left = loaded_from(source, program);
    if (left.empty()) continue;
    throw Error(Exit::build, fmt::format("{} loads {} from the source folder, so both versions would use the same "
                                         "library; link it statically, or with the run path $ORIGIN",
                                         fs::path(program).lexically_relative(kept).string(), left[0]));
  }
}

std::vector<std::string> files_opened_by(const Command& command, double limit_s,
                                         const std::vector<std::string>& folders) {
  return watched_run(command, limit_s, folders).files;
}

Task with_brief_launches(Task task) {
  constexpr std::int64_t min_batches_per_launch = 3;
  task.measured_s /= double(std::exchange(task.parts, 1));
  if (task.base_arm->suite.kind != SuiteKind::benchmark || task.prepared_s > 0) return task;
  const std::int64_t min_batches = task.base_arm->listing.fixed_iterations ? min_batches_per_launch : 1;
  if (task.batches <= min_batches) return task;
  task.measured_s *= double(min_batches) / double(task.batches);
  task.batches = min_batches;
  return task;
}

OnPair progress_callback(std::span<PairedTask* const> tasks, const PairEvent& event, const Launcher* launcher,
                         Deadline end) {
  if (!event) return {};
  return [tasks, &event, launcher, end](PairedTask& current, std::span<const Launch> pair) {
    rescale_planned_costs(tasks);
    double done_s = 0;
    std::vector<RemainingWork> rest;
    for (const PairedTask* task : tasks) {
      const std::size_t done_pairs = task->pairs.size(), total = std::max(task->wanted, task->expected);
      done_s += task->pair_s * double(done_pairs);
      if (task->failure.empty() && done_pairs < total)
        rest.push_back(remaining_work(*task, double(total - done_pairs)));
    }
    double left_s = time_left(rest, true);
    if (launcher != nullptr) {
      const double launch_s = current.pair_s * double(current.together * current.cores);  // runs to its end
      left_s = std::min(left_s, std::max(seconds_until(*launcher, end), launch_s));
    }
    event(current, pair, done_s / (done_s + left_s + 1e-9), left_s);
  };
}

const std::string& SuiteFiles::hash_for_java(const std::string& file) { return hash_for(SuiteKind::jmh, file); }

}  // namespace harness
