// Finds the functions that changed between two builds, judging each by its own code, the data that it refers to, and
// the names of its callees. A process that enters no changed function behaves like the old version.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/impact/reachability.h"

namespace harness {

class ChangedFunctions {
 public:
  // Takes the old and the new version of one program.
  ChangedFunctions(const Reachability& before, const Reachability& after);
  // Returns the mangled names of the reachable functions that changed or that start processes (a child process may
  // enter changed code). Returns nothing if any of these functions has no name, or is an entry point, which the
  // benchmark is certain to enter.
  std::optional<std::set<std::string>> reached_from(const std::vector<std::uint32_t>& entry_points) const;

 private:
  const Reachability& after_;
  std::vector<bool> is_looked_for_;  // by part
};

}  // namespace harness
