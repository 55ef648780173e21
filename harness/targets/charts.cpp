#include "harness/targets/charts.h"

#include <fmt/format.h>

#include "harness/config/toml_reader.h"
#include "harness/support/input_limits.h"

namespace budget {
namespace {

using harness::TomlReader;

std::string read_chart_arm(TomlReader& reader, const char* key, const std::string& fallback) {
  std::string arm = reader.text(key, fallback);
  const std::size_t equals = arm.find('=');
  if (!arm.empty() && (equals == std::string::npos || equals == 0 || equals + 1 == arm.size()))
    reader.fail(reader.find(key)->source(), fmt::format("{} has to name what to compare with: impl=naive", key));
  return arm;
}

// Reads the keys that are common to a chart and its rows. A row inherits the chart's values.
Budget read_chart_selection(TomlReader& reader, Budget row) {
  const char* const platform = reader.find("lane") != nullptr ? "lane" : "platform";  // The first is the older name.
  row.lane = reader.text(platform, row.lane);
  row.impl = reader.text("impl", row.impl);
  row.metric = reader.text("metric", row.metric);
  row.versus = read_chart_arm(reader, "versus", row.versus);
  row.bound = read_chart_arm(reader, "bound", row.bound);
  return row;
}

Budget read_chart_row(TomlReader& reader, const Chart& chart, const Budget& defaults) {
  Budget row = read_chart_selection(reader, defaults);
  row.benchmark = reader.text("benchmark", "");
  row.title = reader.text("title", row.benchmark);
  reader.refuse_unknown_keys();
  if (row.benchmark.empty()) reader.fail_here("a row of a chart needs a benchmark");
  if (!chart.across.empty() && row.benchmark.find("/" + chart.across + "=") == std::string::npos)
    reader.fail_here(fmt::format("the chart is drawn across {0}, so the benchmark needs /{0}=*", chart.across));
  if (!chart.rows.empty() && chart.rows.front().versus.empty() != row.versus.empty())
    reader.fail_here("either all rows of a chart have versus, or none, because they share an axis");
  row.id = fmt::format("{}: {}", chart.title, row.title);
  row.tier = 3;
  row.section = chart.category + ": " + chart.title;
  row.across = chart.across;
  if (!row.versus.empty()) row.target = parse_target(">= 1x", "versus");
  return row;
}

Chart read_chart(TomlReader& reader) {
  Chart chart{.category = reader.text("category", ""),
              .title = reader.text("title", ""),
              .note = reader.text("note", ""),
              .across = reader.text("across", ""),
              .question = reader.text("question", ""),
              .answered_by = reader.text("answered_by", ""),
              .names_best = reader.flag("names_best", false)};
  const Budget defaults = read_chart_selection(reader, Budget());
  std::vector<TomlReader> rows = reader.tables("rows");
  reader.refuse_unknown_keys();
  if (chart.title.empty() || rows.empty()) reader.fail_here("a [[chart]] needs a title and rows");
  for (TomlReader& row : rows) chart.rows.push_back(read_chart_row(row, chart, defaults));
  if (!chart.question.empty() && chart.answered_by.empty() && chart.rows.front().versus.empty())
    reader.fail_here("a question needs versus, or answered_by with the id of a target");
  return chart;
}

}  // namespace

std::vector<Chart> parse_charts(const std::string& text, const std::string& shown_as) {
  const toml::table document = harness::parse_toml(text, shown_as);
  TomlReader top(shown_as, document, "the file of charts");
  std::vector<Chart> charts;
  for (TomlReader& reader : top.tables("chart")) charts.push_back(read_chart(reader));
  top.refuse_unknown_keys();
  return charts;
}

std::vector<Chart> charts_of(const std::string& project) {
  const auto text = harness::limited_file(project + "/" + charts_path);
  return text ? parse_charts(*text, charts_path) : std::vector<Chart>();
}

std::vector<Budget> chart_rows(const std::vector<Chart>& charts) {
  std::vector<Budget> rows;
  for (const Chart& chart : charts) rows.insert(rows.end(), chart.rows.begin(), chart.rows.end());
  return rows;
}

}  // namespace budget
