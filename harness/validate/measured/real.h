// All studies of real code on this machine, in one run.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/model/listener.h"
#include "harness/validate/measured/render.h"

namespace study {

struct RealStudy {
  std::vector<std::string> parts = {"spread", "floor", "ratio", "planted", "overhead"};
  std::string suite;         // whose benchmarks are compared with themselves; "": the stranger beside swarmperf
  std::size_t pairs = 16;    // per benchmark and pairing mode
  std::size_t sessions = 3;  // per kind of work and planted slowdown
  std::size_t launches = 200;
  std::uint64_t seed = 1;
};

// Throws Error(usage) where there is no executable to compare with itself.
Results run_real(const RealStudy& wanted, harness::Listener& listener);

}  // namespace study
