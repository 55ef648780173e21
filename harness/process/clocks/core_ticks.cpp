#include "harness/process/clocks/core_ticks.h"

#include <fstream>
#include <sstream>
#include <string>

#include "harness/process/machine/quiet_machine.h"

namespace harness {

std::optional<CoreTicks> core_ticks(int core) {
  if (assumes_quiet_machine()) return std::nullopt;
  std::ifstream file("/proc/stat");
  const std::string name = "cpu" + std::to_string(core) + " ";
  for (std::string line; std::getline(file, line);) {
    if (!line.starts_with(name)) continue;
    std::istringstream fields(line.substr(name.size()));
    CoreTicks ticks = {};
    for (double& value : ticks) fields >> value;  // old kernels have fewer fields
    return ticks;
  }
  return std::nullopt;
}

}  // namespace harness
