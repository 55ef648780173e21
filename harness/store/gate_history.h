// Reads what all gates of a database said about the benchmarks that one of them found slower.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/model/model.h"

namespace harness {

struct GateVerdict {
  std::int64_t session = 0, series = 0;
  Verdict verdict = {};
};

class GateHistory {
 public:
  virtual ~GateHistory() = default;

  // Returns the verdicts in the order of their sessions, except those of a gate whose self-check failed.
  virtual std::vector<GateVerdict> gate_verdicts() = 0;
};

}  // namespace harness
