// Works out which of the slowdowns that gates found are on a branch. A finding belongs to the gate's head, so it
// reaches a branch when that change does, and a discarded edit or an abandoned branch leaves nothing behind.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "harness/git/change_tracker.h"
#include "harness/model/history.h"
#include "harness/store/gate_history.h"

namespace harness {

struct GateFinding {
  GateVerdict slowdown;  // by the last gate that saw it
  LineRange range;
  Word<RegressionState> state;
  std::int64_t changed_ns = 0;                 // when it got that state
  std::vector<std::int64_t> gates = {};        // the sessions that judged the change
  std::vector<std::int64_t> regressions = {};  // the stored entries for it
};

// `sessions` are sorted by their ids. The states only follow from the gates and from git.
std::vector<GateFinding> gate_findings(std::span<const Session> sessions, std::span<const GateVerdict> verdicts,
                                       std::span<const Regression> stored, ChangeTracker& changes);

// Returns whether the later gate judged the same change again, perhaps with further commits or an amended one.
bool is_same_change(const Session& earlier, const Session& later, ChangeTracker& changes);

}  // namespace harness
