#include "harness/impact/trial_plan.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace harness {
namespace {

// Trials may fail this often, and for this long, before a suite has to show that they pay.
constexpr std::size_t free_futile_trials = 4;
constexpr double free_futile_s = 2, max_free_futile_s = 3;
// A benchmark that enters changed code spoils the trials that follow it in the same process.
constexpr std::size_t max_trial_batch = 8;
// If a process is slow to start, its trials may last this many times as long as its start.
constexpr double trials_to_start_ratio = 4;
// Cores wait for each other at the end of a round, but only then can the plan react to results and to the time limit.
constexpr std::size_t max_round_trials_per_core = 24;

}  // namespace

TrialPlan::TrialPlan(std::vector<Candidate> candidates, std::size_t cores)
    : candidates_(std::move(candidates)), cores_(std::max<std::size_t>(cores, 1)) {
  std::map<std::string, std::size_t> family_sizes;
  for (std::size_t i = 0; i < candidates_.size(); ++i) {
    waiting_.insert(i);
    rank_in_family_.push_back(family_sizes[candidates_[i].family]++);
    suites_.try_emplace(candidates_[i].suite);
  }
}

bool TrialPlan::is_worth_trying(const Candidate& candidate) const {
  const Tally& suite = suites_.at(candidate.suite);
  const bool has_to_pay = (futile_trials_ >= free_futile_trials && futile_s_ >= free_futile_s) ||
                          (futile_trials_ >= free_futile_trials / 2 && futile_s_ >= max_free_futile_s);
  constexpr double measuring_cost = 3;  // in trials; a plain pair alone takes as long as two
  const bool pays = measuring_cost * double(suite.spared) >= double(suite.spared + suite.futile);
  return pays || !has_to_pay;
}

std::size_t TrialPlan::batch_size(const Candidate& first) const {
  const std::size_t usual = std::clamp<std::size_t>(suites_.at(first.suite).streak / cores_, 1, max_trial_batch);
  const auto is_spared = is_group_spared_.find(first.group);
  if (is_spared == is_group_spared_.end() || !is_spared->second) return usual;
  return std::max(usual,
                  std::size_t(std::min(trials_to_start_ratio * first.start_cost, 2. * max_round_trials_per_core)));
}

std::vector<TrialPlan::Batch> TrialPlan::next_round() {
  std::vector<std::size_t> queue(waiting_.begin(), waiting_.end());
  std::erase_if(queue, [&](std::size_t i) { return !is_worth_trying(candidates_[i]); });
  // One member of each family comes first, so that the first few trials stand for the whole suite.
  std::ranges::stable_sort(queue, {}, [&](std::size_t i) {
    return std::tuple(futile_families_.contains(candidates_[i].family), candidates_[i].reaches_change,
                      candidates_[i].is_slow, rank_in_family_[i]);
  });
  std::vector<Batch> round;
  running_.clear();
  double total_cost = 0, largest_cost = 0;  // in trials
  for (const std::size_t first : queue) {
    const std::size_t streak = suites_.at(candidates_[first].suite).streak;
    const bool is_full =
        round.size() >= cores_ && running_.size() >= std::min(streak, max_round_trials_per_core * cores_);
    const bool keeps_cores_busy = total_cost >= (double(cores_) - 0.5) * largest_cost;
    if ((is_full && keeps_cores_busy) || !waiting_.contains(first)) continue;
    const std::size_t idle_cores = cores_ - round.size() % cores_;
    const std::size_t share = (waiting_.size() + idle_cores - 1) / idle_cores;
    const std::size_t size = std::min(share, batch_size(candidates_[first]));
    Batch& batch = round.emplace_back();
    for (const std::size_t i : queue) {
      if (batch.size() < size && candidates_[i].group == candidates_[first].group && drop(i)) batch.push_back(i);
    }
    running_.insert(running_.end(), batch.begin(), batch.end());
    const double cost = candidates_[first].start_cost + double(batch.size());
    total_cost += cost;
    largest_cost = std::max(largest_cost, cost);
  }
  return round;
}

void TrialPlan::end_round(const std::set<std::size_t>& spared, double seconds) {
  for (const std::size_t i : spared) {
    Tally& suite = suites_.at(candidates_[i].suite);
    ++suite.spared;
    ++suite.streak;
  }
  for (const std::size_t i : running_) {
    is_group_spared_.try_emplace(candidates_[i].group, true).first->second &= spared.contains(i);
    if (spared.contains(i)) continue;
    futile_families_.insert(candidates_[i].family);
    Tally& suite = suites_.at(candidates_[i].suite);
    ++suite.futile;
    suite.streak = 0;
    ++futile_trials_;
    futile_s_ += seconds / double(running_.size());
  }
}

}  // namespace harness
