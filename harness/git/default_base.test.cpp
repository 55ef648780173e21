#include "harness/git/default_base.h"

#include <gtest/gtest.h>

#include <cstdlib>

#include "harness/git/testing.h"
#include "harness/support/error.h"

namespace harness {
namespace {

// The tests may run in a CI job, whose variables name a branch of another repository.
[[maybe_unused]] const bool has_cleared_ci_variables = [] {
  for (const char* variable :
       {"CI_MERGE_REQUEST_TARGET_BRANCH_SHA", "CI_MERGE_REQUEST_DIFF_BASE_SHA", "CI_MERGE_REQUEST_TARGET_BRANCH_NAME",
        "GITHUB_BASE_REF", "CHANGE_TARGET", "SYSTEM_PULLREQUEST_TARGETBRANCH", "BITBUCKET_PR_DESTINATION_BRANCH"})
    unsetenv(variable);
  return true;
}();

const std::string commit = "-c user.name=t -c user.email=t@example.org commit --quiet --allow-empty -m ";

TEST(DefaultBase, IsTheForkPointFromTheDefaultBranch) {
  struct Case {
    const char* name;
    std::vector<std::string> commands;  // git commands, run after three commits on a branch of develop
    bool finds_fork_point;
  };
  const Case cases[] = {
      {"as the remote says", {"symbolic-ref refs/remotes/origin/HEAD refs/remotes/origin/develop"}, true},
      {"though main is there, too",
       {"symbolic-ref refs/remotes/origin/HEAD refs/remotes/origin/develop", "branch main HEAD~4"},
       true},
      {"of a remote with another name",
       {"update-ref refs/remotes/company/trunk develop",
        "symbolic-ref refs/remotes/company/HEAD refs/remotes/company/trunk"},
       true},
      {"as upstream", {"config branch.feature.remote .", "config branch.feature.merge refs/heads/develop"}, true},
      {"the remote's is gone, main is there",
       {"symbolic-ref refs/remotes/origin/HEAD refs/remotes/origin/gone", "branch main develop"},
       true},
      {"the remote's was renamed from master",
       {"update-ref refs/remotes/origin/master HEAD~4",
        "symbolic-ref refs/remotes/origin/HEAD refs/remotes/origin/master",
        "update-ref refs/remotes/origin/main develop"},
       true},
      {"the project's was renamed, but not that of the fork",
       {"update-ref refs/remotes/origin/master HEAD~4",
        "symbolic-ref refs/remotes/origin/HEAD refs/remotes/origin/master",
        "update-ref refs/remotes/upstream/main develop"},
       true},
      {"a tag of that name is none", {"branch main develop", "tag main HEAD~1"}, true},
      {"as configured", {"config init.defaultBranch develop"}, true},
      {"nowhere", {"config init.defaultBranch none"}, false},
      {"a pushed branch is no base of itself",
       {"config init.defaultBranch none", "config remote.origin.url x",
        "config remote.origin.fetch +refs/heads/*:refs/remotes/origin/*",
        "update-ref refs/remotes/origin/feature HEAD~1", "config branch.feature.remote origin",
        "config branch.feature.merge refs/heads/feature", "branch main develop"},
       true},
  };
  for (const Case& c : cases) {
    const Project project;
    project.git("checkout --quiet -B develop");
    project.git(commit + "second");
    project.git("update-ref refs/remotes/origin/develop HEAD");
    const std::string fork_point = project.git("rev-parse HEAD");
    project.git("checkout --quiet -b feature");
    project.git("for-each-ref --format='delete %(refname)' refs/heads/main refs/heads/master | git update-ref --stdin");
    for (const char* text : {"one", "two", "three"}) project.git(commit + text);
    for (const std::string& command : c.commands) project.git(command);
    const DefaultBase base = default_base(project.root(), false);
    EXPECT_EQ(base.ref, c.finds_fork_point ? fork_point.substr(0, 10) : "HEAD~1") << c.name;
    EXPECT_EQ(base.remark.find("only the last commit is judged: no default branch") == 0, !c.finds_fork_point)
        << base.remark;
    EXPECT_EQ(default_base(project.root(), true).ref, c.finds_fork_point ? fork_point.substr(0, 10) : "HEAD") << c.name;
  }
}

// Commits a new version of one file.
void commit_text_file(const Project& project, const std::string& text) {
  project.write("tree/text", text);
  project.git("add text");
  project.git(commit + "text");
}

TEST(DefaultBase, UsesTheNewestCopyOfTheDefaultBranchInAFork) {
  for (const char* const copy : {"refs/remotes/upstream/main", "refs/heads/main"}) {
    const Project project;
    project.git("checkout --quiet -B trunk");
    project.git("update-ref refs/remotes/origin/main HEAD");
    project.git("symbolic-ref refs/remotes/origin/HEAD refs/remotes/origin/main");
    project.git(commit + "merged-by-the-project");
    project.git("for-each-ref --format='delete %(refname)' refs/heads/main refs/heads/master | git update-ref --stdin");
    project.git(std::string("update-ref ") + copy + " HEAD");
    const std::string fork_point = project.git("rev-parse HEAD");
    if (copy == std::string("refs/remotes/upstream/main")) {
      EXPECT_EQ(default_base(project.root(), false).remark,
                "only the last commit is judged: HEAD is already part of upstream/main");
    }
    project.git("checkout --quiet -b feature");
    project.git(commit + "mine");
    EXPECT_EQ(default_base(project.root(), false).ref, fork_point.substr(0, 10)) << copy;
  }
}

TEST(DefaultBase, SkipsCommitsThatWereSquashMerged) {
  const Project project;
  project.git("checkout --quiet -B main");
  commit_text_file(project, "a\n\n\n\n\n\nb\n");
  project.git("checkout --quiet -b first");
  commit_text_file(project, "a 1\n\n\n\n\n\nb\n");
  commit_text_file(project, "a 2\n\n\n\n\n\nb\n");
  const std::string first = project.git("rev-parse HEAD");
  project.git("checkout --quiet -b second");
  commit_text_file(project, "a 2\n\n\n\n\n\nb 1\n");
  project.git("checkout --quiet main");
  const std::string start = project.git("rev-parse HEAD");
  project.git("update-ref refs/remotes/origin/main HEAD");  // as in a fork that never gets the later commits
  const auto base_of_second = [&] {
    project.git("checkout --quiet second");
    const DefaultBase base = default_base(project.root(), false);
    project.git("checkout --quiet main");
    return base;
  };
  project.write("tree/other", "x\n");
  project.git("add other");
  project.git(commit + "other");
  EXPECT_EQ(base_of_second().ref, start.substr(0, 10));
  project.git("merge --quiet --squash first");
  project.git(commit + "squashed");
  EXPECT_EQ(base_of_second().ref, first.substr(0, 10));
  EXPECT_EQ(base_of_second().remark,
            "only the commits after " + first.substr(0, 10) + " are judged: main has its changes already");
  project.git("merge --quiet --squash second || git checkout --quiet second -- text");
  project.git(commit + "squashed");
  EXPECT_EQ(base_of_second().ref, "HEAD~1");
  EXPECT_EQ(base_of_second().remark, "only the last commit is judged: main has the changes of this branch already");
}

TEST(DefaultBase, IsTheForkPointFromTheUpstreamBranch) {
  const Project project;
  project.git("checkout --quiet -B main");
  project.git("checkout --quiet -b first");
  project.git(commit + "first");
  const std::string start = project.git("rev-parse HEAD~1"), first = project.git("rev-parse HEAD");
  project.git("update-ref refs/remotes/origin/release HEAD");
  project.git("update-ref refs/remotes/origin/mei/second HEAD");
  project.git("checkout --quiet -b second");
  project.git(commit + "second");
  project.git("update-ref refs/remotes/origin/pushed HEAD");
  project.git(commit + "third");
  project.git("config remote.origin.url x");
  project.git("config remote.origin.fetch +refs/heads/*:refs/remotes/origin/*");
  const struct {
    const char *remote, *branch;
    std::string base;
  } cases[] = {
      {".", "first", first},
      {"origin", "release", first},
      // Copies of this branch.
      {"origin", "mei/second", start},
      {"origin", "pushed", start},
      {"origin", "gone", start},
  };
  for (const auto& c : cases) {
    project.git(std::string("config branch.second.remote ") + c.remote);
    project.git(std::string("config branch.second.merge refs/heads/") + c.branch);
    const DefaultBase base = default_base(project.root(), false);
    EXPECT_EQ(base.ref, c.base.substr(0, 10)) << c.branch;
    EXPECT_EQ(base.remark.ends_with(std::string("are judged: this branch tracks ") +
                                    (*c.remote == '.' ? "" : "origin/") + c.branch),
              c.base == first)
        << base.remark;
  }
}

TEST(DefaultBase, IsTheForkPointFromTheCiTargetBranch) {
  const Project project;
  project.git("checkout --quiet -B main");
  project.git("update-ref refs/remotes/origin/main HEAD");
  project.git(commit + "released");
  project.git("update-ref refs/remotes/origin/release/1.0 HEAD");
  const std::string main_commit = project.git("rev-parse HEAD~1"), release = project.git("rev-parse HEAD");
  for (const char* text : {"one", "two"}) project.git(commit + text);
  project.git("checkout --quiet --detach");
  project.git("branch --quiet --force main origin/main");
  const struct {
    const char* variable;
    std::string value, base;
  } cases[] = {
      {"GITHUB_BASE_REF", "release/1.0", release},
      {"SYSTEM_PULLREQUEST_TARGETBRANCH", "refs/heads/release/1.0", release},
      {"CI_MERGE_REQUEST_DIFF_BASE_SHA", release, release},
      {"CI_MERGE_REQUEST_DIFF_BASE_SHA", std::string(40, 'a'), main_commit},  // a shallow clone lacks it
      {"GITHUB_BASE_REF", "gone", main_commit},
      {"GITHUB_BASE_REF", "", main_commit},
  };
  for (const auto& c : cases) {
    setenv(c.variable, c.value.c_str(), 1);
    EXPECT_EQ(default_base(project.root(), false).ref, c.base.substr(0, 10)) << c.variable << "=" << c.value;
    unsetenv(c.variable);
  }
  // The CI's target branch takes precedence over the upstream.
  project.git("branch below HEAD~1");
  project.git("checkout --quiet -b feature --track below");
  project.git(commit + "three");
  setenv("GITHUB_BASE_REF", "release/1.0", 1);
  EXPECT_EQ(default_base(project.root(), false).ref, release.substr(0, 10));
  unsetenv("GITHUB_BASE_REF");
}

// `git clone --depth` fetches only a single branch.
TEST(DefaultBase, ExplainsHowToFetchTheDefaultBranch) {
  const Project project;
  project.git("checkout --quiet -B trunk");
  project.git("checkout --quiet -b feature");
  for (const char* text : {"one", "two", "three"}) project.git(commit + text);
  project.git("checkout --quiet trunk");
  const std::string clone = (project.folder / "clone").string();
  project.git("clone --quiet --depth 2 --branch feature " + quoted("file://" + project.root()) + " " + quoted(clone));
  project.git("-C " + quoted(clone) + " " + commit + "four");
  const DefaultBase pushed = default_base(clone, false);
  EXPECT_EQ(pushed.ref, project.git("rev-parse feature").substr(0, 10));
  EXPECT_NE(pushed.remark.find(" are judged: this clone is shallow"), std::string::npos) << pushed.remark;
  project.git("-C " + quoted(clone) + " reset --quiet --hard HEAD~1");
  for (const char* missing : {"this clone is shallow", "no default branch was found"}) {
    const DefaultBase base = default_base(clone, false);
    EXPECT_EQ(base.ref, "HEAD~1");
    EXPECT_NE(base.remark.find(missing), std::string::npos) << base.remark;
    const ShellResult advice_result = shell(base.remark.substr(base.remark.find(": git ") + 2), clone);
    EXPECT_EQ(advice_result.exit, 0) << advice_result.errors;
  }
  EXPECT_EQ(default_base(clone, false).ref, project.git("rev-parse trunk").substr(0, 10));
}

TEST(DefaultBase, ReportsWhatIsJudgedOnTheDefaultBranch) {
  const Project project;
  project.git("checkout --quiet -B main");
  try {
    default_base(project.root(), false);
    FAIL() << "there is no earlier commit";
  } catch (const Error& error) {
    EXPECT_EQ(error.setting, Setting::base);
  }
  project.git("branch --force master");  // a leftover from the rename to main
  project.git(commit + "second");
  EXPECT_EQ(default_base(project.root(), false).ref, "HEAD~1");
  EXPECT_EQ(default_base(project.root(), false).remark, "only the last commit is judged: HEAD is already part of main");
  EXPECT_EQ(default_base(project.root(), true).ref, "HEAD");
}

}  // namespace
}  // namespace harness
