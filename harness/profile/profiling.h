// Finds the functions in which a benchmark spends its time, and those that a change made slower. Profiling has
// overhead, so its launches aren't part of any other series.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/profile/profile_result.h"
#include "harness/versions/measurement_tools.h"
#include "harness/versions/request.h"

namespace harness {

struct ProfileRequest {
  std::string benchmark = {};         // its name, or a filter that matches only this benchmark
  std::optional<Request> sides = {};  // two builds to compare; if unset, only this build is profiled
  MeasurementOptions measuring = {};
  std::string suite = {};     // for a single build: a command, or one suite of bench.toml
  std::int64_t launches = 8;  // per build
};

ProfileResult profile(const ProfileRequest& request, Tools& tools);

}  // namespace harness
