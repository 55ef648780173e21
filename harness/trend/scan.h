// Scans the stored history of every series for changes, and works out how they affect the known regressions.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/config/filter.h"
#include "harness/config/policy.h"
#include "harness/runs/series_values.h"
#include "harness/trend/changes.h"
#include "harness/trend/life.h"

namespace harness {
class BranchHistory;
}

namespace trend {

struct ScanRequest {
  harness::Filter filter = {};
  std::vector<std::string> lanes = {};  // globs; empty means every lane
  std::vector<std::string> impls = {std::string(harness::own_impl)};
  std::string reference = {};                  // a frozen implementation that values are divided by, or ""
  double tolerance = 0.05;                     // a larger relative change opens a regression
  bool secondary = false;                      // also scan each benchmark's secondary metrics
  bool declared = false;                       // also scan the declared metrics
  std::optional<harness::Policy> policy = {};  // If the gate's tolerance for a series is smaller, that one counts.
};

// Returns the request that a project's list of regressions comes from.
ScanRequest project_request(const std::string& project);

struct ScannedSeries {
  double tolerance = 0;           // as a fraction
  double limit = 0;               // the same, on the scale of its changes; a smaller change doesn't count
  std::vector<bool> is_repeated;  // for each point
};

struct ScanResult {
  std::vector<harness::SeriesHistory> histories;
  std::vector<harness::ChangePoint> changes;
  std::vector<Turn> turns;                       // changes of the regressions' states
  std::vector<harness::Regression> regressions;  // the regressions of `histories`, with `turns` applied
  std::int64_t newest = 0;                       // the session of the latest point in any history
  std::vector<harness::Finding> findings;
  std::size_t short_ones = 0;   // the number of histories with too few points
  std::set<std::string> noisy;  // benchmarks in which a slowdown by a third could go unnoticed
  // The benchmarks whose newest runs are much worse, but too few for a step, with their change as a fraction.
  std::map<std::string, double> far_off = {};
  std::vector<harness::Regression> other_regressions = {};  // Their series weren't scanned, or have no history.
  std::set<std::int64_t> decided = {};                      // the regressions whose state a person has chosen
  std::map<std::int64_t, ScannedSeries> series = {};        // by the ids of `histories`
};

// Returns both kinds of regressions, by their numbers. Those that haven't been stored have the number 0, and come last.
std::vector<harness::Regression> all_regressions(const ScanResult& scan);

// Returns whether both describe one regression, which may not have a number yet.
bool is_same_entry(const harness::Regression& one, const harness::Regression& other);

ScanResult scan_histories(const ScanRequest& request, harness::History& history);

// Adds a finding if blame ranges name commits that are missing from the repository containing `project`.
void find_rewritten(ScanResult& scan, const std::string& project);

// Scans the metrics that the project judges, and marks what it has accepted. All commands read the history this way.
ScanResult scan_project(ScanRequest request, harness::BranchHistory& history, const std::string& project);

// Scans with project_request(), and stores the result unless the database refuses that, for example as read-only.
ScanResult update_regressions(harness::BranchHistory& history, const std::string& project);

// Stores the changes, the regressions' new states and the time of the scan. Gives new regressions their ids.
void store(ScanResult& scan, harness::History& history);

}  // namespace trend
