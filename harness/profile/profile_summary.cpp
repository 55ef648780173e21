#include "harness/profile/profile_summary.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "harness/profile/profile_table.h"
#include "harness/text/cause_finding.h"
#include "harness/text/short_names.h"

namespace harness {
namespace {

constexpr double majority_share = 0.5;

std::string place_of_row(const ProfileRow& row) {
  return row.function + (row.location.empty() ? "" : ", " + row.location);
}

// Returns "" unless one of the project's lines has much of the change.
std::string place_of_change(const ProfileResult& result, const ProfileTable& lines, double change) {
  constexpr double min_share = 0.25;
  if (result.cause && result.cause->line > 0)
    return fmt::format("{} {}, {}", share_text(*result.cause), result.cause->function, location_text(*result.cause));
  const auto largest = std::ranges::find_if(
      lines.rows, [&](const ProfileRow& row) { return row.change().estimate / change >= min_share; });
  if (largest == lines.rows.end()) return "";
  return fmt::format("{} of that is in {}", largest->change().estimate / change > majority_share ? "most" : "much",
                     place_of_row(*largest));
}

// With too few launches for an interval, the estimate is trusted. The table warns about their small number.
bool has_changed(const ProfileRow& all) {
  constexpr double min_relative_change = 0.01;
  const stats::Interval change = all.change();
  const bool is_clear = all.base_s.size() < min_profile_launches || change.lo > 0 || change.hi < 0;
  return is_clear && std::abs(change.estimate) >= min_relative_change * std::max(all.before_s(), all.after_s());
}

std::string describe_difference(const ProfileResult& result, const ProfileTable& lines, const ProfileTable& functions,
                                bool utf8) {
  if (!has_changed(lines.all)) return "No clear difference was seen.";
  const double change = lines.all.change().estimate;
  const std::string start =
      fmt::format("It takes {} {}", lines.all.time_text(change, utf8), change > 0 ? "longer" : "less");
  if (!lines.rows.empty()) {
    const std::string place = place_of_change(result, lines, change);
    return start + (place.empty() ? ", spread over many lines." : "; " + place + ".");
  }
  const auto largest =
      std::ranges::find_if(functions.rows, [&](const ProfileRow& row) { return row.change().estimate / change > 0; });
  if (largest == functions.rows.end()) return start + ".";
  return fmt::format("{}, {} of it in {}.", start, lines.all.time_text(largest->change().estimate, utf8),
                     short_function_name(largest->function));
}

}  // namespace

std::string profile_summary(const ProfileResult& result, bool utf8) {
  const ProfileTable lines = profile_table(result.launches, line_time);
  const ProfileTable functions = profile_table(result.launches, own_time);
  if (lines.all.paired()) return describe_difference(result, lines, functions, utf8);
  const auto percent_of = [&](const ProfileRow& row) { return 100 * row.before_s() / lines.all.before_s(); };
  if (!lines.rows.empty() && !lines.rows[0].function.starts_with('['))
    return fmt::format("{:.0f} % of the time is in {}, including the libraries that it calls.",
                       percent_of(lines.rows[0]), place_of_row(lines.rows[0]));
  if (functions.rows.empty()) return "";
  return fmt::format("{} takes {:.0f} % of the time, without what it calls.",
                     short_function_name(functions.rows[0].function), percent_of(functions.rows[0]));
}

}  // namespace harness
