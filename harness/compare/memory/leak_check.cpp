#include "harness/compare/memory/leak_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "harness/compare/memory/allocation_counts.h"
#include "harness/compare/memory/outside_memory.h"
#include "harness/gate/leak_rule.h"
#include "harness/gate/policy.h"
#include "harness/model/memory_metrics.h"
#include "harness/model/notice.h"
#include "harness/text/effect_text.h"
#include "harness/text/step_listener.h"

namespace harness {
namespace {

using gate::LeakCall;

constexpr Notice<std::string, std::string, std::string, std::int64_t, std::string> benchmark_leaks{
    "W172",
    "it {}{}; the {} still grew after {} calls on {}",
    {"effect", "place", "what", "calls", "lane"},
    Urgency::urgent};

// This kind is judged like the others. If it shows more than malloc does, it takes over the row of the retained bytes.
constexpr LeakKind outside_kind = {resident_growth, gate::leak_proof_bytes};

constexpr double run_lengthening = 2.1;  // Even a slow benchmark has to do more operations in each run.

// Holds one benchmark's runs of growing length, and judges each kind of leak by them.
class LeakSearch {
 public:
  LeakSearch(const WatchedBenchmark& benchmark, const HeapRunner& runner) : benchmark_(&benchmark), runner_(&runner) {
    keep(benchmark.first_run);
  }

  // Longer runs of a benchmark that leaks threads could bring the machine down, so its first leak ends the search.
  bool is_open() const { return failed_run_.problem.empty() && has_any(LeakCall::open) && !has_any(LeakCall::leak); }

  void add_second_run() {
    const auto has_grown = [&](const LeakKind& kind) { return gate::needs_second_run(growth_of(kind)); };
    const double min_seconds = seconds_to_show_outside_growth();
    const bool is_doubtful = std::ranges::any_of(kinds(), has_grown) || min_seconds > 0;
    if (is_open() || (failed_run_.problem.empty() && runner_->has_time() && is_doubtful)) add_run(min_seconds);
  }

  void follow_up() {
    if (is_at_memory_bound_) return;
    announce_step(
        runner_->context.tools.listener,
        fmt::format("running {} longer, to see whether its memory stops growing", benchmark_->task.head.name));
    while (is_open() && !is_at_memory_bound_) add_run();
  }

  // Returns how long the quickest leak needs to outgrow any cache or pool.
  double seconds_to_proof() const {
    double seconds = HUGE_VAL;
    for (const LeakKind& kind : kinds()) {
      if (const double rate = judgement(kind).head; rate > 0)
        seconds = std::min(seconds, kind.proof * runs_.back().seconds / (rate * growth_of(kind).back()[1].operations));
    }
    return seconds;
  }

  // `why_open` explains a search that isn't finished. Returns whether a leak fails the gate.
  bool add_results(const std::string& why_open, MetricResults& results) const {
    const Policy& policy = runner_->context.policy;
    const auto all = kinds();
    bool fails = false;
    const bool has_leak = has_any(LeakCall::leak);
    for (const LeakKind& kind : all) {
      if (runs_.size() > 1 && (&kind == &all.back() || judgement(kind).head > 0))
        runner_->store(series_of_kind(kind), runs_);
      if (judgement(kind).call != LeakCall::leak) continue;
      const RetainingLine line = is_outside(kind) ? RetainingLine() : runner_->find_line(*benchmark_, kind.metric);
      const std::string place = is_outside(kind)     ? outside_note
                                : line.place.empty() ? ""
                                                     : (kind.is_bytes() ? "allocated at " : "started at ") + line.place;
      results.evidence.push_back(row_of(kind, place, line.requested_fraction));
      const Verdict verdict = gate::decide(results.evidence.back(), policy, today());
      if (verdict.verdict != VerdictKind::slower) continue;
      fails |= shown_as(verdict) == Shown::slower && gate::fails_on(policy, verdict.series, Shown::slower);
      results.findings.push_back(benchmark_leaks(verdict.series.benchmark, effect_text(verdict),
                                                 place.empty() ? "" : (is_outside(kind) ? ", and " : ", ") + place,
                                                 kind.is_bytes() ? "memory" : fmt::format("number of {}", kind.metric),
                                                 std::llround(growth_of(kind).back()[1].operations),
                                                 verdict.series.lane));
    }
    // A leaked thread also holds bytes. The next gate may confirm those, so `accept` has to know their size.
    bool has_row_of_bytes = judgement(all.back()).call == LeakCall::leak;
    for (const LeakKind& kind : all) {
      if (!has_leak || judgement(kind).call != LeakCall::open) continue;
      const gate::Evidence row = row_of(kind, "its other leak rules out longer runs");
      if (!fails && gate::decide(row, policy, today()).accepted.empty()) continue;
      results.evidence.push_back(row);
      has_row_of_bytes |= &kind == &all.back();
    }
    if (fails || has_row_of_bytes) return fails;
    const char* const bytes = retained_metric;
    const auto suspect = std::ranges::find(all, LeakCall::open, [&](auto& kind) { return judgement(kind).call; });
    if (failed_run_.obstacle && !has_leak) {
      results.evidence.push_back({.contrast = {benchmark_->series(bytes), {}, {}}, .obstacle = failed_run_.obstacle});
    } else if (is_open() && !is_at_memory_bound_ && suspect != all.end()) {
      results.evidence.push_back(row_of(*suspect, "it wasn't run for longer, because " + why_open));
    } else if (const std::string why = why_no_verdict(); !why.empty()) {
      results.evidence.push_back(benchmark_->unchecked_row(bytes, why));
    } else {
      const bool is_rough = gate::needs_second_run(growth_of(leak_kinds.back()));
      results.evidence.push_back(row_of(leak_kinds.back(), is_rough ? "these figures include one-time costs" : ""));
    }
    return false;
  }

 private:
  static bool is_outside(const LeakKind& kind) { return std::string_view(kind.metric) == outside_kind.metric; }
  Series series_of_kind(const LeakKind& kind) const {
    return benchmark_->series(is_outside(kind) ? retained_metric : kind.metric);
  }

  std::array<LeakKind, leak_kinds.size()> kinds() const {
    std::array all = leak_kinds;
    const gate::LeakJudgement counted = judgement(all.back()), outside = judgement(outside_kind);
    const bool is_larger =
        outside.head - outside.base > counted.head - counted.base &&
        (outside.call == LeakCall::leak || (outside.call == LeakCall::open && counted.call != LeakCall::leak));
    if (is_larger || (counted.call == LeakCall::none && outside.call != LeakCall::none)) all.back() = outside_kind;
    return all;
  }

  // On a busy machine, the first run may make too few calls for a leak to outgrow the steps of the kernel's count.
  // Returns how long a run has to be for that, or 0 if the new version hardly grew more than the old one.
  double seconds_to_show_outside_growth() const {
    constexpr double min_share = 1.0 / 16, margin = 4, max_seconds = 4;
    const std::vector<gate::LeakRun> growth = growth_of(outside_kind);
    if (growth.empty()) return 0;
    const auto& [base, head] = growth.back();
    const double share = (head.bytes - base.bytes) / head.error_bytes;
    return share > min_share ? std::min(max_seconds, runs_.back().seconds * margin / share) : 0;
  }

  // Returns the bytes of a call that the count of the heap may have missed.
  double unseen_bytes() const {
    constexpr double few_pages = 32 << 10;
    const std::optional<gate::LeakRun> outside = outside_growth(runs_.back());
    const gate::LeakRun newest = outside ? *outside : growth_of(leak_kinds.back()).back();
    double most = 0;
    for (const gate::HeapGrowth& one : newest)
      most = std::max(most, (!outside ? one.error_bytes : one.bytes > few_pages ? one.bytes : 0) / one.operations);
    return std::ceil(most);
  }

  std::vector<gate::LeakRun> growth_of(const LeakKind& kind) const {
    std::vector<gate::LeakRun> all;
    for (const HeapRun& run : runs_) {
      std::optional<gate::LeakRun> growth = is_outside(kind) ? outside_growth(run) : leak_run_of(run.pair, kind.metric);
      if (!growth) return {};
      // A runtime's pool may add a thread now and then, but not in most calls.
      for (gate::HeapGrowth& one : *growth) one.error_bytes += 0.5 + std::min(run.seconds, one.operations / 8);
      all.push_back(*growth);
    }
    return all;
  }

  double tolerance_of(const LeakKind& kind) const {
    return gate::tolerance_of(runner_->context.policy, series_of_kind(kind), {}).share;
  }

  gate::LeakJudgement judgement(const LeakKind& kind) const {
    constexpr double min_handles_before_crash = 20;
    const std::vector<gate::LeakRun> growth = growth_of(kind);
    if (growth.empty()) return {};
    gate::LeakJudgement judged = gate::judge_leak(growth, tolerance_of(kind), kind.proof);
    // Files and threads that grow until the process fails need no other proof.
    if (judged.call == LeakCall::open && !kind.is_bytes() && failed_run_.has_head_crashed() &&
        growth.back()[1].bytes >= min_handles_before_crash)
      judged.call = LeakCall::leak;
    // The bound on memory may rule out the run that would follow the proof.
    const bool has_outgrown_caches = growth.back()[1].bytes - growth.back()[0].bytes > kind.proof;
    if (judged.call == LeakCall::open && is_at_memory_bound_ && growth.size() > 1 && has_outgrown_caches)
      judged.call = LeakCall::leak;
    return judged;
  }

  bool has_any(LeakCall call) const {
    return std::ranges::any_of(kinds(), [&](const LeakKind& kind) { return judgement(kind).call == call; });
  }

  void keep(const HeapRun& run) {
    if (run.problem.empty()) return runs_.push_back(run);
    failed_run_ = run;
    if (!runs_.empty() || !run.has_head_crashed()) return;
    // A quick benchmark uses up its files or threads at once, and only a few calls can show that.
    constexpr double few_calls = 200;
    Task task = benchmark_->task;
    task.equal_calls.reset();  // An even shorter time would be over after one call.
    const HeapRun brief = runner_->run(task, std::min(run.seconds, few_calls * task.operation_s));
    if (brief.problem.empty()) runs_.push_back(brief);
  }

  void add_run(double min_seconds = 0) {
    const double shortest_s = run_lengthening * runs_.back().seconds, longest_s = runs_.back().longest_safe_run_s();
    if (shortest_s > longest_s) return stop_at_memory_bound();
    // A quick leak gets shorter runs.
    const double planned_s = std::min(gate::leak_run_seconds.at(runs_.size()), seconds_to_proof());
    double seconds = std::clamp(std::max(planned_s, min_seconds), shortest_s, longest_s);
    // A tool that chooses its own iterations may just have had a slow moment.
    for (int retries = 2;; --retries, seconds = std::min(1.5 * seconds, longest_s)) {
      keep(runner_->run(benchmark_->task, seconds));
      if (retries == 0 || !failed_run_.problem.empty() || !has_any(LeakCall::fixed_length)) return;
      runs_.pop_back();
      if (seconds >= longest_s) return stop_at_memory_bound();
    }
  }

  // A verdict needs two runs. If the first one has already leaked too much, the other one is shorter.
  void stop_at_memory_bound() {
    is_at_memory_bound_ = true;
    if (runs_.size() > 1) return;
    // The first run may have been slow, because the system had to provide fresh pages.
    double seconds = runs_[0].seconds;
    for (int retries = 2;; --retries) {
      const HeapRun shorter = runner_->run(benchmark_->task, seconds /= run_lengthening);
      if (!shorter.problem.empty()) return;
      runs_.insert(runs_.begin(), shorter);
      if (retries == 0 || !has_any(LeakCall::fixed_length)) return;
      runs_.erase(runs_.begin());
    }
  }

  gate::Evidence row_of(const LeakKind& kind, const std::string& note, double requested_fraction = 1) const {
    const auto [call, base, head] = judgement(kind);
    const double steps = head >= 10 ? 1 : head >= 0.5 ? 10 : 1e4;  // in each byte, file or thread
    const gate::HeapGrowth newest = growth_of(kind).back()[1];
    const double error = kind.is_bytes() ? std::ceil(newest.error_bytes / newest.operations) : 0;
    double unseen = std::string_view(kind.metric) == retained_metric ? unseen_bytes() : 0;
    // The kernel counts whole pages, and an unconfirmed growth may be the runtime's own.
    if (is_outside(kind) || call == LeakCall::open) unseen = std::max(unseen, error);
    const auto rounded = [&](double value) { return std::round(steps * value * requested_fraction) / steps; };
    gate::Evidence row = counted_row(series_of_kind(kind), rounded(base), rounded(head), unseen,
                                     call == LeakCall::leak   ? gate::Call::suspect
                                     : call == LeakCall::none ? gate::Call::same
                                                              : gate::Call::unsure,
                                     tolerance_of(kind));
    gate::Judgement& judged = row.judged.judgement;
    // The count has shown this leak, so any memory that it missed can't undo that.
    if (call == LeakCall::leak) judged.lo = std::max(judged.lo, judged.estimate - error);
    if (is_outside(kind) && call != LeakCall::leak) judged.note = {Reason::memory, outside_note};
    judged.note += {Reason::memory, note};
    return row;
  }

  std::string why_no_verdict() const {
    if (runs_.empty()) return failed_run_.problem;
    if (has_any(LeakCall::unsteady)) return "it retained more in each run, but not at a steady rate";
    if (has_any(LeakCall::fixed_length))
      return "it retains more, but its iterations are fixed, so a cache would look the same";
    if (has_any(LeakCall::open) && is_at_memory_bound_) {
      return fmt::format("it retains more, but ruling out a cache would need over {:.1f} GB", max_leaked_bytes() / 1e9);
    }
    if (has_any(LeakCall::open)) {
      return has_any(LeakCall::leak) ? "it retains more, but its other leak rules out longer runs"
                                     : "it retains more in one run, but in the next, " + failed_run_.problem;
    }
    for (const CountedAllocations& one : runs_.back().pair) {
      if (!one.count.heap.blind_spot.empty()) return one.count.heap.blind_spot;
    }
    return growth_of(leak_kinds.back()).empty() ? "its tool runs it too briefly to show a leak" : "";
  }

  const WatchedBenchmark* benchmark_;
  const HeapRunner* runner_;
  std::vector<HeapRun> runs_;
  HeapRun failed_run_;  // It has no problem while the search can go on.
  bool is_at_memory_bound_ = false;
};

}  // namespace

MetricResults check_for_leaks(std::span<const WatchedBenchmark> benchmarks, const HeapRunner& runner) {
  std::vector<LeakSearch> searches;
  for (const WatchedBenchmark& benchmark : benchmarks) searches.emplace_back(benchmark, runner).add_second_run();
  // Long runs are expensive, so they end when the answer is known.
  std::ranges::stable_sort(searches, {}, &LeakSearch::seconds_to_proof);
  MetricResults results;
  bool is_first = true, is_answer_known = false;
  for (LeakSearch& search : searches) {
    if (search.is_open() && (std::exchange(is_first, false) || (!is_answer_known && runner.has_time())))
      search.follow_up();
    is_answer_known |= search.add_results(is_answer_known ? "another leak was found first" : "time ran out", results);
  }
  return results;
}

}  // namespace harness
