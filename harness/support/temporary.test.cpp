#include "harness/support/temporary.h"

#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>

namespace harness {
namespace {

namespace fs = std::filesystem;

// Creates folders in a child process and kills it, so that they're left behind.
void make_folders_and_die(int folders) {
  const pid_t process = fork();
  if (process == 0) {
    for (int i = 0; i < folders; ++i) std::ofstream((new TemporaryFolder)->path + "/file") << "x";
    kill(getpid(), SIGKILL);
  }
  waitpid(process, nullptr, 0);
}

std::size_t count_folder_entries(const fs::path& folder) {
  return std::size_t(std::distance(fs::directory_iterator(folder), fs::directory_iterator()));
}

TEST(TemporaryFolder, IsRemovedByALaterProcessIfItsOwnerWasKilled) {
  const fs::path folder = fs::temp_directory_path() / ("temporary-test-" + std::to_string(getpid()));
  fs::create_directories(folder / "swarmperf-full00");
  std::ofstream(folder / "swarmperf-full00/file") << "x";
  const char* const before = getenv("TMPDIR");
  const std::string original = before == nullptr ? "" : before;
  setenv("TMPDIR", folder.c_str(), 1);
  make_folders_and_die(3);
  EXPECT_EQ(count_folder_entries(folder), 4U);
  {
    const TemporaryFolder in_use;
    remove_abandoned_folders();
    EXPECT_EQ(count_folder_entries(folder), 2U) << "one that's in use, and one that isn't ours";
  }
  before == nullptr ? unsetenv("TMPDIR") : setenv("TMPDIR", original.c_str(), 1);
  fs::remove_all(folder);
}

// The handler is registered first, so it runs after the static variables that the folder initialised are destroyed.
TEST(TemporaryFolderDeathTest, MayLiveUntilTheProgramEnds) {
  testing::GTEST_FLAG(death_test_style) = "threadsafe";  // a new process, which hasn't created a folder yet
  static const TemporaryFolder* folder = nullptr;
  const auto end_with_a_folder = [] {
    std::atexit([] {
      const auto open_files = [] { return std::distance(fs::directory_iterator("/proc/self/fd"), {}); };
      const auto before = open_files();
      delete folder;
      _exit(open_files() == before - 1 ? 0 : 1);
    });
    folder = new TemporaryFolder;
    std::exit(2);
  };
  EXPECT_EXIT(end_with_a_folder(), testing::ExitedWithCode(0), "") << "it gives its lock back";
}

}  // namespace
}  // namespace harness
