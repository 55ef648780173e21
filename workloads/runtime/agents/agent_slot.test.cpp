// Tests the counts that decide whether a mailbox is full.
#include "workloads/runtime/agents/agent_slot.h"

#include <gtest/gtest.h>

#include <thread>

namespace {

TEST(MessageCounts, MessagesThatComeAndGoNeverFillAMailbox) {
  workloads::agents::MessageCounts counts;
  std::atomic<bool> is_done{false};
  std::thread traffic([&] {
    for (int i = 0; i < 3'000'000; ++i) {
      counts.count_sent(i % 2 == 0);
      counts.count_read(1);
    }
    is_done = true;
  });
  int refusals = 0;
  while (!is_done) refusals += counts.is_full(2);
  traffic.join();
  EXPECT_EQ(refusals, 0);

  counts.count_sent(true);
  EXPECT_FALSE(counts.is_full(2));
  counts.count_sent(false);
  EXPECT_TRUE(counts.is_full(2));
}

}  // namespace
