// Judges a change that edits its own benchmarks. A halved input can hide code that is twice as slow, and a doubled one
// isn't a slowdown, so a gate gives the old version the new version's benchmark files, and judges by that.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "harness/compare/comparison.h"
#include "harness/gate/verdict.h"

namespace harness {

struct MatchedBenchmarks;

struct EditedBenchmarks {
  std::map<std::string, std::set<std::string>> files = {};  // the edited files, by the name of the benchmark
  std::string own_files_reason = {};  // If it's empty, both versions have the new version's files.
  // With the new version's files on both sides, only this list shows which benchmarks are new, missing or incomparable.
  std::optional<std::vector<gate::Evidence>> unmatched = {};
};

using CompareOnce = std::function<ComparisonResult(const Request&, const VersionPair&, const ComparisonOptions&,
                                                   const EditedBenchmarks&)>;

// If the edited lines may belong to the code under test, equal files could hide a slowdown. The versions are then first
// compared as they are, and have to pass both comparisons. The result is always that of the last one.
ComparisonResult compare_despite_edits(const Request& request, const VersionPair& sides, Tools& tools,
                                       const ComparisonOptions& options, const CompareOnce& compare_once);

// Replaces the unmatched benchmarks by those of the real versions, if the old version has taken files of the new one.
void keep_unmatched(MatchedBenchmarks& matched, const EditedBenchmarks& edited);

// Adds a note to the verdict of each edited benchmark, and returns the findings that list them.
std::vector<Finding> mark_edited(std::span<Verdict> verdicts, const EditedBenchmarks& edited);
bool is_edited(const Verdict& verdict, std::span<const Finding> findings);

}  // namespace harness
