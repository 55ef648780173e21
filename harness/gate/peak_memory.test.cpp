#include "harness/gate/peak_memory.h"

#include <gtest/gtest.h>

#include <cmath>

namespace gate {
namespace {

harness::Launch launch_of(const char* program, std::int64_t peak) {
  harness::Launch launch;
  launch.lane = "process";
  launch.benchmarks = {program};
  launch.peak_rss_bytes = peak;
  return launch;
}

// Eight launches of each version; the peaks of small programs differ by a few pages.
Contrast peaks_of(const char* program, std::int64_t base, std::int64_t head) {
  Contrast c;
  for (std::int64_t i = 0; i < 8; ++i) {
    const std::int64_t pages = 4096 * (i * 3 % 8);
    c.base.push_back(peak_of(launch_of(program, base + pages))->values[0]);
    const harness::Sample peak = *peak_of(launch_of(program, head + 4096 * (i * 5 % 8)));
    c.head.push_back(peak.values[0]);
    c.series = peak.series;
  }
  return c;
}

harness::Verdict verdict_on(const Contrast& peaks, std::size_t others = 0) {
  std::vector<Contrast> all(others, peaks_of("unchanged", 40'000'000, 40'000'000));
  all.push_back(peaks);
  return decide(judge_peaks(all, {}).back(), {}, harness::today());
}

TEST(Peaks, AreReportedOnlyForWholePrograms) {
  harness::Launch launch = launch_of("convert", 4'000'000);
  EXPECT_EQ(peak_of(launch)->series.metric, "memory");
  launch.benchmarks.emplace_back("another");
  EXPECT_FALSE(peak_of(launch)) << "nobody knows whose it was";
  EXPECT_FALSE(peak_of(launch_of("killed", 0)));
  launch = launch_of("BM_Parse", 4'000'000);
  launch.lane = "native";
  EXPECT_FALSE(peak_of(launch)) << "the suite has a share in it";
}

TEST(Peaks, AreJudgedFromEightLaunches) {
  const harness::Verdict more = verdict_on(peaks_of("convert", 50'000'000, 200'000'000));
  EXPECT_EQ(more.verdict, "slower");
  EXPECT_NEAR(std::exp(*more.change), 4, 0.01);
  EXPECT_TRUE(more.note.empty()) << more.note.text();
  EXPECT_DOUBLE_EQ(*more.base_median, 50'014'336);
  EXPECT_EQ(verdict_on(peaks_of("convert", 200'000'000, 50'000'000)).verdict, "faster");
  EXPECT_EQ(verdict_on(peaks_of("convert", 50'000'000, 50'000'000)).verdict, "same");
  EXPECT_EQ(verdict_on(peaks_of("convert", 50'000'000, 51'000'000)).verdict, "same") << "2 % are within the tolerance";
}

TEST(Peaks, NeedNoMoreLaunchesWithManyPrograms) {
  EXPECT_EQ(verdict_on(peaks_of("convert", 50'000'000, 60'000'000), 99).verdict, "slower");
}

TEST(Peaks, AreUnsureIfTheyVaryBetweenLaunches) {
  Contrast c = peaks_of("convert", 50'000'000, 50'000'000);
  for (std::size_t i = 0; i < 8; ++i) c.head[i] *= i % 2 == 0 ? 0.8 : 1.25;
  const harness::Verdict v = verdict_on(c);
  EXPECT_EQ(v.verdict, "unsure");
  EXPECT_NE(v.note.text().find("from process to process"), std::string::npos) << v.note.text();
}

TEST(Peaks, AreUnsureWithTooFewLaunches) {
  Contrast c = peaks_of("convert", 50'000'000, 50'000'000);
  c.base.resize(3);
  c.head.resize(3);
  const harness::Verdict v = verdict_on(c);
  EXPECT_EQ(v.verdict, "unsure");
  EXPECT_EQ(v.note.text(), "only 3 of 8 pairs measured");
}

}  // namespace
}  // namespace gate
