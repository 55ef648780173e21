// Compares a benchmark's code and data between two builds. If both are identical, it needn't be measured. Whenever the
// analysis is inconclusive, the benchmark is measured.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/impact/benchmark_dependencies.h"
#include "harness/impact/changed_functions.h"
#include "harness/pairing/launcher.h"
#include "harness/versions/version_pair.h"

namespace harness {

// Only a full trial lasts until a benchmark first opens a changed file, or first calls a changed function. One of
// either version shows the files. Changed functions can only be seen in a trial of the new version.
enum class MissingTrial { none, of_either_version, of_new_version };

struct CodeImpact {
  bool is_unchanged = false;
  std::set<std::string> commented = {};   // if unchanged: files that differ only in comments or docstrings
  std::vector<std::string> changed = {};  // changed functions that the benchmark reaches, the likeliest cause first
  // The mangled names of the changed functions. If the benchmark enters none of them, it runs unchanged code. This is
  // nullopt if they can't be determined.
  std::optional<std::set<std::string>> altered = {};
  std::string doubt = {};                           // why the benchmark is measured although no change was found, or ""
  std::set<std::string> may_read = {};              // changed files that the benchmark touches
  MissingTrial missing_trial = MissingTrial::none;  // `is_unchanged` only holds if this trial agrees.
  bool runs_change_earlier = false;  // A script's changed function ran in the same process, before the benchmark began.
  std::string doubtful_file = {};    // the file that `doubt` is about, if any
  bool loads_changed_functions = false;  // A script's benchmark loads them, whether or not it runs them.

  bool is_proven_unchanged() const { return is_unchanged && missing_trial == MissingTrial::none; }
};

class CodeComparison {
 public:
  // Takes two builds whose folders hold everything that their suites need.
  CodeComparison(const Version& base, const Version& head) : base_(base), head_(head) {}
  CodeComparison(BuildCode base, BuildCode head) : base_(std::move(base)), head_(std::move(head)) {}

  // For commits, this only uses the trials that have already run, unless the suite is a whole program.
  CodeImpact of(const Task& task) { return of(task, {}); }
  // Ignores the `unread` files, which are known not to affect the benchmark.
  CodeImpact of(const Task& task, const std::set<std::string>& unread);

  // Returns the folders of the old and the new build.
  std::array<std::string, 2> folders() const { return {base_.folder(), head_.folder()}; }
  // Returns the footprints of the old and the new version. Only commits have them.
  std::array<Footprints*, 2> footprints() const { return {base_.footprints(), head_.footprints()}; }

  // For JavaScript and Python, returns the changed functions of the modules that this suite loads, such as "parse
  // (lib/index.js)", and whether a trial has run each. Both versions must have footprints.
  std::map<std::string, bool> changed_script_functions(const Task& task);
  // Returns the demangled names of all functions that the task's programs can run in the new version.
  std::vector<std::string> reachable_functions(const Task& task, bool only_changed = false);
  // Whether the task has only had a trial in the new version, and that ran functions whose old text is unknown.
  bool lacks_old_functions(const Task& task);

 private:
  // Returns the task's trials of the old and the new version. Each may be null.
  std::array<const Footprint*, 2> trials_of(const Task& task);
  const ExecutedFunctions& old_functions(const Arm& arm);
  // For JavaScript and Python, returns the changed functions that the benchmark runs, which may be none. Returns
  // nothing if changed code ran before it.
  std::optional<std::vector<std::string>> differing_functions(const std::vector<CodeInput>& differing, const Task& task,
                                                              const BenchmarkCode& base, const BenchmarkCode& head);
  std::optional<std::set<std::string>> altered(const BenchmarkCode& base, const BenchmarkCode& head);

  BuildCode base_, head_;
  std::map<const Reachability*, ChangedFunctions> altered_;  // by the new version of a program
  std::map<const ExecutedFunctions*, std::set<std::string>> entering_nothing_altered_;  // unaffected benchmarks
  std::map<const Arm*, ExecutedFunctions> old_functions_;
  std::set<std::pair<const Arm*, const Footprint*>> old_trials_;  // those that old_functions_ includes
};

}  // namespace harness
