#include "harness/impact/trial_plan.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace harness {
namespace {

constexpr double measuring_to_trial_cost = 3;  // A long pair alone takes twice as long as a trial.
// Trials may fail this often, and for this long, before a suite has to show that they pay.
constexpr std::size_t free_futile_trials = 4;
constexpr double free_futile_s = 2, max_free_futile_s = 3;
// A suspect waits this long, or for this many trials, unless further ones would save at least `saving_worth_a_wait_s`.
constexpr double suspect_waits_s = 6, saving_worth_a_wait_s = 30;
constexpr std::size_t suspect_waits_trials = 8;
// A benchmark that enters changed code spoils the trials that follow it in the same process.
constexpr std::size_t max_trial_batch = 8;

}  // namespace

TrialPlan::TrialPlan(std::vector<Candidate> candidates, std::size_t cores, bool has_suspect)
    : candidates_(std::move(candidates)), cores_(std::max<std::size_t>(cores, 1)), has_suspect_(has_suspect) {
  std::map<std::string, std::size_t> family_sizes;
  for (std::size_t i = 0; i < candidates_.size(); ++i) {
    waiting_.insert(i);
    rank_in_family_.push_back(family_sizes[candidates_[i].family]++);
    suites_.try_emplace(candidates_[i].suite);
  }
}

bool TrialPlan::delays_answer() const {
  const std::size_t tried = all_.spared + all_.futile;
  if (!has_suspect_ || spent_s_ < suspect_waits_s || tried < suspect_waits_trials) return false;
  const double cost_s = spent_s_ / double(tried) * double(waiting_.size());
  const double spared_s = measuring_to_trial_cost * cost_s * double(all_.spared) / double(tried);
  return spared_s - cost_s < saving_worth_a_wait_s;
}

bool TrialPlan::is_worth_trying(const Candidate& candidate) const {
  const Tally& suite = suites_.at(candidate.suite);
  const bool has_to_pay = (all_.futile >= free_futile_trials && futile_s_ >= free_futile_s) ||
                          (all_.futile >= free_futile_trials / 2 && futile_s_ >= max_free_futile_s);
  const bool pays = measuring_to_trial_cost * double(suite.spared) >= double(suite.spared + suite.futile);
  return (pays || !has_to_pay) && (candidate.has_same_code || !delays_answer());
}

std::vector<TrialPlan::Batch> TrialPlan::next_round() {
  std::vector<std::size_t> queue(waiting_.begin(), waiting_.end());
  std::erase_if(queue, [&](std::size_t i) { return !is_worth_trying(candidates_[i]); });
  // One member of each family comes first, so that the first few trials stand for the whole suite.
  std::ranges::stable_sort(queue, {}, [&](std::size_t i) {
    return std::tuple(futile_families_.contains(candidates_[i].family), candidates_[i].suspicion, rank_in_family_[i]);
  });
  std::vector<Batch> round;
  running_.clear();
  for (const std::size_t first : queue) {
    if (round.size() == cores_) break;
    if (!waiting_.contains(first)) continue;
    const std::size_t share = (waiting_.size() + cores_ - round.size() - 1) / (cores_ - round.size());
    const std::size_t size = std::clamp<std::size_t>(suites_.at(candidates_[first].suite).streak / cores_, 1,
                                                     std::min(share, max_trial_batch));
    Batch& batch = round.emplace_back();
    for (const std::size_t i : queue) {
      if (batch.size() < size && candidates_[i].group == candidates_[first].group && drop(i)) batch.push_back(i);
    }
    running_.insert(running_.end(), batch.begin(), batch.end());
  }
  return round;
}

void TrialPlan::end_round(const std::set<std::size_t>& spared, double seconds) {
  spent_s_ += seconds;
  for (const std::size_t i : spared) {
    Tally& suite = suites_.at(candidates_[i].suite);
    ++suite.spared;
    ++suite.streak;
    ++all_.spared;
  }
  for (const std::size_t i : running_) {
    if (spared.contains(i)) continue;
    Tally& suite = suites_.at(candidates_[i].suite);
    ++suite.futile;
    suite.streak = 0;
    ++all_.futile;
    futile_s_ += seconds / double(running_.size());
    futile_families_.insert(candidates_[i].family);
    has_suspect_ = true;
  }
}

}  // namespace harness
