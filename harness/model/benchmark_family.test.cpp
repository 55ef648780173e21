#include "harness/model/benchmark_family.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(FamilyPattern, ReplacesTheParameters) {
  EXPECT_EQ(family_pattern("BM_Scan<std::string>/16/4"), "BM_Scan<std::string>/*");
  EXPECT_EQ(family_pattern("BM_Scan/size:16/threads:2/real_time"), "BM_Scan/*/real_time");
  EXPECT_EQ(family_pattern("BenchmarkEncode/json/size-4KB"), "BenchmarkEncode/json/*");
  EXPECT_EQ(family_pattern("v2/2024/test_scan.py::test_scan[a/b-16]"), "v2/2024/test_scan.py::test_scan[*]");
  EXPECT_EQ(family_pattern("Suite.time_scan(16, 'a')"), "Suite.time_scan(*)");
}

TEST(FamilyPattern, KeepsNames) {
  for (const char* name : {"", "BM_Scan", "hash/sha256", "json/v2/parse", "a//b/", "2024/1/test_a.py::test_b", "[a]"})
    EXPECT_EQ(family_pattern(name), name);
}

}  // namespace
}  // namespace harness
