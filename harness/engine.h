// The measuring engine as a library: it compares two versions and reports which benchmarks got slower. `swarmperf` is
// its command-line front end.
//
//   const auto store = harness::open_sqlite("swarmperf.db", harness::Access::write);
//   const auto result = harness::Engine(*store).compare(
//       {.base = {harness::Source::Kind::command, "./old"}, .head = {harness::Source::Kind::command, "./new"}});
//
// docs/examples/compare.cpp is a complete program. request.h lists the options, and error.h the ways a call can fail.
// To take measurements from something other than real processes, such as a simulation, give the engine a Launcher
// (launcher.h). alone() and pair() are required. Without counted() and watched(), requests to count or profile are
// refused. `swarmperf validate --statistics` simulates processes this way.
#pragma once

#include "harness/bisect/bisect_search.h"
#include "harness/model/comparison_result.h"
#include "harness/profile/profiling.h"
#include "harness/record/backfill_range.h"
#include "harness/record/single_run.h"
#include "harness/store/store.h"
#include "harness/versions/request.h"

namespace harness {

// Saves its measurements in `store`, and reports progress to `listener`. Every call throws Error if it can't produce a
// result.
class Engine {
 public:
  explicit Engine(Store& store);  // reports no progress
  Engine(Store& store, Listener& listener);
  // Takes its measurements from `launcher` instead of starting real processes.
  Engine(Store& store, Listener& listener, Launcher& launcher);

  // Finds out which benchmarks are slower, faster or the same.
  ComparisonResult compare(const Request& request);
  // Measures how long each benchmark of this build takes.
  RunResult run(const RunRequest& request);
  // Finds the functions in which a benchmark spends its time.
  ProfileResult profile(const ProfileRequest& request);
  // Finds the commit that introduced a change.
  Bisected bisect(const BisectRequest& request);
  // Measures earlier commits to fill in the history.
  Backfilled backfill(const BackfillRequest& request);

 private:
  std::unique_ptr<Launcher> processes_;  // null if the caller supplied a launcher
  Tools tools_;
};

}  // namespace harness
