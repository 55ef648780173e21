// Renders the top of a report as a plain table: for readers without JavaScript, for print and search, and as Markdown.
#pragma once

#include <string>
#include <vector>

#include "harness/report/report_data.h"

namespace page {

struct PlainTable {
  std::vector<std::string> titles;
  struct Row {
    std::string tone;  // the colour of the second cell
    std::vector<std::string> cells;
  };
  std::vector<Row> rows;
};

// Lists the benchmarks that became slower or faster, or else the missed targets, or else the values.
PlainTable plain_table(const json& page);

// Renders the whole top of the report. Names are escaped for both Markdown and HTML.
std::string as_markdown(const json& page);

}  // namespace page
