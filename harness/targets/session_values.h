// Indexes the launches of one run for the evaluation of targets. The index has two facts that a history doesn't keep:
// which launches were measured as a pair, and how much other programs disturbed them.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include "harness/model/model.h"
#include "harness/targets/budget.h"

namespace budget {

class SessionValues {
 public:
  void add(std::span<const harness::Launch> launches);

  // Returns the fraction of CPU time that other programs took during the median launch, or 0 if it's small.
  double share_of_others(const harness::Series& series) const;
  // Returns the value of each launch that was half of a pair. Both halves have the same round.
  ValuesByRound pairs(const harness::Series& series) const;
  // Returns sources that consist of only these launches. The sources hold a pointer to this object.
  Sources sources() const;

 private:
  struct SeriesValues {
    harness::Series series;
    std::vector<double> medians = {}, shares_of_others = {};  // Failed launches are left out.
    ValuesByRound pairs = {};
  };
  // Benchmark, implementation, platform, metric and clock.
  using Key = std::tuple<std::string, std::string, std::string, std::string, std::string>;
  static Key key_of(const harness::Series& series);
  const SeriesValues* find(const harness::Series& series) const;

  std::map<Key, std::size_t> positions_;
  std::vector<SeriesValues> all_;
};

}  // namespace budget
