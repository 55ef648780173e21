// The survey runs benchmarks briefly under the tracer. It replaces their full trials if nothing has changed that they
// could only open later, except compiled sources, or the comments, docstrings and annotations of scripts.
#pragma once

#include <map>
#include <set>
#include <span>
#include <string>

#include "harness/versions/file_footprints.h"

namespace harness {

// The largest difference between the versions, as a suite in Python or JavaScript sees it. Descriptions
// are Python's docstrings and annotations. TypeScript's types count as comments.
enum class ScriptChange { comments, descriptions, other };

class Survey {
 public:
  Survey(Footprints& base, Footprints& head, std::span<const Task> tasks);

  // Whether a brief run shows all changed files that matter, provided that the benchmark's own code is equal.
  bool replaces_trial(const Task& task) const;
  // Whether the task runs scripts whose code is equal. A brief run shows whether it reads their text, too.
  bool runs_equal_scripts(const Task& task) const;
  // Runs the old version of the tasks that have no stored survey or trial. Changed descriptions need the new one, too.
  void run(std::span<const Task* const> tasks, std::size_t cores, Listener& listener);
  // A listing only counts if it touched nothing that differs, because it can't tell which benchmark did.
  bool has_seen(const Task& task);

 private:
  Footprints &base_, &head_;
  const std::set<std::string> differing_;
  ScriptChange script_change_ = ScriptChange::comments;
  std::map<const Footprint*, bool> unaffected_listings_;
  bool has_other_changes_ = false;  // A file differs that's neither a compiled source nor the code of a suite.
  bool has_changed_program_ = false, has_changed_module_ = false;
};

}  // namespace harness
