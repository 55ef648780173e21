// Compares the profiles of two versions, and finds the place that has the extra time. A wrong place is much worse than
// none, so it has to stand out from the noise of sampling, and time that only moved from elsewhere doesn't count.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "harness/profile/stack_sampler.h"
#include "harness/terminal/cause_finding.h"
#include "harness/versions/git/changed_lines.h"

namespace harness {

// The frames of both profiles are only those of the project, with the paths that its files have in the new version.
struct ComparedProfiles {
  StackProfile base = {}, head = {};
  double ratio = 1;  // The new version takes this many times as long.
  // If the slowdown didn't show while profiling, a function with the same share as before needn't have grown.
  bool is_reproduced = true;
  // Returns the lines of a source file, or none if it's unknown.
  std::function<const std::vector<std::string>&(bool is_head, const std::string& file)> lines_of = {};
};

struct ExtraTime {
  NoCause missing = NoCause::none;
  std::string function = {}, file = {};
  int line = 0;  // a changed line, or 0
  double share = 0;
  // The extra time passes through these changed lines, of which `line` is one. The others call it, or are called by it.
  std::vector<std::pair<std::string, int>> changed_lines = {};
  bool needs_more_samples = false;
};

// Time in a library counts for the function of the project that called it, and a changed line includes all that it
// calls. The changed head of a loop includes the loop's body.
ExtraTime locate_extra_time(const ComparedProfiles& profiles, const ChangedLines& changes);

std::size_t count_samples(const StackProfile& profile);

}  // namespace harness
