// Compares the profiles of two versions, and finds where the extra time is spent. A wrong location is much worse than
// no location, so the result has to stand out from the sampling noise, and time that merely moved from elsewhere
// doesn't count.
#pragma once

#include <array>
#include <cstddef>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/git/changed_lines.h"
#include "harness/profile/stack_sampler.h"
#include "harness/text/cause_finding.h"

namespace harness {

// Returns the lines of a source file, or an empty list if the file is unknown.
using SourceReader = std::function<const std::vector<std::string>&(bool is_head, const std::string& file)>;

// Both profiles contain only the project's own frames, and use the file paths of the new version.
struct ComparedProfiles {
  StackProfile base = {}, head = {};
  double ratio = 1;  // The new version takes this many times as long.
  // If the slowdown didn't appear during profiling, a function with the same share as before might not have become
  // slower.
  bool is_reproduced = true;
  SourceReader lines_of = {};
  // The same samples for a flame graph, in the old and in the new version, with the frames of libraries.
  std::array<std::vector<StackSample>, 2> with_libraries = {};
};

struct ExtraTime {
  NoCause missing = NoCause::none;
  std::string function = {}, file = {};
  int line = 0;  // a changed line, or 0
  double share = 0;
  // The changed lines that the extra time passes through, including `line`. The other lines call `line`, or are called
  // by it.
  std::vector<std::pair<std::string, int>> changed_lines = {};
  bool needs_more_samples = false;
  // The lines of `file` whose samples make up the share of `line`, in the old version and in the new one.
  std::array<std::set<int>, 2> sampled_lines = {};
};

// Time in a library is attributed to the project function that called the library. A changed line includes everything
// that it calls, and a changed loop header includes the loop's body.
ExtraTime locate_extra_time(const ComparedProfiles& profiles, const ChangedLines& changes);

std::size_t count_samples(const StackProfile& profile);

}  // namespace harness
