#include "harness/process/errors/last_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <regex>
#include <sstream>
#include <vector>

#include "harness/process/errors/terminal_text.h"
#include "harness/support/secrets.h"

namespace harness {
namespace {

// Regular expressions in the library's own way recurse over every character: lines are cut before.
constexpr std::size_t line_bytes_max = 2000;

bool is_below_an_error(const std::string& line) {
  // The stack of JavaScript and Java, V8's, and the line before it. Java names the options that it was given, and
  // pytest its settings.
  static const std::regex below(R"(^(    |\t)at .*|^\t\.\.\. \d+ more$|^ *\d+: 0x[0-9a-f]+ .*)"
                                R"(|^-+ .* stack trace -+$|^Node\.js v.*|^Picked up \w+: .*|^  (inifile|rootdir): .*)");
  return line.empty() || std::regex_match(line, below);
}

}  // namespace

std::string without_escapes(const std::string& line) {
  const std::string out = final_line(line);
  const std::size_t end = out.find_last_not_of(" \t");
  return out.substr(0, std::min(end == std::string::npos ? 0 : end + 1, line_bytes_max));
}

std::string quotable_line(const std::string& line) { return without_escapes(masked(final_line(line))); }

std::string panic_in(const std::string& text) {
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    line = quotable_line(line);
    const bool is_go = line.starts_with("panic: ") || line.starts_with("fatal error: ");
    if (is_go && text.find("\ngoroutine ") != std::string::npos) return line;
    const std::size_t at = line.find(" panicked at ");
    if (at == std::string::npos || line.find("thread '") > at) continue;
    std::string message;  // since Rust 1.73, it has a line of its own
    if (line.ends_with(':') && std::getline(lines, message)) line += " " + quotable_line(message);
    return line.substr(at + 1);
  }
  return "";
}

std::string last_words(const std::string& errors) {
  if (std::string panic = panic_in(errors); !panic.empty()) return panic;
  std::vector<std::string> said;
  bool by_node = false;
  std::istringstream lines(errors);
  for (std::string line; std::getline(lines, line);) {
    line = quotable_line(line);
    if (line.starts_with("Load Average: ") || line.starts_with("***WARNING*** ")) {
      said.clear();
    } else if (!is_below_an_error(line)) {
      said.push_back(line);
    }
    by_node = by_node || line.starts_with("Node.js v") || line.starts_with("FATAL ERROR: ");
  }
  static const std::regex error(R"(^(FATAL ERROR: |Uncaught |\S*Error( \[\w+\])?: ).*)");
  for (auto line = said.rbegin(); by_node && line != said.rend(); ++line) {
    if (std::regex_match(*line, error)) return *line;
  }
  return said.empty() ? "" : said.back();
}

std::string signal_name(int signal) {
  const char* name = sigabbrev_np(signal);
  return "signal " + std::to_string(signal) + (name == nullptr ? "" : " (SIG" + std::string(name) + ")");
}

std::string how_it_ended(const Outcome& outcome) {
  if (!outcome.failure.empty()) return outcome.failure;
  const std::string said = last_words(outcome.errors);
  const std::string after = said.empty() ? "" : ": " + said;
  if (outcome.exit < 0) return fmt::format("it was ended by {}{}", signal_name(-outcome.exit), after);
  if (outcome.exit > 0) return fmt::format("it ended with exit code {}{}", outcome.exit, after);
  return "";
}

}  // namespace harness
