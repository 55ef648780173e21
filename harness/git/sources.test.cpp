// What counts as a change of a work tree, and what a picture of it holds.
#include "harness/git/sources.h"

#include <gtest/gtest.h>

#include "harness/git/testing.h"

namespace harness {
namespace {

const std::string report = "<!DOCTYPE html>\n<meta name=\"generator\" content=\"swarmperf\">\n";

TEST(Sources, OurOwnFilesAreNoChange) {
  struct Case {
    const char* store;  // relative to the work tree
    const char* file;
    std::string text;
    bool is_change;
  };
  const Case cases[] = {
      {"swarmperf.db", "swarmperf.db", "", false},
      {"swarmperf.db", "swarmperf.db-journal", "", false},
      {"swarmperf.db", "swarmperf.db-wal", "", false},
      {"swarmperf.db", "swarmperf.db.schema-3", "", false},
      {"data/[a] b*.db", "data/[a] b*.db", "", false},
      {"data/[a] b*.db", "data/a b.db", "", true},
      {"../elsewhere.db", "elsewhere.db", "", true},
      {"swarmperf.db", "swarmperf.db.txt", "", true},
      {"swarmperf.db", "report.html", report, false},
      {"swarmperf.db", "sub/report.html", report, false},
      {"swarmperf.db", "report.html", "<p>somebody else's</p>", true},
      {"swarmperf.db", "other.html", report, true},
      {"swarmperf.db", "build/CMakeCache.txt", "", false},
      {"swarmperf.db", "a b/release/CMakeCache.txt", "", false},
      {"swarmperf.db", "out/meson-private/coredata.dat", "", false},
      {"swarmperf.db", "CMakeCache.txt", "", false},
      {"swarmperf.db", "build/bench.cpp", "", true},
      {"swarmperf.db", "main.cpp", "int main() { return 1; }\n", true},
      // What init writes, and its like.
      {"swarmperf.db", "bench.toml", "schema = 1\n", false},
      {"swarmperf.db", "libs/core/bench.toml", "schema = 1\n", false},
      {"swarmperf.db", ".gitignore", "/build/\n", false},
      {"swarmperf.db", "libs/core/.gitignore", "/build/\n", false},
      {"swarmperf.db", ".github/workflows/performance.yml", "on: push\n", false},
      {"swarmperf.db", ".gitlab-ci.yml", "a: b\n", false},
      {"swarmperf.db", "github/main.cpp", "", true},
  };
  for (const auto& [store, file, text, is_change] : cases) {
    const Project project;
    project.write(fs::path("tree") / file, text);
    EXPECT_EQ(is_changed(project.root(), project.root() + "/" + store), is_change) << store << " " << file;
  }
}

TEST(Sources, AStoreThatWasCommittedIsNoChangeEither) {
  const Project project;
  project.write("tree/swarmperf.db", "one");
  project.git("add --all");
  project.git("-c user.name=t -c user.email=t@example.org commit --quiet -m second");
  project.write("tree/swarmperf.db", "two");
  EXPECT_FALSE(is_changed(project.root(), project.root() + "/swarmperf.db"));
  EXPECT_TRUE(is_changed(project.root(), project.root() + "/other.db"));
}

TEST(Sources, ABenchTomlThatWasCommittedSaysHowOneBuilds) {
  const Project project;
  const std::string commit = "-c user.name=t -c user.email=t@example.org commit --quiet -m ";
  project.write("tree/bench.toml", "schema = 1\n");
  project.write("tree/.gitignore", "/build/\n");
  project.git("add --all");
  project.git(commit + "second");
  EXPECT_TRUE(only_begins_to_measure(project.root(), "HEAD"));
  project.write("tree/bench.toml", "schema = 1\n[build]\n");
  EXPECT_TRUE(is_changed(project.root(), project.root() + "/swarmperf.db"));
  project.git(commit + "third --all");
  EXPECT_FALSE(only_begins_to_measure(project.root(), "HEAD"));
  project.write("tree/sub/bench.toml", "schema = 1\n");
  project.write("tree/main.cpp", "int main() { return 1; }\n");
  project.git("add --all");
  project.git(commit + "fourth");
  EXPECT_FALSE(only_begins_to_measure(project.root(), "HEAD"));
}

// A list of the clone's own, or one that its configuration names, is no less than a .gitignore.
TEST(Sources, APictureLeavesOutWhatTheCloneIgnores) {
  const Project project;
  project.write("tree/.git/info/exclude", "mine\n");
  project.write("list", "theirs\n");
  project.git("config core.excludesFile " + (project.folder / "list").string());
  for (const char* name : {"mine", "theirs", "new.h"}) project.write(fs::path("tree") / name, "");
  EXPECT_EQ(project.pictured("elsewhere.db"), ".gitignore main.cpp new.h");
}

TEST(Sources, APictureOfASparseWorkTreeLacksNothing) {
  const Project project;
  project.write("tree/big/data", "");
  project.git("add --all");
  project.git("-c user.name=t -c user.email=t@example.org commit --quiet -m second");
  project.git("sparse-checkout set --no-cone /main.cpp");
  project.write("tree/main.cpp", "changed");
  EXPECT_EQ(project.pictured("elsewhere.db"), ".gitignore big/data main.cpp");
}

TEST(Sources, APictureHasWhatWasAddedAlthoughGitIgnoresIt) {
  const Project project("*.data\n");
  for (const char* name : {"needed.data", "other.data"}) project.write(fs::path("tree") / name, "");
  project.git("add --force needed.data");
  EXPECT_EQ(project.pictured("elsewhere.db"), ".gitignore main.cpp needed.data");
}

// An index that git cannot read was no change, and the last commit was measured in the place of what is there.
TEST(Sources, WhatGitCannotTellIsAChange) {
  const Project project;
  project.write("tree/main.cpp", "int main() { return 1; }\n");
  project.write("tree/.git/index", "damaged");
  EXPECT_TRUE(is_changed(project.root(), "elsewhere.db"));
  EXPECT_EQ(project.pictured("elsewhere.db"), ".gitignore main.cpp");
}

TEST(Sources, APictureHasWhatIsNewAndNothingOfOurs) {
  for (const char* gitignore : {"", "*.db\n"}) {
    const Project project(gitignore);
    project.write("tree/swarmperf.db", "");
    project.git("add --force swarmperf.db");
    project.write("tree/report.html", report);
    project.write("tree/new.h", "");
    project.write("tree/build/CMakeCache.txt", "");
    project.write("tree/build/bench/their_bench", "");
    project.write("tree/CMakeCache.txt", "");
    EXPECT_EQ(project.pictured(project.root() + "/swarmperf.db"), ".gitignore main.cpp new.h") << gitignore;
  }
}

TEST(Sources, AnotherWorkTreeInsideIsNoPartOfThisOne) {
  for (const char* gitignore : {"", "/agents/\n"}) {
    const Project project(gitignore);
    project.git("worktree add --quiet -b other agents/other");
    EXPECT_FALSE(is_changed(project.root(), "elsewhere.db")) << gitignore;
    project.write("tree/new.h", "");
    EXPECT_EQ(project.pictured("elsewhere.db"), ".gitignore main.cpp new.h") << gitignore;
  }
}

TEST(Sources, NewFilesAreNamedIfNothingElseChanged) {
  const Project project("ignored\n");
  EXPECT_TRUE(only_new_files(project.root(), "").empty());
  project.write("tree/out.txt", "written by a benchmark");
  project.write("tree/ignored", "");
  EXPECT_EQ(only_new_files(project.root(), ""), std::vector<std::string>{"out.txt"});
  project.write("tree/main.cpp", "int main() { return 1; }");
  EXPECT_TRUE(only_new_files(project.root(), "").empty());
}

}  // namespace
}  // namespace harness
