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

gate::PeakPair peak_pair_of(const HeapRun& run, const gate::LeakRun& counted) {
  const std::optional<std::array<double, 2>> outside = outside_peaks(run);
  const auto first = leak_run_of(run.pair, first_resident), rise = leak_run_of(run.pair, heap_rise),
             top = leak_run_of(run.pair, heap_top);
  gate::PeakPair pair;
  for (const std::size_t side : {0u, 1u}) {
    pair[side] = {.counted = std::round(counted[side].bytes), .outside = outside ? (*outside)[side] : 0};
    if (!outside || !first || !rise || !top) continue;
    pair[side].heap_top = (*top)[side].bytes;
    // The kernel's count misses blocks that are freed between two readings, so malloc's own rise is used for those.
    pair[side].process_top = (*first)[side].bytes + (*rise)[side].bytes + pair[side].outside;
  }
  return pair;
}

double median_peak(std::span<const gate::PeakPair> pairs, std::size_t side, bool includes_outside) {
  std::vector<double> peaks;
  for (const gate::PeakPair& pair : pairs)
    peaks.push_back(pair[side].counted + (includes_outside ? pair[side].outside : 0));
  return stats::median(peaks);
}

// Returns the most bytes that our count has missed in any run, or 0 if they're too few to be the benchmark's.
double most_outside_bytes(std::span<const gate::PeakPair> pairs) {
  constexpr double own_work_bytes = 1 << 20;  // Stacks and the tool's tables don't come from malloc either.
  double most = 0;
  for (const auto& [base, head] : pairs) most = std::max({most, base.outside, head.outside});
  return most > own_work_bytes ? most : 0;
}

gate::Evidence peak_row(const Series& series, std::span<const gate::PeakPair> pairs, const gate::PeakJudgement& judged,
                        double tolerance) {
  constexpr double huge_page_bytes = 2 << 20;
  const double outside_bytes = most_outside_bytes(pairs);
  const bool has_moved_into_malloc =
      judged.has_moved && outside_bytes > 0 && pairs.back()[0].outside > pairs.back()[1].outside;
  const bool includes_outside = judged.is_outside || has_moved_into_malloc;
  gate::Evidence row =
      counted_row(series, median_peak(pairs, 0, includes_outside), median_peak(pairs, 1, includes_outside),
                  includes_outside ? huge_page_bytes : outside_bytes, judged.call, tolerance);
  Note& note = row.judged.judgement.note;
  if (outside_bytes > 0) note = {Reason::memory, "it also uses memory from outside of malloc"};
  if (judged.is_outside) note = {Reason::memory, outside_note};
  if (judged.has_moved) note = {Reason::memory, "the memory has only moved, and the process needs no more"};
  return row;
}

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
  std::vector<gate::PeakPair> pairs;
  gate::PeakJudgement judged;
  while (true) {
    const HeapRun& last = runs.back();
    const std::optional<gate::LeakRun> peaks = leak_run_of(last.pair, peak_metric);
    if (last.obstacle) return results.evidence.push_back({.contrast = {series, {}, {}}, .obstacle = last.obstacle});
    if (!peaks || !last.problem.empty()) {
      return results.evidence.push_back(benchmark.unchecked_row(
          peak_metric, last.problem.empty() ? "a version doesn't report its peak" : last.problem));
    }
    pairs.push_back(peak_pair_of(last, *peaks));
    judged = gate::judge_peak_pairs(pairs, tolerance, minimum);
    if (judged.call != gate::Call::open) break;
    if (runs.size() == 1 && !runner.has_time() && !results.findings.empty()) {
      const bool looks_higher = judged.is_outside || pairs[0][1].counted > pairs[0][0].counted;
      if (looks_higher) return results.evidence.push_back({.contrast = {series, {}, {}}, .obstacle = not_in_time()});
      return results.evidence.push_back(benchmark.unchecked_row(peak_metric, "it looks lower, but time ran out"));
    }
    runs.push_back(runner.run(benchmark.task, gate::peak_run_lengths.at(runs.size()) * benchmark.first_run_s()));
  }
  if (runs.size() > 1) runner.store(series, runs);
  if (judged.call == gate::Call::unsure)
    return results.evidence.push_back(benchmark.unchecked_row(peak_metric, "its peak varies too much from run to run"));

  const bool has_count_changed = judged.call != gate::Call::same && !judged.is_outside;
  if (has_count_changed && is_explained_by_calls(runs.back())) {
    return results.evidence.push_back(
        benchmark.unchecked_row(peak_metric, "its tool made more calls in one version, which may explain its peak"));
  }

  gate::Evidence& row = results.evidence.emplace_back(peak_row(series, pairs, judged, tolerance));
  if (judged.call == gate::Call::same) return;
  std::string origin = judged.is_outside ? std::string("; ") + outside_note : "";
  if (has_count_changed && judged.call == gate::Call::suspect) {
    if (const std::string place = runner.find_line(benchmark, peak_metric).place; !place.empty()) {
      row.judged.judgement.note = {Reason::memory, "allocated at " + place};
      origin = "; the extra bytes are allocated at " + place;
    }
  }
  results.findings.push_back(
      peak_has_changed(series.benchmark, effect_text(gate::decide(row, policy, today())), series.lane, origin));
}

}  // namespace harness
