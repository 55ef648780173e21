#include "harness/compare/memory/peak_check.h"

#include <algorithm>
#include <cmath>

#include "harness/compare/memory/allocation_counts.h"
#include "harness/compare/memory/outside_memory.h"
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

// Holds the peaks of a benchmark's runs, as we count them, and with what only the kernel has seen.
struct PeakReadings {
  std::vector<double> base = {}, head = {}, whole_base = {}, whole_head = {};
  double unseen = 0;

  void add(const gate::LeakRun& counted, const std::optional<std::array<double, 2>>& outside) {
    constexpr double own_work_bytes = 1 << 20;  // Stacks and the tool's tables don't come from malloc either.
    const auto [base_outside, head_outside] = outside.value_or(std::array{0.0, 0.0});
    whole_base.push_back(base.emplace_back(std::round(counted[0].bytes)) + base_outside);
    whole_head.push_back(head.emplace_back(std::round(counted[1].bytes)) + head_outside);
    if (std::max(base_outside, head_outside) > own_work_bytes) unseen = std::max({unseen, base_outside, head_outside});
  }
};

// Whether one version made so many more calls, and kept so much of them, that its peak may just be a larger array.
bool is_explained_by_calls(const HeapRun& run) {
  constexpr double min_calls_ratio = 1.5, array_growth = 2;
  const auto growth = leak_run_of(run.pair, retained_metric), peaks = leak_run_of(run.pair, peak_metric);
  if (!growth || !peaks) return false;
  const std::size_t high = (*peaks)[1].bytes > (*peaks)[0].bytes ? 1 : 0;
  const double calls_ratio = (*growth)[high].operations / (*growth)[1 - high].operations;
  return calls_ratio > min_calls_ratio && (*growth)[high].bytes > 0 && (*growth)[1 - high].bytes > 0 &&
         (*peaks)[high].bytes <= array_growth * calls_ratio * (*peaks)[1 - high].bytes;
}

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
  const double minimum = gate::figure_of(policy, series).minimum;
  std::vector<HeapRun> runs = {benchmark.first_run};
  PeakReadings seen;
  bool is_outside = false;
  gate::Call call = gate::Call::open;
  while (call == gate::Call::open) {
    const HeapRun& last = runs.back();
    const std::optional<gate::LeakRun> peaks = leak_run_of(last.pair, peak_metric);
    if (last.obstacle) return results.evidence.push_back({.contrast = {series, {}, {}}, .obstacle = last.obstacle});
    if (!peaks || !last.problem.empty()) {
      return results.evidence.push_back(benchmark.unchecked_row(
          peak_metric, last.problem.empty() ? "a version doesn't report its peak" : last.problem));
    }
    seen.add(*peaks, outside_peaks(last));
    call = gate::judge_call_peaks(seen.base, seen.head, tolerance, minimum);
    const gate::Call whole =
        gate::judge_call_peaks(seen.whole_base, seen.whole_head, std::max(tolerance, least_outside_tolerance),
                               std::max(minimum, least_outside_change_bytes));
    // The kernel's count can find a higher peak, or show that a lower one has only moved, but it proves no gain.
    const bool has_grown_outside = seen.whole_head.back() - seen.head.back() >=
                                   seen.whole_base.back() - seen.base.back() + least_outside_change_bytes / 2;
    is_outside = has_grown_outside && (call == gate::Call::same || call == gate::Call::faster) &&
                 whole != gate::Call::faster && whole != call;
    if (is_outside) call = whole;
    if (call != gate::Call::open) break;
    if (runs.size() == 1 && !runner.has_time() && !results.findings.empty()) {
      if (is_outside || seen.head[0] > seen.base[0])
        return results.evidence.push_back({.contrast = {series, {}, {}}, .obstacle = not_in_time()});
      return results.evidence.push_back(benchmark.unchecked_row(peak_metric, "it looks lower, but time ran out"));
    }
    runs.push_back(runner.run(benchmark.task, gate::peak_run_lengths.at(runs.size()) * benchmark.first_run_s()));
  }
  if (runs.size() > 1) runner.store(series, runs);
  if (call == gate::Call::unsure)
    return results.evidence.push_back(benchmark.unchecked_row(peak_metric, "its peak varies too much from run to run"));

  if (call != gate::Call::same && !is_outside && is_explained_by_calls(runs.back())) {
    return results.evidence.push_back(
        benchmark.unchecked_row(peak_metric, "its tool made more calls in one version, which may explain its peak"));
  }

  const double base = stats::median(is_outside ? seen.whole_base : seen.base),
               head = stats::median(is_outside ? seen.whole_head : seen.head);
  constexpr double huge_page_bytes = 2 << 20;
  gate::Evidence& row = results.evidence.emplace_back(
      counted_row(series, base, head, is_outside ? huge_page_bytes : seen.unseen, call, tolerance));
  if (is_outside || seen.unseen > 0)
    row.judged.judgement.note = is_outside ? outside_note : "it also uses memory from outside of malloc";
  if (call == gate::Call::same) return;
  const std::string place =
      call == gate::Call::suspect && !is_outside ? runner.find_line(benchmark, peak_metric).place : "";
  if (!place.empty()) row.judged.judgement.note = "allocated at " + place;
  results.findings.push_back(peak_has_changed(series.benchmark, effect_text(gate::decide(row, policy, today())),
                                              series.lane,
                                              is_outside      ? std::string("; ") + outside_note
                                              : place.empty() ? ""
                                                              : "; the extra bytes are allocated at " + place));
}

}  // namespace harness
