// A program that caches its results in TMPDIR or XDG_CACHE_HOME only does the work in its first run. Users experience
// both cold and warm runs, so both are compared.
#pragma once

#include "harness/model/listener.h"
#include "harness/versions/version_pair.h"

namespace harness {

// Adds a suite "NAME (first run)" to both commits for each command without `prepare` whose trial left files in those
// folders.
void add_first_runs(Version& base, Version& head, Listener& listener);

// Returns W128 for each command without `prepare` that reads a file which its earlier run wrote into the version's own
// tree. Such a file can't be removed for a first run, because the ordinary runs have the same tree.
std::vector<Finding> find_caches_in_tree(const Version& version);

}  // namespace harness
