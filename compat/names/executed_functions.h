// Earlier names for the declarations of the header below.
#pragma once

#include "harness/impact/executed_functions.h"

namespace harness {

using RanFunctions = ExecutedFunctions;
inline ExecutedFunctions ran_functions(const std::string& file) { return read_executed_functions(file); }
inline ExecutedFunctions parse_ran_functions(const std::string& text) { return parse_executed_functions(text); }
inline std::set<std::string> entering_nothing_altered(
    const ExecutedFunctions& before, ExecutedFunctions now,
    const std::function<ExecutedFunctions(const std::set<std::string>& benchmarks)>& run) {
  return find_unaffected_benchmarks(before, std::move(now), run);
}

}  // namespace harness
