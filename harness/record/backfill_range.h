// Gives the commits of a range their runs and their ratios (anchor_measurement.h). One commit is finished and stored
// before the next is built, so that a job that runs out of time gets further next time.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/git/commits.h"
#include "harness/model/comparison_result.h"
#include "harness/runs/summary.h"
#include "harness/versions/measurement_tools.h"
#include "harness/versions/request.h"

namespace harness {

struct BackfillRequest {
  MeasurementOptions measuring = {};
  std::string range;       // v1.2..HEAD
  std::size_t points = 0;  // of the range that are to have a run; 0: all
  std::int64_t launches = 0;
  std::vector<Word<Metric>> metrics = {Metric::time};
  bool all = false;                     // time every commit as often, also where several run the same code
  std::string configuration = {};       // "": by the environment (detected_configuration.h)
  std::vector<std::string> paths = {};  // pathspecs; if given, only the commits that change them are measured
  bool own_only = false;
  // Every commit takes these from the work tree. Without them, a commit that has no benchmark takes their files.
  std::vector<std::string> head_files = {};
};

struct BackfilledCommit {
  std::size_t position;  // in the range
  LineCommit commit;
  std::int64_t session = 0;              // 0 where nothing could be measured
  std::string why;                       // what could not, or ""
  std::vector<SeriesSummary> summaries;  // of all that the session holds
};

struct Backfilled {
  std::vector<BackfilledCommit> commits;     // that were looked at now, oldest first
  std::size_t known = 0;                     // that had such a run before
  std::vector<ComparisonResult> steps = {};  // commits that looked changed, each compared with the previous point
  std::string newest = {};                   // the last commit of the range
  std::string start = {};                    // the commit before the range, if it was measured now
  bool lacks_benchmark_files = false;        // A commit had no benchmark, and didn't run with today's either.
};

// Throws Error where the question cannot be asked, and where no commit of the range has a run in the end.
Backfilled backfill(const BackfillRequest& request, Tools& tools);

}  // namespace harness
