// Parses JSON from a project or a suite without exceptions, and within the limits of input_limits.h.
#pragma once

#include <nlohmann/json.hpp>
#include <string_view>

#include "harness/support/input_limits.h"

namespace harness {

// The result is_discarded() if the text isn't JSON, or is nested so deeply that copying it would overflow the stack.
inline nlohmann::json json_or_discarded(std::string_view text) {
  if (too_deep_json_line(text)) return nlohmann::json::value_t::discarded;
  return nlohmann::json::parse(text, nullptr, false);
}

}  // namespace harness
