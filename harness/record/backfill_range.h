// The measuring of backfill: which commits of a range lack a run, their builds, and one session of kind run for each.
// Every commit is built before the first is timed; then launches go round over all of them, in an order that is drawn
// anew each time. Measured one commit after the other, the machine's day would stand in the history as if it were
// theirs.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/runs/summary.h"
#include "harness/versions/git/commits.h"
#include "harness/versions/measurement_tools.h"
#include "harness/versions/request.h"

namespace harness {

struct BackfillRequest {
  MeasurementOptions measuring = {};
  std::string range;       // v1.2..HEAD
  std::size_t points = 0;  // of the range that are to have a run; 0: all
  std::int64_t launches = 0;
  std::vector<Word<Metric>> metrics = {Metric::time};
  bool all = false;  // time every commit as often, also where several run the same code
};

struct BackfilledCommit {
  std::size_t position;  // in the range
  LineCommit commit;
  std::int64_t session = 0;              // 0 where nothing could be measured
  std::string why;                       // what could not, or ""
  std::vector<SeriesSummary> summaries;  // of all that the session holds
};

struct Backfilled {
  std::vector<BackfilledCommit> commits;  // that were looked at now, oldest first
  std::size_t known = 0;                  // that had such a run before
};

// Throws Error where the question cannot be asked, and where no commit of the range has a run in the end.
Backfilled backfill(const BackfillRequest& request, Tools& tools);

}  // namespace harness
