// Finds the edits by which an idea could win without making the program better: those of the rules, of the benchmarks
// and of the checks. Everything is decided by the best version, so an idea can't hide a file by editing it.
// docs/loops.md lists what counts, and how a project corrects it.
#pragma once

#include <compare>
#include <string>
#include <vector>

#include "harness/config/loop_rules.h"
#include "harness/referee/versions.h"

namespace referee {

// Why a file is protected, from the most serious reason on.
enum class Protection { rules, benchmark, check, listed };

struct ProtectedEdit {
  Protection protection;
  std::string path;  // relative to bench.toml
  auto operator<=>(const ProtectedEdit&) const = default;
};

struct ReviewedEdits {
  std::vector<ProtectedEdit> refused = {};  // the most serious first
  // Edited scripts of suites that may be the code under test, such as train.py. Nothing shows whether they are.
  std::vector<std::string> suite_scripts = {};
  std::vector<std::string> unmatched = {};  // patterns of LoopRules::protected_paths that match no file
};

// Compares two commits. `project` is the folder of bench.toml, and `rules` are those of `best`.
ReviewedEdits review_edits(const Versions& versions, const std::string& project, const harness::LoopRules& rules,
                           const std::string& best, const std::string& idea);

}  // namespace referee
