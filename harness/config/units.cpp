// Durations and shares as people write them: a number without its unit is refused. And what a wrong word may have
// meant.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <map>
#include <vector>

#include "harness/config/config.h"
#include "harness/support/error.h"
#include "harness/support/trimmed.h"
#include "harness/text/foreign_unit.h"
#include "harness/text/rate.h"

namespace harness {
namespace {

// Splits "90s" into 90 and "s"; NaN where there is no number.
std::pair<double, std::string> number_and_unit(const std::string& text) {
  char* end = nullptr;
  const double value = std::strtod(text.c_str(), &end);
  if (end == text.c_str() || !std::isfinite(value)) return {NAN, ""};
  std::string_view unit = end;
  // Text that's copied from a page may have a no-break space.
  for (const std::string_view space : {"\u00a0", "\u202f"}) {
    if (unit.starts_with(space)) unit.remove_prefix(space.size());
  }
  return {value, trimmed(unit, " ")};
}

}  // namespace

double parse_share(const std::string& text, const std::string& what) {
  const auto [value, unit] = number_and_unit(text);
  if (unit != "%" || value <= 0 || value > 1e6) {  // somebody may accept what takes a hundred times as long
    throw Error(Exit::usage, fmt::format("{} '{}': expected a percentage above 0, such as 5%", what, text));
  }
  return value / 100;
}

double parse_seconds(const std::string& text, const std::string& what) {
  double seconds = 0;
  std::string rest = text;
  do {  // Durations are printed in two parts, as in "1 m 30 s".
    const auto [value, after] = number_and_unit(rest);
    const std::size_t end = std::min(after.find_first_of(" 0123456789"), after.size());
    const std::string word = after.substr(0, end);
    const std::optional<Seconds> unit = seconds_in(word == "m" ? "min" : word);
    seconds += unit && value >= 0 ? value * unit->times / unit->by : NAN;
    rest = trimmed(after.substr(end), " ");
  } while (!rest.empty() && seconds >= 0);
  if (!(seconds > 0))
    throw Error(Exit::usage, fmt::format("{} '{}': expected a time with its unit, such as 90s or 5m", what, text));
  constexpr double century_s = 3.2e9;  // in nanoseconds still a number
  return std::min(seconds, century_s);
}

Minimum parse_minimum(const std::string& text, const std::string& what) {
  static const std::map<char, double> prefixes = {{'k', 1e3}, {'M', 1e6}, {'G', 1e9}};
  auto [value, written] = number_and_unit(text);
  // Large counts and rates are printed as "12 k", "12 k/s" or "12 k rows/s".
  if (prefixes.contains(written[0]) && (written.size() == 1 || written[1] == '/' || written[1] == ' ')) {
    value *= prefixes.at(written[0]);
    written = trimmed(written.substr(1), " ");
  }
  const ForeignUnit unit = foreign_unit(written);
  const bool is_known = written.empty() || has_ratios(unit.kind) || is_rate(written) || written.ends_with("/op");
  if (!is_known || !(value > 0)) {
    throw Error(Exit::usage, fmt::format("{} '{}': expected a counter's number, or a time, a size or a rate with its "
                                         "unit, such as 20ns, 4KiB or 100/s",
                                         what, text));
  }
  return {unit.in_base(value), unit.kind};
}

std::string did_you_mean(const std::string& word, const std::vector<std::string>& candidates) {
  // The beginning of one name alone is that name, however much is missing.
  constexpr std::size_t shortest = 3;  // letters
  const auto begins = [&](const std::string& candidate) { return candidate.starts_with(word); };
  const std::size_t dashes = std::min(word.find_first_not_of('-'), word.size());
  if (word.size() - dashes >= shortest && std::count_if(candidates.begin(), candidates.end(), begins) == 1)
    return *std::find_if(candidates.begin(), candidates.end(), begins);
  std::string best;
  std::size_t best_distance = 1 + word.size() / 3;
  for (const std::string& candidate : candidates) {
    // Levenshtein distance, one row at a time.
    std::vector<std::size_t> row(candidate.size() + 1);
    for (std::size_t j = 0; j <= candidate.size(); ++j) row[j] = j;
    for (std::size_t i = 1; i <= word.size(); ++i) {
      std::size_t diagonal = row[0];
      row[0] = i;
      for (std::size_t j = 1; j <= candidate.size(); ++j) {
        const std::size_t substitute = diagonal + (word[i - 1] != candidate[j - 1]);
        diagonal = row[j];
        row[j] = std::min({row[j] + 1, row[j - 1] + 1, substitute});
      }
    }
    if (row.back() < best_distance || (row.back() == best_distance && best.empty())) {
      best = candidate;
      best_distance = row.back();
    }
  }
  return best;
}

}  // namespace harness
