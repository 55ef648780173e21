// Summarises the current state of the histories: which benchmarks became slower and still are, which became faster,
// since which commits, and by how much.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/trend/scan.h"

namespace trend {

// The part of a slowdown that remains. Later runs may have recovered some of it; a later slowdown counts separately.
struct RemainingSlowdown {
  const harness::ChangePoint* change;  // the change that opened the regression
  double size;                         // a log ratio or a difference; positive is worse
};
// `changes` lists the change points of the regression's series, in history order. Returns nothing if none of them
// matches the regression, in which case only the regression's recorded size is known.
std::optional<RemainingSlowdown> remaining_slowdown(const harness::Regression& regression,
                                                    std::span<const harness::ChangePoint> changes);

// A change of one benchmark that is still in effect.
struct CurrentChange {
  const harness::SeriesHistory* history = nullptr;
  std::int64_t regression = 0;  // 0 for a speed-up, or if the better direction is unknown
  std::string owner = {};
  std::int64_t session = 0;                       // the first session that shows the change
  double size = 0, was = 0;                       // the current and the original size; positive is worse
  std::optional<double> before = {}, after = {};  // the levels, in the history's unit
  std::string reason = {};                        // why it's accepted, if it is
};

// A group of changes that happened together, the largest first. A benchmark that changed on several kinds of machines
// appears once; by_machine.h has the result for each machine.
struct Block {
  bool is_drift = false;                    // no single commit caused it
  std::int64_t since_ns = 0;                // when the first affected commit was made, or else measured
  std::string commit_before, commit_after;  // the culprit is in (before, after]; "" if unknown
  std::vector<CurrentChange> entries;
  bool is_accepted = false;
  std::string culprit = {};  // the commit that a gate or `bisect` found in that range, or ""
};

// Whether the change lasts, and reaches the tolerance of its history.
bool counts(const harness::ChangePoint& change, const harness::SeriesHistory& history, const ScanResult& scan);

// How a history stands today. The terminal, the JSON and the page all show this. Each list has the largest change first
// and drifts last. A series that's in none of them is unchanged: nothing that lasts has reached its tolerance.
struct HistoryResult {
  std::vector<Block> slower = {};    // the open regressions
  std::vector<Block> accepted = {};  // slowdowns, too, but the project has agreed to them
  std::vector<Block> faster = {};
  std::vector<Block> changed = {};  // counters whose better direction is unknown
};
// The result points into `scan`.
HistoryResult history_result(const ScanResult& scan);

// Returns the time by which a point is sorted in the history: its commit time, or else its measurement time.
std::int64_t when_ns(const harness::Point& point);

}  // namespace trend
