// Reads the unified diffs that git prints, with the prefixes a/ and b/.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace harness {

struct DiffHunk {
  int old_first = 0, new_first = 0;          // from 1; if that side is empty, the line before the hunk
  std::vector<std::string_view> lines = {};  // views into the diff, each with its first character: +, - or a space

  std::vector<std::string> lines_with(char sign) const;  // without the sign
};

struct FileDiff {
  std::string old_path = {}, new_path = {};  // A new or a deleted file has its only path in both.
  std::vector<DiffHunk> hunks = {};
};

std::vector<FileDiff> parse_diff(std::string_view diff);

}  // namespace harness
