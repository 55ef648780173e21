#include "harness/process/scripts/amounts.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <regex>
#include <utility>

#include "harness/support/trimmed.h"

namespace harness {
namespace {

// Takes "1,204.5", "1.204,5", "12,4" and "1_000". A single comma before three digits separates thousands.
Reading reading_of_digits(std::string digits) {
  std::erase_if(digits, [](char c) { return c == '_' || c == '\''; });
  const std::size_t comma = digits.rfind(','), point = digits.rfind('.');
  const bool has_decimal_comma =
      comma != std::string::npos &&
      (point != std::string::npos ? point < comma : digits.size() - comma != 4 || digits.starts_with("0,"));
  std::erase(digits, has_decimal_comma ? '.' : ',');
  std::ranges::replace(digits, ',', '.');
  Reading reading{NAN};
  const char* const end = digits.data() + digits.size();
  if (std::from_chars(digits.data(), end, reading.value).ptr != end) reading.value = NAN;
  const std::size_t exponent_at = std::min(digits.find_first_of("eE"), digits.size()), point_at = digits.find('.');
  const double decimals = point_at < exponent_at ? double(exponent_at - point_at - 1) : 0;
  const double exponent = exponent_at < digits.size() ? std::strtod(&digits[exponent_at + 1], nullptr) : 0;
  reading.step = std::pow(10.0, exponent - decimals);
  return reading;
}

// Writes "ms per call" and "ms / call" as "ms/call".
std::string compact_unit(const std::string& unit) {
  static const std::regex per(" per | ?/ ?");
  return unit.find(' ') == std::string::npos ? unit : std::regex_replace(unit, per, "/");
}

// Rewrites a time that has two parts, such as "1m2.5s", "1s 200ms", console.time()'s "1:02.500 (m:ss.mmm)" or Python's
// "0:01:02.500000", as one number.
std::string with_joined_times(std::string line) {
  struct Form {
    std::regex parts;
    double factor;
    const char* unit;
  };
  static const Form forms[] = {{std::regex(R"(()(\d+):(\d\d\.\d+) \(m:ss\.mmm\))"), 60, " s"},
                               {std::regex(R"((^|[ =])0:(\d\d):(\d\d(?:\.\d+)?))"), 60, " s"},
                               {std::regex(R"((^|[ =(])(\d+)m(?:in)? ?(\d+(?:\.\d+)?) ?s\b)"), 60, " s"},
                               {std::regex(R"((: +|took |in )(\d+) m(?:in)? (\d+(?:\.\d+)?) ?s\b)"), 60, " s"},
                               {std::regex(R"((^|[ =(])(\d+) ?s (\d+(?:\.\d+)?) ?ms\b)"), 1000, " ms"}};
  // Regular expressions are slow, and most lines have nothing to join.
  const auto has_part = [&](std::size_t at) {
    const std::size_t next = line.find_first_not_of(" in", at + 1);
    return next != std::string::npos && std::isdigit(static_cast<unsigned char>(line[next])) != 0 &&
           (line[at] != ':' || next == at + 1);
  };
  std::size_t at = line.find_first_of(":ms");
  while (at != std::string::npos && !has_part(at)) at = line.find_first_of(":ms", at + 1);
  if (at == std::string::npos) return line;
  for (const Form& form : forms) {
    for (std::smatch found; std::regex_search(line, found, form.parts);) {
      const double time = form.factor * reading_of_digits(found.str(2)).value + reading_of_digits(found.str(3)).value;
      line = found.prefix().str() + found.str(1) + std::to_string(time) + form.unit + found.suffix().str();
    }
  }
  return line;
}

// Returns 1000 if the unit is the other one with a k in front, and so on. Returns 0 if it's no multiple of it.
double prefix_factor(const std::string& unit, const std::string& plain) {
  if (unit == plain) return 1;
  if (plain.empty() || unit.size() != plain.size() + 1 || !unit.ends_with(plain)) return 0;
  return unit[0] == 'k' || unit[0] == 'K' ? 1e3 : unit[0] == 'M' ? 1e6 : unit[0] == 'G' ? 1e9 : 0;
}

}  // namespace

std::string simplified_line(std::string line) {
  struct Replacement {
    const char* first_bytes;  // The line can't match without one of these.
    std::regex expression;
    const char* text;
  };
  static const Replacement replacements[] = {
      {":", std::regex(R"(^\s*\[?(\d{4}-\d\d-\d\d[T ])?\d\d:\d\d:\d\d[\d.,:+Z]*\]?)"), ""},
      {"\xc2\xe2", std::regex("(\\d)(?:\u00a0|\u202f|\u2009)(?=\\d{3}(?!\\d))"), "$1"},
      {"\xc2\xe2", std::regex("\u00a0|\u202f|\u2009"), " "},
      {":", std::regex(R"((: +\d{1,3}) (\d{3})(?: (\d{3}))?(?!\d))"), "$1$2$3"},
      {"\xc2+", std::regex(R"((\d[kKMG]?) *(?:±|\+/-|\+-) *[\d.,]+%? *(?=[A-Za-z]|µ|μ))"), "$1 "},
      {"\xc2+", std::regex(R"((\d[kKMG]?) *\((?:±|\+/-|\+-) *[\d.,]+ ?%\) *(?=[A-Za-z]+/))"), "$1 "},
      {"\t|\xe2.>", std::regex(R"(\t|\||│|┃|\.{3,}|->|=>|→)"), "  "}};
  for (const auto& [first_bytes, expression, text] : replacements) {
    if (line.find_first_of(first_bytes) != std::string::npos) line = std::regex_replace(line, expression, text);
  }
  return with_joined_times(std::move(line));
}

std::vector<Amount> amounts_in(const std::string& line) {
  static const std::string word = "(?:µ|μ)?[A-Za-z]+";
  static const std::regex amount(R"((-?(?:\d+(?:[,.'_]\d+)*|\.\d+)(?:[eE][-+]?\d+)?))"      // the number
                                 R"((?: *([kKMG])(?: (?=[A-Za-z]+(?:/| per ))|(?=/)))? *)"  // as in 1.2M ops/s
                                 "(%|(?:" +
                                 word + "|(?=/))(?:(?: per | ?/ ?)" + word + R"()?(?![\w]))?)");
  std::vector<Amount> amounts;
  for (std::sregex_iterator match(line.begin(), line.end(), amount), none; match != none; ++match) {
    const auto begin = std::size_t(match->position());
    const std::string before = trimmed(line.substr(0, begin), " ");
    const bool is_in_word =
        begin > 0 && (std::isalnum(static_cast<unsigned char>(line[begin - 1])) != 0 || line[begin - 1] == '_');
    if (is_in_word || before.ends_with("±") || before.ends_with("+/-") || before.ends_with("+-")) continue;
    Reading reading = reading_of_digits(match->str(1));
    reading.unit = compact_unit(match->str(3));
    const std::size_t end = begin + std::size_t(match->length()), next = line.find_first_not_of(" :", end);
    const bool is_label = line[end] == '=' || (reading.unit == "min" && next != std::string::npos &&
                                               std::isdigit(static_cast<unsigned char>(line[next])) != 0);
    if (is_label) reading.unit.clear();  // as in "n=1000 min=1.2ms"
    if (reading.unit.starts_with('/')) reading.unit.insert(0, "ops");
    const char prefix = match->length(2) > 0 ? match->str(2)[0] : ' ';
    const double factor = prefix == ' ' ? 1 : prefix == 'G' ? 1e9 : prefix == 'M' ? 1e6 : 1e3;
    reading.value *= factor;
    reading.step *= factor;
    amounts.push_back({reading, begin, end});
  }
  return amounts;
}

std::optional<Reading> parse_reading(std::string_view text) {
  if (text.size() > max_figure_line_bytes) return std::nullopt;
  const std::string bare = trimmed(simplified_line(std::string(text)), " \r");
  const std::vector<Amount> amounts = amounts_in(bare);
  if (amounts.size() != 1 || amounts[0].begin != 0 || amounts[0].end != bare.size()) return std::nullopt;
  return amounts[0].reading;
}

std::optional<Reading> converted(Reading reading, const std::string& unit) {
  if (reading.unit == unit) return reading;
  const ForeignUnit from = foreign_unit(reading.unit), to = foreign_unit(unit);
  if (from.unit == to.unit)
    return Reading{from.in_base(reading.value) / to.in_base(1), unit, from.in_base(reading.step) / to.in_base(1)};
  for (const std::string& plain : {from.unit, to.unit, from.unit.substr(1)}) {
    const double old_factor = prefix_factor(from.unit, plain), new_factor = prefix_factor(to.unit, plain);
    if (old_factor > 0 && new_factor > 0)
      return Reading{reading.value * old_factor / new_factor, unit, reading.step * old_factor / new_factor};
  }
  return std::nullopt;
}

bool has_point_for_thousands(const Reading& dotted, const Reading& whole) {
  constexpr double root_of_thousand = 31.6;
  const bool has_three_decimals = std::abs(dotted.step - 1e-3) < 1e-9;
  return has_three_decimals && dotted.value >= 1 && whole.step == 1 && whole.value < 1000 &&
         whole.value > root_of_thousand * dotted.value;
}

}  // namespace harness
