// A benchmark that has become five times as fast may no longer do its work. This reports functions of the project that
// it no longer enters (W132), and warnings that only the new version prints (W133).
#pragma once

#include <array>
#include <span>
#include <vector>

#include "harness/config/policy.h"
#include "harness/gate/verdict.h"
#include "harness/pairing/launcher.h"
#include "harness/versions/version_pair.h"

namespace harness {

// If the new version is faster and leaves coroutines that never run, the evidence becomes `incomparable`. `pairs` are
// those that were measured.
std::vector<Finding> check_suspicious_speedup(gate::Evidence& evidence, const Task& task,
                                              std::span<const std::array<Launch, 2>> pairs, const VersionPair& sides,
                                              const Policy& policy, Launcher& launcher);

}  // namespace harness
