#include "harness/pairing/side_by_side.h"

#include <gtest/gtest.h>

#include <string>

#include "harness/process/clocks/fair_clock/summary.h"
#include "harness/process/machine/machine.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

Command python(const std::string& program) {
  Command command;
  command.arguments = {"python3", "-c", program};
  command.measured = true;
  return command;
}

// Each version computes until both have changed their core ten times, and have found all their processors again.
TEST(SideBySide, VersionsChangePlacesAndKeepTheirProcessors) {
  if (allowed_cores().size() < 2) GTEST_SKIP() << "needs two cores";
  const TemporaryFolder folder;
  Command version = python(R"(
import ctypes, os
current_core, allowed = ctypes.CDLL(None).sched_getcpu, os.sched_getaffinity(os.getppid())
core, moves = current_core(), 0
while moves < 10 or os.sched_getaffinity(0) != allowed:
    previous, core = core, current_core()
    moves += core != previous
open(str(os.getpid()), "w").close()
while len(os.listdir()) < 2:
    pass
)");
  version.folder = folder.path;
  for (const Outcome& outcome : run_side_by_side({version, version}, {}, {})) {
    EXPECT_EQ(outcome.failure, "");
    EXPECT_EQ(outcome.exit, 0) << outcome.errors;
  }
}

TEST(SideBySide, BothEndOnceABenchmarkHasUsedSeveralThreads) {
  const TemporaryFolder folder;
  const std::string summary = folder.path + "/summary";
  Command parallel =
      python("import time; print(100, 0, 90, file=open('" + summary + ".measured', 'w'), flush=True); time.sleep(600)");
  parallel.added[fair_clock::summary_variable] = summary;
  for (const Outcome& outcome : run_side_by_side({python("import time; time.sleep(600)"), parallel}, {}, {}))
    EXPECT_EQ(outcome.failure, "other threads did a part of the work");
}

}  // namespace
}  // namespace harness
