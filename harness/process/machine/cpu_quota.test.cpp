#include "harness/process/machine/cpu_quota.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <set>

#include "harness/support/temporary.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

TEST(CpuQuota, TheTightestLimitCounts) {
  struct Case {
    const char* name;
    std::map<std::string, std::string> files;
    std::optional<double> quota;
  };
  const std::string cgroup_file = "proc/self/cgroup", v2 = "sys/fs/cgroup/";
  const Case cases[] = {
      {"no groups", {}, std::nullopt},
      {"no limit", {{cgroup_file, "0::/\n"}, {v2 + "cpu.max", "max 100000\n"}}, std::nullopt},
      {"a container", {{cgroup_file, "0::/\n"}, {v2 + "cpu.max", "150000 100000\n"}}, 1.5},
      {"a group above",
       {{cgroup_file, "0::/a/b\n"}, {v2 + "a/cpu.max", "50000 100000"}, {v2 + "a/b/cpu.max", "200000 100000"}},
       0.5},
      {"version 1",
       {{cgroup_file, "3:cpuset:/x\n2:cpu,cpuacct:/docker/1\n"},
        {v2 + "cpu,cpuacct/cpu.cfs_quota_us", "200000"},
        {v2 + "cpu,cpuacct/cpu.cfs_period_us", "100000"}},
       2.0},
      {"version 1 without limit",
       {{cgroup_file, "2:cpu:/\n"}, {v2 + "cpu/cpu.cfs_quota_us", "-1"}, {v2 + "cpu/cpu.cfs_period_us", "100000"}},
       std::nullopt},
  };
  for (const Case& c : cases) {
    const TemporaryFolder temporary;
    const fs::path root = temporary.path;
    for (const auto& [path, text] : c.files) {
      fs::create_directories((root / path).parent_path());
      std::ofstream(root / path) << text;
    }
    EXPECT_EQ(cpu_quota(root), c.quota) << c.name;
  }
}

TEST(CoresWithinQuota, ContainersOnOneHostSpreadOverItsCores) {
  const std::vector<int> cores = {1, 2, 3, 4, 5, 6, 7};
  std::set<int> used;
  for (int pod = 0; pod < 100; ++pod) {
    const std::vector<int> chosen = cores_within_quota(cores, 2.5, "runner-" + std::to_string(pod));
    ASSERT_EQ(chosen.size(), 2U);
    EXPECT_LT(chosen[0], chosen[1]);
    used.insert(chosen.begin(), chosen.end());
  }
  EXPECT_EQ(used.size(), cores.size());
  EXPECT_EQ(cores_within_quota(cores, 0.5, "runner").size(), 1U);
  EXPECT_EQ(cores_within_quota(cores, 7, "runner"), cores);
}

}  // namespace
}  // namespace harness
