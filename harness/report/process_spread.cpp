// Shows how far each process of the newest run is from the median, so that a benchmark's stability is easy to see.

#include "harness/compare/times/control_session.h"
#include "harness/report/fixed_point.h"
#include "harness/report/json_helpers.h"
#include "harness/report/sections.h"
#include "harness/runs/summary.h"
#include "harness/text/quantity.h"

namespace page {

using namespace harness;

void add_processes(const ReportData& report, json& page) {
  constexpr std::size_t max_benchmarks = 3000;  // the same limit as for the rows of a table
  if (!report.run) return;
  json processes = json::array();
  for (const SeriesSummary& s : summarise(report.run->launches)) {
    const bool is_shown = s.series.primary && s.series.mode != Mode::profile && !is_control(s.series.benchmark);
    if (!is_shown || s.per_launch.size() < 2 || !(s.median > 0) || processes.size() == max_benchmarks) continue;
    const auto deviation = [&](double value) { return rounded(100 * (value / s.median - 1)); };
    json entry = named(s.series, report), values;
    entry["pairs"] = json::array();
    for (const double value : s.per_launch) entry["pairs"].push_back(deviation(value));
    entry["low"] = s.interval ? deviation(s.interval->lo) : json(nullptr);
    entry["high"] = s.interval ? deviation(s.interval->hi) : json(nullptr);
    const FixedPoint encoder(s.per_launch, shown_unit(s.series));
    values["before"] = json::array();
    values["after"] = encoder.all(s.per_launch);
    encoder.describe(values);
    entry["launches"] = std::move(values);
    processes.push_back(std::move(entry));
  }
  if (!processes.empty()) page["processes"] = std::move(processes);
}

}  // namespace page
