// The lines that a change edits, read from its diff.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace harness {

// The arguments with which git prints a diff for ChangedLines. The old and the new version follow them.
inline constexpr const char* line_diff_arguments =
    "-c core.quotePath=false diff --no-ext-diff --no-textconv --no-color --no-relative --find-renames "
    "--ignore-space-change --inter-hunk-context=0 --src-prefix=a/ --dst-prefix=b/ -U0";

// Paths refer to the new version, and are relative to the root of the repository.
class ChangedLines {
 public:
  struct Line {
    std::size_t hunk = 0;  // identifies a block of adjacent changed lines
    int number = 0;        // in the new version; 0 for a removed line that nothing replaces
  };

  // A line that the change wrote or removed.
  struct Edit {
    std::string file = {}, text = {};  // The text has no indentation.
    std::size_t hunk = 0;
    int number = 0;  // in the new version; for a removed line, the first one that took its place or followed it
    bool is_removed = false;
    int old_number = 0;  // only set for a removed line
  };

  ChangedLines() = default;
  explicit ChangedLines(std::string_view diff);

  // Returns the same changes, without each removed line and added line of a hunk that are equivalent. Such lines then
  // count as kept.
  ChangedLines without(const std::function<bool(const Edit& removed, const Edit& added)>& are_equivalent) const;

  // Returns the path that a file of the old version has now.
  const std::string& new_path(const std::string& old_path) const;
  const std::string& old_path(const std::string& new_path) const;
  // Returns nothing if the change didn't write this line of the new version.
  std::optional<Line> added(const std::string& file, int number) const;
  // Returns the line that took the place of a line of the old version: the same text elsewhere in the file, or else the
  // most similar line of its hunk. Returns nothing if the change kept the line.
  std::optional<Line> replacement_of(const std::string& file, int old_number) const;
  // Returns the number that a line of the old version has now, or nothing if the change didn't keep it.
  std::optional<int> new_number(const std::string& file, int old_number) const;
  std::vector<Edit> edits() const;
  std::vector<std::string> files() const;
  std::size_t count_hunks(const std::string& file) const { return hunks_of(file).size(); }

 private:
  struct Hunk {
    std::size_t id = 0;
    int old_first = 0, new_first = 0;
    std::vector<std::string> removed = {}, added = {};  // without indentation
  };
  const std::vector<Hunk>& hunks_of(const std::string& file) const;

  std::map<std::string, std::vector<Hunk>> files_;
  std::map<std::string, std::string> renamed_;
};

}  // namespace harness
