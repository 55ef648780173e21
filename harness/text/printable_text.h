// Makes users' text safe to print. Names, labels and messages can contain anything, but a terminal obeys control
// characters, and a CI job obeys lines that begin with ::error::.
#pragma once

#include <string>
#include <string_view>

#include "harness/model/model.h"

namespace harness {

// Returns one line. Control characters and those that change the writing direction are escaped, as in \x1b and \u202e.
// Line ends become spaces, and invalid UTF-8 becomes U+FFFD. A workflow command gets a backslash.
std::string visible(std::string_view text);
// Like visible(), for a benchmark's name in a sentence, without the spaces that some suites add to align their own
// output.
std::string visible_name(std::string_view name);
// Like visible(), for several lines. Keeps line ends and tabs.
std::string visible_lines(std::string_view text);
// Returns "P406  name: text", including the newline.
std::string finding_line(const Finding& finding);

}  // namespace harness
