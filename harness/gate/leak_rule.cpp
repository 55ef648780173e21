#include "harness/gate/leak_rule.h"

#include <algorithm>
#include <vector>

namespace gate {
namespace {

double retained_per_operation(const HeapGrowth& shorter, const HeapGrowth& longer) {
  return std::max(0.0, (longer.bytes - shorter.bytes) / (longer.operations - shorter.operations));
}

}  // namespace

LeakJudgement judge_leak(std::span<const LeakRun> runs, double tolerance) {
  constexpr double min_lengthening = 1.2, max_rate_ratio = 4, nearly = 0.85;
  constexpr std::size_t steady_steps = 3;
  LeakJudgement judgement;
  std::vector<double> excesses;
  LeakRun before = {HeapGrowth{0, 0}, HeapGrowth{0, 0}};
  for (const LeakRun& run : runs) {
    if (run[0].operations <= min_lengthening * before[0].operations ||
        run[1].operations <= min_lengthening * before[1].operations)
      return {LeakCall::fixed_length, judgement.base, judgement.head};
    judgement = {LeakCall::none, retained_per_operation(before[0], run[0]), retained_per_operation(before[1], run[1])};
    const double error = run[1].error_bytes / (run[1].operations - before[1].operations);
    // The first run includes one-time costs, whose tolerance could hide a leak.
    const double allowed = excesses.empty() ? error : std::max(error, tolerance * judgement.base);
    if (excesses.emplace_back(judgement.head - judgement.base) <= allowed) return judgement;
    const double excess_so_far = before[1].bytes - std::max(0.0, before[0].bytes);
    if (excess_so_far > nearly * leak_proof_bytes &&
        max_rate_ratio * excesses.back() * before[1].operations > excess_so_far)
      return {LeakCall::leak, judgement.base, judgement.head};
    before = run;
  }
  judgement.call = runs.size() < leak_run_seconds.size() ? LeakCall::open : LeakCall::unsteady;
  if (runs.size() <= steady_steps) return judgement;
  // A buffer that fills and empties may be fuller after each run by chance, but hardly at a steady rate.
  const auto [lowest, highest] = std::ranges::minmax(std::span(excesses).last(steady_steps));
  if (highest <= max_rate_ratio * lowest) judgement.call = LeakCall::leak;
  return judgement;
}

}  // namespace gate
