#include "harness/git/judged_commits.h"

#include <gtest/gtest.h>

#include "harness/git/testing.h"

namespace harness {
namespace {

std::string make_empty_commit(const Project& project, const std::string& subject) {
  project.git("-c user.name=Ann -c user.email=t@example.org commit --quiet --allow-empty -m '" + subject + "'");
  return project.git("rev-parse HEAD");
}

TEST(JudgedCommits, ExcludeThePullRequestsMergeCommit) {
  const Project project;
  const std::string start = project.git("rev-parse HEAD");
  project.git("checkout --quiet -b feature");
  const std::string first = make_empty_commit(project, "Count faster");
  project.git("checkout --quiet --detach " + start);
  const std::string main = make_empty_commit(project, "Meanwhile");
  // Merges as GitHub does: the first parent is the target branch.
  const auto merged_with = [&](const std::string& tip) {
    project.git("checkout --quiet --detach " + main);
    project.git("-c user.name=GitHub -c user.email=t@example.org merge --quiet --no-ff -m 'Merge " + tip + " into " +
                main + "' " + tip);
    return project.git("rev-parse HEAD");
  };
  const JudgedCommits one = judged_commits(project.root(), main, merged_with(first), false);
  EXPECT_EQ(one.count, 1U);
  EXPECT_EQ(one.only.id, first);
  EXPECT_EQ(one.only.subject, "Count faster");
  EXPECT_EQ(one.only.author, "Ann");
  project.git("checkout --quiet feature");
  const std::string second = make_empty_commit(project, "Describe it");
  const JudgedCommits two = judged_commits(project.root(), main, merged_with(second), false);
  EXPECT_EQ(two.count, 2U);
  EXPECT_TRUE(two.only.id.empty()) << "nobody knows yet which of them it was";
  project.git("checkout --quiet feature");
  EXPECT_EQ(judged_commits(project.root(), start, second, true).branch, "feature");
  EXPECT_EQ(judged_commits(project.root(), second, second, false).count, 0U);
  EXPECT_EQ(judged_commits(project.root(), "gone", second, false).count, 0U);
}

}  // namespace
}  // namespace harness
