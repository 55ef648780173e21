// Makes a GoogleTest program print its processor time, including that of the programs that it started. scripts/test
// records this as a test's cost, because ctest only knows the elapsed time, which depends on the machine's load.
#include <gtest/gtest.h>
#include <sys/times.h>
#include <unistd.h>

#include <cstdio>

namespace {

class ProcessorTimePrinter : public testing::Environment {
  void TearDown() override {
    tms used{};
    times(&used);
    const auto ticks = static_cast<double>(used.tms_utime + used.tms_stime + used.tms_cutime + used.tms_cstime);
    std::printf("[   CPU    ] %.2f s\n", ticks / static_cast<double>(sysconf(_SC_CLK_TCK)));
  }
};

[[maybe_unused]] const testing::Environment* const printer =
    testing::AddGlobalTestEnvironment(new ProcessorTimePrinter);

}  // namespace
