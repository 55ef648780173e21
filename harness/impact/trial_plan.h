// Decides which benchmarks get a trial next, and when trials have stopped paying. A benchmark without a trial is
// measured, so these decisions only affect how long a comparison takes.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace harness {

class TrialPlan {
 public:
  struct Candidate {
    std::string suite = {};
    std::string family = {};      // Benchmarks that differ only in their parameters usually run the same code.
    std::size_t group = 0;        // Only benchmarks of one group can run in the same process.
    bool reaches_change = false;  // It's less likely to be spared, so it comes later.
    double start_cost = 0;        // how many trials take as long as starting their process
    bool is_slow = false;         // Its calls are long, so its trial lasts longer than others.
  };
  using Batch = std::vector<std::size_t>;  // positions among the candidates

  TrialPlan(std::vector<Candidate> candidates, std::size_t cores);

  // Returns one batch for each core, or none if the trials are over. A suite gets extra batches while its trials keep
  // succeeding. No candidate is returned twice.
  std::vector<Batch> next_round();
  // Records which benchmarks of the last round needn't be measured, and how long the round took.
  void end_round(const std::set<std::size_t>& spared, double seconds);
  // Takes a candidate off the plan. Returns false if it has been tried, or was taken off before.
  bool drop(std::size_t candidate) { return waiting_.erase(candidate) > 0; }

 private:
  struct Tally {
    std::size_t spared = 0, futile = 0;
    std::size_t streak = 0;  // how many were spared since the last round with a futile trial
  };
  bool is_worth_trying(const Candidate& candidate) const;
  std::size_t batch_size(const Candidate& first) const;

  const std::vector<Candidate> candidates_;
  const std::size_t cores_;
  std::vector<std::size_t> rank_in_family_;
  std::set<std::size_t> waiting_;
  std::vector<std::size_t> running_;
  std::map<std::string, Tally> suites_;
  std::map<std::size_t, bool> is_group_spared_;  // whether all of a group's trials so far have spared their benchmark
  std::set<std::string> futile_families_;
  std::size_t futile_trials_ = 0;
  double futile_s_ = 0;
};

}  // namespace harness
