// Reads the peak memory of this process, for benchmarks that report it.
#pragma once

#include <cmath>
#include <cstdlib>
#include <fstream>
#include <string>

namespace workloads {

// The peak of this process. getrusage() isn't used, because it never returns less than the parent's peak. If Linux
// doesn't report it, this returns NaN, and the launch fails.
inline double peak_memory_bytes() {
  std::ifstream status("/proc/self/status");
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with("VmHWM:")) return std::strtod(line.c_str() + 6, nullptr) * 1024;
  }
  return std::nan("");
}

}  // namespace workloads
