// Finds edits that could let an idea win without improving the program: edits to the rules, the benchmarks and the
// checks. The best version determines which files are protected, so an idea can't hide a file by editing it.
// docs/loops.md lists the protected files, and explains how a project overrides the list.
#pragma once

#include <compare>
#include <string>
#include <vector>

#include "harness/config/loop_rules.h"
#include "harness/optimise/loop_repository.h"

namespace referee {

// The reasons for protecting a file, the most serious first.
enum class Protection { rules, benchmark, check, listed };

struct ProtectedEdit {
  Protection protection;
  std::string path;  // relative to bench.toml
  auto operator<=>(const ProtectedEdit&) const = default;
};

struct ReviewedEdits {
  std::vector<ProtectedEdit> refused = {};  // the most serious first
  // Edited suite scripts that may be the code under test, such as train.py. There's no way to know for sure.
  std::vector<std::string> suite_scripts = {};
  std::vector<std::string> unmatched = {};  // patterns of LoopRules::protected_paths that match no file
};

// Compares two commits. `project` is the folder of bench.toml, and `rules` come from the commit `best`.
ReviewedEdits review_edits(const LoopRepository& versions, const std::string& project, const harness::LoopRules& rules,
                           const std::string& best, const std::string& idea);

}  // namespace referee
