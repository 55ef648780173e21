// Records how long the most recent build of a repository took, as an estimate for the next builds.
#pragma once

#include <filesystem>
#include <fstream>

#include "harness/git/repository.h"

namespace harness {

inline std::filesystem::path build_time_file(const Repository& repository) {
  return std::filesystem::path(repository.lock_file()).replace_filename("last-build-seconds");
}

inline void record_build_time(const Repository& repository, double seconds) {
  std::ofstream(build_time_file(repository)) << seconds;
}

// Returns 0 if no build time was recorded.
inline double last_build_s(const Repository& repository) {
  double seconds = 0;
  std::ifstream(build_time_file(repository)) >> seconds;
  return seconds;
}

}  // namespace harness
