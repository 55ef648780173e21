// Strips whole-line comments from JavaScript and TypeScript, so that editing them doesn't count as a change.
#pragma once

#include <string>

namespace harness {

// Removes these comments, blank lines and indentation. Stops at the first line that may open a template literal or a
// multi-line string, and keeps the rest verbatim, because text that looks like a comment may then be data. Directives
// for tools, such as "@vitest-environment", are kept.
std::string without_comment_lines(const std::string& text);

}  // namespace harness
