#include "harness/compare/memory/peak_check.h"

#include <algorithm>
#include <cmath>

#include "harness/compare/memory/allocation_counts.h"
#include "harness/compare/unmeasured_reasons.h"
#include "harness/gate/call_peak_rule.h"
#include "harness/gate/policy.h"
#include "harness/model/memory_metrics.h"
#include "harness/model/notice.h"
#include "harness/stats/summary.h"
#include "harness/text/effect_text.h"

namespace harness {
namespace {

constexpr Notice<std::string, std::string, std::string> peak_has_changed{
    "W177", "a call {} on {}{}", {"effect", "lane", "place"}, Urgency::urgent};

}  // namespace

bool collector_decides_peak(const WatchedBenchmark& benchmark) {
  const Arm& arm = *benchmark.task.head_arm;
  const AllocationCounter* const counter = allocation_counter_of(arm.suite.kind);
  if (counter != nullptr && !counter->has_peaks) return true;
  // A suite under Node reports no peak for its benchmarks in JavaScript.
  const auto has_peak = [](const CountedAllocations& one) { return one.count.heap.figures.contains(peak_metric); };
  return arm.listing.reports_retention && benchmark.first_run.problem.empty() &&
         std::ranges::none_of(benchmark.first_run.pair, has_peak);
}

void check_peak(const WatchedBenchmark& benchmark, const HeapRunner& runner, MetricResults& results) {
  const Policy& policy = runner.context.policy;
  const Series series = benchmark.series(peak_metric);
  const double tolerance = gate::tolerance_of(policy, series, {}).share;
  const std::optional<Minimum> minimum = gate::in_force(policy, series).minimum;
  std::vector<HeapRun> runs = {benchmark.first_run};
  std::vector<double> base, head;
  gate::Call call = gate::Call::open;
  while (call == gate::Call::open) {
    const HeapRun& last = runs.back();
    const std::optional<gate::LeakRun> peaks = leak_run_of(last.pair, peak_metric);
    if (last.obstacle) return results.evidence.push_back({.contrast = {series, {}, {}}, .obstacle = last.obstacle});
    if (!peaks || !last.problem.empty()) {
      return results.evidence.push_back(benchmark.unchecked_row(
          peak_metric, last.problem.empty() ? "a version doesn't report its peak" : last.problem));
    }
    base.push_back(std::round((*peaks)[0].bytes));
    head.push_back(std::round((*peaks)[1].bytes));
    call = gate::judge_call_peaks(base, head, tolerance, minimum ? minimum->value : gate::least_peak_change_bytes);
    if (call != gate::Call::open) break;
    if (runs.size() == 1 && !runner.has_time() && !results.findings.empty()) {
      if (head[0] > base[0])
        return results.evidence.push_back({.contrast = {series, {}, {}}, .obstacle = not_in_time()});
      return results.evidence.push_back(benchmark.unchecked_row(peak_metric, "it looks lower, but time ran out"));
    }
    runs.push_back(runner.run(benchmark.task, gate::peak_run_lengths.at(runs.size()) * benchmark.first_run_s()));
  }
  if (runs.size() > 1) runner.store(series, runs);
  if (call == gate::Call::unsure)
    return results.evidence.push_back(benchmark.unchecked_row(peak_metric, "its peak varies too much from run to run"));

  gate::Evidence& row = results.evidence.emplace_back(
      exact_memory_row(series, stats::median(base), stats::median(head), call, tolerance));
  if (call == gate::Call::same) return;
  const std::string place = call == gate::Call::suspect ? runner.find_line(benchmark, peak_metric).place : "";
  if (!place.empty()) row.judged.judgement.note = "allocated at " + place;
  results.findings.push_back(peak_has_changed(series.benchmark, effect_text(gate::decide(row, policy, today())),
                                              series.lane,
                                              place.empty() ? "" : "; the extra bytes are allocated at " + place));
}

}  // namespace harness
