#include "harness/compare/plan_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <vector>

#include "harness/pairing/time_left.h"
#include "harness/terminal/plural.h"
#include "harness/terminal/text.h"

namespace harness {
namespace {

// "both versions share a core, 4 pairs at once (7 of them), or run one after the other (2 of them)"
std::string pairings_text(std::span<const BenchmarkState> states, Launcher& launcher) {
  std::map<Pairing, std::size_t> by_pairing;
  for (const BenchmarkState& state : states) ++by_pairing[state.measured.task.pairing];
  const std::size_t cores = launcher.places().size();
  std::string ways;
  for (const auto& [pairing, way] :
       {std::pair{Pairing::twin, cores == 1 ? fmt::format("share core {}", launcher.core())
                                            : fmt::format("share a core, {} pairs at once", cores)},
        {Pairing::lockstep, "take turns, batch by batch"},
        {Pairing::alternate, "run one after the other"}}) {
    if (!by_pairing.contains(pairing)) continue;
    ways += (ways.empty() ? "; both versions " : ", or ") + way;
    if (by_pairing.size() > 1) ways += fmt::format(" ({} of them)", by_pairing.at(pairing));
  }
  return ways;
}

std::string limit_text(double estimate_s, const TimeForPairs& time) {
  if (estimate_s > time.longest_s) return "more than the limit of " + duration_text(time.longest_s);
  if (estimate_s > time.planned_s || time.planned_s == time.longest_s)
    return "at most " + duration_text(time.longest_s);
  return fmt::format("at most {}, or {} on a busy machine", duration_text(time.planned_s),
                     duration_text(time.longest_s));
}

}  // namespace

std::string plan_text(std::span<const BenchmarkState> states, const TimeForPairs& time, std::uint64_t seed,
                      Launcher& launcher) {
  std::vector<RemainingWork> pairs;
  std::size_t known = 0, controls = 0;
  double all_s = 0, preparing_s = 0;
  for (const BenchmarkState& state : states) {
    const PairedTask& measured = state.measured;
    known += state.usual_pairs > 0;
    controls += state.is_control;
    const double total_pairs = std::max(state.usual_pairs, double(first_look_of(measured.task)));
    const double more = std::max(0.0, total_pairs - double(measured.pairs.size()));
    pairs.push_back(remaining_work(measured, more));
    if (state.needs_long_run) pairs.push_back(remaining_work(state.long_pairs, 1));
    all_s += more * measured.pair_s;
    preparing_s += more * 2 * measured.task.prepared_s / double(measured.cores);
  }
  const double estimate_s = time_left(pairs, true);
  return fmt::format(
      "plan   {} and {}{}; about {} if nothing changed{}{}, {}; seed {}",
      number_of(states.size() - controls, "benchmark"), number_of(controls, "self-check"),
      pairings_text(states, launcher), duration_text(estimate_s), known > 0 ? " (judging by earlier sessions)" : "",
      preparing_s > 0.5 * all_s ? ", most of it to prepare data (W125)" : "", limit_text(estimate_s, time), seed);
}

}  // namespace harness
