// Compares each benchmark of a run with other implementations, and across platforms. A benchmark with many sizes is
// represented by its worst case, which matters most to the reader.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <tuple>

#include "harness/compare/times/control_session.h"
#include "harness/model/platforms.h"
#include "harness/report/json_helpers.h"
#include "harness/report/sections.h"
#include "harness/runs/summary.h"
#include "harness/stats/rank_sum.h"
#include "harness/text/printable_text.h"

namespace page {
namespace {

using namespace harness;

// Uses only the times from a run, because a comparison doesn't measure a version's absolute times.
std::vector<SeriesSummary> run_time_summaries(const ReportData& report) {
  std::vector<SeriesSummary> out;
  if (!report.run) return out;
  for (SeriesSummary& s : summarise(report.run->launches)) {
    const bool is_time = s.series.primary && s.series.kind == MetricKind::time && s.series.mode == Mode::time;
    if (is_time && s.median > 0 && !is_control(s.series.benchmark)) out.push_back(std::move(s));
  }
  return out;
}

// Strips sizes and other parameters: "core/dot/f32/n=2048" gives "core/dot/f32".
std::string family_of(const std::string& benchmark) {
  std::string family;
  for (std::size_t begin = 0; begin <= benchmark.size();) {
    const std::size_t end = std::min(benchmark.find('/', begin), benchmark.size());
    const std::string part = benchmark.substr(begin, end - begin);
    const bool is_parameter =
        part.find('=') != std::string::npos || part.find_first_not_of("0123456789") == std::string::npos;
    if (begin == 0 || !is_parameter) family += (begin == 0 ? "" : "/") + part;
    begin = end + 1;
  }
  return family;
}

std::vector<double> natural_logarithms(std::vector<double> values) {
  for (double& value : values) value = std::log(value);
  return values;
}

}  // namespace

void add_peers(const ReportData& report, json& page) {
  constexpr double tail_probability = 0.025;  // at each end of the interval
  using CaseKey = std::tuple<std::string, std::string, std::int64_t, std::string>;
  std::map<CaseKey, std::vector<SeriesSummary>> cases;
  for (SeriesSummary& s : run_time_summaries(report))
    cases[{s.series.benchmark, s.series.lane, s.series.version, s.series.clock}].push_back(std::move(s));
  std::map<CaseKey, json> worst;  // by family, platform and other implementation
  for (const auto& [key, implementations] : cases) {
    const auto own = std::find_if(implementations.begin(), implementations.end(),
                                  [](const auto& s) { return s.series.impl == own_impl; });
    if (own == implementations.end()) continue;
    for (const SeriesSummary& other : implementations) {
      if (other.series.impl == own_impl) continue;
      const double speedup = rounded(other.median / own->median);
      json& worst_case = worst[{family_of(own->series.benchmark), own->series.lane, 0, other.series.impl}];
      if (!worst_case.is_null() && worst_case["times"] <= speedup) continue;
      const char* const pattern = speedup < 0.95 ? "{:.2g} times" : speedup < 9.95 ? "{:.1f} times" : "{:.0f} times";
      const stats::Interval shift = stats::shift_interval(natural_logarithms(own->per_launch),
                                                          natural_logarithms(other.per_launch), tail_probability);
      worst_case = {{"name", visible(family_of(own->series.benchmark))},
                    {"case", visible(own->series.benchmark)},
                    {"platform", visible(own->series.lane)},
                    {"against", visible(other.series.impl)},
                    {"times", speedup},
                    {"text", fmt::format(fmt::runtime(pattern), speedup)},
                    {"low", rounded(std::exp(shift.lo))},
                    {"high", rounded(std::exp(shift.hi))},
                    {"own", value_text(own->median, "s")},
                    {"other", value_text(other.median, "s")},
                    {"id", address_of(own->series)}};
    }
  }
  json peers = json::array();
  for (auto& [key, entry] : worst) peers.push_back(std::move(entry));
  std::stable_sort(peers.begin(), peers.end(), [](const json& a, const json& b) { return a["times"] < b["times"]; });
  if (!peers.empty()) page["peers"] = std::move(peers);
}

void add_platforms(const ReportData& report, json& page) {
  // The clocks may differ: under Node, Google Benchmark only has the wall clock.
  std::map<std::pair<std::string, std::int64_t>, std::map<std::string, SeriesSummary>> cases;
  for (SeriesSummary& s : run_time_summaries(report)) {
    if (s.series.impl != own_impl) continue;
    // A program would use the faster of native/scalar and native/avx2.
    const std::string platform = platform_family(s.series.lane);
    auto& by_platform = cases[{s.series.benchmark, s.series.version}];
    const auto fastest = by_platform.find(platform);
    if (fastest == by_platform.end() || s.median < fastest->second.median)
      by_platform.insert_or_assign(platform, std::move(s));
  }
  std::map<std::string, std::pair<double, json>> worst;  // the largest difference in each family
  for (const auto& [key, by_platform] : cases) {
    if (by_platform.size() < 2) continue;
    const auto is_faster = [](const auto& a, const auto& b) { return a.second.median < b.second.median; };
    const auto native = by_platform.find(native_platform);
    const SeriesSummary& reference = native != by_platform.end()
                                         ? native->second
                                         : std::min_element(by_platform.begin(), by_platform.end(), is_faster)->second;
    const double ratio =
        std::max_element(by_platform.begin(), by_platform.end(), is_faster)->second.median / reference.median;
    auto& [worst_ratio, entry] = worst[family_of(reference.series.benchmark)];
    if (worst_ratio >= ratio) continue;
    worst_ratio = ratio;
    json values = json::array();
    for (const auto& [platform, s] : by_platform)
      values.push_back({visible(platform), value_text(s.median, "s"), rounded(s.median / reference.median)});
    // The reference comes first.
    std::stable_sort(values.begin(), values.end(), [](const json& a, const json& b) {
      return (a[0] == native_platform) > (b[0] == native_platform);
    });
    entry = {{"name", visible(family_of(reference.series.benchmark))},
             {"case", visible(reference.series.benchmark)},
             {"id", address_of(reference.series)},
             {"values", std::move(values)}};
  }
  std::vector<std::pair<double, json>> sorted;
  for (auto& [family, entry] : worst) sorted.push_back(std::move(entry));
  std::stable_sort(sorted.begin(), sorted.end(), [](const auto& a, const auto& b) { return a.first > b.first; });
  for (auto& [ratio, entry] : sorted) page["platforms"].push_back(std::move(entry));
}

}  // namespace page
