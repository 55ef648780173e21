#include "harness/compare/times/alignment_note.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <cstddef>

namespace harness {
namespace {

using Times = std::array<double, 4>;

// Returns the note on 16 pairs whose new version takes `times_of(pair)` at the four alignments.
template <class TimesOf>
std::string alignment_note_of(std::int64_t parts, const TimesOf& times_of) {
  const Arm arm;
  TimeState state;
  state.measured.task.base_arm = &arm;
  state.measured.task.parts = parts;
  for (std::size_t i = 0; i < 16; ++i) {
    const Times times = times_of(i);
    Launch base, head;
    base.samples = {{Series{}, 1, {1}}};
    head.samples = {{Series{}, 1, {parts == 1 ? times[i % 4] : 1}}};
    head.layout_seed = std::int64_t(i) + 1;
    if (parts > 1) head.values_by_alignment.assign(times.begin(), times.end());
    state.measured.pairs.push_back({base, head});
  }
  return alignment_note(state, {"put"}).value_or(Finding{}).text;
}

TEST(AlignmentNote, NamesTheFunctionAndTheSpread) {
  for (const std::int64_t parts : {1, 4}) {
    const std::string note = alignment_note_of(parts, [](std::size_t) { return Times{1.6, 1.6, 1, 1.6}; });
    EXPECT_THAT(note, testing::AllOf(testing::HasSubstr("put"), testing::HasSubstr("60 %")));
  }
}

TEST(AlignmentNote, IgnoresSmallDifferencesAndNoise) {
  EXPECT_EQ(alignment_note_of(4, [](std::size_t) { return Times{1, 1.05, 1, 1}; }), "");
  EXPECT_EQ(alignment_note_of(4, [](std::size_t pair) { return Times{pair % 3 == 0 ? 1 : 1.6, 1, 1, 1}; }), "");
}

}  // namespace
}  // namespace harness
