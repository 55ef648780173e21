// Parses output that was written for a terminal, with colours, links, titles and redrawn lines.
// ECMA-48 defines the escape sequences.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace harness {

// Returns every state of every line in the order in which it was drawn, without escape sequences and blank lines. A
// carriage return, or a move to another line, begins the next state. Moving left within a line deletes the characters
// that the cursor moves over. A terminal would keep the end of a longer state visible, but "loss: 2" over "loss: 0.55"
// doesn't mean 2.55.
std::vector<std::string> drawn_lines(std::string_view output);

// Returns the last non-blank state of a single line, or "".
std::string final_line(std::string_view line);

// Applies final_line() to each line, so that line numbers stay the same.
std::string final_text(std::string_view output);

}  // namespace harness
