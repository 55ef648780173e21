// Decides which benchmarks are skipped because a change doesn't affect them: either they can't reach any changed code,
// or a trial run shows that they don't enter it.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "harness/gate/verdict.h"
#include "harness/impact/code_comparison.h"
#include "harness/versions/measurement_tools.h"

namespace harness {

struct SkippedTask {
  Task task;
  bool can_reach_change = false;  // Only a trial has excused it, and after other benchmarks, it may do other work.
};

class ImpactAnalysis {
 public:
  explicit ImpactAnalysis(double tolerance) : tolerance_(tolerance) {}

  // Removes the tasks that are known, without a full trial, to be unable to reach a change. For the other tasks,
  // records what changed. It has no findings: leave_out_unentered() reports all of them.
  std::vector<Finding> leave_out(std::vector<Task>& tasks, CodeComparison code);
  // Runs tasks briefly if that can replace their full trials. leave_out_unentered() removes those that it has cleared.
  void survey(std::span<const Task> tasks, Tools& tools, std::size_t max_cores);
  // The last step: runs the missing trials as long as they pay, and removes the tasks that used no changed code or
  // file. The others are sorted, so that those that most likely run changed code come first. Reports why tasks stay.
  // The last parameter is never called, and only keeps existing programs compiling.
  std::vector<Finding> leave_out_unentered(std::vector<Task>& tasks, Tools& tools, Random& random, double limit_s,
                                           std::size_t max_cores,
                                           const std::function<bool(std::vector<Task>)>& unused = {});

  // Returns the evidence for all removed tasks.
  const std::vector<gate::Evidence>& evidence() const { return evidence_; }
  const std::vector<SkippedTask>& skipped() const { return skipped_; }
  // Returns the demangled names of the changed functions that a task reaches.
  std::vector<std::string> changed_functions(const Task& task) const;
  // Whether changed_functions() are the only reason to measure the task.
  bool knows_cause(const Task& task) const;
  // Returns the functions that the suites' programs can run, and those of them whose machine code changed.
  std::vector<std::string> reachable_functions(bool only_changed = false) const;
  std::vector<std::string> changed_functions() const;
  // For JavaScript and Python, returns the changed functions of loaded modules, and whether a trial has run each. The
  // result is empty if they're unknown for any of the `measured` tasks.
  std::map<std::string, bool> changed_script_functions(std::span<const Task> measured) const;

 private:
  void take(const Task& task);

  const double tolerance_;
  std::shared_ptr<CodeComparison> code_;
  std::map<const Arm*, Task> one_task_of_;  // by suite of the new version
  std::vector<gate::Evidence> evidence_;
  std::vector<SkippedTask> skipped_;
  std::set<std::string> commented_;  // Tasks were removed although the comments of these files changed.
  std::map<std::pair<const Listing*, std::string>, CodeImpact> reached_;  // by head's suite and benchmark name
};

}  // namespace harness
