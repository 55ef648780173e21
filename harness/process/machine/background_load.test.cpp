#include "harness/process/machine/background_load.h"

#include <gtest/gtest.h>
#include <sched.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <ctime>
#include <thread>
#include <vector>

#include "harness/process/machine/machine.h"

namespace harness {
namespace {

// Other programs may use this core, too, but the busy loop ensures that it's never idle.
TEST(BackgroundLoad, MeasuresAnotherProcess) {
  cpu_set_t before, single_core;
  ASSERT_EQ(sched_getaffinity(0, sizeof before, &before), 0);
  CPU_ZERO(&single_core);
  CPU_SET(std::size_t(measuring_core()), &single_core);
  ASSERT_EQ(sched_setaffinity(0, sizeof single_core, &single_core), 0);
  const pid_t cpu_hog = fork();
  if (cpu_hog == 0) {
    for (volatile bool keeps_spinning = true; keeps_spinning;) continue;
  }
  const BackgroundLoad load;
  const CoreContention contention({measuring_core()});
  std::this_thread::sleep_for(std::chrono::milliseconds(300));
  const auto share = load.share(), by_others = contention.share(0);
  kill(cpu_hog, SIGKILL);
  waitpid(cpu_hog, nullptr, 0);
  sched_setaffinity(0, sizeof before, &before);
  ASSERT_TRUE(share);
  EXPECT_GT(*share, 0.8 / double(allowed_cores().size())) << "it is a share of all cores, of which one is busy";
  EXPECT_LE(*share, 1);
  ASSERT_TRUE(by_others);
  EXPECT_GT(*by_others, 0.8);
  EXPECT_EQ(contention.share(1e9), 0) << "the process itself used more than there is";
}

TEST(CoreContention, LeavesOutThisProgram) {
  const std::vector<int> cores = allowed_cores();
  const auto start = std::chrono::steady_clock::now();
  const CoreContention contention(cores);
  const std::clock_t before = std::clock();
  while (std::clock() - before < CLOCKS_PER_SEC / 2) continue;
  const double share = contention.share(0).value_or(0);
  const double all_s =
      std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count() * double(cores.size());
  EXPECT_LT(share, 1 - 0.3 / all_s) << "of the half second that this program used, at least 0.3 s are left out";
}

}  // namespace
}  // namespace harness
