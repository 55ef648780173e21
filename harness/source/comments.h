// Tells comments from code. Each function keeps a comment that a tool reads, such as //go:embed, and in doubt it takes
// text for code: an edit that passed for a comment wouldn't be measured.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace harness {

// These remove comments and empty lines, for a hash of the code. From where text that looks like a comment may be data,
// as in a template literal or a here-document, the rest stays as it is.
std::string without_comment_lines(const std::string& text);                 // JavaScript and TypeScript
std::string without_hash_comments(const std::string& text, bool is_shell);  // Python and shell scripts
// The same for Python, without its docstrings and the annotations of its outer functions, too.
std::string without_descriptions(const std::string& text);

// Returns the lines of any language, without empty ones and those that only have a comment.
std::vector<std::string> lines_with_code(const std::string& path, const std::string& text);

// Guesses whether a single line of a diff, which has no indentation, is part of a comment.
bool is_comment_line(const std::string& path, const std::string& line);

// Removes the comments, string literals and preprocessor lines of a language like C, but keeps its line breaks. Only
// the first branch of an #if stays, so that braces are balanced.
std::string without_comments_and_strings(std::string_view text);

}  // namespace harness
