// Tests how a comparison finds out which benchmarks run changed code before it measures. The launcher is scripted, and
// the builds are files.
#include "harness/compare/comparison.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <limits>
#include <memory>
#include <string>
#include <vector>

#include "harness/compare/shards.h"
#include "harness/compare/testing.h"
#include "harness/impact/testing.h"
#include "harness/support/temporary.h"
#include "harness/text/step_listener.h"

namespace harness {
namespace {

#if defined(__x86_64__) || defined(__aarch64__)  // The code of other processors isn't analysed.

class EditedCode : public testing::Test {
 protected:
  EditedCode() {
    const std::vector<std::string> names = {"BM_a", "BM_b", "BM_c"};
    for (const std::string& name : names) launcher_.benchmarks[name] = scattered(1e-3, 1);
    sides_.base = build_with_own_main(folder_.path, "old", names);
    sides_.head = build_with_own_main(folder_.path, "new", names);
    sides_.policy.tags.clear();
  }

  ComparisonResult compare(double time_limit_s = 300) {
    Request request{.kind = SessionKind::gate};
    request.measuring.time_limit_s = time_limit_s;
    Tools tools{*store_, launcher_, listener_};
    return harness::compare(request, sides_, tools);
  }

  const TemporaryFolder folder_;
  const std::unique_ptr<Store> store_ = open_sqlite(folder_.path + "/x.db", Access::write);
  ScriptedLauncher launcher_;
  struct : StepListener {
    void begin_step(const std::string& line) override { lines.push_back(line); }
    void show(double, double left, const std::string&) override { left_s.push_back(left); }
    std::vector<std::string> lines;
    std::vector<double> left_s;
  } listener_;
  VersionPair sides_;
};

TEST_F(EditedCode, ClaimsNoCoresIfNoBenchmarkRunsIt) {
  EXPECT_EQ(compare().exits, std::vector{Exit::ok});
  EXPECT_EQ(launcher_.claimed, 0u);
  EXPECT_THAT(listener_.lines, testing::Contains("running 3 benchmarks once, to see which of them use changed code"));
  EXPECT_THAT(listener_.left_s,
              testing::AllOf(testing::Not(testing::IsEmpty()), testing::Each(std::numeric_limits<double>::infinity())))
      << "what is measured afterwards may take minutes";
  launcher_.run_changes = {"BM_b"};
  EXPECT_EQ(compare().exits, std::vector{Exit::ok});
  EXPECT_GT(launcher_.claimed, 0u);
  EXPECT_EQ(launcher_.pairs, 3u + 2 * 8) << "the short pairs of one benchmark, and two self-checks";
}

TEST_F(EditedCode, LosesNoTimeByWaitingForOtherMeasurements) {
  launcher_.run_changes = {"BM_b"};
  launcher_.probes_s = 10;
  launcher_.waits_s = 1000;
  EXPECT_EQ(compare(100).exits, std::vector{Exit::ok});
}

TEST_F(EditedCode, IsMeasuredWithANoteIfTheTrialsTakeTooLong) {
  launcher_.probes_s = 130;
  const ComparisonResult result = compare(200);
  EXPECT_EQ(result.exits, std::vector{Exit::ok});
  EXPECT_EQ(launcher_.pairs, 3u * 3 + 2 * 8);
  EXPECT_EQ(result.findings.at(0).text,
            "3 benchmarks are measured although the code may be unchanged: time ran out before that could be checked");
}

TEST_F(EditedCode, HasLessTimeForPairsAfterLongTrials) {
  launcher_.probes_s = 130;
  EXPECT_EQ(compare(46).exits, std::vector{Exit::no_verdict});
  EXPECT_LT(launcher_.pairs, 3u * 3 + 2 * 8);
}

// If one processor lacks instructions that the other one has, a benchmark runs different functions on each.
TEST_F(EditedCode, IsFullyJudgedIfShardsRunDifferentFunctions) {
  sides_.head.build.commit_time_s = 1;  // so that no shard uses the times of another
  Tools tools{*store_, launcher_, listener_};
  launcher_.run_changes = {"BM_a", "BM_c"};
  harness::compare({.kind = SessionKind::gate}, sides_, tools, {.shard = {1, 2}});
  launcher_.run_changes.insert("BM_b");
  harness::compare({.kind = SessionKind::gate}, sides_, tools, {.shard = {2, 2}});
  EXPECT_EQ(join_shards(*store_, "", false).exits, std::vector{Exit::ok});
}

#endif

}  // namespace
}  // namespace harness
