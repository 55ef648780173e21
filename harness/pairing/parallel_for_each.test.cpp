#include "harness/pairing/parallel_for_each.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <set>
#include <stdexcept>

namespace harness {
namespace {

const auto always = [] { return true; };

TEST(ParallelForEach, RunsEachPieceOnceAndHandlesResultsInTheCaller) {
  const auto caller = std::this_thread::get_id();
  std::set<std::size_t> taken;
  std::set<std::thread::id> threads;
  std::mutex mutex;
  EXPECT_TRUE(parallel_for_each<int>(
      50, 3, always,
      [&](std::size_t piece, std::size_t core) {
        EXPECT_LT(core, 3u);
        const std::lock_guard lock(mutex);
        threads.insert(std::this_thread::get_id());
        return int(piece) * 2;
      },
      [&](std::size_t piece, int result) {
        EXPECT_EQ(std::this_thread::get_id(), caller);
        EXPECT_EQ(result, int(piece) * 2);
        EXPECT_TRUE(taken.insert(piece).second);
      }));
  EXPECT_EQ(taken.size(), 50u);
  EXPECT_FALSE(threads.contains(caller));
}

TEST(ParallelForEach, StopsAtTheDeadlineWithoutLosingResults) {
  std::atomic<int> begun = 0;
  int taken = 0;
  EXPECT_FALSE(parallel_for_each<int>(
      50, 2, [&] { return begun < 10; }, [&](std::size_t, std::size_t) { return ++begun; },
      [&](std::size_t, int) { ++taken; }));
  EXPECT_EQ(taken, begun);
  EXPECT_LT(taken, 50);
}

TEST(ParallelForEach, RethrowsAWorkersException) {
  const auto fails = [](std::size_t piece, std::size_t) -> int {
    if (piece == 3) throw std::runtime_error("interrupted");
    return 0;
  };
  EXPECT_THROW(parallel_for_each<int>(50, 2, always, fails, [](std::size_t, int) {}), std::runtime_error);
}

TEST(ParallelForEach, RethrowsTheHandlersException) {
  EXPECT_THROW(parallel_for_each<int>(
                   5, 2, always, [](std::size_t, std::size_t) { return 0; },
                   [](std::size_t, int) { throw std::runtime_error("disk full"); }),
               std::runtime_error);
}

}  // namespace
}  // namespace harness
