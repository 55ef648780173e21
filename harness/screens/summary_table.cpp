#include "harness/screens/summary_table.h"

#include <fmt/format.h>

#include "harness/model/shown_series.h"
#include "harness/text/metric_direction.h"
#include "harness/text/quantity.h"
#include "harness/text/text.h"

namespace screens {

using namespace harness;

std::string summary_table(const std::vector<SeriesSummary>& summaries) {
  std::vector<std::vector<std::string>> rows;
  for (const SeriesSummary& s : summaries) {
    const bool counted = s.series.mode == Mode::insn;
    const bool is_declared = s.series.judged && is_secondary_metric(s.series);
    if (!s.series.primary && !counted && !is_declared) continue;
    const auto value = [&](double x) { return with_unit(x, shown_unit(s.series)); };
    rows.push_back({is_declared ? name_with_metric(s.series) : s.series.benchmark,
                    s.series.impl == own_impl ? "" : s.series.impl, s.series.lane, value(s.median),
                    s.series.exact && s.between == 0 ? "exact"
                    : s.interval ? fmt::format("[{}, {}]", value(s.interval->lo), value(s.interval->hi))
                                 : "too few processes",
                    s.per_launch.size() > 1 ? fmt::format("{:.1f} %", 100 * s.between) : "",
                    s.items_per_s && !is_declared ? with_unit(*s.items_per_s, "/s") : "",
                    counted || is_declared || s.peak_rss_bytes == 0 ? "" : with_unit(double(s.peak_rss_bytes), "B")});
  }
  return table({{"benchmark"},
                {"implementation", false, true},
                {"platform", false, true},
                {"median", true},
                {"95 % interval", true, true},
                {"noise", true},
                {"items", true},
                {"memory", true}},
               rows);
}

nlohmann::json summary_json(const std::vector<SeriesSummary>& summaries) {
  nlohmann::json rows = nlohmann::json::array();
  for (const SeriesSummary& s : summaries) {
    rows.push_back({{"benchmark", s.series.benchmark},
                    {"impl", s.series.impl},
                    {"lane", s.series.lane},
                    {"metric", shown_metric(s.series)},
                    {"unit", s.series.unit},
                    {"better", s.series.better},
                    {"clock", s.series.clock},
                    {"primary", s.series.primary},
                    {"n", s.per_launch.size()},
                    {"values", s.values},
                    {"median", s.median},
                    {"lo", s.interval ? nlohmann::json(s.interval->lo) : nlohmann::json(nullptr)},
                    {"hi", s.interval ? nlohmann::json(s.interval->hi) : nlohmann::json(nullptr)},
                    {"between", s.between},
                    {"within", s.within},
                    {"peak_rss_bytes", s.peak_rss_bytes}});
  }
  return rows;
}

}  // namespace screens
