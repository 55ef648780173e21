// Charts how throughput scales with the number of agents, compared with linear scaling. The linear reference levels off
// at the available parallelism: 1 for work timed by a thread's own clock, otherwise the number of workers in the
// benchmark's name, or failing that the machine's core count. The reference never levels off for agents that wait for a
// server (delay_ms), because they need no core.

#include <algorithm>
#include <limits>
#include <map>
#include <optional>
#include <utility>

#include "harness/report/json_helpers.h"
#include "harness/report/sections.h"
#include "harness/runs/summary.h"
#include "harness/text/printable_text.h"

namespace page {
namespace {

using namespace harness;

// Parses a numeric parameter of a name, such as the number after "/agents=".
std::optional<double> numeric_name_parameter(const std::string& name, const std::string& key) {
  const std::string marker = "/" + key + "=";
  const std::size_t at = name.find(marker);
  if (at == std::string::npos) return std::nullopt;
  const std::size_t end = std::min(name.find('/', at + 1), name.size());
  const std::string digits = name.substr(at + marker.size(), end - at - marker.size());
  if (digits.empty() || digits.size() > 9 || digits.find_first_not_of("0123456789") != std::string::npos)
    return std::nullopt;
  return std::stod(digits);
}

// Splits "tasks/size=64/agents=10" into the scaled workload, "tasks", and its other parameters, "size=64".
std::pair<std::string, std::string> split_workload_name(const std::string& name) {
  std::string family, others;
  for (std::size_t begin = 0; begin <= name.size();) {
    const std::size_t end = std::min(name.find('/', begin), name.size());
    const std::string part = name.substr(begin, end - begin);
    std::string& target = begin == 0 || part.find('=') == std::string::npos ? family : others;
    if (begin == 0 || !part.starts_with("agents=")) target += (target.empty() ? "" : "/") + part;
    begin = end + 1;
  }
  return {family, others};
}

double cores_of(const Session& session) {
  const json details = json::parse(session.machine.details, nullptr, false);
  const json cores = details.is_object() ? details.value("cores", json()) : json();
  return cores.is_number() && cores > 0 ? cores.get<double>() : 1;
}

struct ScalingCurve {
  double parallelism = 1;         // the number of agents that can run at once
  std::map<double, double> rate;  // by number of agents
  std::string platform;
};

// Without an item count there's no linear reference, because an operation may do more work with more agents.
json line_of(const ScalingCurve& curve, const std::string& name, bool has_items) {
  const auto [first_agents, first_rate] = *curve.rate.begin();
  json points = json::array(), linear = json::array();
  for (const auto& [agents, rate] : curve.rate) {
    const double linear_rate =
        first_rate * std::min(agents, curve.parallelism) / std::min(first_agents, curve.parallelism);
    points.push_back({agents, rounded(rate), value_text(rate, "1/s"),
                      has_items ? rounded(100 * rate / linear_rate) : json(nullptr)});
    linear.push_back({agents, rounded(linear_rate)});
  }
  json out = {{"name", visible(name)}, {"platform", visible(curve.platform)}, {"points", std::move(points)}};
  if (has_items) out["linear"] = std::move(linear);
  return out;
}

}  // namespace

void add_growth(const ReportData& report, json& page) {
  if (!report.run) return;
  // The outer key is the workload and whether it counts items; the inner key is its other parameters.
  std::map<std::pair<std::string, bool>, std::map<std::string, ScalingCurve>> charts;
  for (const SeriesSummary& s : summarise(report.run->launches)) {
    const std::string& name = s.series.benchmark;
    const std::optional<double> agents = numeric_name_parameter(name, "agents");
    if (!agents || *agents < 1 || !s.series.primary || s.series.kind != MetricKind::time || !(s.median > 0)) continue;
    const std::optional<double> workers = numeric_name_parameter(name, "workers"),
                                threads = numeric_name_parameter(name, "threads");
    const bool has_items = s.items_per_s.value_or(0) > 0;
    auto [family, label] = split_workload_name(name);
    if (const std::string qualifier = about(s.series, report); !qualifier.empty())
      label += (label.empty() ? "" : ", ") + qualifier;
    ScalingCurve& curve = charts[{family, has_items}][label];
    curve.parallelism = s.series.clock == cpu_clock ? 1
                        : numeric_name_parameter(name, "delay_ms").value_or(0) > 0
                            ? std::numeric_limits<double>::infinity()
                        : workers ? *workers
                        : threads ? *threads
                                  : cores_of(report.run->session);
    curve.platform = s.series.lane;
    curve.rate[*agents] = has_items ? *s.items_per_s : 1 / s.median;
  }
  for (const auto& [chart_key, curves] : charts) {
    const auto& [family, has_items] = chart_key;
    json lines = json::array();
    for (const auto& [name, curve] : curves) {
      if (curve.rate.size() >= 2) lines.push_back(line_of(curve, name, has_items));
    }
    if (lines.empty()) continue;
    page["growth"].push_back({{"title", visible(family)},
                              {"what", has_items ? "items a second" : "operations a second"},
                              {"lines", std::move(lines)}});
  }
}

}  // namespace page
