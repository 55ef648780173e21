#include "workloads/runtime/scheduler/worker_core.h"

#include <gtest/gtest.h>

#include <semaphore>
#include <thread>

namespace workloads::swarm {
namespace {

cpu_set_t own_cores() {
  cpu_set_t cores{};
  sched_getaffinity(0, sizeof cores, &cores);
  return cores;
}

CoreSet all_but_one(const cpu_set_t& cores, std::size_t free_core) {
  CoreSet busy{cores};
  CPU_CLR(free_core, &busy.cores);
  return busy;
}

struct WakeResult {
  int core = WorkerCore::unknown;
  cpu_set_t cores_while_waking{}, cores_afterwards{};
};

WakeResult wake_away_from(const CoreSet& busy) {
  WorkerCore worker;
  WakeResult result;
  std::binary_semaphore is_asleep{0}, is_woken{0};
  std::thread thread([&] {
    worker.enter_sleep();
    is_asleep.release();
    is_woken.acquire();
    result.core = sched_getcpu();
    result.cores_while_waking = own_cores();
    worker.leave_sleep();
    result.cores_afterwards = own_cores();
  });
  is_asleep.acquire();
  worker.steer_away_from(busy);
  is_woken.release();
  thread.join();
  return result;
}

TEST(WorkerCore, WakesOnTheFreeCoreAndGetsAllOfItsCoresBack) {
  const cpu_set_t allowed = own_cores();
  for (std::size_t core = 0; core < CPU_SETSIZE; ++core) {
    if (!CPU_ISSET(core, &allowed)) continue;
    const WakeResult result = wake_away_from(all_but_one(allowed, core));
    EXPECT_EQ(result.core, int(core));
    EXPECT_EQ(CPU_COUNT(&result.cores_while_waking), 1);
    EXPECT_TRUE(CPU_EQUAL(&result.cores_afterwards, &allowed));
  }
}

TEST(WorkerCore, KeepsItsCoresIfAllAreBusy) {
  const cpu_set_t allowed = own_cores();
  const WakeResult result = wake_away_from({allowed});
  EXPECT_TRUE(CPU_EQUAL(&result.cores_while_waking, &allowed));
  EXPECT_TRUE(CPU_EQUAL(&result.cores_afterwards, &allowed));
}

TEST(WorkerCore, AWorkerThatMovesItselfGetsAllOfItsCoresBack) {
  const cpu_set_t allowed = own_cores();
  WorkerCore worker;
  worker.note_core();
  CoreSet busy;
  worker.add_core_to(busy);
  EXPECT_EQ(CPU_COUNT(&busy.cores), 1);
  worker.move_away_from(busy);
  const cpu_set_t afterwards = own_cores();
  EXPECT_TRUE(CPU_EQUAL(&afterwards, &allowed));
}

}  // namespace
}  // namespace workloads::swarm
