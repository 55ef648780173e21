#include "harness/compare/times/confirmation.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "harness/gate/settle.h"
#include "harness/pairing/groups.h"
#include "harness/stats/multiple.h"

namespace harness {
namespace {

// Fewer recorded pairs than this couldn't confirm a change at an error rate of 1 %.
constexpr std::size_t min_unused_recorded_pairs = 8;

// Returns the recorded pairs that follow the first look at which a session would have stopped to confirm a change.
std::vector<std::array<Launch, 2>> unused_recorded_pairs(const PairedState& state) {
  const gate::Judged& overall = state.judged;
  const double slack = gate::slack(contrast_of(state.measured));
  const auto& pairs = state.measured.pairs;
  for (const gate::Look& look : gate::looks) {
    if (look.pairs + min_unused_recorded_pairs > pairs.size()) break;
    const std::span<const double> first = std::span(overall.differences).first(look.pairs);
    if (gate::judge(first, overall.tolerance, false, slack).call != overall.judgement.call) continue;
    const std::size_t max_pairs = gate::confirmation_pairs(overall.judgement.spread);
    const auto begin = pairs.begin() + std::ptrdiff_t(look.pairs);
    return {begin, begin + std::ptrdiff_t(std::min(max_pairs, pairs.size() - look.pairs))};
  }
  return {};
}

std::vector<gate::Settled> settled_by_new_pairs(PairedStates suspects) {
  std::vector<gate::Suspect> inputs;
  for (const PairedState* suspect : suspects) {
    inputs.push_back({suspect->judged, {}, 0});
    const gate::Contrast contrast = contrast_of(suspect->fresh);
    if (contrast.base.empty()) continue;
    inputs.back().fresh = gate::judge(contrast, suspect->tolerance, true).differences;
    inputs.back().slack = gate::slack(contrast);
  }
  return gate::settle(inputs);
}

void store_confirmation(PairedState& suspect, const gate::Settled& settled, const SamplingRule& rule,
                        bool is_recorded) {
  const PairedTask& fresh = suspect.fresh;
  suspect.recheck = {.confirmation = settled.confirmation,
                     .adjusted_p = std::min(1.0, double(rule.versions) * settled.adjusted_p),
                     .pairs = fresh.pairs.size(),
                     .failure = fresh.failure,
                     .base_failure = fresh.base_failure,
                     .recorded = is_recorded};
}

}  // namespace

std::vector<PairedState*> suspects_among(PairedStates states) {
  std::vector<PairedState*> found;
  for (PairedState* state : states) {
    const bool is_measured = state->measured.failure.empty() && !state->measured.pairs.empty();
    if (state->is_self_check() || !is_measured || state->recheck || state->is_slower_by_mean ||
        !state->long_runs.contradiction.empty())
      continue;
    if (gate::needs_confirmation(state->judged)) found.push_back(state);
  }
  return found;
}

void prepare_new_pairs(PairedState& suspect) {
  const PairedTask& measured = suspect.measured;
  if (!suspect.fresh.pairs.empty() || !suspect.fresh.failure.empty()) return;
  suspect.fresh = {.task = measured.task,
                   .pair_s = measured.pair_s,
                   .together = measured.together,
                   .cores = measured.cores,
                   .pace = measured.pace};
}

std::vector<std::size_t> plan_confirmation(PairedStates suspects, const SamplingRule& rule, double left_s) {
  std::vector<gate::Judged> judged;
  for (const PairedState* suspect : suspects) judged.push_back(suspect->judged);
  std::vector<double> pair_s(suspects.size());
  for (const auto& group :
       groups_of(suspects, [](const PairedState* each) -> const Task& { return each->fresh.task; })) {
    for (const std::size_t i : group) {
      PairedTask& fresh = suspects[i]->fresh;
      fresh.together = group.size();
      fresh.pair_s = pair_cost_s(suspects[i]->measured, group.size());
      pair_s[i] = fresh.pair_s;
    }
  }
  const auto benchmark_of = [](const PairedState* each) {
    return std::pair(each->measured.task.head_arm, each->name());
  };
  for (std::size_t i = 0; i < suspects.size(); ++i) {  // The metrics of a benchmark share their pairs.
    if (suspects[i]->metric_series())
      pair_s[i] /= double(std::ranges::count(suspects, benchmark_of(suspects[i]), benchmark_of));
  }
  return gate::fresh_pairs(judged, pair_s, left_s, rule.versions);
}

bool settle_early(PairedState& state, const gate::Observations& seen) {
  std::optional<gate::Confirmation> confirmation = gate::early_confirmation(seen);
  if (!confirmation || !state.fresh.failure.empty()) return false;
  confirmation->lo -= seen.judged.rounding;
  confirmation->hi += seen.judged.rounding;
  state.judged.judgement.call = confirmation->estimate > 0 ? gate::Call::suspect : gate::Call::faster;
  state.judged.judgement.note = {};
  store_confirmation(state, {*confirmation, confirmation->p}, {}, false);
  return true;
}

bool is_confirmed_slower(const PairedState& state) {
  if (state.is_slower_by_mean) return true;
  const std::optional<gate::ConfirmationResult>& recheck = state.recheck;
  return recheck && recheck->failure.empty() && state.judged.judgement.call == gate::Call::suspect &&
         recheck->confirmation.estimate > 0 &&
         gate::confirmed(recheck->confirmation, recheck->adjusted_p, state.judged.tolerance);
}

void settle_suspects(PairedStates suspects, const SamplingRule& rule) {
  const std::vector<gate::Settled> settled = settled_by_new_pairs(suspects);
  for (std::size_t i = 0; i < suspects.size(); ++i) store_confirmation(*suspects[i], settled[i], rule, false);
}

// An imported file has a fixed number of rounds, so a larger number of benchmarks can't be offset by measuring more.
// However, its measurement wasn't stopped early based on the data, so all rounds can be used for the
// multiple-comparison correction, and the later rounds only have to reproduce the result. Eight later rounds suffice
// for any number of benchmarks.
void settle_recorded_suspects(PairedStates states, const SamplingRule& rule) {
  std::vector<PairedState*> suspects = suspects_among(states);
  for (PairedState* suspect : suspects) suspect->fresh.pairs = unused_recorded_pairs(*suspect);
  std::erase_if(suspects, [](const PairedState* suspect) { return suspect->fresh.pairs.empty(); });
  if (suspects.empty()) return;
  std::vector<double> p_values;
  std::map<const PairedState*, std::size_t> position;
  for (const PairedState* state : states) {
    if (state->is_self_check() || state->judged.differences.empty()) continue;
    position[state] = p_values.size();
    p_values.push_back(gate::confirm(state->judged.differences, state->judged.judgement.estimate > 0).p);
  }
  const std::vector<double> adjusted = stats::holm(p_values);
  std::vector<gate::Settled> settled = settled_by_new_pairs(suspects);
  for (std::size_t i = 0; i < suspects.size(); ++i) {
    settled[i].adjusted_p = std::max(settled[i].confirmation.p, adjusted[position.at(suspects[i])]);
    store_confirmation(*suspects[i], settled[i], rule, true);
  }
}

}  // namespace harness
