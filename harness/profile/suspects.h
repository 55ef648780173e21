// Ranks the changed lines that a slower benchmark runs. The gate lists these suspects if no profile names a line.
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/git/changed_lines.h"
#include "harness/profile/extra_time.h"

namespace harness {

// The facts about a slower benchmark that its profiles don't have.
struct SuspectClues {
  // The file and name of functions that it runs. The file is "" if it's unknown, and the name is "" for a top level.
  std::set<std::pair<std::string, std::string>> functions = {};
  bool has_all_functions = false;    // In the files of `functions`, no other function runs.
  std::set<std::string> files = {};  // It reads at least these.
  std::vector<std::string> project_files = {};
  std::set<std::string> compiled_names = {};  // Its programs mention source files of these names.
  bool allocates_more = false;
  std::string allocating_function = {};
  bool waits_longer = false;
};

// Returns at most three lines, the likeliest first. The
// profiles may be empty, but need their `lines_of`.
std::vector<Suspect> find_suspects(const ChangedLines& changes, const ComparedProfiles& profiles,
                                   const SuspectClues& clues);

}  // namespace harness
