// Reads the peak and the resident memory of this process, for benchmarks that report it.
#pragma once

#include <cmath>
#include <cstdlib>
#include <fstream>
#include <string>

namespace workloads {

// If Linux doesn't report the field, this returns NaN, and the launch fails.
inline double process_status_bytes(const std::string& field) {
  std::ifstream status("/proc/self/status");
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with(field)) return std::strtod(line.c_str() + field.size(), nullptr) * 1024;
  }
  return std::nan("");
}

// getrusage() isn't used, because it never returns less than the parent's peak.
inline double peak_memory_bytes() { return process_status_bytes("VmHWM:"); }
inline double resident_bytes() { return process_status_bytes("VmRSS:"); }

}  // namespace workloads
