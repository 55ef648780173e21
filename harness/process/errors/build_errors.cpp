#include "harness/process/errors/build_errors.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <regex>
#include <sstream>
#include <string_view>
#include <vector>

#include "harness/process/errors/last_words.h"

namespace harness {
namespace {

constexpr std::size_t max_error_lines = 6;  // for one error, including the source that the compiler quotes

// Matches "x.cpp:1:2: error: ", "CMake Error at", "ld: cannot find -lz", "error[E0425]:", "Error [ERR_X]:",
// "make: *** No rule", "ninja: error: ", Maven's "[ERROR] ", Go's "./x.go:1:2: ", pnpm's " ERR_PNPM_X " and " ERROR ",
// and the warning that pnpm prints before it crashes. pnpm puts thin spaces around its markers.
bool is_build_error(const std::string& line) {
  static const std::regex pattern(
      R"((^|[\s:])(fatal )?([Ee]rror|ERROR)( ?\[\w+\]| \w+\d+)?:|^CMake Error|undefined reference to)"
      R"(|^\w*Error: |: cannot find |: not found$|No rule to make target|command not found)"
      R"(|^\S+\.go:\d+:\d+: |ERR_PNPM_|^\W{1,3}ERROR\W)"
      R"(|requires at least Node\.js)");
  return may_have_error(line) && std::regex_search(line, pattern);
}

bool is_configuration_warning(const std::string& line) {
  return (line.starts_with("CMake Warning") && !line.starts_with("CMake Warning (dev)")) ||
         line.starts_with("WARNING: ") || line.starts_with("configure: WARNING: ");
}

bool is_maven_advice(const std::string& line) {
  return line.starts_with("[ERROR] -> [Help") || line.starts_with("[ERROR] To see the full");
}

// Returns the first messages whose first line matches, each with its continuation lines.
std::vector<std::string> matching_messages(std::istringstream& lines, bool (*matches)(const std::string&),
                                           std::size_t max_messages) {
  std::vector<std::string> messages;
  std::size_t line_count = 0;  // lines in the current message; 0 once it has ended
  for (std::string line; std::getline(lines, line);) {
    line = without_escapes(line);
    if (line.empty()) continue;  // CMake leaves an empty line before its reasons
    // Maven marks each line, and ends with advice on its own options.
    const bool is_continuation = line.starts_with("  ") || (line.starts_with("[ERROR] ") && !is_maven_advice(line));
    if (line_count > 0 && (!is_continuation || line_count == max_error_lines)) line_count = 0;
    if (line_count == 0) {
      if (messages.size() == max_messages) break;
      if (!matches(line)) continue;
      messages.emplace_back();
    }
    messages.back() += quotable_line(line) + "\n";
    ++line_count;
  }
  return messages;
}

// npm prints an error code first and its log's path last. The explanation is in between, with a prefix on each line.
std::string npm_error(const std::string& output) {
  static const std::regex npm_line(R"(^npm (error|ERR!) ?(.*))");
  std::istringstream lines(output);
  std::string message;
  std::size_t count = 0;
  std::smatch match;
  for (std::string line; count < 3 && std::getline(lines, line);) {
    if (!line.starts_with("npm ")) continue;
    line = without_escapes(line);
    if (!std::regex_match(line, match, npm_line)) continue;
    const std::string text = match[2];
    if (text.starts_with("code ") || text.starts_with("A complete log") || text.find(' ') == std::string::npos)
      continue;
    message += text + "\n";
    ++count;
  }
  return message;
}

// Gradle ends with advice on its options, and its wrapper with a stack trace. The explanation comes before them.
std::string gradle_error(const std::string& output) {
  for (const std::string_view marker : {"* What went wrong:\n", "Exception in thread \"main\" "}) {
    const std::size_t at = output.find(marker), begin = at + marker.size();
    if (at == std::string::npos) continue;
    const std::size_t end = std::min(output.find("\n\n", begin), output.find("\n\tat ", begin));
    return output.substr(begin, end - begin) + "\n";
  }
  return "";
}

}  // namespace

bool may_have_error(std::string_view output) {
  constexpr std::string_view markers[] = {"rror",    "ERR",  "undefined reference", "cannot find", "not found",
                                          "No rule", ".go:", "at least Node"};
  return std::ranges::any_of(markers, [&](std::string_view marker) { return output.find(marker) != output.npos; });
}

std::string first_error(const std::string& output) {
  std::istringstream lines(output);
  const std::vector<std::string> found = matching_messages(lines, is_build_error, 1);
  if (!found.empty()) return found[0];
  const std::string from_npm = npm_error(output);
  return from_npm.empty() ? gradle_error(output) : from_npm;
}

std::string configuration_warnings(const std::string& output) {
  constexpr std::size_t max_messages = 3;
  std::istringstream lines(output);
  std::string text;
  for (const std::string& message : matching_messages(lines, is_configuration_warning, max_messages)) text += message;
  while (text.ends_with('\n')) text.pop_back();
  return text;
}

std::string missing_program(const std::string& output) {
  struct MissingTool {
    std::string_view marker, program, package;
  };
  // Without a build tool, CMake also fails to find the compiler, so the build tools are checked first.
  constexpr MissingTool tools[] = {
      {"find a build program corresponding to \"Ninja\"", "ninja", "ninja-build"},
      {"find a build program corresponding to \"Unix Makefiles\"", "make", "make"},
      {"No CMAKE_CXX_COMPILER could be found", "a C++ compiler", "g++"},
      {"No CMAKE_C_COMPILER could be found", "a C compiler", "gcc"},
      {": cmake: ", "cmake", "cmake"},
      {": ninja: ", "ninja", "ninja-build"},
      {": make: ", "make", "make"},
      {": bison: ", "bison", "bison"},
      {": flex: ", "flex", "flex"},
      {": c++: ", "a C++ compiler", "g++"},
      {": g++: ", "a C++ compiler", "g++"},
  };
  const std::string error = first_error(output);
  const std::string line = error.substr(0, error.find('\n'));
  const bool is_shell_error = line.ends_with(": not found") || line.ends_with(": command not found");
  for (const MissingTool& tool : tools) {
    if ((is_shell_error || !tool.marker.starts_with(": ")) && error.find(tool.marker) != std::string::npos)
      return fmt::format("{} is not installed: apt-get install {}", tool.program, tool.package);
  }
  // CMake needs a dozen lines to say that it can't find a library, and wraps them anywhere.
  static const std::regex not_found(R"re((?:By\s+not\s+providing\s+"Find|provided\s+by\s+")([\w+-]+))re");
  static const std::map<std::string, std::string> packages = {
      {"benchmark", "libbenchmark-dev"}, {"GTest", "libgtest-dev"},   {"Catch2", "catch2"},   {"fmt", "libfmt-dev"},
      {"Boost", "libboost-all-dev"},     {"Eigen3", "libeigen3-dev"}, {"absl", "libabsl-dev"}};
  if (std::smatch name; std::regex_search(error, name, not_found)) {
    return fmt::format(
        "CMake can't find the package {}; if you have it, add its folder to CMAKE_PREFIX_PATH, or else install it{}",
        name.str(1), packages.contains(name[1]) ? ": apt-get install " + packages.at(name[1]) : "");
  }
  return "";
}

std::string unknown_target(const std::string& output) {
  for (const std::string_view marker : {"ninja: error: unknown target '", "*** No rule to make target '"}) {
    const std::size_t at = output.find(marker), begin = at + marker.size(), end = output.find('\'', begin);
    if (at == std::string::npos || end == std::string::npos) continue;
    // If the target is "needed by" another one, it's a missing source file instead.
    if (!std::string_view(output).substr(end).starts_with("', needed")) return output.substr(begin, end - begin);
  }
  return "";
}

std::string last_lines(const std::string& text, int count) {
  std::istringstream lines(text);
  std::vector<std::string> kept;
  for (std::string line; std::getline(lines, line);) {
    line = without_escapes(line);
    if (!line.empty()) kept.push_back(line);
    if (std::ssize(kept) > count) kept.erase(kept.begin());
  }
  std::string out;
  for (const std::string& line : kept) out += (out.empty() ? "" : "\n") + quotable_line(line);
  return out;
}

}  // namespace harness
