#include "harness/compare/memory/heap_comparison.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/compare/memory/leak_check.h"
#include "harness/compare/memory/peak_check.h"
#include "harness/model/notice.h"
#include "harness/text/plural.h"

namespace harness {
namespace {

constexpr Notice<std::string, std::string> memory_not_compared{
    "W150", "the memory of {} wasn't compared: {}", {"benchmarks", "why"}, Urgency::urgent};
constexpr Notice<std::string> collector_decides{
    "N085",
    "the peak of {} isn't compared, because the garbage collector decides it; the metric allocations comes closest",
    {"benchmarks"}};

}  // namespace

HeapResults compare_heaps(std::span<const Task> calibrated, const ComparisonContext& context, double limit_s) {
  const auto& metrics = context.policy.metrics;
  const HeapRunner runner(context, limit_s);
  const std::vector<WatchedBenchmark> benchmarks = runner.screen(calibrated);
  MetricResults peaks;
  std::set<std::string> collected;
  for (const WatchedBenchmark& benchmark : benchmarks) {
    if (!watches_heap(metrics)) break;
    if (collector_decides_peak(benchmark)) {
      collected.insert(benchmark.task.head.name);
    } else if (benchmark.first_run.problem.empty() || !measures_memory(metrics)) {  // One row is enough for a problem.
      check_peak(benchmark, runner, peaks);
    }
  }

  HeapResults results;
  std::map<std::string, std::set<std::string>> unmeasured;  // by reason
  const auto add = [&](const MetricResults& found, Metric metric) {
    const bool is_asked_for = has_metric(metrics, metric);
    std::ranges::copy(found.findings, std::back_inserter(results.rows.findings));
    for (const gate::Evidence& row : found.evidence) {
      if (is_asked_for) results.rows.evidence.push_back(row);
      if (row.obstacle && row.obstacle->kind == (is_asked_for ? VerdictKind::skipped : VerdictKind::failed))
        unmeasured[row.obstacle->why].insert(row.contrast.series.benchmark);
    }
  };
  add(check_for_leaks(benchmarks, runner), Metric::memory);
  add(peaks, Metric::peak);
  for (const auto& [why, names] : unmeasured)
    results.rows.findings.push_back(memory_not_compared("", fmt::format("{}", fmt::join(names, ", ")), why));
  if (!collected.empty())
    results.coverage_note =
        collector_decides("", collected.size() == 1 ? *collected.begin() : number_of(collected.size(), "benchmark"));
  return results;
}

}  // namespace harness
