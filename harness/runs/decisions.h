// Finds what people decided about a regression. Everything else about it follows from the measurements and from git.
#pragma once

#include <optional>
#include <span>

#include "harness/model/history.h"

namespace harness {

// Returns the last event with which a person accepted, closed or reopened the regression. Such events have no session.
// One that repeats the state before it only names an owner.
inline std::optional<RegressionEvent> last_decision(std::span<const RegressionEvent> events) {
  for (std::size_t i = events.size(); i-- > 0;) {
    const RegressionEvent& event = events[i];
    if (!event.session && event.state != RegressionState::open && (i == 0 || events[i - 1].state != event.state))
      return event;
  }
  return std::nullopt;
}

}  // namespace harness
