#include "harness/text/progress.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <limits>

namespace harness {
namespace {

TEST(Progress, OmitsUnknownEstimates) {
  constexpr double unknown = std::numeric_limits<double>::infinity();
  EXPECT_EQ(progress_text(0, unknown, "trying parse"), "trying parse");
  EXPECT_EQ(progress_text(0.5, unknown, "parse"), " 50 %  parse");
  EXPECT_EQ(progress_text(0, 90, "parse"), "  0 %  1 m 30 s left  parse");
  EXPECT_EQ(progress_text(1.2, 0, "parse"), " 99 %  under 1 s left  parse");
}

TEST(Progress, ThePercentageNeverDecreases) {
  RisingShare share;
  EXPECT_DOUBLE_EQ(*share.next(0.72), 0.72);
  EXPECT_DOUBLE_EQ(*share.next(0.66), 0.72);
  EXPECT_DOUBLE_EQ(*share.next(0.93), 0.93);
  EXPECT_DOUBLE_EQ(*share.next(0.62), 0.93);
  EXPECT_DOUBLE_EQ(*share.next(0.81), 0.965) << "it moves on before the estimate has caught up";
  EXPECT_DOUBLE_EQ(*share.next(1), 1);
  EXPECT_EQ(share.next(0.1), std::nullopt) << "bisect measures the next commit";
  EXPECT_EQ(share.next(0.5), std::nullopt);
}

TEST(Progress, CountsWhileItsEstimatesDontHold) {
  ProgressLine line;
  line.update(90, 0.9, 10, "parse");
  EXPECT_EQ(line.text(93, false), " 90 %  7 s left  parse");
  EXPECT_EQ(line.text(110, false), "  1 m 50 s so far  parse") << "the estimate has run out";
  for (double at_s = 110; at_s < 200; ++at_s) {
    line.update(at_s, 0.95, 7, "parse");
    EXPECT_EQ(line.text(at_s, false).find("left"), std::string::npos) << at_s;
  }
  for (double at_s = 200; at_s <= 230; ++at_s) line.update(at_s, 0.95, 500 - at_s, "parse");
  EXPECT_EQ(line.text(230, false), "  4 m 30 s left  parse") << "it has held, but 95 % would contradict it";
  line.begin_step(240, "profiling parse");
  EXPECT_EQ(line.text(254, true), "  14 s so far  profiling parse");
  EXPECT_EQ(line.text(254, false), "  4 m 14 s so far  profiling parse") << "the times in a log only rise";
}

TEST(Progress, FillsNoLog) {
  int lines = 0;
  for (double at_s = 14; at_s < 300; at_s += std::max(14.0, log_interval_s(at_s))) ++lines;
  EXPECT_LE(lines, 8) << "in the five minutes that one benchmark may take";
  EXPECT_LE(log_interval_s(3600), 180);
}

TEST(Progress, LogsStepsOnlyOnRequest) {
  testing::internal::CaptureStderr();
  {
    Progress progress(false, 3600);
    announce_step(progress, "profiling a");
    progress.log_steps();
    announce_step(progress, "profiling b");
  }
  const std::string text = testing::internal::GetCapturedStderr();
  EXPECT_EQ(text, "profiling b\n");
}

TEST(Progress, PrintsALineEvenIfAStepReportsNothing) {
  int ends[2] = {-1, -1};
  ASSERT_EQ(pipe(ends), 0);
  const int saved = dup(STDERR_FILENO);
  dup2(ends[1], STDERR_FILENO);
  std::string text;
  {
    const Progress progress(false, 0.02);
    for (char c = 0; read(ends[0], &c, 1) == 1 && c != '\n';) text += c;
  }
  dup2(saved, STDERR_FILENO);
  for (const int fd : {saved, ends[0], ends[1]}) close(fd);
  EXPECT_TRUE(text.ends_with(" so far  starting")) << text;
}

}  // namespace
}  // namespace harness
