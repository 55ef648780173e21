#include "harness/support/input_limits.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "harness/support/error.h"

namespace harness {
namespace {

std::size_t line_number_at(std::string_view text, std::size_t at) {
  return 1 + std::size_t(std::count(text.begin(), text.begin() + std::ptrdiff_t(at), '\n'));
}

// Returns the position of the last quote of the TOML string that begins at `at`.
std::size_t toml_string_end(std::string_view text, std::size_t at) {
  const char quote = text[at];
  const std::string triple(3, quote);
  const std::string_view closing = text.substr(at).starts_with(triple) ? triple : text.substr(at, 1);
  for (at += closing.size(); at < text.size(); ++at) {
    if (quote == '"' && text[at] == '\\') {
      ++at;
    } else if (text.substr(at).starts_with(closing)) {
      // A multi-line string may end with quotes of its own.
      return closing.size() == 1 ? at : std::min(text.find_first_not_of(quote, at), text.size()) - 1;
    }
  }
  return text.size();
}

}  // namespace

std::optional<std::string> limited_file(const std::string& path) {
  const auto check = [&](std::uintmax_t bytes) {
    if (bytes <= most_file_mib << 20) return;
    throw Error(Exit::usage, fmt::format("{}: the file is larger than the limit of {} MiB", path, most_file_mib));
  };
  std::error_code is_stream;
  if (const std::uintmax_t bytes = std::filesystem::file_size(path, is_stream); !is_stream) check(bytes);
  std::ifstream file(path, std::ios::binary);
  if (!file) return std::nullopt;
  std::string text;
  for (char part[1 << 16]; file.read(part, sizeof part), file.gcount() > 0;) {
    check(text.size() + std::size_t(file.gcount()));
    text.append(part, std::size_t(file.gcount()));
  }
  return file.bad() ? std::nullopt : std::optional(std::move(text));
}

std::optional<std::size_t> too_deep_json_line(std::string_view text) {
  int depth = 0;
  bool in_string = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (in_string) {
      at += c == '\\';
      in_string = c != '"';
    } else if (c == '"') {
      in_string = true;
    } else if (c == '{' || c == '[') {
      if (++depth > deepest_nesting) return line_number_at(text, at);
    } else if (c == '}' || c == ']') {
      --depth;
    }
  }
  return std::nullopt;
}

std::optional<std::size_t> too_deep_toml_line(std::string_view text) {
  std::vector<int> open = {0};  // the depth inside each open bracket
  int depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '"' || c == '\'') {
      at = toml_string_end(text, at);
    } else if (c == '#') {
      at = std::min(text.find('\n', at), text.size()) - 1;
    } else if (c == '.' || c == '{' || c == '[') {
      if (++depth > deepest_nesting) return line_number_at(text, at);
      if (c != '.') open.push_back(depth);
    } else if (c == ',' || c == '\n' || c == '}' || c == ']') {
      if ((c == '}' || c == ']') && open.size() > 1) open.pop_back();
      depth = open.back();
    }
  }
  return std::nullopt;
}

bool exceeds_pattern_limits(std::string_view pattern) {
  if (pattern.size() > longest_name) return true;
  int depth = 0;
  bool in_class = false;
  for (std::size_t at = 0; at < pattern.size() && depth <= deepest_nesting; ++at) {
    const char c = pattern[at];
    at += c == '\\';
    if (!in_class) depth += (c == '(') - (c == ')');
    in_class = in_class ? c != ']' : c == '[';
  }
  return depth > deepest_nesting;
}

}  // namespace harness
