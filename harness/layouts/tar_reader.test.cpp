#include "harness/layouts/tar_reader.h"

#include <gtest/gtest.h>

#include "harness/git/testing.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

TEST(TarFiles, ReadsPathsAndContents) {
  const Project project;
  const std::string long_name(120, 'n');  // too long for a header
  const std::string text(1000, 'x');      // more than a block
  project.write("tree/in/short", "a\n");
  project.write("tree/in/" + long_name, text);
  project.write("tree/in/empty", "");
  ASSERT_EQ(shell("tar --format=pax -cf all.tar in/short in/" + long_name + " in/empty", project.root()).exit, 0);
  const std::string tar = whole_file(project.root() + "/all.tar").value_or("");
  const std::vector<PackedFile> found = files_in_tar(tar);
  ASSERT_EQ(found.size(), 3U);
  EXPECT_EQ(found[0].path, "in/short");
  EXPECT_EQ(found[0].bytes, "a\n");
  EXPECT_EQ(found[1].path, "in/" + long_name);
  EXPECT_EQ(found[1].bytes, text);
  EXPECT_EQ(found[2].path, "in/empty");
  for (std::size_t size = 0; size < tar.size(); size += 97) EXPECT_LE(files_in_tar(tar.substr(0, size)).size(), 3U);
  EXPECT_TRUE(files_in_tar(std::string(5000, '7')).empty());
}

}  // namespace
}  // namespace harness
