// Compares the conditions of two runs, to the extent that their result files record them: the version of Python, Java
// or Go, the number of processors, and debug builds.
#pragma once

#include <string>
#include <vector>

namespace harness {

struct ConditionDifference {
  std::string what, base, head;
  bool withholds = false;  // the difference makes times incomparable
};

// Returns the conditions that differ. `base` and `head` are the machine details, as JSON written by the benchmark tool.
// A condition that only one run records isn't a difference.
std::vector<ConditionDifference> other_conditions(const std::string& base, const std::string& head);

}  // namespace harness
