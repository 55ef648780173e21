#include "harness/formats/decimals.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "harness/formats/format.h"

namespace harness {
namespace {

constexpr std::string_view point_and_comma = ".,", digits = "0123456789";
// No-break, narrow and thin spaces, and both apostrophes.
constexpr std::string_view other_group_separators[] = {" ", "\u00a0", "\u202f", "\u2009", "'", "\u2019"};

enum class NumberForm { none, whole, decimal, ambiguous };

struct ParsedNumber {
  NumberForm form = NumberForm::none;
  std::size_t separator_index = 0;  // index in `point_and_comma` of the actual or possible decimal separator
  // In a whole number, the character at `separator_index` separates the thousands; otherwise the other character does.
  bool has_thousands = false;
  bool has_other_separators = false;  // spaces or apostrophes between thousands
  std::string text;  // without unambiguous thousands separators, but with the original decimal separator
};

// Returns whether the separators are at valid group boundaries: "1.170", "12.345.678", or "12,34,567" as in India.
bool has_valid_digit_groups(std::string_view whole, char group_separator) {
  std::size_t at = whole.find(group_separator);
  if (at == 0 || at > 3) return false;
  while (at != std::string_view::npos) {
    const std::size_t next = whole.find(group_separator, at + 1), end = std::min(next, whole.size());
    const std::size_t length = end - at - 1;
    if (length != 3 && (next == std::string_view::npos || length != 2)) return false;
    at = next;
  }
  return true;
}

// Replaces every separator other than point and comma with an apostrophe.
std::string normalise_group_separators(const std::string& text, bool& has_any) {
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    const auto* const group_separator =
        std::find_if(std::begin(other_group_separators), std::end(other_group_separators),
                     [&](std::string_view m) { return text.compare(at, m.size(), m) == 0; });
    const bool is_separator = group_separator != std::end(other_group_separators);
    has_any = has_any || is_separator;
    out += is_separator ? '\'' : text[at];
    at += is_separator ? group_separator->size() : 1;
  }
  return out;
}

ParsedNumber parse_number_form(const std::string& given) {
  ParsedNumber parsed;
  std::string text = normalise_group_separators(given, parsed.has_other_separators);
  const std::size_t first = text.find_first_not_of("+-"), exponent = std::min(text.find_first_of("eE"), text.size());
  if (first == std::string::npos || first > 1 || first >= exponent) return parsed;
  const std::string number = text.substr(first, exponent - first);
  if (number.find_first_not_of("0123456789.,'") != std::string::npos ||
      number.find_first_of(digits) == std::string::npos)
    return parsed;
  const std::size_t last_separator = number.find_last_of(point_and_comma);
  const auto count = [&](char c) { return std::count(number.begin(), number.end(), c); };
  const bool occurs_once = last_separator != std::string::npos && count(number[last_separator]) == 1;
  parsed.separator_index = last_separator == std::string::npos ? 0 : point_and_comma.find(number[last_separator]);
  const char other = point_and_comma[1 - parsed.separator_index];
  std::string whole = occurs_once ? number.substr(0, last_separator) : number;
  const std::string fraction = occurs_once ? number.substr(last_separator) : "";
  // A number with two kinds of thousands separators is rejected.
  const char group_separator = parsed.has_other_separators           ? '\''
                               : occurs_once                         ? other
                               : last_separator == std::string::npos ? 0
                                                                     : number[last_separator];
  parsed.has_thousands = group_separator != 0 && whole.find(group_separator) != std::string::npos;
  if (parsed.has_thousands && !has_valid_digit_groups(whole, group_separator)) return parsed;
  if (parsed.has_thousands) std::erase(whole, group_separator);
  if (whole.find_first_not_of(digits) != std::string::npos || fraction.find('\'') != std::string::npos) return parsed;
  const bool may_be_thousands = fraction.size() == 4 && !parsed.has_thousands && !whole.empty() && whole.size() <= 3 &&
                                whole[0] != '0' && exponent == text.size();
  parsed.form = !occurs_once ? NumberForm::whole : may_be_thousands ? NumberForm::ambiguous : NumberForm::decimal;
  parsed.text = text.substr(0, first) + whole + fraction + text.substr(exponent);
  return parsed;
}

}  // namespace

void Decimals::see(const std::string& text, const std::string& group) {
  const ParsedNumber parsed = parse_number_form(text);
  if (parsed.form == NumberForm::none) return;
  has_other_marks_ = has_other_marks_ || parsed.has_other_separators;
  if (parsed.form == NumberForm::decimal) are_decimal_[parsed.separator_index] = true;
  if (parsed.form == NumberForm::ambiguous && doubtful_.empty()) doubtful_ = text;
  if (parsed.has_thousands && !parsed.has_other_separators)
    part_thousands_[parsed.form == NumberForm::whole ? parsed.separator_index : 1 - parsed.separator_index] = true;
  if (parsed.form == NumberForm::whole && !parsed.has_thousands)
    (parsed.text.size() > 3 ? has_long_ : has_short_[group]) = true;
}

std::string Decimals::with_point(const std::string& text, const std::string& group) const {
  ParsedNumber parsed = parse_number_form(text);
  if (parsed.form == NumberForm::none) return text;
  if (parsed.form == NumberForm::whole) return parsed.text;
  const std::size_t at = parsed.text.find(point_and_comma[parsed.separator_index]), other = 1 - parsed.separator_index;
  if (parsed.form == NumberForm::ambiguous) {
    const bool is_thousands = part_thousands_[parsed.separator_index] && !are_decimal_[parsed.separator_index];
    const bool is_decimal =
        !part_thousands_[parsed.separator_index] && !are_decimal_[other] &&
        (are_decimal_[parsed.separator_index] || part_thousands_[other] || has_other_marks_ || has_long_ ||
         ((parsed.separator_index == 0 || separator_ == ';') && !has_short_.contains(group)));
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
  const bool has_evidence =
      part_thousands_[0] || part_thousands_[1] || are_decimal_[0] || are_decimal_[1] || has_other_marks_ || has_long_;
  return separator_ == ';' && !has_evidence ? doubtful_ : "";
}

std::string Decimals::without_thousands_separators(const std::string& text) const {
  ParsedNumber parsed = parse_number_form(text);
  if (parsed.form != NumberForm::ambiguous) return parsed.form == NumberForm::whole ? parsed.text : text;
  const std::size_t mark = parsed.separator_index;
  const bool is_usual_decimal_mark = point_and_comma[mark] == (separator_ == ';' ? ',' : '.');
  const bool parts_thousands = part_thousands_[mark] || are_decimal_[1 - mark] || !is_usual_decimal_mark;
  if (are_decimal_[mark] || !parts_thousands) return text;
  std::erase(parsed.text, point_and_comma[mark]);
  return parsed.text;
}

std::string unmistakable(std::string number) {
  if (parse_number_form(number).form == NumberForm::ambiguous) number += '0';
  return number;
}

}  // namespace harness
