#include "harness/support/archive.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <map>
#include <string>

#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

TEST(Archives, GiveTheirFilesOrAreRefused) {
  const TemporaryFolder folder;
  // One name is too long for a header, and its text for a block.
  const std::map<std::string, std::string> files = {
      {"./short", "a\n"}, {"./" + std::string(120, 'n'), std::string(1000, 'y')}, {"./empty", ""}, {"./größe", "b"}};
  for (const auto& [path, text] : files) std::ofstream(folder.path + "/" + path) << text;
  ASSERT_EQ(std::system(("cd '" + folder.path + "' && tar --format=pax -cf all.tar ./*").c_str()), 0);
  const std::string tar = whole_file(folder.path + "/all.tar").value_or("");
  std::map<std::string, std::string> found;
  const auto keep = [&](const std::string& path, const std::string& contents) { found[path] = contents; };
  EXPECT_TRUE(read_archive(tar, 1000, keep));
  EXPECT_EQ(found, files);
  EXPECT_FALSE(read_archive(tar, 999, keep));
  EXPECT_FALSE(read_archive(tar.substr(0, tar.find("yyy") + 500), 1000, keep));
  EXPECT_FALSE(read_archive(std::string(5000, '7'), 1000, keep));
}

}  // namespace
}  // namespace harness
