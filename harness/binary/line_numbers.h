// Removes line numbers from compiled code. Logging and assertions embed their source file and line, so inserting a line
// above them changes the code but not its behaviour. Before code is compared, each line number is therefore replaced
// by a hash of that line's text. Rust embeds a line and a column for each operation that may panic; both are zeroed.
#pragma once

#include <elf.h>

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace harness {

// Reads and caches source files. They must still be on disk.
class SourceLines {
 public:
  // Relative paths start at the folder where the compiler ran. `folder` is that folder, or one inside it.
  explicit SourceLines(std::string folder = "/") : folder_(std::move(folder)) {}
  // These return the text of a line that may embed its own number, through a macro or through a call with a
  // std::source_location default argument. For any other line, they return "".
  std::string_view asking_by_macro(const std::string& path, std::uint32_t line);
  std::string_view asking_by_call(const std::string& path, std::uint32_t line);
  // Whether the source has a non-blank character at this position. Columns start at 1.
  bool has_place(const std::string& path, std::uint32_t line, std::uint32_t column);

 private:
  // Also checks the three preceding lines, because a macro's arguments may span several.
  std::string_view asking(const std::string& path, std::uint32_t line, bool (*needs_line_number)(std::string_view));
  const std::vector<std::string>& lines_of(const std::string& path);
  std::string folder_;
  std::map<std::string, std::vector<std::string>> files_;
};

inline constexpr std::string_view rust_ending = ".rs";

struct PathReference {
  std::uint64_t offset;  // within the code or data
  std::string path;
};

// Whether the third argument of this function is a line number that it only prints: assert(), and LOG() and CHECK() of
// glog and Abseil.
bool takes_line_number(std::string_view symbol);

// Normalises the code of `machine`, which is x86-64 or arm64. `calls` are the offsets of calls to functions that
// takes_line_number() accepts. All other numbers are kept, even next to a path, because they may be constants that
// matter.
std::string code_without_lines(std::string_view code, const std::vector<PathReference>& paths, SourceLines& lines,
                               const std::vector<std::uint64_t>& calls = {}, std::uint16_t machine = EM_X86_64);
// Normalises data. A std::source_location consists of a path, a function name, a line and a column. Rust's
// core::panic::Location has the path's length instead of the name.
std::string data_without_lines(std::string_view data, const std::vector<PathReference>& paths, SourceLines& lines);

}  // namespace harness
