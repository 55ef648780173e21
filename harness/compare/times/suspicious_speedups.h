// Checks whether a benchmark that has become much faster still does its work.
#pragma once

#include <array>
#include <span>
#include <vector>

#include "harness/gate/verdict.h"
#include "harness/pairing/launcher.h"
#include "harness/versions/version_pair.h"

namespace harness {

// A benchmark that has become five times as fast may no longer do its work. This function reports the project's
// functions that the benchmark no longer calls (W132), and warnings that only the new version prints (W133). If the new
// version is faster and creates coroutines that it never awaits, the evidence becomes `incomparable`. `pairs` are the
// benchmark's measured pairs.
std::vector<Finding> check_suspicious_speedup(gate::Evidence& evidence, const Task& task,
                                              std::span<const std::array<Launch, 2>> pairs, const VersionPair& sides,
                                              const Policy& policy, Launcher& launcher);
// Whether that function has returned the finding.
bool is_suspicious_speedup(const Finding& finding);

}  // namespace harness
