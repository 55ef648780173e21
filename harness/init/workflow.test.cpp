#include "harness/init/workflow.h"

#include <gtest/gtest.h>

#include "harness/support/error.h"

namespace setup {
namespace {

const std::string address = "https://example.org/somebody/swarmperf.git", commit = "0123456789abcdef0123";
const std::string key = "key: swarmperf-0123456789ab\n";

std::size_t count_occurrences(const std::string& text, const std::string& part) {
  std::size_t count = 0;
  for (std::size_t at = 0; (at = text.find(part, at)) != std::string::npos; at += part.size()) ++count;
  return count;
}

TEST(JobText, WithAReleaseNothingIsBuilt) {
  for (const Ci ci : {Ci::github, Ci::gitlab}) {
    const std::string text = job_text(ci, {.release = {"https://example.org/a.tar.xz", "0a1b"}});
    EXPECT_EQ(count_occurrences(text, "ARCHIVE: \"https://example.org/a.tar.xz\"\n"), 1u);
    EXPECT_EQ(count_occurrences(text, "SHA256: \"0a1b\"\n"), 1u);
    EXPECT_EQ(count_occurrences(text, "scripts/package"), 0u);
  }
}

TEST(JobText, WithoutAReleaseTheSourcesAreBuiltAndCached) {
  for (const Ci ci : {Ci::github, Ci::gitlab}) {
    // The step that installs packages comes next, so test both with and without it.
    for (const Preparation& needed : {Preparation{}, Preparation{.packages = {"libbenchmark-dev"}}}) {
      const std::string text = job_text(ci, {.preparation = needed, .sources = {address, commit}});
      EXPECT_EQ(count_occurrences(text, "SOURCES: \"" + address + "\"\n"), 1u);
      EXPECT_EQ(count_occurrences(text, "COMMIT: \"" + commit + "\"\n"), 1u);
      EXPECT_EQ(count_occurrences(text, key), ci == Ci::github ? 2u : 1u) << "GitHub reads and writes it in two steps";
      EXPECT_EQ(count_occurrences(text, "ARCHIVE") + count_occurrences(text, "SHA256"), 0u);
      EXPECT_EQ(count_occurrences(text, "libbenchmark-dev"), needed.packages.size());
      EXPECT_EQ(count_occurrences(text, "swarmperf gate --ci"), 1u);
    }
  }
}

TEST(JobText, TheHistoryInstallsWhatTheGateDoesAndOnlyItSavesTheBuilds) {
  const Job job = {
      .folder = "lib", .preparation = {.packages = {"g++", "libbenchmark-dev"}}, .sources = {address, commit}};
  const std::string gate = job_text(Ci::github, job), history = history_workflow_text(job);
  for (const std::string& part :
       {key, std::string("working-directory: \"lib\""), std::string("g++ libbenchmark-dev\n"),
        std::string("echo /usr/lib/ccache"), std::string("restore-keys: swarmperf-builds-")}) {
    EXPECT_GE(count_occurrences(gate, part), 1u) << part;
    EXPECT_EQ(count_occurrences(history, part), count_occurrences(gate, part)) << part;
  }
  EXPECT_EQ(count_occurrences(gate, "key: swarmperf-builds-${{"), 0u);
  EXPECT_EQ(count_occurrences(history, "key: swarmperf-builds-${{"), 1u);
  EXPECT_EQ(count_occurrences(history_workflow_text({.sources = {address, commit}}), "ccache"), 0u);
}

TEST(JobText, OnGitlabBothJobsHaveAStageThatTheProjectHas) {
  const std::string text = job_text(Ci::gitlab, {.stage = "check", .sources = {address, commit}});
  EXPECT_EQ(count_occurrences(text, "\n  stage: \"check\"\n"), 2u);
  EXPECT_EQ(count_occurrences(text, "\n  needs: [swarmperf]\n"), 1u);
}

TEST(CommentWorkflow, FollowsEachGateOnceAndKeepsEdits) {
  const std::string first = comment_workflow_text("", "performance of a", false) + "# An edit\n";
  const std::string second = comment_workflow_text(first, "performance", false);
  const std::string both = "workflows: [\"performance of a\", performance]\n";
  EXPECT_EQ(count_occurrences(second, both) + count_occurrences(second, "# An edit"), 2u);
  EXPECT_EQ(comment_workflow_text(second, "performance of a", false), second);
  EXPECT_EQ(comment_workflow_text(second, "performance", true) + "# An edit\n", second);
  EXPECT_EQ(comment_workflow_text("", "performance", false), comment_workflow);
  EXPECT_EQ(comment_workflow_text("workflows:\n  - mine\n", "performance", false), "workflows:\n  - mine\n");
}

TEST(Sources, AreAnAddressAndACommit) {
  const Sources found = sources_at(address + "#" + commit);
  EXPECT_EQ(found.address, address);
  EXPECT_EQ(found.commit, commit);
  for (const char* refused : {"https://me:secret@example.org/a", "$(id)", "/a/path", "https://example.org/a#main", ""})
    EXPECT_THROW(sources_at(refused), harness::Error) << refused;
}

}  // namespace
}  // namespace setup
