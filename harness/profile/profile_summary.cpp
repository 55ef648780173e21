#include "harness/profile/profile_summary.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <string_view>

#include "harness/git/source_functions.h"
#include "harness/profile/own_code.h"
#include "harness/profile/profile_table.h"
#include "harness/profile/self_time.h"
#include "harness/stats/signed_rank.h"
#include "harness/stats/summary.h"
#include "harness/text/cause_finding.h"
#include "harness/text/short_names.h"

namespace harness {
namespace {

constexpr double interval_tail_probability = 0.025;    // at either end of the interval
constexpr std::size_t min_launches_for_interval = 6;   // the fewest launches that give such an interval
constexpr double min_relative_function_change = 0.01;  // a smaller relative change is ignored
constexpr double dominant_share = 0.75;                // a cause must account for this much of the change
constexpr double majority_share = 0.5;

// Seconds per operation in each launch of either side.
struct RoundTimes {
  std::vector<double> base, head;
  explicit RoundTimes(std::size_t rounds = 0) : base(rounds), head(rounds) {}
  stats::Interval interval() const {
    std::vector<double> differences;
    for (std::size_t i = 0; i < std::min(base.size(), head.size()); ++i) differences.push_back(head[i] - base[i]);
    return stats::signed_rank_interval(differences, interval_tail_probability);
  }
  double change() const { return base.empty() ? 0 : interval().estimate; }
  // With too few launches for an interval, the estimate is trusted. The table warns about the small number of launches.
  bool is_changed() const {
    const stats::Interval found = interval();
    return std::abs(found.estimate) >= min_relative_function_change * size() &&
           (base.size() < min_launches_for_interval || found.lo > 0 || found.hi < 0);
  }
  double size() const { return std::max(stats::median(base), stats::median(head)); }
};

// Self time and inclusive time by function.
struct FunctionTimes {
  RoundTimes all;
  std::map<std::string, RoundTimes> self, inclusive;
  std::map<std::string, std::map<std::string, RoundTimes>> self_within;  // by enclosing function
  std::map<std::string, std::size_t> depth;                              // the deepest level at which it's called
};

// A profile of a single build is treated as head.
FunctionTimes functions_of(const ProfileResult& result) {
  const auto rounds = std::size_t(std::count_if(result.launches.begin(), result.launches.end(),
                                                [](const Launch& l) { return l.side != Side::base; }));
  FunctionTimes found{RoundTimes(rounds), {}, {}, {}, {}};
  const auto add = [&](std::map<std::string, RoundTimes>& to, const std::string& name, bool is_base, std::size_t round,
                       double s) {
    RoundTimes& times = to.try_emplace(name, rounds).first->second;
    (is_base ? times.base : times.head)[round] += s;
  };
  std::size_t base_rounds = 0, head_rounds = 0;
  for (const Launch& launch : result.launches) {
    const bool is_base = launch.side == Side::base;
    const std::size_t round = is_base ? base_rounds++ : head_rounds++;
    if (round >= rounds) continue;
    (is_base ? found.all.base : found.all.head)[round] = stats::median(time_sample(launch).values);
    for (const Sample& sample : launch.samples) {
      const std::string_view metric = sample.series.metric;
      const double seconds = sample.values.at(0);
      if (metric.starts_with(own_time))
        add(found.self, std::string(metric.substr(own_time.size())), is_base, round, seconds);
      if (!metric.starts_with(call_time)) continue;
      const std::vector<std::string> chain = split_call_chain(metric.substr(call_time.size()));
      for (std::size_t i = 0; i < chain.size(); ++i) found.depth[chain[i]] = std::max(found.depth[chain[i]], i);
      for (const std::string& name : std::set<std::string>(chain.begin(), chain.end())) {
        add(found.inclusive, name, is_base, round, seconds);
        add(found.self_within[name], chain.back(), is_base, round, seconds);
      }
    }
  }
  return found;
}

// Library functions are never the cause: they take longer because of how they're called.
bool is_library_function(const std::string& function) {
  return function.starts_with('[') || function.starts_with("std::") || function.starts_with("__") ||
         function.starts_with("operator ");
}

// Returns the function that explains the change: an edited function, or else the innermost function that accounts for
// most of the change.
std::string cause_of(const FunctionTimes& functions, const std::vector<std::string>& changed, double change) {
  std::vector<std::string> candidates;
  for (const auto& [name, times] : functions.inclusive) {
    if (!is_library_function(name) && times.change() / change >= dominant_share) candidates.push_back(name);
  }
  for (const std::string& function : changed) {
    for (const std::string& name : candidates) {
      if (name == function || last_name(name) == last_name(function)) return name;
    }
  }
  const auto innermost = std::max_element(
      candidates.begin(), candidates.end(),
      [&](const std::string& a, const std::string& b) { return functions.depth.at(a) < functions.depth.at(b); });
  return innermost == candidates.end() ? "" : *innermost;
}

std::string shown_name(const std::string& function) { return short_function_names({function})[0]; }

template <class Size>
const std::pair<const std::string, RoundTimes>* largest_by(const std::map<std::string, RoundTimes>& times, Size size) {
  const auto found = std::max_element(times.begin(), times.end(),
                                      [&](const auto& a, const auto& b) { return size(a.second) < size(b.second); });
  return found == times.end() ? nullptr : &*found;
}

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

std::string describe_profile_difference(const ProfileResult& result, const FunctionTimes& functions,
                                        const ProfileTable& lines, bool utf8) {
  const auto time_text = [&](double seconds) { return lines.all.time_text(seconds, utf8); };
  const double change = functions.all.change();
  if (!functions.all.is_changed()) return "No clear difference was seen.";
  const char* const direction = change > 0 ? "longer" : "less";
  if (!lines.rows.empty()) {
    const std::string place = place_of_change(result, lines, change);
    return fmt::format("It takes {} {}{}.", time_text(change), direction,
                       place.empty() ? ", spread over many lines" : "; " + place);
  }
  const auto contribution = [&](const RoundTimes& times) { return times.change() * (change > 0 ? 1 : -1); };
  const std::string cause = cause_of(functions, result.changed_functions, change);
  // Only the search for the cause sees inlined functions.
  if (result.cause && !result.cause->function.empty() &&
      cause.find(last_name(result.cause->function)) == std::string::npos)
    return fmt::format("It takes {} longer; {} {} and what it calls.", time_text(change), share_text(*result.cause),
                       shown_name(result.cause->function));
  if (cause.empty()) {
    const auto* const largest = largest_by(functions.self, contribution);
    return fmt::format("It takes {} {}{}.", time_text(change), direction,
                       largest == nullptr ? ""
                                          : fmt::format(", {} of it in {}", time_text(contribution(largest->second)),
                                                        shown_name(largest->first)));
  }
  const double inclusive = functions.inclusive.at(cause).change();
  const auto* const top_callee = largest_by(functions.self_within.at(cause), contribution);
  if (top_callee->first == cause)
    return fmt::format("{} takes {} {}.", shown_name(cause), time_text(inclusive), direction);
  const double callee_change = contribution(top_callee->second);
  return fmt::format("{} and what it calls take {} {}{}.", shown_name(cause), time_text(inclusive), direction,
                     callee_change < majority_share * std::abs(inclusive)
                         ? ""
                         : fmt::format(", {} of it in {}", time_text(callee_change), shown_name(top_callee->first)));
}

}  // namespace

std::string profile_summary(const ProfileResult& result, bool utf8) {
  const FunctionTimes functions = functions_of(result);
  const bool is_comparison =
      std::any_of(result.launches.begin(), result.launches.end(), [](const Launch& l) { return l.side == Side::base; });
  const ProfileTable lines = profile_table(result.launches, line_time);
  if (is_comparison) return describe_profile_difference(result, functions, lines, utf8);
  if (!lines.rows.empty() && !lines.rows[0].function.starts_with('['))
    return fmt::format("{:.0f} % of the time is in {}, including the libraries that it calls.",
                       100 * lines.rows[0].before_s() / lines.all.before_s(), place_of_row(lines.rows[0]));
  const auto* const largest =
      largest_by(functions.self, [](const RoundTimes& times) { return stats::median(times.head); });
  if (largest == nullptr) return "";
  return fmt::format("{} takes {:.0f} % of the time, without what it calls.", shown_name(largest->first),
                     100 * stats::median(largest->second.head) / stats::median(functions.all.head));
}

}  // namespace harness
