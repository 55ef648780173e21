#include "harness/process/protocol/google_benchmark.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(GoogleBenchmark, NameSuffixesSelectTheClock) {
  const std::pair<const char*, const char*> cases[] = {
      {"BM_a", "cpu"},
      {"BM_a/8/threads:1", "cpu"},
      {"BM_a/threads:1/8", "cpu"},
      {"BM_a/threads:2", "wall"},
      {"BM_a/threads:16", "wall"},
      {"BM_a/threads:1/threads:4", "wall"},
      {"BM_a/real_time/threads:1", "wall"},
      {"BM_a/manual_time", "wall"},
      {"BM_a/process_time", "process_cpu"},
      {"BM_a/process_time/threads:1", "process_cpu"},
      {"BM_a/process_time/threads:2", "wall"},
  };
  for (const auto& [name, clock] : cases) EXPECT_EQ(clock_named_in(name), clock) << name;
}

}  // namespace
}  // namespace harness
