#include "harness/text/file_writer.h"

#include <gtest/gtest.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <fstream>
#include <future>

#include "harness/support/error.h"
#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

class FileWriting : public testing::Test {
 protected:
  // Creates a private device node with this minor number. Returns false if that isn't permitted.
  bool create_device(const std::string& path, unsigned minor) const {
    return mknod(path.c_str(), S_IFCHR | 0666, makedev(1, minor)) == 0 && std::ofstream(path).good();
  }

  const TemporaryFolder temporary_;
  const std::string folder_ = temporary_.path;
  const std::string file_ = folder_ + "/file";
};

TEST_F(FileWriting, WritesIntoAPipe) {
  ASSERT_EQ(mkfifo(file_.c_str(), 0600), 0);
  auto reader = std::async(std::launch::async, [this] { return whole_file(file_); });
  write_file(file_, "text");
  EXPECT_EQ(reader.get(), "text");
  EXPECT_TRUE(fs::is_fifo(file_));
}

TEST_F(FileWriting, LeavesTheUsersOtherFilesAlone) {
  std::ofstream(file_ + ".new") << "mine";
  write_file(file_, "text");
  EXPECT_EQ(whole_file(file_ + ".new"), "mine");
}

TEST_F(FileWriting, DoesNotReplaceADevice) {
  if (!create_device(file_, 3)) GTEST_SKIP() << "needs the right to make a device";
  write_file(file_, "text");
  append_to_file(file_, "text");
  EXPECT_TRUE(fs::is_character_file(file_));
  EXPECT_TRUE(is_stream(file_));
}

TEST_F(FileWriting, FollowsSymlinks) {
  fs::create_directory(folder_ + "/deep");
  fs::create_symlink("deep/second", folder_ + "/first");
  fs::create_symlink("../file", folder_ + "/deep/second");
  for (const std::string text : {"made", "replaced"}) {
    write_file(folder_ + "/first", text);
    EXPECT_EQ(whole_file(file_), text);
    EXPECT_TRUE(fs::is_symlink(folder_ + "/first") && fs::is_symlink(folder_ + "/deep/second"));
  }
}

TEST_F(FileWriting, ReportsAFullDisk) {
  if (!create_device(file_, 7)) GTEST_SKIP() << "needs the right to make a device";
  for (const auto write : {write_file, append_to_file}) {
    try {
      write(file_, "text");
      FAIL() << "a full device took it";
    } catch (const Error& error) {
      EXPECT_EQ(error.exit, Exit::store);
      EXPECT_NE(std::string(error.what()).find("free some space"), std::string::npos) << error.what();
    }
  }
}

}  // namespace
}  // namespace harness
