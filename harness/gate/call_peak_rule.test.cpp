#include "harness/gate/call_peak_rule.h"

#include <gtest/gtest.h>

#include <functional>
#include <random>
#include <vector>

namespace gate {
namespace {

using PeakModel = std::function<double(double length)>;

Call follow_peaks(const PeakModel& old_peak, const PeakModel& new_peak) {
  std::vector<double> base, head;
  for (const double length : peak_run_lengths) {
    base.push_back(old_peak(length));
    head.push_back(new_peak(length));
    if (const Call call = judge_call_peaks(base, head, 0.05, least_peak_change_bytes); call != Call::open) return call;
  }
  return Call::open;
}

PeakModel constant_peak(double bytes) {
  return [=](double) { return bytes; };
}

TEST(CallPeakRule, AChangeHasToExceedTheToleranceAndTheLeastChange) {
  EXPECT_EQ(follow_peaks(constant_peak(0), constant_peak(60e3)), Call::same);
  EXPECT_EQ(follow_peaks(constant_peak(0), constant_peak(70e3)), Call::suspect);
  EXPECT_EQ(follow_peaks(constant_peak(100e6), constant_peak(104e6)), Call::same);
  EXPECT_EQ(follow_peaks(constant_peak(100e6), constant_peak(106e6)), Call::suspect);
  EXPECT_EQ(follow_peaks(constant_peak(100e6), constant_peak(50e6)), Call::faster);
}

TEST(CallPeakRule, AFasterVersionThatFillsAnArrayFurtherDoesNotFail) {
  EXPECT_EQ(follow_peaks([](double length) { return 1e6 * length; }, [](double length) { return 4e6 * length; }),
            Call::unsure);
}

TEST(CallPeakRule, NoiseSeldomFailsAndHidesNoLargeChange) {
  std::mt19937 random(1);
  const PeakModel noisy = [&](double) { return 1e6 + double(random() % 2'000'000); };
  int alarms = 0, found = 0;
  for (int i = 0; i < 10'000; ++i) {
    alarms += follow_peaks(noisy, noisy) == Call::suspect ? 1 : 0;
    found += follow_peaks(noisy, [&](double length) { return 7 * noisy(length); }) == Call::suspect ? 1 : 0;
  }
  EXPECT_LE(alarms, 5);
  EXPECT_EQ(found, 10'000);
}

constexpr double mebibyte = 1 << 20;

// Takes the mebibytes of a call's counted and outside peaks, and of the tops of the heap and the process.
PeakJudgement judge_steady_peaks(const std::array<double, 4>& base, const std::array<double, 4>& head) {
  const auto reading = [](const std::array<double, 4>& size) {
    return PeakReading{size[0] * mebibyte, size[1] * mebibyte, size[2] * mebibyte, size[3] * mebibyte};
  };
  const std::vector pairs(peak_run_lengths.size(), PeakPair{reading(base), reading(head)});
  return judge_peak_pairs(pairs, 0.05, least_peak_change_bytes);
}

TEST(CallPeakRule, MemoryThatHasOnlyMovedIsNoSuspect) {
  EXPECT_EQ(judge_steady_peaks({0, 0, 24, 25}, {0, 24, 24, 25}).call, Call::same) << "a buffer is touched later";
  EXPECT_TRUE(judge_steady_peaks({0, 24, 0, 25}, {24, 0, 24, 25}).has_moved) << "mmap becomes malloc";
  EXPECT_TRUE(judge_steady_peaks({0, 0, 24, 25}, {24, 0, 24, 25}).has_moved) << "each call gets its own buffer";
  EXPECT_EQ(judge_steady_peaks({24, 0, 24, 25}, {0, 24, 0, 25}).call, Call::same) << "malloc becomes mmap";
}

TEST(CallPeakRule, AMoveExcusesNoGrowth) {
  EXPECT_EQ(judge_steady_peaks({0, 24, 0, 25}, {27, 0, 27, 28}).call, Call::suspect) << "the block is larger";
  EXPECT_EQ(judge_steady_peaks({0, 0, 24, 25}, {0, 48, 24, 49}).call, Call::suspect) << "a mapping comes on top";
  EXPECT_EQ(judge_steady_peaks({0, 24, 24, 25}, {24, 0, 48, 49}).call, Call::suspect) << "a buffer is touched sooner";
  EXPECT_EQ(judge_steady_peaks({0, 0, 24, 25}, {24, 0, 24, 49}).call, Call::suspect) << "the setup maps its buffer";
  EXPECT_EQ(judge_steady_peaks({1, 0, 2, 60}, {9, 0, 10, 60}).call, Call::suspect) << "the setup has left free pages";
}

TEST(CallPeakRule, AHeapThatGrowsWithTheCallsExcusesNothing) {
  std::vector<PeakPair> pairs;
  for (const double length : peak_run_lengths) {
    const double log = 20 * length * mebibyte, peak = 8 * mebibyte;  // The new version makes half the calls.
    pairs.push_back({PeakReading{0, 0, log, log}, PeakReading{peak, 0, log / 2 + peak, log / 2 + peak}});
  }
  EXPECT_EQ(judge_peak_pairs(pairs, 0.05, least_peak_change_bytes).call, Call::suspect);
}

}  // namespace
}  // namespace gate
