#include "harness/profile/perf_map.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <sstream>

#include "harness/support/whole_file.h"

namespace harness {
namespace {

constexpr std::string_view python_mark = "py::";

// Parses an entry such as "py::Parser.parse:/project/parse.py".
std::string python_name(const std::string& entry) {
  const std::size_t begin = python_mark.size(), colon = entry.find(":/", begin);
  const std::size_t end = colon == std::string::npos ? entry.find(":<", begin) : colon;
  const std::string function = entry.substr(begin, end - begin);
  if (end == std::string::npos) return function;
  return fmt::format("{} ({})", function, std::filesystem::path(entry.substr(end + 1)).filename().string());
}

// Parses "void com.example.Parser.parse(java.lang.String)", or JVM entries like "Interpreter" and "StubRoutines (1)".
std::string java_name(const std::string& entry) {
  const std::size_t arguments = entry.find('(');
  const std::size_t blank = entry.rfind(' ', arguments);
  if (arguments == std::string::npos || blank == arguments - 1 || !entry.ends_with(')')) return "[" + entry + "]";
  return entry.substr(blank + 1, arguments - blank - 1);
}

}  // namespace

PerfMap::PerfMap(const std::string& text) {
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    char* after = nullptr;
    const std::uint64_t start = std::strtoull(line.c_str(), &after, 16), size = std::strtoull(after, &after, 16);
    while (*after == ' ') ++after;
    const std::string name = after;
    if (size == 0 || name.empty()) continue;
    const bool is_python = name.starts_with(python_mark);
    functions_.push_back({start, start + size, is_python ? python_name(name) : java_name(name), is_python});
  }
  std::ranges::stable_sort(functions_, {}, &Function::start);
}

const PerfMap::Function* PerfMap::at(std::uint64_t address) const {
  const auto next = std::ranges::upper_bound(functions_, address, {}, &Function::start);
  if (next == functions_.begin()) return nullptr;
  const Function& found = *std::prev(next);
  return address < found.end ? &found : nullptr;
}

void ask_for_perf_map(Command& command) {
  command.added["PYTHONPERFSUPPORT"] = "1";
  constexpr const char* variable = "JAVA_TOOL_OPTIONS";
  const char* const inherited = std::getenv(variable);
  std::string& options = command.added.try_emplace(variable, inherited == nullptr ? "" : inherited).first->second;
  options += std::string(options.empty() ? "" : " ") +
             "-XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockDiagnosticVMOptions -XX:+DumpPerfMapAtExit";
}

PerfMap take_perf_map(int process) {
  const std::string path = fmt::format("/tmp/perf-{}.map", process);
  PerfMap map(whole_file(path).value_or(""));
  std::error_code ignored;
  std::filesystem::remove(path, ignored);
  return map;
}

}  // namespace harness
