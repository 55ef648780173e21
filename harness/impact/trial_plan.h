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
    std::string family = {};     // Benchmarks that differ only in their parameters usually run the same code.
    std::size_t group = 0;       // Only benchmarks of one group can run in the same process.
    double suspicion = 0;        // Those that most likely run changed code are tried last.
    bool has_same_code = false;  // The trial only has to look at files, so it nearly always pays.
  };
  using Batch = std::vector<std::size_t>;  // positions among the candidates

  // `has_suspect` is whether some other benchmark is waiting to be measured.
  TrialPlan(std::vector<Candidate> candidates, std::size_t cores, bool has_suspect);

  // Returns at most one batch for each core, or none if the trials are over. No candidate is returned twice.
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
  bool delays_answer() const;

  const std::vector<Candidate> candidates_;
  const std::size_t cores_;
  bool has_suspect_;
  std::vector<std::size_t> rank_in_family_;
  std::set<std::size_t> waiting_;
  std::vector<std::size_t> running_;
  std::map<std::string, Tally> suites_;
  std::set<std::string> futile_families_;
  Tally all_;
  double spent_s_ = 0, futile_s_ = 0;
};

}  // namespace harness
