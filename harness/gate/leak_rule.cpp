#include "harness/gate/leak_rule.h"

#include <algorithm>
#include <vector>

namespace gate {
namespace {

double retained_per_operation(const HeapGrowth& shorter, const HeapGrowth& longer) {
  return std::max(0.0, (longer.bytes - shorter.bytes) / (longer.operations - shorter.operations));
}

}  // namespace

LeakJudgement judge_leak(std::span<const LeakRun> runs, double tolerance, double proof) {
  constexpr double min_lengthening = 1.2, max_rate_ratio = 4, nearly = 0.85;
  constexpr std::size_t steady_steps = 3;
  LeakJudgement judgement;
  std::vector<double> excesses;
  LeakRun before = {HeapGrowth{0, 0}, HeapGrowth{0, 0}};
  for (const LeakRun& run : runs) {
    const bool is_suspect = judgement.call == LeakCall::open;
    if (run[0].operations <= min_lengthening * before[0].operations ||
        run[1].operations <= min_lengthening * before[1].operations)
      return {is_suspect ? LeakCall::fixed_length : LeakCall::none, judgement.base, judgement.head};
    judgement = {LeakCall::none, retained_per_operation(before[0], run[0]), retained_per_operation(before[1], run[1])};
    const double error = run[1].error_bytes / (run[1].operations - before[1].operations);
    // The first run includes one-time costs, whose tolerance could hide a leak. If that run showed nothing, the second
    // has to show more than an array can explain that doubles in both versions.
    const double allowed_share = excesses.empty() ? 0 : is_suspect ? tolerance : max_rate_ratio;
    if (excesses.emplace_back(judgement.head - judgement.base) <= std::max(error, allowed_share * judgement.base)) {
      if (excesses.size() == 1 && runs.size() > 1) {
        before = run;
        continue;
      }
      const bool is_noise = judgement.base <= run[0].error_bytes / (run[0].operations - before[0].operations);
      return is_noise ? LeakJudgement() : judgement;
    }
    judgement.call = LeakCall::open;
    const double excess_so_far = before[1].bytes - std::max(0.0, before[0].bytes);
    if (excess_so_far > nearly * proof && max_rate_ratio * excesses.back() * before[1].operations > excess_so_far)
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

bool needs_second_run(std::span<const LeakRun> runs) {
  return runs.size() == 1 &&
         std::ranges::any_of(runs[0], [](const HeapGrowth& one) { return one.bytes > one.error_bytes; });
}

}  // namespace gate
