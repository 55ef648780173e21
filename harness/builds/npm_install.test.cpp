#include "harness/builds/npm_install.h"

#include <gtest/gtest.h>

#include "harness/git/testing.h"

namespace harness {
namespace {

struct Package : Project {
  Package() {
    write("tree/package.json", R"({"version": "1.0.0", "dependencies": {"a": "1"}})");
    write("tree/package-lock.json", "{}");
  }
  // Simulates a command, and returns the part of it that had to run.
  std::string run(const std::string& command = "npm ci") const {
    const NpmInstall install(command, root(), {command, "npm run build"});
    if (install.left() == command) fs::remove_all(folder / "tree/node_modules");
    fs::create_directories(folder / "tree/node_modules");
    install.note();
    return install.left();
  }
};

TEST(NpmInstall, RunsOnceForEachLockFile) {
  const Package package;
  EXPECT_EQ(package.run(), "npm ci");
  EXPECT_EQ(package.run(), "");
  package.write("tree/package.json", R"({"version": "1.0.1", "dependencies": {"a": "1"}})");
  EXPECT_EQ(package.run(), "");
  package.write("tree/package-lock.json", "{\"a\": 2}");
  EXPECT_EQ(package.run(), "npm ci");
  EXPECT_EQ(package.run(), "");
  package.write("tree/package.json", R"({"dependencies": {"a": "2"}})");
  EXPECT_EQ(package.run(), "npm ci") << "npm compares it with the lock file";
  EXPECT_EQ(package.run("npm ci --omit=dev"), "npm ci --omit=dev");
}

TEST(NpmInstall, StillPreparesTheProject) {
  const Package package;
  package.write("tree/package.json", R"({"scripts": {"prepare": "tsc"}})");
  EXPECT_EQ(package.run(), "npm ci");
  EXPECT_EQ(package.run(), "npm run prepare --if-present");
  package.write("tree/package.json", R"({"scripts": {"postinstall": "patch-package"}})");
  for (int i = 0; i < 2; ++i) EXPECT_EQ(package.run(), "npm ci") << "it may change the packages";
}

TEST(NpmInstall, LeavesOtherCommandsAlone) {
  const Package package;
  for (const char* command : {"npm ci && npm run build", "make", "npm run build", "npm ci-info"}) {
    for (int i = 0; i < 2; ++i) EXPECT_EQ(package.run(command), command);
  }
  package.write("tree/package-lock.json", R"({"packages": {"node_modules/own": {"link": true}}})");
  for (int i = 0; i < 2; ++i) EXPECT_EQ(package.run(), "npm ci") << "npm prepares packages of the project";
}

TEST(NpmInstall, ReinstallsArchivesThatTheBuildPacked) {
  const Package package;
  package.write("tree/package-lock.json", R"({"packages": {"node_modules/own": {"resolved": "file:own.tgz"}}})");
  for (int i = 0; i < 2; ++i) EXPECT_EQ(package.run(), "npm ci") << "the archive may have changed";
  for (const char* name : {"bench", "others"}) {
    const fs::path folder = fs::path("tree") / name;
    const std::string source = name == std::string("bench") ? "file:../.build/own" : "link:../.build/own";
    package.write(folder / "package.json", R"({"dependencies": {"a": "^1.0.0", "b": ")" + source + R"("}, "x": []})");
    package.write(folder / "node_modules/b/index.js", "old");
  }
  package.write("tree/broken/package.json", "{");
  remove_packed(package.root());
  EXPECT_FALSE(fs::exists(package.folder / "tree/bench/node_modules"));
  EXPECT_TRUE(fs::exists(package.folder / "tree/others/node_modules/b")) << "a link is always up to date";
}

}  // namespace
}  // namespace harness
