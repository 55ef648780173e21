// Classifies the edit of one source file that has benchmarks. Only a few kinds of edits are known to leave them alone:
// comments, added imports, added benchmarks and tests, and removed unit tests. If in doubt, an edit counts as one of
// both the benchmarks and the code under test, so that the gate compares both ways.
#pragma once

#include <string>

#include "harness/versions/benchmark_edits.h"

namespace harness {

// `path` is relative to bench.toml.
BenchmarkEdit classify_source_edit(const std::string& path, const std::string& old_text, const std::string& new_text);

}  // namespace harness
