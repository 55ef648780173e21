#include "harness/config/filter.h"

#include <fmt/format.h>

#include <algorithm>
#include <regex>

#include "harness/config/number_pattern.h"
#include "harness/support/error.h"
#include "harness/support/input_limits.h"
#include "harness/text/unicode_normalization.h"

namespace harness {
namespace {

std::regex pattern_of(const std::string& text) {
  const bool is_expression = text.starts_with("re:");
  if (is_expression ? exceeds_pattern_limits(text.substr(3)) : text.size() > longest_name + 3) {
    throw Error(Exit::usage, fmt::format("the pattern '{}...' {}", text.substr(0, 40), pattern_size_problem(text)),
                Setting::filter);
  }
  if (is_expression) {
    try {
      return std::regex(text.substr(3));
    } catch (const std::regex_error& error) {
      throw Error(Exit::usage, fmt::format("'{}' is not a valid regular expression: {}", text, error.what()),
                  Setting::filter);
    }
  }
  const bool is_name = text.starts_with("is:"), is_glob = !is_name && text.find_first_of("*?") != std::string::npos;
  std::string pattern;
  for (const char c : text.substr(is_name ? 3 : 0)) {
    if (is_glob && c == '*') {
      pattern += ".*";
    } else if (is_glob && c == '?') {
      pattern += '.';
    } else {
      if (std::string_view("\\^$.|+*?()[]{}").find(c) != std::string_view::npos) pattern += '\\';
      pattern += c;
    }
  }
  return std::regex(is_name || is_glob ? "^" + pattern + "$" : pattern);
}

bool any(const std::vector<std::regex>& patterns, const std::string& name) {
  const std::string composed = to_nfc(name);
  return std::ranges::any_of(patterns, [&](const std::regex& p) { return std::regex_search(composed, p); });
}

}  // namespace

struct Filter::Expressions {
  std::vector<std::regex> including, excluding;
};

Filter::Filter(const std::vector<std::string>& patterns) : patterns_(patterns) {
  Expressions all;
  for (const std::string& text : patterns) {
    if (text.empty() || text == "!" || text == "is:" || text == "!is:")
      throw Error(Exit::usage, "the pattern is empty; give a part of a name, or a glob", Setting::filter);
    if (text[0] != '!') including_.push_back(text);
    comma_ = comma_ || text.find(',') != std::string::npos;
    (text[0] == '!' ? all.excluding : all.including)
        .push_back(pattern_of(to_nfc(text[0] == '!' ? text.substr(1) : text)));
  }
  expressions_ = std::make_shared<const Expressions>(std::move(all));
}

bool Filter::asks_for(const std::string& name) const {
  if (!matches(name)) return false;
  const std::string composed = to_nfc(name);
  for (std::size_t i = 0; i < including_.size(); ++i) {
    const std::string& text = including_[i];
    const bool is_exact = text.starts_with("re:") || text.starts_with("is:");
    if (is_exact ? std::regex_search(composed, expressions_->including[i]) : composed.ends_with(to_nfc(text)))
      return true;
  }
  return false;
}

bool Filter::matches(const std::string& name) const {
  return !expressions_ || ((!includes() || any(expressions_->including, name)) && !any(expressions_->excluding, name));
}

}  // namespace harness
