#include "harness/compare/times/core_sharing_notes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/compare/times/paired_state.h"

namespace harness {
namespace {

TEST(CoreSharingNotes, ReportEachReasonOnce) {
  std::vector<TimeState> states(5);
  for (std::size_t i = 0; i < states.size(); ++i) states[i].measured.task.base.name = std::string(1, char('a' + i));
  states[1].measured.task.turns_for = states[2].measured.task.turns_for = states[4].measured.task.turns_for =
      NoSharingReason::several_threads;
  states[3].measured.task.turns_for = NoSharingReason::wrong_clock;
  const std::vector<Finding> found = core_sharing_notes(states);
  ASSERT_EQ(found.size(), 2u);
  EXPECT_EQ(found[0].code, "N060");
  using testing::AllOf, testing::Field, testing::HasSubstr;
  EXPECT_THAT(found, testing::UnorderedElementsAre(
                         AllOf(Field(&Finding::subject, "b"), Field(&Finding::text, HasSubstr("here and in 2 more"))),
                         AllOf(Field(&Finding::subject, "d"), Field(&Finding::text, HasSubstr("self-check")))));
}

TEST(CoreSharingNotes, BusyCoresOnlyMatterToBenchmarksWithThreads) {
  const Arm arm;
  std::vector<TimeState> states(1);
  Task& task = states[0].measured.task;
  task.base_arm = &arm;
  task.base.twin = true;
  states[0].measured.pairs.emplace_back();
  EXPECT_FALSE(busy_cores_note(states, 0.4));
  task.turns_for = NoSharingReason::several_threads;
  EXPECT_FALSE(busy_cores_note(states, 0.02));
  EXPECT_EQ(busy_cores_note(states, 0.4).value_or(Finding()).code, "W173");
}

}  // namespace
}  // namespace harness
