#include "harness/cli/installation.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdlib>
#include <string>
#include <utility>
#include <vector>

#include "harness/process/machine/machine.h"

namespace cli {

void warn_if_installation_is_incomplete() {
  static bool is_checked = false;
  if (std::exchange(is_checked, true) || std::getenv("SWARMPERF_PARTIAL_INSTALL") != nullptr) return;
  std::vector<std::string> missing = {"swarmperf-control", "swarmperf-control-node"};
#if defined(__x86_64__) || defined(__aarch64__)
  missing.insert(missing.begin(), {"swarmperf-clock.so", "swarmperf-heap.so", "swarmperf-allocations.so",
                                   "swarmperf-sweep.so", "swarmperf-launch"});
#endif
  std::erase_if(missing, [](const std::string& name) { return !harness::beside_this_executable(name).empty(); });
  if (missing.empty()) return;
  fmt::print(stderr,
             "warning: this installation is incomplete, so results may be wrong. Missing next to swarmperf: {}. "
             "Install it again, or link to the program instead of copying it.\n",
             fmt::join(missing, ", "));
}

}  // namespace cli
