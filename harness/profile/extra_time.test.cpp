#include "harness/profile/extra_time.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "harness/profile/native_stack_sampler.h"
#include "harness/profile/project_sources.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

// Each profile has a sample for each unit of time, so the ratio of the times follows from the sample counts.
class ExtraTimeTest : public testing::Test {
 protected:
  static StackSample samples(std::size_t count, std::vector<SourceFrame> frames) {
    return {std::move(frames), double(count), count};
  }
  static SourceFrame at(const char* function, int line) { return {function, "a.c", line}; }

  ExtraTime locate(std::vector<StackSample> base, std::vector<StackSample> head, const std::string& hunks = "") {
    profiles.base.samples = std::move(base);
    profiles.head.samples = std::move(head);
    if (profiles.ratio == 1)
      profiles.ratio = double(count_samples(profiles.head)) / double(count_samples(profiles.base));
    profiles.lines_of = [this](bool, const std::string&) -> const std::vector<std::string>& { return lines; };
    return locate_extra_time(profiles, ChangedLines("diff --git a/a.c b/a.c\n--- a/a.c\n+++ b/a.c\n" + hunks));
  }

  ComparedProfiles profiles;
  std::vector<std::string> lines;
};

TEST_F(ExtraTimeTest, BlamesTheNewCallNotItsEditedCaller) {
  const ExtraTime found = locate({samples(1000, {at("copy", 3), at("next", 10), at("bench", 30)})},
                                 {samples(1000, {at("copy", 3), at("next", 10), at("bench", 31)}),
                                  samples(400, {at("copy", 3), at("next", 11), at("bench", 31)})},
                                 "@@ -10,0 +11 @@\n+copy(token);\n@@ -30 +31 @@\n-next(lexer);\n+next(the_lexer);\n");
  EXPECT_EQ(found.function, "next");
  EXPECT_EQ(found.line, 11);
  EXPECT_NEAR(found.share, 1, 0.01);
  EXPECT_FALSE(found.needs_more_samples);
}

TEST_F(ExtraTimeTest, BlamesTheOnlyChangedLineIfTheRestIsSpreadOut) {
  const ExtraTime found =
      locate({samples(2000, {at("find", 3)}), samples(2000, {at("sort", 6)})},
             {samples(2300, {at("find", 3)}), samples(2300, {at("sort", 6)}), samples(400, {at("next", 11)})},
             "@@ -10,0 +11 @@\n+validate(text);\n");
  EXPECT_EQ(found.line, 11);
  EXPECT_NEAR(found.share, 0.4, 0.01);
}

TEST_F(ExtraTimeTest, BlamesAChangedLoopHeader) {
  lines = {"int total() {", "  for (r = 0; r < 40; r++) {", "    if (r)", "      sum += r;", "  }", "}"};
  const ExtraTime found = locate({samples(500, {at("total", 4)})}, {samples(2000, {at("total", 4)})},
                                 "@@ -2 +2 @@\n-  for (r = 0; r < 10; r++) {\n+  for (r = 0; r < 40; r++) {\n");
  EXPECT_EQ(found.function, "total");
  EXPECT_EQ(found.line, 2);
}

TEST_F(ExtraTimeTest, DoesNotBlameAHotEditedLineThatIsNoSlower) {
  const ExtraTime found = locate({samples(800, {at("hash", 2)}), samples(200, {at("sort", 9)})},
                                 {samples(800, {at("hash", 2)}), samples(900, {at("sort", 9)})},
                                 "@@ -2 +2 @@\n-return x * 31;\n+return x * 33;\n");
  EXPECT_EQ(found.function, "sort");
  EXPECT_EQ(found.line, 0);
}

TEST_F(ExtraTimeTest, DoesNotBlameCodeThatOnlyMoved) {
  const ExtraTime found = locate({samples(3000, {at("old_name", 2)}), samples(1000, {at("sort", 9)})},
                                 {samples(3000, {at("new_name", 20)}), samples(2000, {at("sort", 8)})},
                                 "@@ -2 +1,0 @@\n-hash(a, b);\n@@ -20,0 +20 @@\n+digest(first, second);\n");
  EXPECT_NE(found.missing, NoCause::none) << found.function;
}

TEST_F(ExtraTimeTest, PrefersTheChangedCalleeToItsEditedCall) {
  const ExtraTime found =
      locate({samples(500, {at("find", 4), at("bench", 30)})}, {samples(2000, {at("find", 3), at("bench", 29)})},
             "@@ -2 +1,0 @@\n-if (cached) return;\n@@ -30 +29 @@\n-find(key);\n+find(the_key);\n");
  EXPECT_EQ(found.function, "find");
  EXPECT_EQ(found.line, 0);
}

TEST_F(ExtraTimeTest, ReportsUniformGrowthAsSpreadOut) {
  const auto evenly = [](std::size_t count) {
    return std::vector{samples(count, {at("a", 1)}), samples(count, {at("b", 2)}), samples(count, {at("c", 3)}),
                       samples(count, {at("d", 4)})};
  };
  EXPECT_EQ(locate(evenly(500), evenly(1000)).missing, NoCause::spread_out);
}

TEST_F(ExtraTimeTest, AsksForMoreSamplesInsteadOfBlamingNoise) {
  profiles.ratio = 1.06;
  const ExtraTime found = locate({samples(150, {at("a", 1)}), samples(150, {at("b", 2)})},
                                 {samples(170, {at("a", 1)}), samples(130, {at("b", 2)})});
  EXPECT_EQ(found.missing, NoCause::unclear);
  EXPECT_TRUE(found.needs_more_samples);
}

TEST_F(ExtraTimeTest, DoesNotAttributeWaitingTimeToCode) {
  profiles.ratio = 2;
  profiles.head.seen_share = 0.5;
  EXPECT_EQ(locate({samples(1000, {at("hash", 2)})}, {samples(500, {at("hash", 2)})}).missing, NoCause::waiting);
}

TEST_F(ExtraTimeTest, DoesNotBlameSetupCodeWhoseShareIsUnchanged) {
  profiles.ratio = 2;
  profiles.head.has_untimed_work = true;
  const std::vector both = {samples(900, {at("setup", 2)}), samples(100, {at("work", 9)})};
  EXPECT_EQ(locate(both, both).missing, NoCause::unclear);
}

TEST(ChangedLines, FollowRenamesAndDoNotMistakeContentForHeaders) {
  const ChangedLines changes(
      "diff --git a/old.sql b/a b.sql\nrename from old.sql\nrename to a b.sql\n--- a/old.sql\n+++ b/a b.sql\t\n"
      "@@ -3,2 +3,2 @@ f\n--- a/comment\n-select a from t;\n+++ b/comment\n+select a, b from t;\n");
  EXPECT_EQ(changes.new_path("old.sql"), "a b.sql");
  EXPECT_TRUE(changes.added("a b.sql", 4));
  EXPECT_FALSE(changes.added("a b.sql", 5));
  EXPECT_EQ(changes.replacement_of("a b.sql", 4).value_or(ChangedLines::Line()).number, 4);
}

TEST(ProjectSources, AreDistinguishedFromLibraryFilesWithTheSameNames) {
  ProjectSources sources("/cache/copies/1", "/cache/source", {"src/lib.rs", "strings.go", "main/org/x/A.java"});
  EXPECT_EQ(sources.path_of("/cache/source/2/build/../src/lib.rs"), "src/lib.rs");
  EXPECT_EQ(sources.path_of("/cache/source/2/build/_deps/other/src/lib.rs"), "");
  EXPECT_EQ(sources.path_of("/cargo/registry/src/index/hex-1.0/src/lib.rs"), "");
  EXPECT_EQ(sources.path_of("example.org/table/strings.go"), "strings.go");
  EXPECT_EQ(sources.path_of("strings/strings.go"), "");
  EXPECT_EQ(sources.path_of("org/x/A.java"), "main/org/x/A.java");
}

TEST(ProjectSources, AreFoundBelowARelativeBuildFolder) {
  const TemporaryFolder root;
  for (const char* folder : {"/build", "/sort"}) std::filesystem::create_directory(root.path + folder);
  ProjectSources sources(root.path, "/cache/source", {"src/parser.cpp", "sort.go", "sort/keys.go"});
  EXPECT_EQ(sources.path_of("build/release/src/parser.cpp"), "src/parser.cpp");
  EXPECT_EQ(sources.path_of("other/src/parser.cpp"), "");
  EXPECT_EQ(sources.path_of("sort/sort.go"), "");
}

TEST(BlockedTime, CountsOnlyWhileNoThreadCanRun) {
  const std::vector<ThreadSwitch> switches = {{0, 1, true}, {1, 2, true}, {2, 1, false}, {3, 2, false},
                                              {5, 1, true}, {6, 1, true}, {9, 1, false}};
  EXPECT_DOUBLE_EQ(blocked_s(switches, 0, 10), 2);
  EXPECT_DOUBLE_EQ(blocked_s(switches, 4, 10), 1);
}

}  // namespace
}  // namespace harness
