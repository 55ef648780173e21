#include "harness/git/diff.h"

#include <algorithm>
#include <cstdlib>

#include "harness/support/trimmed.h"

namespace harness {

std::vector<std::string> DiffHunk::lines_with(char sign) const {
  std::vector<std::string> found;
  for (const std::string_view line : lines) {
    if (line[0] == sign) found.emplace_back(line.substr(1));
  }
  return found;
}

std::vector<FileDiff> parse_diff(std::string_view diff) {
  std::vector<FileDiff> files;
  while (!diff.empty()) {
    const std::string_view line = diff.substr(0, diff.find('\n'));
    diff.remove_prefix(std::min(line.size() + 1, diff.size()));
    if (line.starts_with("diff ") || files.empty()) files.emplace_back();
    FileDiff& file = files.back();
    // git appends a tab to a path that has a space.
    const auto path_after = [&](std::string_view prefix) { return trimmed(line.substr(prefix.size()), "\t"); };
    if (line.starts_with("@@ -")) {
      const auto number_after = [&](char sign) {
        return std::atoi(std::string(line.substr(line.find(sign) + 1)).c_str());
      };
      file.hunks.push_back({number_after('-'), number_after('+')});
    } else if (!file.hunks.empty()) {  // Here, "--- a/x" is a removed line.
      if (!line.starts_with('\\')) file.hunks.back().lines.push_back(line.empty() ? " " : line);
    } else if (line.starts_with("rename from ") || line.starts_with("--- a/")) {
      file.old_path = path_after(line[0] == '-' ? "--- a/" : "rename from ");
      if (file.new_path.empty()) file.new_path = file.old_path;
    } else if (line.starts_with("rename to ") || line.starts_with("+++ b/")) {
      file.new_path = path_after(line[0] == '+' ? "+++ b/" : "rename to ");
      if (file.old_path.empty()) file.old_path = file.new_path;
    }
  }
  return files;
}

}  // namespace harness
