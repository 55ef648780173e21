#include "harness/refs/build_errors.h"

#include <fmt/format.h>

#include <algorithm>
#include <regex>
#include <sstream>
#include <string_view>
#include <vector>

#include "harness/suite/last_words.h"

namespace harness {
namespace {

constexpr std::size_t most_lines = 6;  // of one error: the compiler shows the source below it

// "x.cpp:1:2: error: ", "CMake Error at", "ld: cannot find -lz", "error[E0425]:", "Error [ERR_X]:",
// "make: *** No rule", "ninja: error: ", Maven's "[ERROR] ", Go's "./x.go:1:2: ", pnpm's " ERR_PNPM_X " and " ERROR ",
// and what pnpm warns of before it crashes. pnpm puts thin spaces around its marks.
const std::regex& mark() {
  static const std::regex marks(
      R"((^|[\s:])(fatal )?([Ee]rror|ERROR)( ?\[\w+\]| \w+\d+)?:|^CMake Error|undefined reference to)"
      R"(|^\w*Error: |: cannot find |: not found$|No rule to make target|command not found)"
      R"(|^\S+\.go:\d+:\d+: |ERR_PNPM_|^\W{1,3}ERROR\W)"
      R"(|requires at least Node\.js)");
  return marks;
}

bool is_advice_of_maven(const std::string& line) {
  return line.starts_with("[ERROR] -> [Help") || line.starts_with("[ERROR] To see the full");
}

// The first lines with the mark, each with those that explain it.
std::vector<std::string> marked(std::istringstream& lines, const std::regex& by, std::size_t most) {
  std::vector<std::string> found;
  std::size_t count = 0;  // lines of the last one; 0: it has ended
  for (std::string line; std::getline(lines, line);) {
    line = without_escapes(line);
    if (line.empty()) continue;  // CMake leaves an empty line before its reasons
    // Maven marks each line, and ends with advice on its own options.
    const bool goes_on = line.starts_with("  ") || (line.starts_with("[ERROR] ") && !is_advice_of_maven(line));
    if (count > 0 && (!goes_on || count == most_lines)) count = 0;
    if (count == 0) {
      if (found.size() == most) break;
      if (!std::regex_search(line, by)) continue;
      found.emplace_back();
    }
    found.back() += line + "\n";
    ++count;
  }
  return found;
}

// npm begins with a code and ends with the place of its log; what happened stands between them, marked on each line.
std::string npm_error(const std::string& said) {
  static const std::regex marked(R"(^npm (error|ERR!) ?(.*))");
  std::istringstream lines(said);
  std::string found;
  std::size_t count = 0;
  std::smatch match;
  for (std::string line; count < 3 && std::getline(lines, line);) {
    if (!std::regex_match(line, match, marked)) continue;
    const std::string text = match[2];
    if (text.starts_with("code ") || text.starts_with("A complete log") || text.find(' ') == std::string::npos)
      continue;
    found += text + "\n";
    ++count;
  }
  return found;
}

}  // namespace

std::string first_error(const std::string& said) {
  std::istringstream lines(said);
  const std::vector<std::string> found = marked(lines, mark(), 1);
  return found.empty() ? npm_error(said) : found[0];
}

std::string configuration_warnings(const std::string& said) {
  constexpr std::size_t most = 3;
  static const std::regex warnings(R"(^CMake Warning(?! \(dev\))|^(configure: )?WARNING: )");
  std::istringstream lines(said);
  std::string all;
  for (const std::string& each : marked(lines, warnings, most)) all += each;
  while (all.ends_with('\n')) all.pop_back();
  return all;
}

std::string missing_program(const std::string& said) {
  struct Known {
    std::string_view sign, program, package;
  };
  // CMake misses the compiler, too, where it lacks the program that builds: that one comes first.
  constexpr Known known[] = {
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
  const std::string error = first_error(said);
  const std::string line = error.substr(0, error.find('\n'));
  const bool by_shell = line.ends_with(": not found") || line.ends_with(": command not found");
  for (const Known& one : known) {
    if ((by_shell || !one.sign.starts_with(": ")) && error.find(one.sign) != std::string::npos)
      return fmt::format("{} is not installed: apt-get install {}", one.program, one.package);
  }
  return "";
}

std::string unknown_target(const std::string& said) {
  for (const std::string_view sign : {"ninja: error: unknown target '", "*** No rule to make target '"}) {
    const std::size_t at = said.find(sign), begin = at + sign.size(), end = said.find('\'', begin);
    if (at == std::string::npos || end == std::string::npos) continue;
    // A file that another target is "needed by" is a missing source.
    if (!std::string_view(said).substr(end).starts_with("', needed")) return said.substr(begin, end - begin);
  }
  return "";
}

std::string last_lines(const std::string& text, int count) {
  std::istringstream lines(text);
  std::vector<std::string> kept;
  for (std::string line; std::getline(lines, line);) {
    line = without_escapes(line);
    if (!line.empty()) kept.push_back(line);
  }
  std::string out;
  for (std::size_t i = kept.size() - std::min(kept.size(), std::size_t(count)); i < kept.size(); ++i)
    out += (out.empty() ? "" : "\n") + kept[i];
  return out;
}

}  // namespace harness
