#include "harness/formats/log_lines.h"

#include <algorithm>

#include "harness/process/errors/terminal_text.h"

namespace harness {
namespace {

constexpr std::size_t max_log_prefix = 200;  // for the names of a job and a step

bool is_digit(char c) { return c >= '0' && c <= '9'; }

// Returns whether the text begins with the pattern, in which 0 matches any digit.
bool begins_with_pattern(std::string_view text, std::string_view pattern) {
  return text.size() >= pattern.size() && std::equal(pattern.begin(), pattern.end(), text.begin(),
                                                     [](char p, char c) { return p == '0' ? is_digit(c) : p == c; });
}

// Returns the length of a leading time stamp such as "2026-12-22T10:00:00.1234567Z ", including the stream marker that
// GitLab appends ("00O "). Returns 0 if there is no time stamp.
std::size_t time_stamp_length(std::string_view text) {
  if (!begins_with_pattern(text, "0000-00-00T00:00:00") && !begins_with_pattern(text, "0000-00-00 00:00:00")) return 0;
  std::size_t at = 19;
  const auto skip = [&](auto predicate) {
    while (at < text.size() && predicate(text[at])) ++at;
  };
  if (at < text.size() && (text[at] == '.' || text[at] == ',')) ++at, skip(is_digit);
  if (at < text.size() && (text[at] == 'Z' || text[at] == '+' || text[at] == '-'))
    ++at, skip([](char c) { return is_digit(c) || c == ':'; });
  if (at < text.size() && text[at] != ' ' && text[at] != '\t') return 0;
  at = std::min(at + 1, text.size());
  const std::string_view rest = text.substr(at);
  if (begins_with_pattern(rest, "00O") || begins_with_pattern(rest, "00E")) at += std::min<std::size_t>(4, rest.size());
  return at;
}

}  // namespace

std::string printed_line(std::string_view line) {
  // GitHub's CLI prints the job and the step before the time stamp, separated by tabs.
  for (std::size_t begin = 0; begin < std::min(line.size(), max_log_prefix);) {
    if (const std::size_t stamp = time_stamp_length(line.substr(begin)); stamp > 0) {
      line.remove_prefix(begin + stamp);
      break;
    }
    const std::size_t tab = line.find('\t', begin);
    if (tab == std::string_view::npos) break;
    begin = tab + 1;
  }
  return final_line(line);
}

std::string printed_text(const std::string& text) {
  std::string out;
  out.reserve(text.size());
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find('\n', at), text.size());
    out += printed_line(std::string_view(text).substr(at, end - at));
    out += '\n';
    at = end + 1;
  }
  return out;
}

}  // namespace harness
