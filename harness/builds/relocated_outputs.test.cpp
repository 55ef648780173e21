#include "harness/builds/relocated_outputs.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(RelocatedOutputs, PointToTheNewFolderOrAreRejected) {
  const std::string from = "/cache/0123456789abcdef", program = std::string("\177ELF") + '\0';
  EXPECT_EQ(with_moved_root("cd " + from + "/x", from, "/mine"), "cd /mine/x");
  EXPECT_EQ(with_moved_root(program + from + "/x", from, "/mine"), program + "/mine" + std::string(18, '/') + "/x");
  EXPECT_EQ(with_moved_root(program, from, "/a/path/that/is/longer/than/the/other"), program);
  EXPECT_EQ(with_moved_root(program + from + "/x", from, "/a/path/that/is/longer/than/the/other"), std::nullopt);
  EXPECT_EQ(with_moved_root(program + from + '\0', from, "/mine"), std::nullopt) << "the string f may be its end";
  EXPECT_EQ(with_moved_root(program + "/cache/0..12345678..9abcdef", from, "/mine"), std::nullopt) << "it's in pieces";
}

}  // namespace
}  // namespace harness
