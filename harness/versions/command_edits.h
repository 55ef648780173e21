// Notices that a change edits the commands of a suite in bench.toml. An argument can set the size of the input, so this
// counts as an edit of the suite's benchmarks.
#pragma once

#include <set>
#include <string>

#include "harness/versions/version_pair.h"

namespace harness {

// Returns the new version's names of the suites whose `command`, `prepare` or loads differ from the old version's. It
// returns nothing unless both versions are commits.
std::set<std::string> suites_with_edited_commands(const VersionPair& sides);

// Gives each of base's suites the commands that it has in head.
void take_commands(Config& base, const Config& head);

}  // namespace harness
