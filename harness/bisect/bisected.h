// What a bisection found: the commits that were looked at, oldest first, and the one that brought the change.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/gate/bisection.h"
#include "harness/git/commits.h"
#include "harness/model/model.h"
#include "harness/support/error.h"

namespace harness {

// Whether the new version reached its time limit. A bisection counts that as slower, by an unknown amount.
inline bool has_timed_out(const Verdict& verdict) {
  return verdict.verdict == VerdictKind::slower && verdict.unmeasured == Unmeasured::failed;
}

// One commit beside the good one.
struct BisectStep {
  std::size_t position = 0;  // in the line
  gate::Answer answer = gate::Answer::untold;
  std::optional<Verdict> verdict;  // none where nothing was measured
  std::string why;                 // "" or why it was not told
  std::int64_t session = 0;
};

struct Bisected {
  Machine machine;
  std::string good, bad;  // as they were named
  std::string good_commit;
  std::vector<LineCommit> line;              // after the good one, up to the bad one
  BisectStep ends;                           // bad beside good
  std::vector<BisectStep> steps;             // by position
  std::size_t first = 0, last = 0;           // those that may have brought it
  std::optional<BisectStep> against_parent;  // the last one against the parent of the first
  Exit exit = Exit::no_verdict;
};

}  // namespace harness
