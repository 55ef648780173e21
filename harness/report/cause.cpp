#include "harness/report/cause.h"

#include <algorithm>

#include "harness/report/flame_graph.h"
#include "harness/report/json_helpers.h"
#include "harness/text/allocation_text.h"
#include "harness/text/printable_text.h"

namespace page {

using namespace harness;

json cause_json(const Cause& cause, const ReportData& report) {
  Cause place = cause;
  place.commit.reset();
  json lines = json::array();
  int number = cause.line - int(cause.lines_before.size());
  const auto add_line = [&](std::string text) {
    for (std::size_t tab = 0; (tab = text.find('\t', tab)) != std::string::npos;) text.replace(tab, 1, "    ");
    std::erase(text, '\r');
    lines.push_back({number, visible(text), number == cause.line});
    ++number;
  };
  for (const std::string& line : cause.lines_before) add_line(line);
  if (cause.line > 0) add_line(cause.indented_line.empty() ? cause.line_text : cause.indented_line);
  for (const std::string& line : cause.lines_after) add_line(line);
  json suspects = json::array();
  for (const Suspect& suspect : cause.suspects)
    suspects.push_back(pair(visible(location_text(suspect)), visible(suspect.text)));
  return {{"text", visible(cause_text(place))},
          {"commit", visible(commit_text(cause))},
          {"url", cause.commit ? commit_address(report, cause.commit->id) : ""},
          {"lines", std::move(lines)},
          {"suspects", std::move(suspects)},
          {"allocations", ""},
          {"calls", nullptr}};
}

json cause_json(const Verdict& verdict, const RowValues& times, const ReportData& report) {
  const std::optional<Cause>& cause = verdict.cause;
  if (!cause) return nullptr;
  json facts = cause_json(*cause, report);
  if (verdict.allocations) facts["allocations"] = visible(allocation_text(*verdict.allocations, true));
  facts["calls"] = extra_time_graph(*cause, times);
  return facts;
}

}  // namespace page
