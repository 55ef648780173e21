#include "harness/runs/same_machine.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(SameMachine, IgnoresTheClockRate) {
  EXPECT_EQ(without_clock_rate("build01, 8 cpus of 2400 MHz"), "build01, 8 cpus");
  for (const char* other : {"", "AMD EPYC, 2 cores, 8 GiB, Debian", " cpus of  MHz", "x, 8 cpus of many MHz"})
    EXPECT_EQ(without_clock_rate(other), other);
  EXPECT_FALSE(are_different_machines("build01, 8 cpus of 1596 MHz", "build01, 8 cpus of 2401 MHz"));
  EXPECT_TRUE(are_different_machines("build01, 8 cpus of 2400 MHz", "build01, 4 cpus of 2400 MHz"));
  EXPECT_TRUE(are_different_machines("build01, 8 cpus of 2400 MHz", "build02, 8 cpus of 2400 MHz"));
  EXPECT_FALSE(are_different_machines("", "build02, 8 cpus of 2400 MHz")) << "a file that names none";
}

}  // namespace
}  // namespace harness
