#include "harness/pairing/affordable.h"

#include <gmock/gmock.h>

#include <limits>

namespace harness {
namespace {

using testing::ElementsAre;
constexpr double never = std::numeric_limits<double>::infinity();

TEST(Affordable, ChoosesAllIfTimeSuffices) {
  EXPECT_THAT(affordable(std::vector<double>{3, 1, 2}, 6), ElementsAre(true, true, true));
}
TEST(Affordable, PrefersTheCheapestIfTimeIsShort) {
  EXPECT_THAT(affordable(std::vector<double>{3, 1, 2}, 4), ElementsAre(false, true, true));
  EXPECT_THAT(affordable(std::vector<double>{never, 1}, 100), ElementsAre(false, true));
}
TEST(Affordable, PrefersTheMostUrgent) {
  EXPECT_THAT(affordable(std::vector<double>{3, 1, 2}, 4, std::vector<double>{1, 0, 0}),
              ElementsAre(true, true, false));
  EXPECT_THAT(affordable(std::vector<double>{3, 3, 1}, 4, std::vector<double>{1, 2, 0}),
              ElementsAre(false, true, true));
  EXPECT_THAT(affordable(std::vector<double>{9, 1, 2}, 4, std::vector<double>{1, 0, 0}), ElementsAre(false, true, true))
      << "what can't be decided leaves the time to others";
}
TEST(Affordable, ChoosesAtLeastOne) {
  EXPECT_THAT(affordable(std::vector<double>{30, 10}, 4), ElementsAre(false, true));
  EXPECT_THAT(affordable(std::vector<double>{30, 10}, 4, std::vector<double>{1, 0}), ElementsAre(true, false));
  EXPECT_THAT(affordable(std::vector<double>{never}, 4), ElementsAre(true));
  EXPECT_TRUE(affordable({}, 4).empty());
}
TEST(Affordable, FirstBenchmarkOfALaunchPaysTheStartupCost) {
  std::vector<Cost> costs = {{.own_s = 1, .start_s = 8}, {.own_s = 1, .start_s = 8}, {.own_s = 6, .launch = 1}};
  EXPECT_THAT(affordable_together(costs, 10), ElementsAre(true, true, false));
  EXPECT_THAT(affordable_together(costs, 8), ElementsAre(false, false, true)) << "5 each is the cost of both together";
  costs[1].start_s = 16;
  EXPECT_THAT(affordable_together(costs, 16), ElementsAre(true, false, true)) << "it needs twice as many launches";
  EXPECT_THAT(affordable_together(costs, 4), ElementsAre(false, false, true));
  EXPECT_THAT(affordable_together(costs, 4, false), ElementsAre(false, false, false));
}

}  // namespace
}  // namespace harness
