// A project's plan: its targets and its declared charts, with their results. The plan is shown at the top of the
// report.
#pragma once

#include <vector>

#include "harness/report/chart_values.h"
#include "harness/report/report_data.h"

namespace page {

struct Plan {
  std::vector<budget::Budget> targets = {};
  harness::Scorecard card = {};  // has a result for each of the targets
  std::vector<budget::Chart> charts = {};
  std::vector<std::vector<ChartValue>> values = {};  // for each of the charts
};

void add_declared_charts(const Plan& plan, json& page);  // the key `charts`
void add_answers(const Plan& plan, json& page);          // the key `answers`: must-haves and questions

// Adds a warning about a file of the plan. The rest of the page is still built without that file.
void add_plan_warning(const std::string& subject, const std::string& text, json& page);

}  // namespace page
