#include "harness/binary/line_numbers.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "harness/support/temporary.h"

namespace harness {
namespace {

class LineNumbers : public testing::Test {
 protected:
  void write(const std::string& text) const { std::ofstream(file_) << text; }
  // The code is: mov $line, %edx; lea path(%rip), %rsi, with the path at byte 8; call __assert_fail; mov $line, %eax.
  std::string normalised(char line, const std::vector<std::uint64_t>& calls = {12}) const {
    std::string code(22, '\x90');
    code.replace(0, 13, {'\xba', line, 0, 0, 0, '\x48', '\x8d', '\x35', 0, 0, 0, 0, '\xe8'});
    code.replace(17, 5, {'\xb8', line, 0, 0, 0});
    SourceLines lines(file_.parent_path());
    return code_without_lines(code, {{8, file_.filename()}}, lines, calls);
  }
  const TemporaryFolder temporary_;
  const std::filesystem::path file_ = temporary_.path + "/lines.cpp";
};

TEST_F(LineNumbers, AreReplacedOnlyInAssertionCalls) {
  write("int a;\n\n\n\n\n  CHECK(a > 1);\n");
  const std::string before = normalised(6);
  write("int a;\n\n\n\n\n\n  CHECK(a > 1);\n");
  const std::string after = normalised(7);
  EXPECT_EQ(before.substr(0, 17), after.substr(0, 17));
  EXPECT_NE(before, after) << "a constant next to the call stays a number";
  EXPECT_NE(before.substr(0, 17), normalised(6).substr(0, 17)) << "another line";
  EXPECT_EQ(normalised(7, {})[1], 7) << "another function may take the number for a size";
  EXPECT_EQ(normalised(7, {14})[1], 7) << "unknown instructions before the call may use the number";
}

TEST_F(LineNumbers, AreKeptIfTheLineHasNoMacro) {
  write("int a;\nint b = f(a);\nint c = f(a);\n");
  EXPECT_EQ(normalised(2)[1], 2);
  EXPECT_EQ(normalised(99)[1], 99) << "the file is shorter";
  write("a\nlog(a);\n// assert (a);\n");
  EXPECT_EQ(normalised(2)[1], 2);
  EXPECT_NE(normalised(3)[1], 3);
}

}  // namespace
}  // namespace harness
