#include "harness/process/errors/crash_trace.h"

#include <algorithm>
#include <cctype>
#include <regex>
#include <sstream>

#include "harness/process/errors/last_words.h"

namespace harness {
namespace {

std::string path_of_file_url(std::string text) {
  constexpr std::string_view scheme = "file://";
  if (!text.starts_with(scheme)) return text;
  text.erase(0, scheme.size());
  const auto is_digit = [&](std::size_t at) { return std::isxdigit(static_cast<unsigned char>(text[at])) != 0; };
  for (std::size_t at = text.find('%'); at != std::string::npos && at + 2 < text.size(); at = text.find('%', at + 1)) {
    if (is_digit(at + 1) && is_digit(at + 2))
      text.replace(at, 3, 1, char(std::stoi(text.substr(at + 1, 2), nullptr, 16)));
  }
  return text;
}

// Each pattern has a file and a line. These traces begin with the innermost frame.
const std::vector<std::regex>& inside_out_frames() {
  static const std::vector<std::regex> patterns = {
      std::regex(R"(^\t(.+\.go):(\d+)(?: \+0x\w+.*)?$)"),
      std::regex(R"(panicked at (?:'.*', )?(.+?):(\d+):\d+:?$)"),
      std::regex(R"(^\s+at [^(]* \((.+):(\d+):\d+\)(?: \{)?$)"),
      std::regex(R"(^\s+at (?:async )?(.+):(\d+):\d+(?: \{)?$)"),
      std::regex(R"(^ ❯ (?:\S+ )?(\S+):(\d+):\d+$)"),          // Vitest
      std::regex(R"(^((?:file://)?/.+\.[cm]?[jt]s):(\d+)$)"),  // Node's heading, which a syntax error has, too
      std::regex(R"re(^  File "(.+)", line (\d+) in )re"),     // Python's faulthandler
      std::regex(R"(^[^:]+: (.+?):(\d+): .*: Assertion .* failed\.$)"),
      std::regex(R"(^\s+#\d+ 0x\w+ in .* (\S+?):(\d+)(?::\d+)?$)")};
  return patterns;
}

// Python and pytest print the innermost frame last.
const std::vector<std::regex>& outside_in_frames() {
  static const std::vector<std::regex> patterns = {std::regex(R"re(^E?\s+File "(.+)", line (\d+)(?:, in .*)?$)re"),
                                                   std::regex(R"(^(\S.*\.py):(\d+):(?: in \S+| [\w.]+)?$)")};
  return patterns;
}

bool add_trace_line(const std::string& text, const std::vector<std::regex>& patterns, std::vector<TraceLine>& lines) {
  for (const std::regex& pattern : patterns) {
    std::smatch found;
    if (!std::regex_search(text, found, pattern) || found.length(2) > 8) continue;
    lines.push_back({path_of_file_url(found[1]), std::stoi(found[2])});
    return true;
  }
  return false;
}

// Java names only the file, so its folder comes from the class's package.
bool add_java_line(const std::string& text, std::vector<TraceLine>& lines) {
  static const std::regex frame(R"(^\s+at (?:\S*/)?((?:\w+\.)*)[\w$]+\.[\w$<>]+\(([\w$]+\.\w+):(\d{1,8})\)$)");
  std::smatch found;
  if (!std::regex_search(text, found, frame)) return false;
  std::string folder = found[1];
  std::ranges::replace(folder, '.', '/');
  lines.push_back({folder + found.str(2), std::stoi(found[3])});
  return true;
}

}  // namespace

std::vector<TraceLine> trace_lines_in(const std::string& output) {
  constexpr std::size_t max_line_bytes = 600;  // The library's regular expressions recurse over each character.
  constexpr std::size_t max_searched_bytes = 256 << 10;
  std::vector<TraceLine> inside_out, outside_in;
  std::istringstream lines(output.substr(output.size() - std::min(output.size(), max_searched_bytes)));
  for (std::string text; std::getline(lines, text);) {
    text = without_escapes(text);
    if (text.size() > max_line_bytes || text.find_first_of("0123456789") == std::string::npos) continue;
    if (!add_java_line(text, inside_out) && !add_trace_line(text, inside_out_frames(), inside_out))
      add_trace_line(text, outside_in_frames(), outside_in);
  }
  inside_out.insert(inside_out.end(), outside_in.rbegin(), outside_in.rend());
  return inside_out;
}

}  // namespace harness
