// Reads a container's CPU limit, which makes the container slower than an otherwise equal machine.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace harness {

// Returns the limit in processors, such as 1.5, or nothing if there is none. `root` is the folder that contains proc
// and sys. With nested groups, the tightest limit counts. See cpu.max in the kernel's
// Documentation/admin-guide/cgroup-v2.rst, and Documentation/scheduler/sched-bwc.rst for version 1.
std::optional<double> cpu_quota(const std::string& root = "/");

// Returns as many of the `cores` as the quota allows, ascending. A quota leaves all cores visible, and containers can't
// see each other's claims, so the container's name decides which ones it takes.
std::vector<int> cores_within_quota(std::vector<int> cores, double quota, const std::string& host_name);

}  // namespace harness
