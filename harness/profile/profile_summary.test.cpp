#include "harness/profile/profile_summary.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

using Calls = std::vector<std::pair<std::string, double>>;  // chain, and its last function's self time in µs

Launch profiled_launch(Side side, const Calls& calls) {
  Launch launch;
  launch.side = side;
  double total_s = 0;
  std::map<std::string, double> self_times;
  const auto add = [&](const std::string& metric, double seconds, bool is_primary) {
    Sample sample;
    sample.series.metric = metric;
    sample.series.primary = is_primary;
    sample.values = {seconds};
    launch.samples.push_back(sample);
  };
  for (const auto& [chain, us] : calls) {
    total_s += us * 1e-6;
    self_times[chain.substr(chain.rfind(';') + 1)] += us * 1e-6;
    add(std::string(call_time) + chain, us * 1e-6, false);
  }
  for (const auto& [name, seconds] : self_times) add(std::string(own_time) + name, seconds, false);
  add("time", total_s, true);
  return launch;
}

std::string summary_of_calls(const Calls& base, const Calls& head) {
  ProfileResult profiled;
  for (int i = 0; i < 6; ++i) {
    if (!base.empty()) profiled.launches.push_back(profiled_launch(Side::base, base));
    profiled.launches.push_back(profiled_launch(base.empty() ? Side::solo : Side::head, head));
  }
  return profile_summary(profiled, true);
}

TEST(ProfileSummary, NamesAFunctionIfTheProjectHasNoLines) {
  // The self time of count_vowels fell, but the time in the C library rose by more.
  const Calls before = {{"BM_x", 1}, {"BM_x;count_vowels", 4}, {"BM_x;other", 3}};
  const Calls after = {
      {"BM_x", 1}, {"BM_x;count_vowels", 2.9}, {"BM_x;count_vowels;[libc.so.6]", 11.2}, {"BM_x;other", 3}};
  EXPECT_EQ(summary_of_calls(before, after), "It takes 10.10 µs longer, 11.20 µs of it in [libc.so.6].");
  EXPECT_EQ(summary_of_calls(after, before), "It takes 10.10 µs less, 11.20 µs of it in [libc.so.6].");
}

TEST(ProfileSummary, HandlesProfilesWithoutASingleCause) {
  EXPECT_EQ(summary_of_calls({{"a", 2}, {"b", 2}}, {{"a", 3}, {"b", 3.5}}),
            "It takes 2.500 µs longer, 1.500 µs of it in b.");
  EXPECT_EQ(summary_of_calls({{"a", 2}}, {{"a", 2.001}}), "No clear difference was seen.");
  EXPECT_EQ(summary_of_calls({}, {{"a", 3}, {"a;b", 1}}), "a takes 75 % of the time, without what it calls.");
}

}  // namespace
}  // namespace harness
