// Checks that a scheduled interrupt ends a wait, and only within its scope.
#include "harness/process/starting/interrupt_scopes.h"

#include <gtest/gtest.h>

#include "harness/process/starting/shell.h"
#include "harness/support/error.h"

namespace harness {
namespace {

TEST(ScheduledInterrupt, EndsAProcessAndNoLaterOne) {
  try {
    const ScheduledInterrupt soon(0.05);
    shell("sleep 3600", "/", {}, 3600);
    ADD_FAILURE() << "the process wasn't interrupted";
  } catch (const Error& error) {
    EXPECT_TRUE(error.is_interrupt());
  }
  EXPECT_EQ(shell("echo later").output, "later");
}

}  // namespace
}  // namespace harness
