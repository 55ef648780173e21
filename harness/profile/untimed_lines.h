// Finds the lines of a benchmark's source that run outside its timer.
#pragma once

#include <set>
#include <string>
#include <vector>

namespace harness {

// Returns the numbers of the lines between a statement that stops the timer, and the next one in the same block that
// starts it again. A scoped pause lasts until its block ends.
std::set<int> paused_lines(const std::vector<std::string>& lines);

// Returns the numbers of the lines of each statement that is a benchmark's whole timed part, such as its loop over the
// state. The other lines of such a function only prepare or clean up.
std::set<int> lines_of_timed_statements(const std::vector<std::string>& lines);

// Whether this line of a benchmarking library calls the user's setup, or drops what was made for a call.
bool is_untimed_line_of_tool(const std::string& line);
bool is_source_of_tool(const std::string& path);

}  // namespace harness
