// Judges a change that edits its own benchmarks. A halved input can hide code that is twice as slow, and a doubled one
// isn't a slowdown, so a gate gives the old version the new version's benchmark files, and judges by that.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "harness/gate/verdict.h"

namespace harness {

struct MatchedBenchmarks;
struct VersionPair;

struct EditedBenchmarks {
  std::map<std::string, std::set<std::string>> files = {};  // the edited files, by the name of the benchmark
  std::string own_files_reason = {};  // If it's empty, both versions have the new version's files.
  // With the new version's files on both sides, only this list shows which benchmarks are new, missing or incomparable.
  std::optional<std::vector<gate::Evidence>> unmatched = {};
};

// Marks the tasks whose own files are equal on both sides. If the old version has taken files of the new one, it also
// replaces the unmatched benchmarks by those of the real versions.
void apply_edits(MatchedBenchmarks& matched, const EditedBenchmarks& edited, const VersionPair& sides);

// Adds a note to the verdict of each edited benchmark, and returns the findings that list them.
std::vector<Finding> mark_edited(std::span<Verdict> verdicts, const EditedBenchmarks& edited);

}  // namespace harness
