#include "harness/pairing/overlap.h"

#include <gtest/gtest.h>

#include <fstream>

#include "harness/support/temporary.h"

namespace harness {
namespace {

// Four batches of 10 ms from `start_s` on; each one's value is its number.
Launch launch(double start_s, double batch_s = 0.01, int batches = 4) {
  Launch l;
  l.pairing = "twin";
  l.started_ns = std::int64_t(1e9 * (start_s - 0.005));
  l.elapsed_ns = std::int64_t(1e9 * (0.005 + batch_s * batches));
  Sample time, once;
  for (int i = 0; i < batches; ++i) {
    l.batches.push_back({start_s + i * batch_s, start_s + (i + 1) * batch_s});
    time.values.push_back(i);
  }
  once.values = {7};
  l.samples = {time, once};
  return l;
}

TEST(Overlap, OfEqualTwinsIsAllOfTheirTime) {
  Launch a = launch(1), b = launch(1);
  share_time(a, b);
  EXPECT_DOUBLE_EQ(*a.overlap, 1);
  EXPECT_DOUBLE_EQ(*b.overlap, 1);
  EXPECT_EQ(a.samples[0].values.size(), 4u);
}

TEST(Overlap, IsThatOfTheTimedParts) {
  const TemporaryFolder base, head;
  std::ofstream(base.path + "/timed") << "1000000000 1030000000 a b\n1030e6 1060e6 late\n1060e6 1060.2e6 brief\n";
  std::ofstream(head.path + "/timed") << "1001000000 1090000000 a b\n1090e6 1120e6 late\n1060.3e6 1060.5e6 brief\n";
  const auto disturbance_of = [&](const std::string& name) {
    Launch a = launch(1), b = launch(1);
    record_overlap(a, read_timed_parts(base.path).at(name), b, read_timed_parts(head.path).at(name));
    return disturbance(a, b);
  };
  EXPECT_EQ(disturbance_of("a b"), "");
  EXPECT_EQ(disturbance_of("late"), "both versions overlapped for only 0 % of the time");
  EXPECT_EQ(disturbance_of("brief"), "") << "neither part fills a time slice";
}

TEST(Overlap, WhatTheLongerArmMeasuredAloneIsDropped) {
  Launch a = launch(1), b = launch(1, 0.01, 8);
  share_time(a, b);
  EXPECT_DOUBLE_EQ(*a.overlap, 1);
  EXPECT_NEAR(*b.overlap, 0.5, 1e-9);
  EXPECT_EQ(b.samples[0].values, (std::vector<double>{0, 1, 2, 3}));
  EXPECT_EQ(b.samples[1].values, std::vector<double>{7}) << "a value of the whole launch stays";
  EXPECT_EQ(disturbance(a, b), "") << "a true difference is no disturbance";
}

TEST(Overlap, OneSharedBatchIsBetterThanManyThatRanAlone) {
  Launch a = launch(1), b = launch(1, 0.03, 8);
  share_time(a, b);
  EXPECT_EQ(b.samples[0].values, std::vector<double>{0});
}

TEST(Overlap, KeepsEverythingWhereNothingWasShared) {
  Launch a = launch(1), b = launch(1.036);
  share_time(a, b);
  EXPECT_NEAR(*a.overlap, 0.1, 1e-6);
  EXPECT_EQ(a.samples[0].values.size(), 4u);
  EXPECT_NE(disturbance(a, b), "");
  a.pairing = b.pairing = "alternate";
  EXPECT_EQ(disturbance(a, b), "") << "these never overlap";
}

TEST(Overlap, IsThatOfTheProcessesWhereTheSuiteDoesNotSay) {
  Launch a = launch(1), b = launch(1.0225);
  b.batches.clear();
  share_time(a, b);
  EXPECT_NEAR(*a.overlap, 0.5, 1e-6);
  EXPECT_EQ(a.samples[0].values.size(), 4u);
}

TEST(Disturbance, IsJudgedByStealAndNeverByTime) {
  Launch a = launch(1), b = launch(1);
  share_time(a, b);
  b.samples[0].values = {1e9};
  EXPECT_EQ(disturbance(a, b), "");
  b.steal = 0.2;
  EXPECT_NE(disturbance(a, b).find("20 %"), std::string::npos);
}

TEST(Disturbance, OfALoneLaunchIsWhatOthersTook) {
  Launch alone = launch(1);
  EXPECT_EQ(disturbance(alone), "") << "nothing is known";
  alone.steal = 0.05;
  EXPECT_EQ(disturbance(alone), "");
  alone.steal = 0.5;
  EXPECT_EQ(disturbance(alone), "other programs took 50 % of its cores' time");
}

TEST(CutShort, IsWhatABusyCoreLeftNoTimeFor) {
  const auto measured = [](std::int64_t iterations, double op_s) {
    Launch l;
    l.side = Side::base;
    l.samples.push_back({{}, iterations, {op_s, op_s}});
    return l;
  };
  const Launch whole = measured(30000, 1e-6);
  EXPECT_EQ(cut_short(measured(1, 1e-6), whole, 0.02, false), "a busy core left the old version time for 1 iteration");
  EXPECT_NE(cut_short(whole, measured(1, 1e-6), 0.02, false), "");
  EXPECT_EQ(cut_short(whole, measured(300, 1e-4), 0.02, true), "") << "it is slower, and was measured as long";
  EXPECT_EQ(cut_short(measured(1, 1.5), whole, 0.02, true), "") << "one iteration may take longer than the time";
  EXPECT_EQ(cut_short(measured(5, 1e-6), measured(5, 2e-6), 0.02, false), "") << "the benchmark sets the number";
  EXPECT_EQ(cut_short(measured(5, 1e-6), measured(5, 2e-6), 0.02, true),
            "a busy core left both versions time for 5 iterations");
}

}  // namespace
}  // namespace harness
