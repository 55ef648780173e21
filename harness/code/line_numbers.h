// Code that logs or checks says its source file and line. One more line above it changes that number, and nothing of
// what the code does. So a line number is replaced by the text of its line before code is compared. Rust stores a line
// and a column for each sum or index that may fail, and both are left out.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace harness {

// The files that code was compiled from, while they are there.
class SourceLines {
 public:
  // `folder`: where the compiler ran, so that relative paths start there, or a folder inside of it.
  explicit SourceLines(std::string folder = "/") : folder_(std::move(folder)) {}
  // The text of a line that can ask for its number: by a macro, or by a call whose default argument is the place. ""
  // where it is none.
  std::string_view asking_by_macro(const std::string& path, std::uint32_t line);
  std::string_view asking_by_call(const std::string& path, std::uint32_t line);
  // Whether the source has a character other than a blank there; columns count from 1.
  bool has_place(const std::string& path, std::uint32_t line, std::uint32_t column);

 private:
  // With the three lines before it, for a macro whose arguments take several.
  std::string_view asking(const std::string& path, std::uint32_t line, bool (*asks)(std::string_view));
  const std::vector<std::string>& lines_of(const std::string& path);
  std::string folder_;
  std::map<std::string, std::vector<std::string>> files_;
};

inline constexpr std::string_view rust_ending = ".rs";

struct PathReference {
  std::uint64_t offset;  // in the bytes
  std::string path;
};

// Whether the third argument of this function is a line number that it only prints: assert(), and LOG() and CHECK() of
// glog and Abseil.
bool takes_line_number(std::string_view symbol);

// Machine code of x86-64. `calls` are the offsets of calls of such functions. Any other number may be a constant that
// matters, even next to a path.
std::string code_without_lines(std::string_view code, const std::vector<PathReference>& paths, SourceLines& lines,
                               const std::vector<std::uint64_t>& calls = {});
// Data: std::source_location is a path, the name of a function, a line and a column; Rust's core::panic::Location has
// the length of the path instead of the name.
std::string data_without_lines(std::string_view data, const std::vector<PathReference>& paths, SourceLines& lines);

}  // namespace harness
