// Recognises C++ benchmarks that Emscripten has compiled for Node. Their files usually only exist in memory, so they
// print their results instead. Their CPU time is the wall clock.
#pragma once

#include <algorithm>
#include <string>

#include "harness/process/suite.h"

namespace harness {

inline constexpr const char* emscripten_platform = "node";

// Returns the module that lies beside a script of the command and has its name, as speed.wasm beside speed.js; or "".
std::string emscripten_module_of(const SuiteSpec& suite);

bool contains_google_benchmark(const std::string& module);

inline bool runs_with_emscripten(const SuiteSpec& suite, const Listing& listing) {
  return suite.kind == SuiteKind::benchmark && !listing.declared && listing.lane == emscripten_platform;
}

// Returns how long the benchmark itself prepares data, if its process spends `untimed_s` before it measures. Under
// Node, Google Benchmark first takes a second to estimate the processor's frequency, which no author can mend.
inline double own_preparation_s(double untimed_s, const SuiteSpec& suite, const Listing& listing) {
  return runs_with_emscripten(suite, listing) ? std::max(0.0, untimed_s - 1) : untimed_s;
}

// Returns Google Benchmark's JSON, without the lines that the benchmarks have printed in between.
std::string printed_benchmark_json(const std::string& output);

}  // namespace harness
