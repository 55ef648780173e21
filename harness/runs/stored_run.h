// Finds a stored run by name: @last, @prev, @last-good, @blessed, #12, 12, a UUID or its prefix, a measured commit (as
// a hash or a git ref), or a file in any format that can be imported.
#pragma once

#include <string>
#include <vector>

#include "harness/model/model.h"
#include "harness/store/store.h"
#include "harness/text/benchmark_packages.h"

namespace harness {

struct StoredRun {
  std::string label;  // the name shown to the user
  std::string machine_class, commit;
  std::string conditions = "{}";  // further details of the machine, as JSON
  Packages packages = {};
  std::int64_t started_ns = 0;
  std::vector<Launch> launches;
  std::vector<Finding> findings;  // warnings about information that the file lacks
  bool from_file = false;
};

// Returns whether the run holds the sides of a comparison. has_pairs() also requires that they were measured in pairs.
bool has_sides(const StoredRun& run);
bool has_pairs(const StoredRun& run);
// Returns the launches of one side as a separate run.
StoredRun side_of(const StoredRun& run, Side side);

// Finds a run by name. @last is the newest run, and @prev the one before it on the same kind of machine. `db` is opened
// only if `name` isn't a file. Throws Error(usage) for an unknown name, and Error(store) for an invalid database.
StoredRun find_run(const std::string& db, const std::string& name);
// Loads the measurements of a session.
StoredRun stored_run(Store& store, const Session& session);

}  // namespace harness
