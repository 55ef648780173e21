#include "harness/process/machine/cpu_quota.h"

#include <algorithm>
#include <filesystem>
#include <fstream>

namespace harness {
namespace {

namespace fs = std::filesystem;

std::optional<double> quota_in(const fs::path& group) {
  double quota = 0, period = 0;
  if (std::ifstream cpu_max(group / "cpu.max"); cpu_max) {
    cpu_max >> quota >> period;  // "max" fails to parse, which means no limit
  } else {
    std::ifstream(group / "cpu.cfs_quota_us") >> quota;  // -1 means no limit
    std::ifstream(group / "cpu.cfs_period_us") >> period;
  }
  return quota > 0 && period > 0 ? std::optional(quota / period) : std::nullopt;
}

// Checks the middle field of a line of /proc/self/cgroup (NUMBER:CONTROLLERS:PATH). It's empty in cgroup version 2.
bool controls_cpu(const std::string& controllers) {
  return controllers.empty() || ("," + controllers + ",").find(",cpu,") != std::string::npos;
}

}  // namespace

std::optional<double> cpu_quota(const std::string& root) {
  std::optional<double> tightest;
  std::ifstream groups(fs::path(root) / "proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    const std::size_t first = line.find(':'), second = line.find(':', first + 1);
    if (second == std::string::npos) continue;
    const std::string controllers = line.substr(first + 1, second - first - 1);
    if (!controls_cpu(controllers)) continue;
    const fs::path mount_point = fs::path(root) / "sys/fs/cgroup" / controllers;
    // A container may see the host's path for its group, while the mount begins at that group. So the parent paths are
    // checked, too.
    for (fs::path group = fs::path(line.substr(second + 1)).relative_path();; group = group.parent_path()) {
      if (const auto quota = quota_in(mount_point / group)) tightest = std::min(*quota, tightest.value_or(*quota));
      if (group.empty()) break;
    }
  }
  return tightest;
}

std::vector<int> cores_within_quota(std::vector<int> cores, double quota, const std::string& host_name) {
  const auto most = std::max<std::size_t>(1, std::size_t(quota));
  if (cores.size() <= most) return cores;
  std::ranges::rotate(cores, cores.begin() + std::ptrdiff_t(std::hash<std::string>()(host_name) % cores.size()));
  cores.resize(most);
  std::ranges::sort(cores);
  return cores;
}

}  // namespace harness
