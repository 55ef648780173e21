// A benchmark that failed, and wasn't launched again.
#pragma once

#include <cstdint>
#include <string>

namespace harness {

struct BenchmarkFailure {
  std::int64_t session;
  std::string suite_name, benchmark, impl, lane, why;
  bool skipped = false;  // the suite itself skipped it; `why` has the reason
};

}  // namespace harness
