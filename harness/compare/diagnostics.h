// Collects the warnings and notes of a comparison, without duplicates.
#pragma once

#include <algorithm>
#include <span>
#include <vector>

#include "harness/model/model.h"

namespace harness {

struct Diagnostics {
  std::vector<Finding> findings = {};
  std::vector<Finding> doubts = {};  // the findings that make the session untrustworthy, or withhold a verdict

  void add(const Finding& finding) {
    // Both sides may report the same finding.
    if (std::find(findings.begin(), findings.end(), finding) == findings.end()) findings.push_back(finding);
  }
  void add(std::span<const Finding> more) {
    for (const Finding& finding : more) add(finding);
  }
  void add(const Diagnostics& more) {
    add(more.findings);
    doubts.insert(doubts.end(), more.doubts.begin(), more.doubts.end());
  }
  void add_blocking(std::span<const Finding> reasons) {
    add(reasons);
    doubts.insert(doubts.end(), reasons.begin(), reasons.end());
  }
};

}  // namespace harness
