// Each metric of a benchmark asks for its own pairs, but one launch reports all of them. So a pair is launched once,
// and handed to every metric that hasn't had it yet.
#pragma once

#include <map>
#include <span>
#include <string>
#include <tuple>

#include "harness/compare/metrics/metric_state.h"

namespace harness {

class SharedPairs {
 public:
  SharedPairs(std::span<MetricState> metrics, Launcher& launcher, Random& random);

  // Works like take_pairs(). `on_pair` gets each launched pair once, with all its samples, and a task that wanted it.
  bool take(std::span<PairedTask* const> tasks, Deadline deadline, const OnPair& on_pair);

 private:
  // The pairs of one benchmark that were launched in the same way.
  struct Pool {
    PairedTask launched;
    std::map<const MetricState*, std::size_t> used = {};  // how many of them each metric has had
  };

  Pool& pool_of(const PairedTask& task);
  void hand_out(PairedTask& task);

  Launcher& launcher_;
  Random& random_;
  std::map<const PairedTask*, MetricState*> owners_;
  std::map<std::tuple<const Arm*, std::string, bool, Pairing>, Pool> pools_;
};

}  // namespace harness
