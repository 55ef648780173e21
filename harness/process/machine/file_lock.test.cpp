// Who finds the lock taken says so, and has it when the other one is done.
#include "harness/process/machine/file_lock.h"

#include <gtest/gtest.h>

#include <atomic>
#include <filesystem>
#include <future>
#include <memory>

#include "harness/process/suite.h"

namespace harness {
namespace {

TEST(FileLock, TheSecondWaitsAndSaysSo) {
  const std::string path = temporary_file();
  std::atomic<bool> is_held = true;
  auto first = std::make_unique<FileLock>(path, "", [](const std::string& line) { FAIL() << line; });
  std::promise<std::string> waits;
  const auto second = std::async(std::launch::async, [&] {
    const FileLock lock(path, "builds", [&](const std::string& line) { waits.set_value(line); });
    EXPECT_FALSE(is_held);
  });
  EXPECT_EQ(waits.get_future().get(), "another swarmperf builds; waiting for it");
  is_held = false;
  first.reset();
  second.wait();
  std::filesystem::remove(path);
}

TEST(FileLock, WhereNothingCanBeLockedItIsSaid) {
  std::string said;
  const FileLock lock("/proc/none/lock", "builds", [&](const std::string& line) { said = line; });
  EXPECT_EQ(said, "note: cannot lock /proc/none/lock; a second swarmperf could run at the same time");
}

}  // namespace
}  // namespace harness
