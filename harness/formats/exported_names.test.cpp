// Tests that exported names can't impersonate other names in the tools that display them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/formats/format.h"

namespace harness {
namespace {

TEST(Names, AreExportedWithoutBidiOverrides) {
  Record record;
  record.session.head = Build{};
  Launch& launch = record.launches.emplace_back();
  launch.lane = "native";
  launch.benchmarks = {"\u202Egnp.exe"};
  Sample& sample = launch.samples.emplace_back();
  sample.series.benchmark = launch.benchmarks[0];
  sample.series.metric = "time", sample.series.unit = "s", sample.series.primary = true;
  sample.values = {1.0};
  Record judged = record;
  Verdict& verdict = judged.verdicts.emplace_back();
  verdict.series = sample.series;
  verdict.verdict = VerdictKind::slower;
  verdict.source = "src/a.cpp:1";
  for (const char* format : {"junit", "sarif", "bmf"}) {
    const std::string written = export_format(format).write({record, judged});
    EXPECT_THAT(written, testing::HasSubstr("gnp.exe")) << format;
    EXPECT_THAT(written, testing::Not(testing::HasSubstr("\u202E"))) << format;
  }
}

}  // namespace
}  // namespace harness
