#include "harness/compare/core_sharing_notes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(CoreSharingNotes, ReportEachReasonOnce) {
  std::vector<BenchmarkState> states(5);
  for (std::size_t i = 0; i < states.size(); ++i) states[i].measured.task.base.name = std::string(1, char('a' + i));
  states[1].measured.task.turns_for = states[2].measured.task.turns_for = states[4].measured.task.turns_for =
      NoSharingReason::several_threads;
  states[3].measured.task.turns_for = NoSharingReason::wrong_clock;
  const std::vector<Finding> found = core_sharing_notes(states);
  ASSERT_EQ(found.size(), 2u);
  EXPECT_EQ(found[0].code, "N060");
  EXPECT_EQ(found[0].subject, "b");
  EXPECT_THAT(found[0].text, testing::HasSubstr("here and in 2 more"));
  EXPECT_EQ(found[1].subject, "d");
  EXPECT_THAT(found[1].text, testing::HasSubstr("self-check"));
}

}  // namespace
}  // namespace harness
