// Lines up the outputs of several runs of a script, to see which words stay, and how each number changes. Rows may
// change places, and words may come and go.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/process/scripts/output_lines.h"

namespace setup {

struct ScriptOutput {
  std::string text;
  bool has_fast_clock = false;
};

struct AlignedToken {
  bool is_stable = true;            // Every run has the same text here.
  std::size_t words_before = 0;     // Another run has so many more words in front of it.
  std::vector<double> plain, fast;  // a number's values in the runs with either clock, in the unit of the first run
  bool is_in_all_runs = true;
};

// Describes the lines of the first run.
struct AlignedRuns {
  std::vector<harness::OutputLine> lines;
  std::vector<std::vector<AlignedToken>> tokens;  // by line
  std::vector<bool> is_in_all_runs;               // by line
};

// The first run must have the usual clock.
AlignedRuns align_runs(std::span<const ScriptOutput> runs);

}  // namespace setup
