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

inline constexpr const char* bisect_event_author = "bisect";

// Returns the commit that `bisect` found, or "". Its hash is the whole note of the event; older notes have other text.
inline std::string bisected_commit(std::span<const RegressionEvent> events) {
  constexpr std::size_t min_hash_length = 40;
  std::string commit;
  for (const RegressionEvent& event : events) {
    const bool is_hash =
        event.note.size() >= min_hash_length && event.note.find_first_not_of("0123456789abcdef") == std::string::npos;
    if (event.who == bisect_event_author && is_hash) commit = event.note;
  }
  return commit;
}

}  // namespace harness
