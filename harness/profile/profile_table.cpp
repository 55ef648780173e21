#include "harness/profile/profile_table.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "harness/profile/profile_result.h"
#include "harness/profile/self_time.h"
#include "harness/stats/summary.h"
#include "harness/text/rounding.h"

namespace harness {
namespace {

double largest_median(const ProfileRow& row) {
  return std::max(stats::median(row.base_s), row.paired() ? stats::median(row.head_s) : 0.0);
}

// Without an interval, a time gets two digits.
double interval_width(const ProfileRow& row) {
  if (row.base_s.size() < min_profile_launches) return largest_median(row);
  if (row.paired()) return row.change().hi - row.change().lo;
  const auto interval = stats::median_interval(row.base_s, 0.95);
  return interval ? interval->hi - interval->lo : largest_median(row);
}

}  // namespace

stats::Interval ProfileRow::change() const {
  constexpr double tail_probability = 0.025;
  std::vector<double> differences;
  for (std::size_t i = 0; i < std::min(base_s.size(), head_s.size()); ++i) differences.push_back(head_s[i] - base_s[i]);
  return stats::signed_rank_interval(differences, tail_probability);
}

double ProfileRow::before_s() const { return std::max(stats::median(base_s), paired() ? -change().estimate : 0); }

double ProfileRow::after_s() const { return before_s() + (paired() ? change().estimate : 0); }

std::string ProfileRow::time_text(double seconds, bool utf8) const {
  return quantity_within(std::abs(seconds), interval_width(*this), "s", utf8).text();
}

std::string ProfileRow::change_text(double seconds, bool utf8) const {
  return (seconds < 0 ? "-" : "+") + time_text(seconds, utf8);
}

ProfileTable profile_table(std::span<const Launch> launches, std::string_view prefix, double min_share) {
  ProfileTable table{.all = {"all"}};
  const auto heads = std::size_t(std::ranges::count_if(launches, [](const Launch& l) { return l.side == Side::head; }));
  std::map<std::string, ProfileRow> rows;
  for (const Launch& launch : launches) {
    const auto times = launch.side == Side::head ? &ProfileRow::head_s : &ProfileRow::base_s;
    for (const Sample& sample : launch.samples) {
      if (!sample.series.metric.starts_with(prefix) || sample.values.empty()) continue;
      ProfileRow& row = rows[sample.series.metric.substr(prefix.size())];
      row.base_s.resize(launches.size() - heads);
      row.head_s.resize(heads);
      (row.*times)[(table.all.*times).size()] = sample.values[0];
    }
    (table.all.*times).push_back(stats::median(time_sample(launch).values));
  }
  for (auto& [name, row] : rows) {
    const std::size_t separator = prefix == line_time ? name.rfind(';') : std::string::npos;
    row.function = name.substr(separator + 1);
    if (separator != std::string::npos) row.location = name.substr(0, separator);
    if (largest_median(row) < min_share * largest_median(table.all)) {
      ++table.left_out;
    } else {
      table.rows.push_back(std::move(row));
    }
  }
  // Time outside the project's code has no line to edit, so it comes last.
  std::ranges::stable_sort(table.rows, std::greater(), [&](const ProfileRow& row) {
    return std::pair(prefix != line_time || !row.function.starts_with('['),
                     row.paired() ? std::abs(row.change().estimate) : stats::median(row.base_s));
  });
  return table;
}

}  // namespace harness
