// Compares two stored runs. They weren't interleaved, so any change may be caused by the machine, and no verdict here
// fails a gate.
#pragma once

#include <string>
#include <vector>

#include "harness/config/filter.h"
#include "harness/gate/contrast.h"
#include "harness/runs/stored_run.h"
#include "harness/runs/summary.h"
#include "harness/stats/signed_rank.h"

namespace harness {

struct ComparedSeries {
  SeriesSummary base, head;
  stats::Interval change{};
  VerdictKind verdict = VerdictKind::unsure;
};

struct ComparedRuns {
  StoredRun base, head;
  std::vector<ComparedSeries> rows;  // the largest change first, secondary metrics last
  std::vector<std::string> only_base, only_head;
  std::vector<std::string> unlisted;  // metrics that both runs have, but that get no row
  std::vector<Finding> findings;
};

// Selects the metrics that get a row: the main ones, by which a benchmark is judged; the main ones plus any that
// changed; or all.
enum class Metrics { main, changed, all };

// `versions` is the number of versions compared with the same base. The intervals' error rate is divided among them.
ComparedRuns compare_runs(StoredRun base, StoredRun head, const Filter& filter, const gate::Tolerance& tolerance,
                          std::size_t versions = 1, Metrics metrics = Metrics::main);

}  // namespace harness
