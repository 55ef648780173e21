// Prepares the two versions of a comparison: it builds commits, or uses existing build folders or commands.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/config/config.h"
#include "harness/git/edited_functions.h"
#include "harness/git/judged_commits.h"
#include "harness/model/model.h"
#include "harness/versions/measurement_tools.h"
#include "harness/versions/request.h"

namespace harness {

class Footprints;

struct Version {
  Build build;
  std::vector<SuiteSpec> suites;
  std::shared_ptr<Footprints> footprints = {};  // only set for commits that swarmperf built
};

struct VersionPair {
  Version base, head;
  Policy policy;                  // base's policy, if it has one
  std::vector<Rename> renames;    // declared by head
  std::vector<Finding> findings;  // about the versions, rather than their benchmarks
  std::string layout;             // code layout: "shuffled", "aligned" (a single order) or "as-built"
  // "executable" or "build" if the two versions may have different layouts, which can change times by a few per cent.
  // Otherwise "".
  std::string unlike_layouts = {};
  bool is_one_build = false;  // any difference between the sides is noise
  // These are only set for commits: which ones are judged, and which functions they edit.
  JudgedCommits commits = {};
  EditedFunctions edited = {};
  std::map<std::string, std::vector<std::string>> added_benchmarks = {};  // by file (unregistered_benchmarks.h)
  std::vector<Rename> moved_files = {};                                   // paths from the repository's root
};

// Throws Error(usage) if a side doesn't exist, and Error(build) if it doesn't build.
VersionPair prepare_versions(const Request& request, Tools& tools);

// Returns the policy in force without building anything, or the default one if it can't be read.
Policy policy_of_base(const Request& request, Tools& tools);

struct Selection;
// Returns the benchmarks that the request and the policy ask for.
Selection selection_of(const Request& request, const VersionPair& sides);

// Applies the time limit for one launch, if there is one, to all suites.
void limit_launches(const MeasurementOptions& measuring, std::vector<SuiteSpec>& suites);

}  // namespace harness
