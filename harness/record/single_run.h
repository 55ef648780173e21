// Measures a single build, and stores its absolute values. Use a comparison to find out whether something changed.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/record/benchmark_failure.h"
#include "harness/runs/summary.h"
#include "harness/versions/measurement_tools.h"
#include "harness/versions/request.h"

namespace harness {

struct RunRequest {
  MeasurementOptions measuring = {};
  std::string suite = {};     // a command, or one suite of bench.toml, instead of all of them
  std::int64_t launches = 0;  // per benchmark; 0: the default, or what the time limit allows
  std::vector<Word<Metric>> metrics = {Metric::time};
  bool gaps = false;  // only what the scorecard lacks, in every lane that it needs
  // Measures only what targets and charts use, until each target is decided. `suite`, `launches` and lanes must be
  // unset.
  bool is_for_targets = false;
  std::string kept_build =
      {};  // a folder: changed benchmarks are compared with its build, which this one then replaces
};

struct RunResult {
  Session session;
  std::vector<SeriesSummary> summaries;
  std::vector<BenchmarkFailure> failures;
  std::vector<Finding> findings;
};

RunResult run_alone(const RunRequest& request, Tools& tools);

}  // namespace harness
