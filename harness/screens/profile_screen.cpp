#include "harness/screens/profile_screen.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "harness/profile/own_code.h"
#include "harness/profile/profile_summary.h"
#include "harness/profile/profile_table.h"
#include "harness/profile/self_time.h"
#include "harness/stats/signed_rank.h"
#include "harness/stats/summary.h"
#include "harness/text/build_label.h"
#include "harness/text/cause_finding.h"
#include "harness/text/json.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/text/quantity.h"
#include "harness/text/short_names.h"
#include "harness/text/text.h"

namespace screens {
namespace {

using namespace harness;
using nlohmann::json;

constexpr std::size_t least_for_shares = 100;  // columns of the terminal
constexpr std::size_t most_named = 5;          // changed functions; JSON has all

std::string share_text(double part, double whole) { return fmt::format("{:.0f} %", 100 * part / whole); }

std::vector<std::string> cells(const ProfileRow& row, const ProfileRow& all) {
  const auto time = [&](double seconds) { return row.time_text(seconds, utf8_locale()); };
  const auto signed_time = [&](double seconds) { return row.change_text(seconds, utf8_locale()); };
  const double base = row.before_s(), whole = all.before_s();
  if (!row.paired()) {
    const auto sure = stats::median_interval(row.base_s, 0.95);
    return {row.function, time(base),
            sure ? fmt::format("[{}, {}]", time(sure->lo), time(sure->hi)) : "too few processes",
            share_text(base, whole)};
  }
  const double head = row.after_s();
  const stats::Interval change = row.change();
  const bool has_interval = row.base_s.size() >= min_profile_launches;
  const auto side = change.lo > 0 ? Direction::worse : change.hi < 0 ? Direction::better : Direction::none;
  return {row.function,
          time(base),
          time(head),
          coloured(signed_time(change.estimate), has_interval ? side : Direction::none),
          has_interval ? fmt::format("[{}, {}]", signed_time(change.lo), signed_time(change.hi)) : "too few processes",
          share_text(base, whole),
          share_text(head, all.after_s())};
}

std::string table_text(const ProfileTable& found, const char* heading, std::size_t max_rows) {
  std::vector<std::string> names;
  for (const ProfileRow& row : found.rows) names.push_back(row.function);
  names = short_function_names(names);
  std::vector<std::vector<std::string>> rows;
  for (const ProfileRow& row : std::span(found.rows).first(std::min(max_rows, found.rows.size()))) {
    const std::string name = (row.location.empty() ? "" : row.location + " in ") + names[rows.size()];
    rows.emplace_back(cells(row, found.all))[0] = name;
  }
  if (rows.empty()) return "";
  rows.push_back(cells(found.all, found.all));
  std::vector<Column> columns = {{heading}, {"median", true}, {"95 % interval", true}, {"share", true}};
  if (found.all.paired()) {
    columns = {{heading},         {"base", true},   {"head", true}, {"change", true}, {"95 % interval", true},
               {"of base", true}, {"of head", true}};
  }
  // On a narrow terminal the shares would push each name onto a line of its own.
  if (found.all.paired() && screen_width() < least_for_shares) {
    columns.resize(columns.size() - 2);
    for (std::vector<std::string>& row : rows) row.resize(columns.size());
  }
  return table(columns, rows) + "\n";
}

// Where to look first: what the benchmark reaches and the change touched.
std::string changes(const ProfileResult& s) {
  if (s.runs_unchanged_code) return "changed  nothing that it runs\n";
  if (!s.doubt.empty()) return fmt::format("changed  not known: {}\n", s.doubt);
  if (s.changed_functions.empty()) return "";
  const std::size_t shown = std::min(most_named, s.changed_functions.size()),
                    others = s.changed_functions.size() - shown;
  const std::vector<std::string> names(s.changed_functions.begin(), s.changed_functions.begin() + long(shown));
  return fmt::format("changed  {}{}\n", fmt::join(short_function_names(names), ", "),
                     others == 0 ? "" : fmt::format(" and {} more", others));
}

std::string heading(const ProfileResult& s) {
  std::string out = fmt::format("{}  {}\n", s.benchmark, s.lane);
  const auto named = [](const char* side, const Build& b) { return fmt::format("{:<6} {}\n", side, build_text(b)); };
  if (s.session.base) out += named("base", *s.session.base);
  if (s.session.head) out += named(s.session.base ? "head" : "build", *s.session.head);
  return out + changes(s);
}

json numbers(const ProfileRow& row, const ProfileRow& all) {
  const double base = stats::median(row.base_s);
  json out = {{"function", row.function}, {"n", row.base_s.size()}, {"unit", "s"}};
  if (!row.paired()) {
    const auto sure = stats::median_interval(row.base_s, 0.95);
    out.update({{"median", base},
                {"lo", sure ? json(sure->lo) : json(nullptr)},
                {"hi", sure ? json(sure->hi) : json(nullptr)},
                {"share", base / stats::median(all.base_s)}});
    return out;
  }
  const double head = stats::median(row.head_s);
  const stats::Interval change = row.change();
  const bool enough = row.base_s.size() >= min_profile_launches;
  out.update({{"base", base},
              {"head", head},
              {"head_estimate", row.after_s()},
              {"change", change.estimate},
              {"lo", enough ? json(change.lo) : json(nullptr)},
              {"hi", enough ? json(change.hi) : json(nullptr)},
              {"base_share", base / stats::median(all.base_s)},
              {"head_share", head / stats::median(all.head_s)}});
  return out;
}

}  // namespace

std::string as_text(const ProfileResult& s) {
  constexpr std::size_t max_lines = 10;
  const ProfileTable found = profile_table(s.launches, own_time);
  std::string out = heading(s) + "\n" +
                    table_text(profile_table(s.launches, line_time), "your line, with libraries", max_lines) +
                    table_text(found, "own time in", found.rows.size());
  if (found.left_out > 0)
    out +=
        fmt::format("{} below {:.0f} % left out\n", number_of(found.left_out, "function"), 100 * min_profile_row_share);
  if (s.launches.size() > 2) out += "each time is a median over processes, so the rows don't add up exactly\n";
  for (const Finding& f : s.findings) out += fmt::format("{}  {}\n", f.code, visible(f.text));
  out += fmt::format("to see the flame graph: swarmperf report --session {}\n", s.session.id);
  if (s.cause) {
    out += "\nCause: " + visible(cause_text(*s.cause)) + "\n";
    if (!s.cause->line_text.empty()) out += "    " + visible(s.cause->line_text) + "\n";
    for (const Suspect& suspect : s.cause->suspects)
      out += fmt::format("    {}  {}\n", visible(location_text(suspect)), visible(suspect.text));
  }
  // The answer stands alone at the end, where the terminal stands still.
  if (const std::string answer = profile_summary(s, utf8_locale()); !answer.empty())
    out += "\n" + visible(answer) + "\n";
  return out + fmt::format("stored session #{}: {}, {}\n", s.session.id, number_of(s.launches.size(), "process"),
                           number_of(s.samples, "sample"));
}

std::string as_json(const ProfileResult& s) {
  const ProfileTable found = profile_table(s.launches, own_time);
  json out = json_head(s.session.machine);
  out["session"] = {{"id", s.session.id}, {"uuid", s.session.uuid}, {"seed", s.session.seed}};
  out["benchmark"] = s.benchmark;
  out["lane"] = s.lane;
  out["samples"] = s.samples;
  out["results"] = json::array();
  for (const ProfileRow& row : found.rows) {
    const auto line = s.hottest_lines.find(row.function);
    out["results"].emplace_back(numbers(row, found.all))["line"] =
        line == s.hottest_lines.end() ? json() : json(line->second);
  }
  out["lines"] = json::array();
  const ProfileTable lines = profile_table(s.launches, line_time);
  for (const ProfileRow& row : lines.rows)
    out["lines"].emplace_back(numbers(row, found.all))["line"] = row.location.empty() ? json() : json(row.location);
  out["cause"] = s.cause ? harness::json_of(*s.cause) : json();
  out["all"] = numbers(found.all, found.all);
  out["left_out"] = found.left_out;
  out["answer"] = profile_summary(s, true);
  out["changed_functions"] = s.changed_functions;
  out["findings"] = json_of(s.findings);
  return json_text(out);
}

std::string as_folded_stacks(const ProfileResult& result) {
  const double samples_per_launch = double(result.samples) / double(result.launches.size());
  std::map<std::string, double> samples;
  for (const Launch& launch : result.launches) {
    for (const Sample& sample : launch.samples) {
      if (launch.side == Side::base || !sample.series.metric.starts_with(call_time)) continue;
      std::vector<std::string> stack = split_call_chain(sample.series.metric.substr(call_time.size()));
      for (std::string& box : stack) box = parse_flame_box(box).function;
      samples[fmt::format("{}", fmt::join(stack, ";"))] +=
          samples_per_launch * sample.values.at(0) / stats::median(time_sample(launch).values);
    }
  }
  std::string text;
  for (const auto& [stack, count] : samples)
    text += fmt::format("{} {}\n", visible(stack), std::max(1L, std::lround(count)));
  return text;
}

}  // namespace screens
