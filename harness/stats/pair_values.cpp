#include "harness/stats/pair_values.h"

#include <map>
#include <string>
#include <utility>

#include "harness/stats/comparable.h"
#include "harness/stats/summary.h"

namespace stats {

harness::PairValues pair_values(const Contrast& c) { return {c.base, c.head, differences(c)}; }

void add_pair(const harness::Sample& base, const harness::Sample& head, harness::Pairing pairing, Contrast& contrast) {
  contrast.base.push_back(median(base.values));
  contrast.head.push_back(median(head.values));
  const bool ran_together = pairing == harness::Pairing::twin || pairing == harness::Pairing::lockstep;
  contrast.compared.push_back(ran_together ? comparable(base, head) : std::array{comparable(base), comparable(head)});
}

std::vector<harness::OtherMetric> other_metrics(std::span<const std::array<harness::Launch, 2>> pairs) {
  constexpr std::size_t max_metrics = 30;
  struct Reported {
    harness::Series series;
    std::array<std::vector<double>, 2> values;
  };
  std::map<std::pair<std::string, std::string>, Reported> by_metric_and_clock;
  for (const auto& pair : pairs) {
    for (const std::size_t side : {0U, 1U}) {
      for (const harness::Sample& sample : pair[side].samples) {
        const harness::Series& s = sample.series;
        // On a shared core, the elapsed time is mostly the other version's.
        const bool is_shared_time = pair[side].pairing == harness::Pairing::twin &&
                                    s.kind == harness::MetricKind::time && s.clock == harness::wall_clock;
        if (s.primary || sample.values.empty() || is_shared_time) continue;
        Reported& reported = by_metric_and_clock[{s.metric, s.clock}];
        reported.series = s;
        reported.values[side].push_back(median(sample.values));
      }
    }
  }
  std::vector<harness::OtherMetric> metrics;
  for (const auto& [key, reported] : by_metric_and_clock) {
    const auto& [base, head] = reported.values;
    if (!base.empty() && !head.empty() && metrics.size() < max_metrics)
      metrics.push_back({reported.series, median(base), median(head)});
  }
  return metrics;
}

}  // namespace stats
