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

}  // namespace
}  // namespace gate
