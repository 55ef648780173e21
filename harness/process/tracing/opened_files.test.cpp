#include "harness/process/tracing/opened_files.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "harness/support/temporary.h"

namespace harness {
namespace {

using testing::UnorderedElementsAre;

class OpenedFiles : public testing::Test {
 protected:
  OpenedFiles() {
    std::filesystem::create_directories(folder_ + "/site-packages/slug");
    for (const char* name : {"/a", "/b", "/site-packages/slug/c.py"}) std::ofstream(folder_ + name) << "x";
    std::filesystem::create_symlink(folder_ + "/b", folder_ + "/link");
  }

  std::vector<std::string> files_opened_by_script(const std::string& script, const std::vector<std::string>& folders,
                                                  double limit_s = 60) {
    Command command;
    command.arguments = {"sh", "-c", script};
    command.folder = folder_;
    return watched_run(command, limit_s, folders).files;
  }

  const TemporaryFolder temporary_;
  std::string folder_ = std::filesystem::canonical(temporary_.path);
};

TEST_F(OpenedFiles, IncludeReadsOfChildProcesses) {
  EXPECT_THAT(
      files_opened_by_script("cat a; (cat ./link &); sh -c 'sleep 0.1; echo > written'; cat missing", {folder_}),
      UnorderedElementsAre(folder_ + "/a", folder_ + "/b"));
}

TEST_F(OpenedFiles, ComeWithListedFoldersAndWhetherTheCommandSucceeded) {
  Command command;
  command.folder = folder_;
  for (const auto& [script, succeeds] : {std::pair("ls site-packages", true), {"ls site-packages; exit 1", false}}) {
    command.arguments = {"sh", "-c", script};
    const WatchedRun run = watched_run(command, 60, {folder_});
    EXPECT_THAT(run.folders, UnorderedElementsAre(folder_ + "/site-packages"));
    EXPECT_EQ(run.has_succeeded, succeeds);
  }
  command.arguments = {"sleep", "60"};
  EXPECT_FALSE(watched_run(command, 0.01, {folder_}).has_succeeded);
}

TEST_F(OpenedFiles, ComeWithThePathsThatWereOnlyProbed) {
  Command command;
  command.folder = folder_;
  command.arguments = {"sh", "-c", "test -e a; cat link; cat missing/file"};
  EXPECT_THAT(watched_run(command, 60, {folder_}).probed,
              testing::IsSupersetOf({folder_ + "/a", folder_ + "/link", folder_ + "/missing"}));
  EXPECT_TRUE(can_trace_files());
  command.arguments = {"sh", "-c",
                       "test -e /swarmperf/ignore-probes; test -e a; test -e /swarmperf/heed-probes; test -e b"};
  EXPECT_THAT(watched_run(command, 60, {folder_}).probed,
              testing::AllOf(testing::Contains(folder_ + "/b"), testing::Not(testing::Contains(folder_ + "/a"))));
}

// Node 20.3 opened files through io_uring, which hid them from swarmperf.
TEST_F(OpenedFiles, AreNotHiddenByNodesIoUring) {
  EXPECT_THAT(files_opened_by_script("test \"$UV_USE_IO_URING\" = 0 && cat a", {folder_}),
              UnorderedElementsAre(folder_ + "/a"));
}

TEST_F(OpenedFiles, IncludeOnlyInstalledPackagesFromOtherFolders) {
  EXPECT_THAT(files_opened_by_script("cat a site-packages/slug/c.py", {"/nowhere"}),
              UnorderedElementsAre(folder_ + "/site-packages/slug/c.py"));
  EXPECT_EQ(path_in_packages("/x/site-packages/slug/c.py"), "slug/c.py");
  EXPECT_EQ(path_in_packages("/x/slug/c.py"), "");
}

TEST_F(OpenedFiles, AreReturnedAfterATimeoutOrAFailedStart) {
  EXPECT_THAT(files_opened_by_script("cat a; sleep 60", {folder_}, 0.5), UnorderedElementsAre(folder_ + "/a"));
  Command command;
  command.arguments = {"/nowhere/program"};
  EXPECT_TRUE(watched_run(command, 60, {folder_}).files.empty());
}

}  // namespace
}  // namespace harness
