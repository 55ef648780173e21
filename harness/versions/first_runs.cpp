#include "harness/versions/first_runs.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/model/listener.h"
#include "harness/process/starting/private_folders.h"
#include "harness/process/starting/shell.h"
#include "harness/process/tracing/opened_files.h"
#include "harness/support/error.h"
#include "harness/versions/file_footprints.h"

namespace harness {
namespace {

bool is_python_bytecode(const std::string& path) { return path.find("__pycache__") != std::string::npos; }

// Finds out what one version of a suite keeps from run to run.
class KeptFiles {
 public:
  KeptFiles(const Version& version, const SuiteSpec& suite, Launcher& launcher)
      : footprints_(version.footprints.get()), suite_(suite), launcher_(launcher) {
    if (footprints_ != nullptr) trials_ = footprints_->all_of({suite, {}, {}});
    // A suite that wasn't selected has no trial either.
    is_unwatched_ =
        footprints_ == nullptr || !can_trace_files() || std::ranges::any_of(trials_, &Footprint::has_timed_out);
  }

  bool are_in_own_folders() {
    if (!is_whole_program(suite_.kind)) return false;
    if (std::ranges::any_of(trials_, &Footprint::keeps_files)) return true;
    if (!is_unwatched_ || suite_.kind == SuiteKind::server) return false;
    const bool has_run_while_listed = suite_.kind == SuiteKind::metric && arm().listing.start_s > 0;
    if (!has_run_while_listed) run_once();
    return has_left_own_files(suite_);
  }

  // Whether a run reads a file of the tree that an earlier run has written.
  bool are_in_tree() {
    if (footprints_ == nullptr || !can_trace_files()) return false;
    if (!rewritten_inputs().empty()) return true;
    const auto writes = [](const Footprint* trial) { return !std::ranges::all_of(trial->created, is_python_bytecode); };
    if (!is_whole_program(suite_.kind) || (!is_unwatched_ && std::ranges::none_of(trials_, writes))) return false;
    const std::set<std::string> written = new_files_of_one_run();
    if (written.empty()) return false;
    const Footprint second = trace_benchmarks(arm(), arm().listing.benchmarks, footprints_->folders());
    return std::ranges::any_of(second.read, [&](const std::string& path) { return written.contains(path); });
  }

  // Returns the lines of a shell script that undoes what a run has written into the tree.
  std::string commands_to_reset_tree() {
    const std::string& root = footprints_->folders().root;
    std::string commands;
    for (const std::string& path : rewritten_inputs())
      commands +=
          fmt::format("\ngit -C {} --literal-pathspecs checkout -- {}", harness::quoted(root), harness::quoted(path));
    if (!is_whole_program(suite_.kind)) return commands;
    for (const std::string& path : new_files_of_one_run()) {
      const std::string folder = std::filesystem::path(path).parent_path();
      const bool is_in_new_folder = !folder.empty() && !footprints_->manifest().contains(folder);
      if (!is_in_new_folder) commands += fmt::format("\nrm -rf {}", harness::quoted(fmt::format("{}/{}", root, path)));
    }
    return commands;
  }

 private:
  const Arm& arm() {
    if (!arm_) arm_ = {suite_, launcher_.list(suite_, {}), {}};
    return *arm_;
  }

  // If it fails, the measurement will report that.
  void run_once() {
    if (suite_.kind == SuiteKind::server) {
      trace_benchmarks(arm(), arm().listing.benchmarks, footprints_->folders());
      return;
    }
    LaunchRequest request;
    request.benchmarks = arm().listing.benchmarks;
    const PreparedLaunch prepared(suite_, arm().listing, request);
    run(prepared.command(), prepared.limits());
  }

  // A script may read its own results, to append to them.
  bool is_result_file(const std::string& path) const {
    namespace fs = std::filesystem;
    return (fs::path(suite_.folder) / suite_.numbers.file).lexically_normal() ==
           fs::path(footprints_->folders().root) / path;
  }

  // Returns the tracked files that a trial both read and changed, as a formatter does.
  std::set<std::string> rewritten_inputs() const {
    std::set<std::string> paths;
    for (const Footprint* trial : trials_) {
      for (const std::string& path : trial->rewritten) {
        const auto found = footprints_->manifest().find(path);
        if (found != footprints_->manifest().end() && found->second.is_tracked && !is_result_file(path))
          paths.insert(path);
      }
    }
    return paths;
  }

  // A trial may be that of an earlier comparison, and it doesn't show a file that was renamed into place.
  const std::set<std::string>& new_files_of_one_run() {
    if (new_files_) return *new_files_;
    footprints_->restore();
    const Manifest before = scan_checkout(footprints_->folders().root, {}, footprints_->manifest());
    run_once();
    new_files_.emplace();
    for (const auto& [path, entry] : scan_checkout(footprints_->folders().root, {}, before)) {
      if (!before.contains(path) && !is_python_bytecode(path) && !is_result_file(path)) new_files_->insert(path);
    }
    return *new_files_;
  }

  Footprints* const footprints_;  // Only commits have them.
  const SuiteSpec& suite_;
  Launcher& launcher_;
  std::vector<const Footprint*> trials_;
  bool is_unwatched_ = false;  // No trial has seen a whole run.
  std::optional<Arm> arm_;
  std::optional<std::set<std::string>> new_files_;
};

SuiteSpec first_run_of(SuiteSpec suite, const std::string& commands_to_reset_tree) {
  suite.name += first_run_suffix;
  suite.prepare = empty_own_folders + commands_to_reset_tree;
  return suite;
}

void add_first_run(Version& base, const SuiteSpec& before, Version& head, const SuiteSpec& now, Tools& tools) {
  // If only the old version keeps its results, the ordinary runs show what that costs.
  KeptFiles old_files(base, before, tools.launcher), new_files(head, now, tools.launcher);
  const bool are_in_tree = new_files.are_in_tree();
  const bool is_old_trial_enough = base.footprints != nullptr;
  if (!are_in_tree && !new_files.are_in_own_folders() && !(is_old_trial_enough && old_files.are_in_own_folders()))
    return;
  tools.listener.remark(fmt::format("note: {0} keeps files in {1}, so it's also compared without them, as \"{0}{2}\"",
                                    now.name, are_in_tree ? "its folder" : "TMPDIR or the user's cache",
                                    first_run_suffix));
  // The change may have moved the files, so each version is cleared of its own.
  base.suites.push_back(
      first_run_of(before, are_in_tree || old_files.are_in_tree() ? old_files.commands_to_reset_tree() : ""));
  head.suites.push_back(first_run_of(now, are_in_tree ? new_files.commands_to_reset_tree() : ""));
}

}  // namespace

void add_first_runs(Version& base, Version& head, Tools& tools) {
  for (const SuiteSpec& now : std::vector(head.suites)) {
    const auto found = std::ranges::find(base.suites, now.name, &SuiteSpec::name);
    if (found == base.suites.end() || !found->prepare.empty() || !now.prepare.empty()) continue;
    try {
      add_first_run(base, SuiteSpec(*found), head, now, tools);
    } catch (const Error& error) {
      if (error.exit != Exit::benchmark) throw;  // The comparison will report that the suite can't be listed.
    }
  }
}

}  // namespace harness
