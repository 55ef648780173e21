#include "workloads/runtime/agents/hang_detector.h"

#include <gtest/gtest.h>

#include <atomic>
#include <thread>

namespace {

using namespace workloads::agents;

constexpr std::uint64_t second = 1'000'000'000;

TEST(HangDetectors, CountCpuTimeAndBlockingCalls) {
  HangDetector detector;
  EXPECT_EQ(detector.look(1, 100 * second, {.processor_ns = 7 * second}), 0u);
  // On a busy machine, an hour has passed, but the agent got only one second of CPU time.
  EXPECT_EQ(detector.look(1, 3700 * second, {.processor_ns = 8 * second}), second);
  EXPECT_EQ(detector.look(1, 3703 * second, {.processor_ns = 11 * second}), 4 * second);
  EXPECT_EQ(detector.look(1, 3713 * second, {.processor_ns = 11 * second, .sleeps = true}), 14 * second);
  EXPECT_EQ(detector.look(3, 3714 * second, {.processor_ns = 12 * second}), 0u) << "another turn";
}

TEST(HangDetectors, DetectWhetherAThreadIsBlocked) {
  const ThreadState own = state_of(pthread_self());
  EXPECT_GT(own.processor_ns, 0u);
  EXPECT_FALSE(own.sleeps);
  std::atomic<bool> should_exit{false};
  std::thread sleeper([&] { should_exit.wait(false); });
  while (!state_of(sleeper.native_handle()).sleeps) std::this_thread::yield();
  should_exit = true;
  should_exit.notify_all();
  sleeper.join();
}

}  // namespace
