#include "harness/runs/failed_runs.h"

#include <map>

#include "harness/model/notices.h"

namespace harness {

std::vector<Finding> failed_runs(std::span<const Launch> launches) {
  std::map<std::string, std::size_t> runs;
  std::map<std::pair<std::string, std::string>, std::size_t> failed;
  for (const Launch& launch : launches) {
    if (set_aside(launch)) continue;
    for (const std::string& benchmark : launch.benchmarks) {
      ++runs[benchmark];
      if (!launch.failure.empty()) ++failed[{benchmark, launch.failure}];
    }
  }
  std::vector<Finding> findings;
  for (const auto& [key, count] : failed) {
    const auto& [benchmark, failure] = key;
    findings.push_back(notices::failed_runs(benchmark, count, runs[benchmark], failure));
  }
  return findings;
}

}  // namespace harness
