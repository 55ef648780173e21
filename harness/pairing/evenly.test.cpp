#include "harness/pairing/evenly.h"

#include <gmock/gmock.h>

namespace harness {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

std::vector<bool> row(std::size_t size, std::initializer_list<std::size_t> taken = {}) {
  std::vector<bool> out(size, false);
  for (const std::size_t i : taken) out[i] = true;
  return out;
}

TEST(Evenly, BothEndsAndEqualGaps) {
  EXPECT_THAT(evenly(row(9), 3), ElementsAre(0, 4, 8));
  EXPECT_THAT(evenly(row(10), 4), ElementsAre(0, 3, 6, 9));
  EXPECT_THAT(evenly(row(3), 2), ElementsAre(0, 2));
}
TEST(Evenly, AllWhereThereAreNoMore) {
  EXPECT_THAT(evenly(row(4), 4), ElementsAre(0, 1, 2, 3));
  EXPECT_THAT(evenly(row(4, {1}), 99), ElementsAre(0, 2, 3));
  EXPECT_THAT(evenly(row(1), 20), ElementsAre(0));
  EXPECT_THAT(evenly(row(2, {0, 1}), 20), IsEmpty());
}
TEST(Evenly, FillsTheWidestGapsBetweenWhatIsTaken) {
  EXPECT_THAT(evenly(row(9, {0, 4, 8}), 5), ElementsAre(2, 6));
  EXPECT_THAT(evenly(row(13, {0, 2, 4, 12}), 6), ElementsAre(6, 9));
}
TEST(Evenly, ALineThatGrewHasItsNewEnd) {
  EXPECT_THAT(evenly(row(9, {0, 2, 4}), 3), ElementsAre(8));
  EXPECT_THAT(evenly(row(9, {0, 4, 8}), 3), IsEmpty());
}

}  // namespace
}  // namespace harness
