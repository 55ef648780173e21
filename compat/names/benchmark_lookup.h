// Earlier names for the declarations of the header below.
#pragma once

#include "harness/versions/benchmark_lookup.h"

namespace harness {

inline std::string whole_name(const std::string& part, const std::vector<std::unique_ptr<Arm>>& arms,
                              const std::vector<std::unique_ptr<Arm>>& others = {}) {
  return resolve_benchmark_name(part, arms, others);
}

}  // namespace harness
