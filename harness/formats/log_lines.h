// Recovers a program's original output from lines that were copied from a CI log or wrapped by another tool.
#pragma once

#include <string>
#include <string_view>

namespace harness {

// Removes colours, and the job name and time stamp that GitHub, GitLab and others put in front of a line.
std::string printed_line(std::string_view line);

// Applies printed_line() to each line.
std::string printed_text(const std::string& text);

}  // namespace harness
