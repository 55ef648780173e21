#include "harness/compare/times/alignment_note.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>

#include "harness/layouts/layouts.h"
#include "harness/model/notices.h"
#include "harness/process/protocol/runtime_traits.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

constexpr Notice<std::string, double> depends_on_alignment{
    "N131",
    "the speed depends on the alignment of {}: the worst place in a cache line is {:.0f} % slower than the best; the "
    "verdict covers all places",
    {"function", "spread_percent"}};

using ValuesByAlignment = std::array<std::vector<double>, alignment_count>;

void add_by_alignment(const Launch& launch, const Task& task, ValuesByAlignment& values) {
  const double typical = stats::median(primary_sample(launch).values);
  if (launch.values_by_alignment.size() == alignment_count) {
    // The parts ran one right after the other, so their ratios hold even if the machine's speed drifts.
    for (std::size_t i = 0; i < alignment_count && typical > 0; ++i)
      values[i].push_back(launch.values_by_alignment[i] / typical);
  } else if (task.parts == 1 && launch.layout_seed) {
    values[std::size_t(*launch.layout_seed - 1) % alignment_count].push_back(typical);
  }
}

// Returns the fraction by which the slowest alignment exceeds the fastest, or 0 if that's small or could be noise.
double spread_of_alignments(const PairedTask& task, bool is_head) {
  constexpr std::size_t min_values = 4;
  constexpr double min_clear_ratio = 1.1;
  ValuesByAlignment values;
  for (const auto& pair : task.pairs) add_by_alignment(pair[is_head], task.task, values);
  if (std::ranges::any_of(values, [](const auto& sample) { return sample.size() < min_values; })) return 0;
  const auto [fastest, slowest] =
      std::ranges::minmax(values, {}, [](const auto& sample) { return stats::median(sample); });
  const bool is_clear =
      stats::median(fastest) > 0 && stats::quantile(slowest, 0.25) >= min_clear_ratio * stats::quantile(fastest, 0.75);
  return is_clear ? stats::median(slowest) / stats::median(fastest) - 1 : 0;
}

}  // namespace

std::optional<Finding> alignment_note(const TimeState& state, const std::vector<std::string>& changed_functions) {
  const Task& task = state.measured.task;
  // In suites with random alignment, such as Go's, layout numbers are unrelated to alignment.
  if (has_random_alignment(task.base_arm->suite.kind)) return std::nullopt;
  const PairedTask& pairs = state.fresh.pairs.size() > state.measured.pairs.size() ? state.fresh : state.measured;
  const double spread = std::max(spread_of_alignments(pairs, false), spread_of_alignments(pairs, true));
  if (spread == 0) return std::nullopt;
  const std::string function =
      changed_functions.empty() ? "its code" : changed_functions[0] + " or of other code that it runs";
  return depends_on_alignment(task.head.name, function, 100 * spread);
}

}  // namespace harness
