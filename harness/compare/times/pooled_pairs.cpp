#include "harness/compare/times/pooled_pairs.h"

#include <algorithm>
#include <iterator>

#include "harness/compare/times/confirmation.h"
#include "harness/compare/times/long_runs.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

bool is_settled_without_pooling(const PairedState& state) {
  const gate::Judged& judged = state.judged;
  const bool is_exact = judged.judgement.error == 0;
  if (is_exact || judged.judgement.call == gate::Call::same) return true;
  if (!state.recheck) return false;
  // A speed-up can't fail a gate, and its row already counts the new pairs.
  return judged.judgement.call == gate::Call::faster || is_confirmed_slower(state) ||
         gate::is_within_tolerance(state.recheck->confirmation, judged.tolerance);
}

PairedTask with_every_pair(const PairedState& state) {
  PairedTask all = state.measured;
  std::ranges::copy(state.fresh.pairs, std::back_inserter(all.pairs));
  // If long pairs contradict the short ones, the row gives both results instead.
  if (!state.long_runs.contradiction.empty()) return all;
  const int already_counted = first_long_pair_counts(state) ? 1 : 0;
  const auto& long_pairs = state.long_runs.paired.pairs;
  if (!long_pairs.empty()) all.pairs.insert(all.pairs.end(), long_pairs.begin() + already_counted, long_pairs.end());
  return all;
}

}  // namespace

void pool_pairs(PairedState& state, const gate::Observations& seen) {
  if (!state.is_measurable() || is_settled_without_pooling(state)) return;
  const PairedTask all = with_every_pair(state);
  const bool was_suspect = state.judged.judgement.call == gate::Call::suspect;
  if (!was_suspect && all.pairs.size() == state.measured.pairs.size()) return;

  PooledPairs& pooled = state.pooled.emplace(PooledPairs{contrast_of(all), {}});
  pooled.judged = gate::judge(pooled.contrast, state.tolerance, true);
  gate::Judgement& judgement = pooled.judged.judgement;
  if (seen.pairs > gate::looks.back().pairs) {
    judgement = gate::judge_late(pooled.judged.differences, pooled.judged.tolerance, gate::slack(pooled.contrast),
                                 {pooled.contrast.series.kind, stats::median(pooled.contrast.base)});
  }
  const bool looks_slower = judgement.call != gate::Call::same && judgement.estimate >= pooled.judged.tolerance;
  const bool was_found_noisy = !was_suspect && seen.pairs >= seen.first_look && judgement.call != gate::Call::suspect;
  pooled.awaits_confirmation = looks_slower && !was_found_noisy;

  const bool is_proven = state.long_runs.contradiction.empty() &&
                         gate::proves_slowdown(pooled.judged, seen.benchmarks, seen.has_both_orders);
  if (is_proven || state.far_slower_pairs > 0) state.far_slower_pairs = all.pairs.size();
}

}  // namespace harness
