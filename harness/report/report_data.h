// Decides what a report shows, and loads it: one session with those that it started, and only for a run of the branch
// also that branch's history. Each section of the report is built by a source file that reads this data and adds keys
// to the page's JSON (see README.md).
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/store/store.h"
#include "harness/trend/scan.h"
#include "harness/trend/summary_text.h"

namespace harness {
class BranchHistory;
}

namespace page {

using nlohmann::json;

struct ReportOptions {
  // This is a number, a uuid or its prefix, or @last for the newest session. "" means the newest one that was measured
  // here, or with `branch` its newest run.
  std::string session = {};
  std::string baseline = {};    // an earlier session whose values are also shown, or ""
  std::string repository = {};  // the project's URL, for links to commits, or ""
  std::string project = {};     // the folder with bench.toml, whose repository has the commits, or ""
  std::string journal = {};     // the database with the ideas of optimisation loops; "" means the report's database
  bool is_served = false;       // if set, the page can link to the URLs of `serve`
  std::string branch = {};      // whose history is shown; "" means HEAD
};

// A session with all its launches.
struct SessionData {
  harness::Session session = {};
  std::vector<harness::Launch> launches = {};  // includes failed and discarded ones
};

// A target that sets a limit on the values of one benchmark.
struct TargetLimit {
  std::string benchmark, lane;
  double maximum = 0;
  std::string text;  // "target < 50 ms"
  std::int64_t series = 0;
};

struct ReportData {
  harness::Store* store = nullptr;
  ReportOptions options = {};
  std::int64_t now_ns = 0;  // ages are relative to this time
  std::vector<harness::Session> sessions = {};
  SessionData measured = {};
  harness::ComparisonResult result = {};     // with the verdicts worst first
  std::optional<SessionData> run = {};       // this session, if it has absolute values
  std::optional<SessionData> baseline = {};  // set if the options name one
  std::shared_ptr<harness::BranchHistory> history = {};
  trend::ScanResult trends = {};
  trend::Commits commits = {};
  std::vector<TargetLimit> limits = {};                         // drawn in the charts
  std::map<std::string, std::set<std::string>> platforms = {};  // by benchmark

  bool is_comparison() const;
  bool shows_branch() const;
  bool has_history() const;  // true if some benchmark was measured twice
  void find_platforms();     // fills `platforms` from the session's launches
};

// Returns the session with that name, or the newest one that has ended if `name` is empty. Returns nothing unless
// exactly one matches.
std::optional<harness::Session> session_by_name(const std::vector<harness::Session>& all, const std::string& name);

// Returns nothing if no session has a report of its own. Throws Error(usage) for an unknown session name.
std::optional<ReportData> load_report_data(harness::Store& store, const ReportOptions& options);

}  // namespace page
