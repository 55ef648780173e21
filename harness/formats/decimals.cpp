#include "harness/formats/decimals.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "harness/formats/format.h"

namespace harness {
namespace {

constexpr std::string_view signs = ".,", digits = "0123456789";
// No-break, narrow and thin spaces, and both apostrophes.
constexpr std::string_view other_marks[] = {" ", "\u00a0", "\u202f", "\u2009", "'", "\u2019"};

enum class Form { none, whole, decimal, ambiguous };

struct ParsedNumber {
  Form form = Form::none;
  std::size_t sign = 0;          // the index in `signs` of its actual or possible decimal separator
  bool has_thousands = false;    // separated by the other sign, or by `sign` in a whole number
  bool has_other_marks = false;  // spaces or apostrophes between thousands
  std::string text;              // without unambiguous thousands separators, and with the original sign
};

// Returns whether the marks are at valid group boundaries: "1.170", "12.345.678", or "12,34,567" as in India.
bool has_groups(std::string_view whole, char mark) {
  std::size_t at = whole.find(mark);
  if (at == 0 || at > 3) return false;
  while (at != std::string_view::npos) {
    const std::size_t next = whole.find(mark, at + 1), end = std::min(next, whole.size());
    const std::size_t length = end - at - 1;
    if (length != 3 && (next == std::string_view::npos || length != 2)) return false;
    at = next;
  }
  return true;
}

// Replaces every separator other than point and comma with an apostrophe.
std::string normalise_marks(const std::string& text, bool& has_any) {
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    const auto* const mark = std::find_if(std::begin(other_marks), std::end(other_marks),
                                          [&](std::string_view m) { return text.compare(at, m.size(), m) == 0; });
    const bool is_mark = mark != std::end(other_marks);
    has_any = has_any || is_mark;
    out += is_mark ? '\'' : text[at];
    at += is_mark ? mark->size() : 1;
  }
  return out;
}

ParsedNumber parse_number_form(const std::string& given) {
  ParsedNumber parsed;
  std::string text = normalise_marks(given, parsed.has_other_marks);
  const std::size_t first = text.find_first_not_of("+-"), exponent = std::min(text.find_first_of("eE"), text.size());
  if (first == std::string::npos || first > 1 || first >= exponent) return parsed;
  const std::string number = text.substr(first, exponent - first);
  if (number.find_first_not_of("0123456789.,'") != std::string::npos ||
      number.find_first_of(digits) == std::string::npos)
    return parsed;
  const std::size_t last = number.find_last_of(signs);
  const auto count = [&](char c) { return std::count(number.begin(), number.end(), c); };
  const bool is_single = last != std::string::npos && count(number[last]) == 1;
  parsed.sign = last == std::string::npos ? 0 : signs.find(number[last]);
  const char other = signs[1 - parsed.sign];
  std::string whole = is_single ? number.substr(0, last) : number;
  const std::string fraction = is_single ? number.substr(last) : "";
  // A number with two kinds of thousands separators is rejected.
  const char mark = parsed.has_other_marks ? '\'' : is_single ? other : last == std::string::npos ? 0 : number[last];
  parsed.has_thousands = mark != 0 && whole.find(mark) != std::string::npos;
  if (parsed.has_thousands && !has_groups(whole, mark)) return parsed;
  if (parsed.has_thousands) std::erase(whole, mark);
  if (whole.find_first_not_of(digits) != std::string::npos || fraction.find('\'') != std::string::npos) return parsed;
  const bool may_be_thousands = fraction.size() == 4 && !parsed.has_thousands && !whole.empty() && whole.size() <= 3 &&
                                whole[0] != '0' && exponent == text.size();
  parsed.form = !is_single ? Form::whole : may_be_thousands ? Form::ambiguous : Form::decimal;
  parsed.text = text.substr(0, first) + whole + fraction + text.substr(exponent);
  return parsed;
}

}  // namespace

void Decimals::see(const std::string& text, const std::string& group) {
  const ParsedNumber parsed = parse_number_form(text);
  if (parsed.form == Form::none) return;
  has_other_marks_ = has_other_marks_ || parsed.has_other_marks;
  if (parsed.form == Form::decimal) are_decimal_[parsed.sign] = true;
  if (parsed.form == Form::ambiguous && doubtful_.empty()) doubtful_ = text;
  if (parsed.has_thousands && !parsed.has_other_marks)
    part_thousands_[parsed.form == Form::whole ? parsed.sign : 1 - parsed.sign] = true;
  if (parsed.form == Form::whole && !parsed.has_thousands)
    (parsed.text.size() > 3 ? has_long_ : has_short_[group]) = true;
}

std::string Decimals::with_point(const std::string& text, const std::string& group) const {
  ParsedNumber parsed = parse_number_form(text);
  if (parsed.form == Form::none) return text;
  if (parsed.form == Form::whole) return parsed.text;
  const std::size_t at = parsed.text.find(signs[parsed.sign]), other = 1 - parsed.sign;
  if (parsed.form == Form::ambiguous) {
    const bool is_thousands = part_thousands_[parsed.sign] && !are_decimal_[parsed.sign];
    const bool is_decimal = !part_thousands_[parsed.sign] && !are_decimal_[other] &&
                            (are_decimal_[parsed.sign] || part_thousands_[other] || has_other_marks_ || has_long_ ||
                             ((parsed.sign == 0 || separator_ == ';') && !has_short_.contains(group)));
    if (!is_thousands && !is_decimal) {
      throw BadFormat(
          fmt::format("value '{0}' may be {1}{2} or {1}.{2}; write it without thousands separators, and with a "
                      "point for decimals",
                      text, parsed.text.substr(0, at), parsed.text.substr(at + 1)));
    }
    if (is_thousands) return parsed.text.erase(at, 1);
  }
  parsed.text[at] = '.';
  return parsed.text;
}

std::string Decimals::guessed() const {
  const bool is_known =
      part_thousands_[0] || part_thousands_[1] || are_decimal_[0] || are_decimal_[1] || has_other_marks_ || has_long_;
  return separator_ == ';' && !is_known ? doubtful_ : "";
}

std::string unmistakable(std::string number) {
  if (parse_number_form(number).form == Form::ambiguous) number += '0';
  return number;
}

}  // namespace harness
