#include "harness/report/json_helpers.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include "harness/model/shown_series.h"
#include "harness/runs/across_machines.h"
#include "harness/support/hash_text.h"
#include "harness/text/printable_text.h"
#include "harness/text/quantity.h"

namespace page {

using namespace harness;

std::string address_of(const Series& series) {
  constexpr std::size_t max_name_length = 40, hash_digits = 8;
  std::string slug;
  for (const char c : series.benchmark.substr(0, max_name_length)) {
    const char lower = c >= 'A' && c <= 'Z' ? char(c + 32) : c;
    const bool is_alphanumeric = (lower >= 'a' && lower <= 'z') || (lower >= '0' && lower <= '9');
    if (is_alphanumeric) {
      slug += lower;
    } else if (!slug.empty() && slug.back() != '-') {
      slug += '-';
    }
  }
  if (!slug.ends_with('-')) slug += '-';
  return slug + hash_text(machine_independent_key(series)).substr(0, hash_digits);
}

std::string about(const Series& s, const ReportData& report) {
  std::string text;
  const auto add = [&](const std::string& part) { text += (text.empty() ? "" : ", ") + part; };
  const auto platforms = report.platforms.find(s.benchmark);
  if (platforms != report.platforms.end() && platforms->second.size() > 1) add(s.lane);
  if (s.impl != own_impl) add(s.impl);
  if (!s.primary) add(s.metric == "time" ? s.clock + " time" : s.metric);
  if (shown_version(s) != 1) add(fmt::format("version {}", s.version));
  return visible(text);
}

json named(const Series& series, const ReportData& report) {
  return {{"id", address_of(series)},
          {"name", visible(series.benchmark)},
          {"about", about(series, report)},
          {"platform", visible(series.lane)}};
}

json cell(const std::string& text, std::optional<double> sort, const std::string& tone, const std::string& to) {
  if (!sort && tone.empty() && to.empty()) return visible(text);
  json out = json::array({visible(text), sort ? number(*sort) : json(nullptr)});
  if (!tone.empty() || !to.empty()) out.push_back(tone);
  if (!to.empty()) out.push_back(to);
  return out;
}

json name_cell(const Series& series) { return cell(series.benchmark, {}, "", address_of(series)); }

void add_table(json& page, Table table, const std::string& full_list_command) {
  constexpr std::size_t max_rows = 3000;
  if (table.rows.empty()) return;
  const std::size_t left_out = table.rows.size() - std::min(max_rows, table.rows.size());
  table.rows.resize(table.rows.size() - left_out);
  const auto is_empty = [](const json& c) { return (c.is_array() ? c[0] : c) == ""; };
  json columns = json::array();
  for (std::size_t i = table.columns.size(); i-- > 0;) {
    if (std::all_of(table.rows.begin(), table.rows.end(), [&](const json& row) { return is_empty(row[i]); })) {
      for (json& row : table.rows) row.erase(i);
      continue;
    }
    columns.insert(columns.begin(), json::array({table.columns[i].first, table.columns[i].second}));
  }
  page["tables"].push_back({{"id", table.id},
                            {"title", table.title},
                            {"note", table.note},
                            {"columns", std::move(columns)},
                            {"rows", std::move(table.rows)},
                            {"more", left_out == 0 ? "" : fmt::format("{} more: `{}`", left_out, full_list_command)}});
}

json pair(const std::string& first, const std::string& second) { return json::array({first, second}); }

std::string event_text(const RegressionEvent& e) {
  return visible(fmt::format("{}: {}{}{}", trend::day_text(e.at_ns), e.state, e.who.empty() ? "" : " by " + e.who,
                             e.note.empty() ? "" : ": " + e.note));
}

std::string level_text(double level, const std::string& reference, const std::string& unit) {
  return reference.empty() ? value_text(level, unit) : fmt::format("{:.4g} x {}", level, visible(reference));
}

std::string commit_address(const ReportData& report, const std::string& commit) {
  const std::string& repository = report.options.repository;
  return repository.empty() || commit.empty() ? "" : repository + "/commit/" + commit;
}

std::string value_text(double value, const std::string& unit) { return quantity(value, unit, true).text(); }

json number(double value) { return std::isfinite(value) ? json(value) : json(nullptr); }

json rounded(double value) {
  return std::isfinite(value) ? json(std::strtod(fmt::format("{:.4g}", value).c_str(), nullptr)) : json(nullptr);
}

}  // namespace page
