#include "harness/process/clocks/timed_parts.h"

#include <fstream>

namespace harness {

TimedParts read_timed_parts(const std::string& folder) {
  constexpr double time_slice_s = 0.005;
  TimedParts parts;
  if (folder.empty()) return parts;
  std::ifstream file(folder + "/timed");
  double begin_ns = 0, end_ns = 0;
  for (std::string name; file >> begin_ns >> end_ns && std::getline(file.ignore(), name);)
    parts[name] = {1e-9 * begin_ns - time_slice_s, 1e-9 * end_ns + time_slice_s};
  return parts;
}

}  // namespace harness
