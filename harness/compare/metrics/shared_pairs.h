// Each metric of a benchmark asks for its own pairs, but one launch reports all of them. So a pair is launched once,
// and handed to every metric that hasn't had it yet.
#pragma once

#include <map>
#include <span>
#include <string>
#include <tuple>

#include "harness/compare/times/runner.h"

namespace harness {

class SharedPairs {
 public:
  using Owners = std::map<const PairedTask*, BenchmarkState*>;

  // Works like take_pairs(). `on_pair` gets each launched pair once, with all its samples, and a task that wanted it.
  bool take(std::span<PairedTask* const> tasks, const Owners& owners, Launcher& launcher, Random& random,
            Deadline deadline, const OnPair& on_pair);

 private:
  // The pairs of one benchmark that were launched in the same way.
  struct Pool {
    PairedTask launched;
    std::map<const BenchmarkState*, std::size_t> used = {};  // how many of them each metric has had
  };

  Pool& pool_of(const PairedTask& task);
  void hand_out(PairedTask& task, BenchmarkState& metric);

  std::map<std::tuple<const Arm*, std::string, bool, Pairing>, Pool> pools_;
};

}  // namespace harness
