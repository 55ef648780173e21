// Counts the targets that are met, for the summary at the top of every screen and page.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "harness/targets/budget.h"

namespace budget {

struct TargetTally {
  std::size_t met = 0, measured = 0;  // `measured` counts the targets that have a value
  std::size_t missed_musts = 0;       // the number of results from missed_must_haves()
  std::size_t unmeasured = 0, unmeasurable = 0;

  std::string text() const;  // "47 of 71 targets are met"
  std::string rest() const;  // ", 3 must-haves are not", or ""
  std::string open() const;  // "31 targets aren't measured yet, and 16 can't be measured here.", or ""
};

// A plan may state one limit for one figure in several places. This sets `repeats` for all but the first of the lowest
// tier, so that each target counts once, whether it's reached or missed.
void mark_repeated_targets(std::span<const Budget> targets, harness::Scorecard& card);

// Returns the missed targets of tier 1, in their original order.
std::vector<const harness::BudgetResult*> missed_must_haves(const harness::Scorecard& card);

// Sorts the missed and unsure targets by what it would take to reach them. Groups without a target are left out.
struct MissGroup {
  std::string name;                       // such as "can be improved"
  std::vector<std::size_t> targets = {};  // positions in the scorecard
};
std::vector<MissGroup> miss_groups(std::span<const Budget> targets, const harness::Scorecard& card);

// Returns a text such as "20 of 34 cases met, 13 missed, 1 unsure", or "" if the target has only one case.
std::string cases_text(const harness::BudgetResult& result);

// Returns a text such as "B" or "C to A". A mean hides a missed must-have, so the overall score then has no grade.
std::string grade_text(const harness::ScorePart& score, const harness::Scorecard& card);

// Returns nothing if no benchmark has measured any target, because the results then belong to another project.
std::optional<TargetTally> reached(const harness::Scorecard& card);

}  // namespace budget
