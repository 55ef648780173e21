// Formats an entry of baselines/acknowledged.toml, so that users don't have to write it by hand.
#pragma once

#include <string>

#include "harness/config/policy.h"

namespace harness {

// Returns a TOML table, including its header, that parse_acknowledgements() can read back.
std::string entry_text(const Acknowledgement& accepted);

// Quotes and escapes text as a TOML string.
std::string quoted_toml(const std::string& text);

}  // namespace harness
