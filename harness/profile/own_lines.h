// Divides a launch's samples among the project's own lines. A line gets the time of the libraries and of the runtime
// that it calls, but not that of the project's other functions.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "harness/git/changed_lines.h"
#include "harness/profile/stack_sampler.h"

namespace harness {

// Fractions of a launch's time, by the names that follow `own_time`, `line_time` and `call_time` in stored metrics.
struct CodeShares {
  std::map<std::string, double> functions = {}, lines = {}, chains = {};
};

class OwnLines {
 public:
  // With a diff, the old version's lines get the numbers that they have now. Two versions without one are compared by
  // function, because their lines may have moved.
  explicit OwnLines(std::optional<ChangedLines> changes = ChangedLines()) : changes_(std::move(changes)) {}

  // The profile has been through keep_project_paths(). Returns no lines if it has none of the project's frames. Pass
  // the new version first, so that a renamed function has its new name.
  CodeShares shares(const StackProfile& profile, bool is_base);

 private:
  std::string location_of(const SourceFrame& frame, bool is_base) const;

  std::optional<ChangedLines> changes_;
  std::map<std::string, std::string> functions_;  // by location
};

}  // namespace harness
