// Helpers for all parts of the report: a benchmark's address and name, table cells, and suggested steps.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/model/history.h"
#include "harness/report/report_data.h"

namespace page {

// Returns the anchor of a benchmark, which is the same in every report and on every machine: "bm-parse-3f9a1c22".
std::string address_of(const harness::Series& series);
// Returns the details that distinguish a series from others with the same benchmark name: "node/simd, naive", or "".
std::string about(const harness::Series& series, const ReportData& report);
// Returns {"id", "name", "about", "platform"}.
json named(const harness::Series& series, const ReportData& report);

constexpr const char* worse = "worse";
constexpr const char* better = "better";

// Returns a table cell: its text, and optionally its sort key, its tone (colour) and its link target.
json cell(const std::string& text, std::optional<double> sort = {}, const std::string& tone = "",
          const std::string& to = "");
// Returns a cell with the benchmark's name, linked to its panel.
json name_cell(const harness::Series& series);

struct Table {
  std::string id, title, note = {};
  std::vector<std::pair<std::string, std::string>> columns;  // title and kind: name, number or text
  std::vector<json> rows = {};
};
// Adds the table to the page, unless it's empty. Empty columns are dropped. Rows beyond 3,000 are only counted, and the
// page refers to `full_list_command` for them.
void add_table(json& page, Table table, const std::string& full_list_command);

// Returns an array of two texts: a label and its value, or the purpose of a command and the command.
json pair(const std::string& first, const std::string& second);

// Returns a text such as "26 Nov 2026: acknowledged by ann: bounds checks".
std::string event_text(const harness::RegressionEvent& event);
// Formats a level of a history: "5.43 µs", or "1.2 x naive" if its values are divided by another implementation's.
std::string level_text(double level, const std::string& reference, const std::string& unit);

// Returns the URL of a commit, or "".
std::string commit_address(const ReportData& report, const std::string& commit);

// Returns a text such as "412.8 ns", in UTF-8 regardless of the locale.
std::string value_text(double value, const std::string& unit);

// Returns null for a number that isn't finite, because JSON has no infinity.
json number(double value);
// Rounds to four significant digits, for charts.
json rounded(double value);

}  // namespace page
