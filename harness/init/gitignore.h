// .gitignore, to which init adds the lines that a project lacks. Of the others, it removes only its own.
#pragma once

#include <string>
#include <vector>

namespace setup {

inline constexpr const char* first_own_line = "/swarmperf.db*";

// The lines of `wanted` that `text` lacks, whether it names them with or without the slashes around them.
std::vector<std::string> lines_lacking(const std::string& text, const std::vector<std::string>& wanted);
// `text` with these lines at its end, each on a line of its own.
std::string with_lines(std::string text, const std::vector<std::string>& lines);
// Removes these lines below the first one that init wrote, and returns those that were there.
std::vector<std::string> take_out(std::string& text, const std::vector<std::string>& lines);

}  // namespace setup
