// Predicts the remaining time of a session. It only observes, and never affects what is measured.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "harness/compare/runner.h"
#include "harness/compare/time_budget.h"
#include "harness/pairing/time_left.h"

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

  // From now on, only the suspects get pairs: `most` of them each, until `end`.
  void expect_confirmation(std::span<BenchmarkState* const> suspects, std::span<const std::size_t> most, Deadline end);

  Estimate after_pair_of(const PairedTask& task);

 private:
  // How many pairs a benchmark will probably have in the end, predicted when it had `from` of them.
  struct ExpectedPairs {
    std::size_t from = 0, of_looks = 0;
    bool seems_changed = false;
  };
  struct NewPairs {
    std::size_t most = 0, judged = 0;
    bool are_clear = true;  // the first `judged` pairs all agree
  };
  const ExpectedPairs& expected_pairs(const BenchmarkState& state);
  double seconds_of_looks();
  double seconds_of_confirmation();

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
