// Earlier names for the declarations of the header below.
#pragma once

#include "harness/compare/times/resume.h"
#include "harness/compare/times/runner.h"

namespace harness {

void restore_pairs(Store& store, std::int64_t session, std::span<BenchmarkState> states);

inline void take_back_pairs(Store& store, std::int64_t session, std::span<BenchmarkState> states) {
  restore_pairs(store, session, states);
}

}  // namespace harness
