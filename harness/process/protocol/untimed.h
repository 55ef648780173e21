// A benchmark that exists for another figure has the tag "untimed". Its time is stored, but never judged.
#pragma once

#include <algorithm>

#include "harness/process/suite.h"

namespace harness {

inline bool is_untimed(const Benchmark& benchmark) { return std::ranges::count(benchmark.tags, "untimed") > 0; }
inline bool is_untimed(const Series& series) { return series.primary && !series.judged && series.metric == "time"; }

}  // namespace harness
