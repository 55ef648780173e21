// Shows a profile: its cause, the project's lines, a flame graph, and a table of all functions.

#include <algorithm>
#include <cmath>
#include <numeric>
#include <optional>

#include "harness/profile/own_code.h"
#include "harness/profile/profile_result.h"
#include "harness/profile/profile_table.h"
#include "harness/profile/self_time.h"
#include "harness/report/cause.h"
#include "harness/report/flame_graph.h"
#include "harness/report/json_helpers.h"
#include "harness/report/sections.h"
#include "harness/text/build_label.h"
#include "harness/text/printable_text.h"
#include "harness/text/short_names.h"

namespace page {
namespace {

using namespace harness;

constexpr double min_highlighted_change = 0.02;  // a fraction of the total

// Returns "main → feature, 26 Nov 2026". A profile's versions may differ from those on the rest of the page.
std::string versions_of(const Session& s) {
  std::string text;
  for (const std::optional<Build>* build : {&s.base, &s.head}) {
    if (*build) text += (text.empty() ? "" : " → ") + build_text(**build);
  }
  return text + (text.empty() ? "" : ", ") + trend::day_text(s.started_ns);
}

// An interrupted or imported session may have a launch without its partner.
std::vector<Launch> complete_profile_rounds(const std::vector<Launch>& launches) {
  std::vector<Launch> base, others;
  for (const Launch& launch : launches) {
    const auto is_time = [](const Sample& s) { return s.series.metric == "time" && !s.values.empty(); };
    if (launch.mode == Mode::profile && launch.failure.empty() && std::ranges::any_of(launch.samples, is_time))
      (launch.side == Side::base ? base : others).push_back(launch);
  }
  for (Launch& launch : others) launch.side = base.empty() ? Side::solo : Side::head;
  if (base.empty()) return others;
  base.resize(std::min(base.size(), others.size()));
  others.resize(base.size());
  others.insert(others.end(), base.begin(), base.end());
  return others;
}

bool is_clear_part_of_change(const ProfileRow& row, const ProfileRow& all) {
  return row.paired() &&
         std::abs(row.change().estimate) > min_highlighted_change * std::max(all.before_s(), all.after_s());
}

json profile_rows(const ProfileTable& table) {
  constexpr std::size_t max_rows = 12;
  double longest_s = 0;
  for (const ProfileRow& row : table.rows) longest_s = std::max({longest_s, row.before_s(), row.after_s()});
  json rows = json::array();
  for (const ProfileRow& row : std::span(table.rows).first(std::min(max_rows, table.rows.size()))) {
    const double change_s = row.after_s() - row.before_s();
    rows.push_back({visible((row.location.empty() ? "" : row.location + " in ") + without_abi_tags(row.function)),
                    longest_s > 0 ? rounded(std::max(row.before_s(), row.after_s()) / longest_s) : json(0),
                    row.paired() ? row.time_text(row.before_s(), true) : "", row.time_text(row.after_s(), true),
                    row.paired() ? row.change_text(change_s, true) : "",
                    !is_clear_part_of_change(row, table.all) ? ""
                    : change_s > 0                           ? worse
                                                             : better});
  }
  return rows;
}

// The graph divides the time that the table has for all functions. Its shares come from sums over the launches, because
// medians wouldn't add up.
json profile_graph(const ProfileTable& calls, bool shows_change) {
  const auto sum = [](const std::vector<double>& times) { return std::accumulate(times.begin(), times.end(), 0.0); };
  const auto amount = [&](const ProfileRow& row) {
    return shows_change ? sum(row.head_s) - sum(row.base_s) : sum(row.paired() ? row.head_s : row.base_s);
  };
  const double total_s = calls.all.after_s() - (shows_change ? calls.all.before_s() : 0);
  // The mean of a small change can be far from its estimate, and that ratio mustn't scale the time of each box.
  const double whole = shows_change ? total_s * double(calls.all.base_s.size()) : amount(calls.all);
  if (whole == 0) return nullptr;
  std::vector<FlameStack> stacks;
  stacks.reserve(calls.rows.size());
  for (const ProfileRow& row : calls.rows) stacks.push_back({split_call_chain(row.function), amount(row) / whole});
  return flame_graph(stacks, std::abs(total_s), shows_change && total_s > 0 ? "+" : "");
}

}  // namespace

void add_profiles(const ReportData& report, json& page) {
  const Session& session = report.measured.session;
  const std::vector<Launch> launches = complete_profile_rounds(report.measured.launches);
  const ProfileTable functions = profile_table(launches, own_time);
  if (functions.rows.empty() && functions.left_out == 0) return;
  Series timed = time_sample(launches[0]).series;  // The benchmark's page belongs to its ordinary series.
  timed.mode = Mode::time;
  timed.primary = true;
  const ProfileRow& all = functions.all;
  const bool shows_change = is_clear_part_of_change(all, all);
  json entry = named(timed, report);
  entry.update({{"paired", all.paired()},
                {"answer", visible(session.conclusion.headline)},
                {"versions", versions_of(session)},
                {"lines", profile_rows(profile_table(launches, line_time))},
                {"functions", profile_rows(functions)},
                {"width", !shows_change               ? "time"
                          : all.change().estimate > 0 ? "extra time"
                                                      : "saved time"},
                {"calls", profile_graph(profile_table(launches, call_time, 0), shows_change)}});
  if (const std::optional<Cause>& cause = report.result.profiled_cause) {
    // The answer already says where the time is, from the table. A cause that finds no place would contradict it.
    const bool has_no_place = cause->missing == NoCause::unclear || cause->missing == NoCause::spread_out;
    if (!has_no_place || !cause->suspects.empty()) entry["cause"] = cause_json(*cause, report);
    if (has_no_place && !cause->suspects.empty()) entry["cause"]["text"] = visible(suspects_text(*cause));
  }
  page["profiles"].push_back(std::move(entry));
}

}  // namespace page
