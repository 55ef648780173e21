// Handles suites that fail to list their benchmarks because they need an argument, crash, or aren't suites at all. Each
// such suite is reported, and the others are still measured. If the suite may have contained a requested benchmark,
// this counts as a failure of the new version.
#pragma once

#include <array>
#include <memory>
#include <string>
#include <vector>

#include "harness/support/error.h"
#include "harness/versions/benchmark_selection.h"
#include "harness/versions/measurement_tools.h"

namespace harness {

// A comparison ends with this error if a suite's failure leaves nothing to compare.
struct UnlistedVersion : Error {
  UnlistedVersion(const UnlistedSuite& failure, bool of_head)
      : Error(failure.error), suite(failure.suite), is_head(of_head) {}
  std::string suite;
  bool is_head;
};

// Returns a warning (W123) for each suite. `side` may be empty.
std::vector<Finding> findings_of(const std::vector<UnlistedSuite>& unlisted, const std::string& side);

// Lists the suites in order to find one benchmark by its name, or a part of it. A suite that can't be listed is
// reported and skipped, unless no other suite has the benchmark; then its error is thrown.
std::vector<std::unique_ptr<Arm>> arms_for(const std::string& benchmark, Tools& tools,
                                           const std::vector<SuiteSpec>& suites, const std::vector<std::string>& lanes);
// Does the same for two versions, base and head. If only one version has the benchmark, a listing error in the other
// version is thrown only if it comes from the suite that contains the benchmark.
std::array<std::vector<std::unique_ptr<Arm>>, 2> arms_for(const std::string& benchmark, Tools& tools,
                                                          const std::vector<SuiteSpec>& base,
                                                          const std::vector<SuiteSpec>& head,
                                                          const std::vector<std::string>& lanes);

// Calls match() on the listed suites, and adds a failure for each suite that head can't list. That suite is removed
// from `base`, so its benchmarks don't count as missing. If the filter only selects benchmarks of other suites, the
// failure becomes a finding. Throws the suite's error if nothing matches.
MatchedBenchmarks match_listed(std::vector<std::unique_ptr<Arm>>& base,
                               const std::vector<UnlistedSuite>& unlisted_in_base,
                               const std::vector<std::unique_ptr<Arm>>& head,
                               const std::vector<UnlistedSuite>& unlisted_in_head, const Selection& selection);

}  // namespace harness
