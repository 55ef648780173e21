#include "harness/impact/comment_lines.h"

#include <algorithm>
#include <string_view>

namespace harness {
namespace {

// Such comments select a test environment or a JSX compiler, or let bundlers drop a call ("__PURE__").
bool is_tool_directive(std::string_view comment) {
  const auto has = [&](std::string_view word) { return comment.find(word) != std::string_view::npos; };
  return has("-environment") || has("@jsx") || has("__");
}

}  // namespace

std::string without_comment_lines(const std::string& text) {
  constexpr std::string_view blanks = " \t\r\n";
  const std::string_view all = text;
  std::string code;
  for (std::size_t at = all.find_first_not_of(blanks); at != std::string_view::npos;) {
    const bool is_block = all.substr(at).starts_with("/*");
    const std::size_t closing = is_block ? all.find("*/", at + 2) : at;
    const std::size_t end = std::min(all.find('\n', closing), all.size());
    std::string_view line = all.substr(at, end - at);  // For a block comment, this spans all of its lines.
    line = line.substr(0, line.find_last_not_of(blanks) + 1);
    // A block comment that began in the middle of a line may end on a line that looks like a whole comment.
    const bool is_comment = is_block ? closing + 2 == at + line.size()
                                     : line.starts_with("//") && line.find("*/") == std::string_view::npos;
    if (!is_comment || is_tool_directive(line)) {
      const std::size_t block = line.rfind("/*");
      const bool is_unclosed = block != std::string_view::npos && line.find("*/", block + 2) == std::string_view::npos;
      if (is_unclosed || line.find('`') != std::string_view::npos || line.ends_with('\\'))
        return code.append(all.substr(at));
      code.append(line).append("\n");
    }
    at = all.find_first_not_of(blanks, end);
  }
  return code;
}

}  // namespace harness
