// Earlier names for the declarations of the header below.
#pragma once

#include "harness/pairing/pairs.h"

namespace harness {

using ToCome = RemainingWork;
inline constexpr auto& to_come = remaining_work;
inline OnPair telling(std::span<PairedTask* const> tasks, const PairEvent& event, const Launcher* launcher = nullptr,
                      Deadline end = {}) {
  return progress_callback(tasks, event, launcher, end);
}
inline void expect_by_pace(std::span<PairedTask* const> tasks) { rescale_planned_costs(tasks); }

}  // namespace harness
