// The measuring of bisect: both ends, then commits between them, each beside the good one, then what was found beside
// its parent. Nothing is compared with figures of another hour. Counts need no statistics for it: every commit is
// counted beside the good one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/bisect/bisected.h"
#include "harness/versions/measurement_tools.h"
#include "harness/versions/request.h"

namespace harness {

struct BisectRequest {
  MeasurementOptions measuring = {};  // without a filter
  std::string benchmark = {}, good = {}, bad = "HEAD";
  std::optional<double> tolerance = {};  // of the two ends; else the policy's
  Metric metric = Metric::time;
  bool resume = false;                       // Stored steps with the same builds are reused.
  std::string metric_name = {};              // with Metric::declared
  std::vector<std::string> head_files = {};  // Every commit takes these from the work tree, or else from `bad`.
};

// Throws Error where the question cannot be asked: no such benchmark, refs that are not on one line, ends that do not
// build or cannot be compared.
Bisected bisect(const BisectRequest& request, Tools& tools);

}  // namespace harness
