#include "harness/profile/self_time.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

constexpr std::uint64_t there = 0x1000;

Watched watched(std::vector<Hit> hits) {
  return {.hits = std::move(hits),
          .mappings = {{there, there + 0x1000, 0, "/no/such/old.so"},
                       {there, there + 0x800, 0, "/no/such/lib.so"},
                       {0x5000, 0x6000, 0, "//anon"},
                       {0x7000, 0x8000, 0, "[vdso]"},
                       {there, there + 0x1000, 0, "/no/such/child.so", 5}}};
}

TEST(SelfTime, GivesEveryPlaceAName) {
  const std::vector<Hit> hits = {
      {.address = there},  {.address = there + 0x7ff}, {.address = there + 0x800}, {.address = 0x5000},
      {.address = 0x7001}, {.address = 0x9000},        {.in_kernel = true},        {.address = there, .process = 5}};
  FunctionNames names;
  std::vector<std::string> found;
  for (const Hit& hit : hits) found.push_back(names.of(hit, watched(hits)));
  const std::vector<std::string> want = {
      "[lib.so]", "[lib.so]",  "[old.so]", "[made while running]", "[vdso]", "[made while running]",
      "[kernel]", "[child.so]"};
  EXPECT_EQ(found, want) << "what was mapped last counts; beside all maps is made while running";
}

TEST(SelfTime, CountsOnlyWhatWasTimed) {
  const std::vector<Hit> hits = {{.address = there, .at_s = 0.5},
                                 {.at_s = 1.0, .in_kernel = true},
                                 {.at_s = 1.5, .in_kernel = true},
                                 {.address = there, .at_s = 2.5},
                                 {.address = 0x7000, .at_s = 3.5}};
  std::vector<bool> found;
  for (const Hit& hit : hits) found.push_back(is_timed(hit, {{1.0, 2.0}, {3.0, 4.0}}));
  EXPECT_EQ(found, (std::vector{false, true, true, false, true}));
}

TEST(SelfTime, SaysWhyThereIsNoSample) {
  Launch launch;
  launch.user_ns = 700'000;
  const auto why = [&](const Watched& seen) { return why_no_hits(seen, launch); };
  EXPECT_TRUE(why({}).starts_with("it ended before it had used a millisecond")) << why({});
  EXPECT_TRUE(why(watched({Hit{.address = there}})).starts_with("while it was measured, it only waited"));
  EXPECT_TRUE(why({.hits = {}, .mappings = {}, .lost = 3}).starts_with("the machine was too busy"));
  launch.system_ns = 300'000'000;
  EXPECT_TRUE(why({}).starts_with("it used 301 ms of processor time, but the kernel took none")) << why({});
}

TEST(SelfTime, IsOfTheClockThatIsDeclaredWhateverIsPrimary) {
  Launch launch;
  launch.samples.resize(3);
  launch.samples[0].series.metric = "growth";
  launch.samples[1].series.clock = "wall";
  launch.samples[2].series.clock = "cpu";
  EXPECT_EQ(&time_sample(launch), &launch.samples[1]) << "samples_of() puts the declared one first";
}

}  // namespace
}  // namespace harness
