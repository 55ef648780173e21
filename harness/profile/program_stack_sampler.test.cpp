#include "harness/profile/program_stack_sampler.h"

#include <gtest/gtest.h>

#include <fstream>

namespace harness {
namespace {

TEST(ProgramStackSampler, AScriptThatEndsBeforeItsFirstSampleStillHasAProfile) {
  const auto profile_after = [](const char* report) {
    ProgramStackSampler sampler(SuiteKind::command);
    Command command;
    command.arguments = {"true"};
    std::ofstream(sampler.instead_of(command).added.at("SWARMPERF_STACKS")) << report;
    Launch launch;
    launch.elapsed_ns = 12'000'000;
    return sampler.take(launch, 0.012);
  };
  EXPECT_TRUE(profile_after("").samples.empty());  // No process loaded a hook.
  const StackProfile quick = profile_after("{\"overhead\": 0.002}\n");
  ASSERT_EQ(quick.samples.size(), 1u);
  EXPECT_TRUE(quick.samples[0].frames.empty());
  EXPECT_NEAR(quick.samples[0].weight, 0.010, 1e-9);
}

}  // namespace
}  // namespace harness
