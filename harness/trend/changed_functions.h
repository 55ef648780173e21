// Finds the functions that a commit changed. This uses the source text, because a history stores no machine code.
#pragma once

#include <string>
#include <vector>

namespace trend {

// Returns the functions that differ between two commits and that the benchmark calls, judging by names in the source.
// If the benchmark calls none of them, returns all changed functions, provided there are only a few. Returns an empty
// list if the repository lacks the commits.
std::vector<std::string> edited_functions(const std::string& project, const std::string& before,
                                          const std::string& after, const std::string& benchmark);

// Returns "changed function: spelling" or "changed functions: parse, lex and 3 more", or "" for an empty list.
std::string edited_text(const std::vector<std::string>& functions);

}  // namespace trend
