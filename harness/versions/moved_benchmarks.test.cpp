#include "harness/versions/moved_benchmarks.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(MovedBenchmarks, AreFoundInEachSpellingOfTheirFile) {
  const std::vector<Rename> moved = {{"app/bench/old.py", "app/speed/text/new.py"}};
  EXPECT_THAT(names_after_move("bench/old.py::test_a", moved), testing::Contains("speed/text/new.py::test_a"));
  EXPECT_THAT(names_after_move("old.Suite.time_a", moved), testing::Contains("text.new.Suite.time_a"));
  EXPECT_THAT(names_after_move("bench::old::a", moved), testing::Contains("speed::text::new::a"));
  EXPECT_THAT(names_after_move("bench/other.py::test_a", moved), testing::IsEmpty());
}

}  // namespace
}  // namespace harness
