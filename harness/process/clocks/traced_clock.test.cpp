// Tests that a traced program gets as much processor time as its clock shows, so that a trial covers a long run.
#include <gtest/gtest.h>
#include <sched.h>

#include <thread>
#include <vector>

#include "harness/process/clocks/shared_core.h"
#include "harness/process/machine/machine.h"
#include "harness/process/tracing/opened_files.h"
#include "harness/support/measuring.test.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

constexpr const char* opens_files_for_a_while = R"(
import time
began, began_cpu = time.monotonic(), time.thread_time()
while time.monotonic() < began + 0.1:
    sum(range(10000))
    open("/dev/null").close()
print((time.thread_time() - began_cpu) / 0.1)
)";

TEST(TracedClock, StopsWhileTheTracerWaitsForACrowdedCore) {
  if (!can_trace_files() || !has_shared_core_clock()) GTEST_SKIP() << "this system has no ptrace, or no clock library";
  mark_as_measuring();
  const TemporaryFolder folder;
  Command command;
  command.arguments = {"python3", "-S", "-c", opens_files_for_a_while};
  command.output = Command::Keep::whole;
  load_shared_core_clock(command, folder.path);
  WatchedRun run;
  // The busy threads, the tracer and the program inherit this thread's core.
  std::thread([&] {
    cpu_set_t cores;
    CPU_ZERO(&cores);
    CPU_SET(std::size_t(measuring_core()), &cores);
    sched_setaffinity(0, sizeof cores, &cores);
    std::vector<std::jthread> busy(3);
    for (std::jthread& thread : busy) {
      thread = std::jthread([](const std::stop_token& stop) {
        while (!stop.stop_requested()) continue;
      });
    }
    run = watched_run(command, 120, {});
  }).join();
  ASSERT_TRUE(run.has_succeeded);
  EXPECT_GT(std::stod(run.output), 0.8) << "the fraction of its own time for which it ran";
}

}  // namespace
}  // namespace harness
