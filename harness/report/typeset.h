// Typesets numbers for a browser, which has more characters than a terminal: a real minus sign, and no line break
// between a number and its % sign.
#pragma once

#include <nlohmann/json_fwd.hpp>

namespace page {

// Rewrites all texts that are numbers: "-12.7 to -11.6 %" becomes "−12.7 to −11.6 %". Names and commands are kept.
void typeset(nlohmann::json& facts);

}  // namespace page
