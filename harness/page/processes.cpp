// Every process of the newest run: how far each one is from the median, which shows at a glance how steady a benchmark
// is.

#include "harness/output/quantity.h"
#include "harness/page/cells.h"
#include "harness/page/digits.h"
#include "harness/page/parts.h"
#include "harness/runs/summary.h"
#include "harness/session/control_session.h"

namespace page {

using namespace harness;

void add_processes(const Subject& subject, json& page) {
  constexpr std::size_t most = 3000;  // as many as its table has rows
  if (!subject.run) return;
  json processes = json::array();
  for (const SeriesSummary& s : summarise(subject.run->launches)) {
    const bool is_shown = s.series.primary && s.series.mode != Mode::profile && !is_control(s.series.benchmark);
    if (!is_shown || s.per_launch.size() < 2 || !(s.median > 0) || processes.size() == most) continue;
    const auto apart = [&](double value) { return rounded(100 * (value / s.median - 1)); };
    json one = named(s.series, subject), values;
    one["pairs"] = json::array();
    for (const double value : s.per_launch) one["pairs"].push_back(apart(value));
    one["low"] = s.interval ? apart(s.interval->lo) : json(nullptr);
    one["high"] = s.interval ? apart(s.interval->hi) : json(nullptr);
    const Digits digits(s.per_launch, shown_unit(s.series));
    values["before"] = json::array();
    values["after"] = digits.all(s.per_launch);
    digits.describe(values);
    one["launches"] = std::move(values);
    processes.push_back(std::move(one));
  }
  if (!processes.empty()) page["processes"] = std::move(processes);
}

}  // namespace page
