// Tests that commits are found and checked out as in the user's clone, however git is configured.
#include "harness/git/git.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cstdlib>

#include "harness/git/commits.h"
#include "harness/git/sources.h"
#include "harness/git/testing.h"
#include "harness/support/error.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

const std::string git_identity_options = "-c user.name=t -c user.email=t@example.org ";

// Sets an environment variable for the duration of a test.
struct ScopedGitTestVariable {
  const char* name;
  ScopedGitTestVariable(const char* variable_name, const std::string& value) : name(variable_name) {
    setenv(variable_name, value.c_str(), 1);
  }
  ScopedGitTestVariable(const ScopedGitTestVariable&) = delete;
  ScopedGitTestVariable& operator=(const ScopedGitTestVariable&) = delete;
  ~ScopedGitTestVariable() { unsetenv(name); }
};

std::string checked_out_text(const Project& project, const fs::path& clone, const std::string& ref,
                             const std::string& file) {
  Repository repository(clone, project.folder / "cache", "elsewhere.db");
  repository.check_out(repository.resolve(ref), "variant", false);
  return whole_file(repository.source_folder("variant") + "/" + file).value_or("absent");
}

TEST(Git, IgnoresTheUsersDisplaySettings) {
  const Project project;
  project.write("gpg",
                "#!/bin/sh\ncase \"$*\" in\n*--verify*) echo 'gpg: Good signature' >&2; echo '[GNUPG:] GOODSIG 1 t';;\n"
                "*) cat > /dev/null; printf '\\n[GNUPG:] SIG_CREATED t\\n' >&2\n"
                "printf -- '-----BEGIN PGP SIGNATURE-----\\n\\nx\\n-----END PGP SIGNATURE-----\\n';;\nesac\n");
  fs::permissions(project.folder / "gpg", fs::perms::owner_all);
  project.git("config gpg.program " + quoted(project.folder / "gpg"));
  project.git(git_identity_options + "commit --quiet --allow-empty -S -m 'gr\xc3\xbcn'");
  for (const char* setting : {"log.showSignature true", "log.showRoot false", "log.follow true", "color.ui always",
                              "i18n.logOutputEncoding ISO-8859-1", "submodule.recurse true", "core.safecrlf true",
                              "core.autocrlf input", "status.branch true", "core.fsmonitor false"})
    project.git(std::string("config ") + setting);
  Repository repository(project.root(), project.folder / "cache", "elsewhere.db");
  EXPECT_GT(repository.resolve("HEAD").commit_time_s.value_or(0), 0);
  EXPECT_FALSE(repository.first_commit_with("main.cpp").empty());
  const std::string before = project.git("rev-parse HEAD~1"), after = project.git("rev-parse HEAD");
  EXPECT_EQ(named_commit(project.root(), "HEAD").id, after);
  ASSERT_EQ(first_parents(project.root(), before, after).size(), 1u);
  EXPECT_EQ(first_parents(project.root(), before, after)[0].subject, "gr\xc3\xbcn");
  const std::string first = project.git("rev-list --max-parents=0 HEAD");
  ASSERT_EQ(first_parents(project.root(), "", first).size(), 1u) << "a commit without a parent";
  EXPECT_EQ(first_parents(project.root(), "", first)[0].id, first);
  ASSERT_EQ(commits_between(project.root(), before, after, 5).size(), 1u);
  project.write("tree/dos.txt", "one\r\ntwo\r\n");
  EXPECT_EQ(project.pictured("elsewhere.db"), ".gitignore dos.txt main.cpp");
}

TEST(Git, ACheckoutAppliesTheUsersFilters) {
  const Project project;
  project.write("tree/.gitattributes", "*.txt filter=loud\n");
  project.write("tree/a.txt", "quiet\n");
  project.git("add --all");
  project.git(git_identity_options + "commit --quiet -m second");
  EXPECT_EQ(checked_out_text(project, project.root(), "HEAD", "a.txt"), "quiet\n");
  project.git("config filter.loud.clean 'tr A-Z a-z'");
  project.git("config filter.loud.smudge 'tr a-z A-Z'");
  Repository repository(project.root(), project.folder / "cache", "elsewhere.db");
  EXPECT_NE(repository.conversions(), "") << "what was built without is another build";
  repository.check_out(repository.resolve("HEAD"), "another", false);
  EXPECT_EQ(whole_file(repository.source_folder("another") + "/a.txt"), "QUIET\n");
  project.git("config filter.loud.smudge 'exit 3'");
  EXPECT_THROW(repository.check_out(repository.resolve("HEAD"), "third", false), Error);
}

TEST(Git, AGlobalFilterInvalidatesCachedBuilds) {
  const Project project;
  const std::string before = Repository(project.root(), project.folder / "cache", "elsewhere.db").conversions();
  project.write("gitconfig", "[filter \"lfs\"]\n\tsmudge = git-lfs smudge -- %f\n");
  const ScopedGitTestVariable installed("GIT_CONFIG_GLOBAL", project.folder / "gitconfig");
  EXPECT_NE(Repository(project.root(), project.folder / "cache", "elsewhere.db").conversions(), before);
}

TEST(Git, APartialCloneFetchesWhatItLacks) {
  const Project project;
  project.write("tree/main.cpp", "int main() { return 1; }\n");
  project.git(git_identity_options + "commit --quiet -a -m second");
  project.git("config uploadpack.allowFilter true");
  project.git("config uploadpack.allowAnySHA1InWant true");
  for (const char* filter : {"blob:none", "tree:0"}) {
    const std::string clone = project.folder / ("partial " + std::string(filter, 4));
    project.git(
        fmt::format("clone --quiet --filter={} {} {}", filter, quoted("file://" + project.root()), quoted(clone)));
    const std::string objects = shell("git count-objects -v", clone).output;
    EXPECT_EQ(checked_out_text(project, clone, "HEAD~1", "main.cpp"), "int main() {}\n") << filter;
    EXPECT_EQ(shell("git count-objects -v", clone).output, objects) << "the user's clone is only read";
  }
}

TEST(Git, SupportsSha256Repositories) {
  const Project project;
  const fs::path other = project.folder / "sha256";
  shell("git init --quiet --object-format=sha256 " + quoted(other));
  project.write("sha256/main.cpp", "int main() {}\n");
  shell("git add --all && git " + git_identity_options + "commit --quiet -m first", other);
  EXPECT_EQ(checked_out_text(project, other, "HEAD", "main.cpp"), "int main() {}\n");
  const std::string commit = shell("git rev-parse HEAD", other).output;
  EXPECT_EQ(commit.size(), 64u);
  EXPECT_TRUE(unreachable(other, {commit}).empty());
  project.write("sha256/main.cpp", "int main() { return 1; }\n");
  EXPECT_EQ(checked_out_text(project, other, "", "main.cpp"), "int main() { return 1; }\n");
}

TEST(Git, FindsTheRightRepositoryInsideAHook) {
  const Project project;
  const fs::path linked = project.folder / "linked";
  project.write("tree/bench/bench.toml", "");
  project.git("add --all");
  project.git(git_identity_options + "commit --quiet -m second");
  project.git("worktree add --quiet -b side " + quoted(linked));
  const ScopedGitTestVariable folder("GIT_DIR", project.root() + "/.git/worktrees/linked");
  const ScopedGitTestVariable index("GIT_INDEX_FILE", project.root() + "/.git/worktrees/linked/index");
  Repository repository(linked / "bench", project.folder / "cache", "elsewhere.db");
  EXPECT_EQ(repository.root(), linked);
  EXPECT_EQ(repository.inside(), "bench");
  EXPECT_FALSE(is_changed(linked / "bench", "elsewhere.db"));
  EXPECT_EQ(shell("echo \"$GIT_DIR$GIT_INDEX_FILE\"").output, "") << "a build may clone";
}

TEST(Git, FindsARepositoryThroughEnvironmentVariables) {
  const Project project;
  fs::rename(project.folder / "tree/.git", project.folder / "kept");
  const ScopedGitTestVariable folder("GIT_DIR", project.folder / "kept"), tree("GIT_WORK_TREE", project.root());
  EXPECT_EQ(checked_out_text(project, project.root(), "HEAD", "main.cpp"), "int main() {}\n");
}

TEST(Git, AnErrorIncludesGitsReasonAndAdvice) {
  const Project project;
  const ScopedGitTestVariable other("GIT_TEST_ASSUME_DIFFERENT_OWNER", "1");
  try {
    Repository(project.root(), project.folder / "cache", "elsewhere.db");
    FAIL() << "it was accepted";
  } catch (const Error& error) {
    const std::string message = error.what();
    EXPECT_NE(message.find("dubious ownership"), std::string::npos) << message;
    EXPECT_NE(message.find("git config --global --add safe.directory"), std::string::npos) << message;
  }
}

TEST(Git, ASubmoduleIsCheckedOutWithItsOwnRepository) {
  const Project project;
  project.git("clone --quiet . ../library");
  project.git("-c protocol.file.allow=always submodule --quiet add " + quoted((project.folder / "library").string()) +
              " lib");
  project.git(git_identity_options + "commit --quiet -m 'with library'");
  Repository repository(project.root(), project.folder / "cache", "elsewhere.db");
  const std::string folder = repository.source_folder("variant") + "/lib";
  for (const bool from_scratch : {true, false}) {
    repository.check_out(repository.resolve("HEAD"), "variant", from_scratch);
    EXPECT_TRUE(fs::exists(folder + "/.git")) << "projects look for it";
    EXPECT_EQ(shell("git rev-parse HEAD", folder).output, project.git("rev-parse HEAD:lib"));
    EXPECT_EQ(shell("git status --porcelain", folder).output, "");
  }
  repository.check_out(repository.resolve("HEAD~1"), "variant", false);
  EXPECT_FALSE(fs::exists(folder)) << "an older commit has no submodule";
}

TEST(Git, ASubmoduleThatWasNotFetchedHasNoFilesOfAnotherCommit) {
  const Project project;
  project.git("clone --quiet . ../library");
  project.git("-c protocol.file.allow=always submodule --quiet add " + quoted((project.folder / "library").string()) +
              " lib");
  project.git(git_identity_options + "commit --quiet -m 'with library'");
  project.git("update-index --cacheinfo 160000," + std::string(40, '1') + ",lib");
  project.git(git_identity_options + "commit --quiet -m 'newer library'");
  for (const char* ref : {"HEAD~1", "HEAD", "HEAD~1"}) {
    const bool is_fetched = std::string(ref) == "HEAD~1";
    EXPECT_EQ(checked_out_text(project, project.root(), ref, "lib/main.cpp"), is_fetched ? "int main() {}\n" : "absent")
        << ref;
  }
}

TEST(Git, ASubmoduleIsCheckedOutWithItsLocalChanges) {
  const Project project;
  project.git("clone --quiet . ../library");
  const std::string add =
      "git -c protocol.file.allow=always submodule --quiet add " + quoted((project.folder / "library").string()) + " ";
  const std::string lib = project.root() + "/my lib";
  ASSERT_EQ(shell(add + "'my lib'", project.root()).exit, 0);
  ASSERT_EQ(shell(add + "inner && git " + git_identity_options + "commit --quiet -m 'with another one'", lib).exit, 0);
  project.git(git_identity_options + "commit --quiet -a -m 'with library'");
  const std::string objects = shell("git count-objects -v", lib).output;
  const auto work_tree_text = [&](const std::string& file) {
    return checked_out_text(project, project.root(), "", file);
  };
  project.write("tree/my lib/new.cpp", "new\n");
  EXPECT_EQ(work_tree_text("my lib/new.cpp"), "absent") << "a build may have left it there";
  project.write("tree/my lib/inner/main.cpp", "changed\n");
  EXPECT_EQ(work_tree_text("my lib/inner/main.cpp"), "changed\n");
  EXPECT_EQ(work_tree_text("my lib/new.cpp"), "new\n") << "somebody works there";
  EXPECT_EQ(work_tree_text("my lib/main.cpp"), "int main() {}\n");
  Repository repository(project.root(), project.folder / "cache", "elsewhere.db");
  EXPECT_EQ(repository.resolve("").tree, repository.resolve("").tree) << "the same files are built once";
  EXPECT_EQ(shell("git count-objects -v", lib).output, objects) << "the user's clone is only read";
  EXPECT_EQ(checked_out_text(project, project.root(), "HEAD", "my lib/inner/main.cpp"), "int main() {}\n");
}

TEST(Git, IncludesChangesOutsideASparseCheckout) {
  const Project project;
  for (const char* name : {"edited", "left out"}) project.write(fs::path("tree/out") / name, name);
  project.git("add --all");
  project.git(git_identity_options + "commit --quiet -m second");
  project.git("sparse-checkout set --no-cone /main.cpp");
  project.write("tree/out/edited", "now");
  project.write("tree/out/new", "new");
  for (const auto& [name, text] : {std::pair{"edited", "now"}, {"left out", "left out"}, {"new", "new"}})
    EXPECT_EQ(checked_out_text(project, project.root(), "", std::string("out/") + name), text);
}

TEST(Git, ASubmoduleIsFoundWhereverItsCloneIs) {
  const Project project;
  project.git("clone --quiet . ../library");
  const std::string add = "-c protocol.file.allow=always submodule --quiet add ";
  project.git(add + quoted((project.folder / "library").string()) + " lib");
  project.git(git_identity_options + "commit --quiet -m 'with library'");
  project.git("mv lib moved");
  project.write("tree/moved/main.cpp", "changed\n");
  EXPECT_EQ(checked_out_text(project, project.root(), "", "moved/main.cpp"), "changed\n");
  project.git("-C moved checkout --quiet .");
  project.git(git_identity_options + "commit --quiet -a -m moved");
  EXPECT_EQ(checked_out_text(project, project.root(), "HEAD~1", "lib/main.cpp"), "int main() {}\n");
  project.git("submodule --quiet deinit --force moved");
  EXPECT_EQ(checked_out_text(project, project.root(), "HEAD", "moved/main.cpp"), "int main() {}\n");
  project.git("config --file .gitmodules --rename-section submodule.lib submodule.other");
  project.git(git_identity_options + "commit --quiet -a -m 'another name'");
  EXPECT_EQ(checked_out_text(project, project.root(), "HEAD", "moved/main.cpp"), "int main() {}\n");
  project.git("worktree add --quiet ../linked");
  EXPECT_EQ(checked_out_text(project, project.folder / "linked", "HEAD", "moved/main.cpp"), "int main() {}\n");
}

}  // namespace
}  // namespace harness
