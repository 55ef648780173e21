#include "harness/git/commit_names.h"

#include <gtest/gtest.h>

#include "harness/git/testing.h"

namespace harness {
namespace {

TEST(GitCommitNames, AreLookedUpInOneCallSkippingUnknownHashes) {
  const Project project;
  project.git(
      "-c user.name=Gr\xc3\xbcn -c user.email=t@example.org commit --quiet --allow-empty -m 'gr\xc3\xbcn\tand "
      "\"more\"\n\nbody'");
  const std::string before = project.git("rev-parse HEAD~1"), after = project.git("rev-parse HEAD");
  const auto names = commit_names(project.root(), {after, std::string(40, 'a'), "no hash", before});
  ASSERT_EQ(names.size(), 2u);
  EXPECT_EQ(names[0].subject, "gr\xc3\xbcn\tand \"more\"");
  EXPECT_EQ(names[0].author, project.git("show -s --format=%an HEAD"));
  EXPECT_EQ(names[1].id, before);
  EXPECT_TRUE(commit_names(project.root(), {}).empty());
}

TEST(GitCommitNames, AreAddedToBuildDetails) {
  const Project project;
  const std::string id = project.git("rev-parse HEAD"), subject = project.git("show -s --format=%s HEAD");
  EXPECT_NE(with_commit_name(R"({"tree": "t"})", project.root(), id).find("\"subject\":\"" + subject + "\""),
            std::string::npos);
  EXPECT_EQ(with_commit_name("as it was", project.root(), ""), "as it was");
}

TEST(GitCommitNames, BranchComesFromTheCheckoutOrTheCi) {
  const Project project;
  project.git("checkout --quiet -b feature/x");
  EXPECT_EQ(branch_here(project.root()), "feature/x");
  project.git("checkout --quiet --detach");
  unsetenv("CI_MERGE_REQUEST_SOURCE_BRANCH_NAME");
  setenv("GITHUB_HEAD_REF", "feature/y", 1);
  EXPECT_EQ(branch_here(project.root()), "feature/y");
  unsetenv("GITHUB_HEAD_REF");
  EXPECT_EQ(branch_here(project.root()), "");
}

}  // namespace
}  // namespace harness
