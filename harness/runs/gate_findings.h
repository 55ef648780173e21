// Works out which of the slowdowns that gates found are on a branch. A gate counts if the diff that it judged is the
// diff that landed, and the newest such gate decides. A finding only ends with a later measurement, an exact inverse
// patch, or the removal of its benchmark.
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
  std::int64_t changed_ns = 0;           // when it got that state
  std::vector<std::int64_t> gates = {};  // the sessions that judged the change
};

// Returns the gate with this id, or null unless it compared two versions. `sessions` are sorted by their ids.
const Session* gate_among(std::span<const Session> sessions, std::int64_t id);

JudgedChange change_judged_by(const Session& gate);

// Returns a key that is the same for one figure on all kinds of machines.
std::string gate_figure_key(const Series& series);

// `vouched` are the stored entries that people have dealt with. If their commits are on the branch, their gates count
// whatever the diffs are.
std::vector<GateFinding> gate_findings(std::span<const Session> sessions, std::span<const GateVerdict> verdicts,
                                       std::span<const Regression> vouched, ChangeTracker& changes);

// Returns whether the later gate judged the earlier one's commits again, perhaps with further ones.
bool is_same_change(const Session& earlier, const Session& later, ChangeTracker& changes);

}  // namespace harness
