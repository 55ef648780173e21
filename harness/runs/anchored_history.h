// Joins the ratios of commits to their anchors into one line for all machines. A ratio comes from pairs, so it doesn't
// depend on how fast the machine was on that day. record/anchor_measurement.h measures the ratios.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/runs/series_values.h"
#include "harness/store/anchor_history.h"

namespace harness {

struct AnchoredPoint {
  double below = 0, above = 0;  // how far its 95 % interval reaches, as log ratios
  bool is_edited = false;       // this commit edited the benchmark
  bool is_unlinked = false;     // nothing links it to the previous point, so it merely continues at that level
  std::string machine = {};
  double inherited_variance = 0;  // the sum over the ratios that lead to its anchor
};

// A change from the previous point that pairs of the two commits have confirmed.
struct ConfirmedStep {
  std::size_t position = 0;
  double change = 0;  // the log ratio of the two levels
  std::int64_t session = 0;
  std::optional<Cause> cause = {};
};

struct AnchoredLine {
  std::vector<std::optional<AnchoredPoint>> points;  // one for each point of the history
  std::vector<ConfirmedStep> steps;
  std::vector<SeriesHistory> absolute;  // the times as they were measured, on each kind of machine
};

// Replaces the points that have ratios by one history for each benchmark, scaled to the times of the machine that
// measured most of them. No absolute time is part of it: that machine's earlier points get a line of their own
// (plain_runs.h), and those of other machines keep their histories.
std::vector<SeriesHistory> join_by_anchors(std::vector<SeriesHistory> histories, History& history);

// Returns the hash of the benchmark's code at each point, or "" if the hash is unknown.
std::vector<std::string> code_hashes_of(History& history, const SeriesHistory& h);

// Returns whether each point of a backfill only repeats what was measured at an earlier one. `codes` are its hashes.
std::vector<bool> repeated_points(const SeriesHistory& h, std::span<const std::string> codes);

// Returns the confirmed step at this session of the history, or null.
const ConfirmedStep* confirmed_step_at(const SeriesHistory& history, std::int64_t session);

}  // namespace harness
