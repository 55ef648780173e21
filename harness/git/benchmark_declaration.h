// Finds the line that declares a benchmark, so that CI can annotate the code with a slowdown. Suites that use our
// protocol report the line themselves, but suites of other tools don't.
#pragma once

#include <string>

namespace harness {

// Returns a location such as "bench/parse_bench.cpp:12", relative to the repository that contains `folder`, or ""
// unless exactly one line matches. Searches `commit`, or the work tree if `commit` is empty.
std::string declaration_of(const std::string& benchmark, const std::string& folder, const std::string& commit);

}  // namespace harness
