// Predicts how much of a session is done, and how long the rest will take.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <span>

#include "harness/compare/time_budget.h"

namespace harness {

class ProgressForecast {
 public:
  struct Estimate {
    double done = 0;  // a fraction, which never decreases
    double left_s = 0;
  };

  // The arguments must outlive the forecast.
  ProgressForecast(std::span<const BenchmarkState> states, const Launcher& launcher, const SessionRule& rule,
                   const TimeBudget& budget)
      : states_(states), launcher_(launcher), rule_(rule), budget_(budget) {}

  // From now on, only the suspects are measured: up to `max_pairs` pairs each, until `end`.
  void expect_confirmation(std::span<BenchmarkState* const> suspects, std::span<const std::size_t> max_pairs,
                           Deadline end);

  Estimate after_pair_of(const PairedTask& task);

 private:
  // How many pairs a benchmark will probably have in the end, predicted when it had `predicted_at` pairs.
  struct ExpectedPairs {
    std::size_t predicted_at = 0, to_decide = 0, to_confirm = 0;
  };
  struct NewPairs {
    std::size_t max_pairs = 0, judged = 0;
    bool all_agree = true;  // the first `judged` pairs all agree
  };
  const ExpectedPairs& expected_pairs(const BenchmarkState& state);
  double remaining_test_s();
  double remaining_confirmation_s();

  const std::span<const BenchmarkState> states_;
  const Launcher& launcher_;
  const SessionRule& rule_;
  const TimeBudget& budget_;
  const Deadline start_ = launcher_.now();
  std::map<const BenchmarkState*, ExpectedPairs> expected_;
  std::map<const BenchmarkState*, NewPairs> new_pairs_;
  Deadline end_ = {};
  std::optional<Deadline> estimated_at_;
  Estimate estimate_;
};

}  // namespace harness
