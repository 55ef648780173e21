// Divides the benchmarks of a comparison into the processes of plain runs.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <vector>

#include "harness/compare/times/plain_pairs.h"

namespace harness {

// A benchmark whose plain pairs are judged. The others only run because they come before it.
struct PlainBenchmark {
  const Task* listed = nullptr;           // It's one of the scope's selected tasks.
  std::optional<std::size_t> state = {};  // its place among the session's states, unless it was skipped
  PairedTask plain = {};
  std::size_t head_failures = 0;  // in the latest pairs, in which the old version worked
};

struct PlainRun {
  std::shared_ptr<SuiteOrder> order = std::make_shared<SuiteOrder>();
  std::vector<PlainBenchmark> watched = {};
  std::vector<double> ends_s = {};  // about when a process has finished each of the watched benchmarks
};

// Returns the runs that have a benchmark that lacks its plain pair, or one that only a trial has excused. The
// session has so many `cores` to itself.
std::vector<PlainRun> plain_runs_of(const PairedResults& results, PlainPairScope scope, std::size_t cores);

}  // namespace harness
