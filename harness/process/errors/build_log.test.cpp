#include "harness/process/errors/build_log.h"

#include <gtest/gtest.h>

#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

TEST(BuildLog, MasksASecretWhereverTheOutputIsSplit) {
  const std::string output = "get https://ann:hunter2@host/x\nand ?key=abcdefgh";
  for (const std::string& before : {std::string(), std::string(64 << 10, ' ')}) {
    for (std::size_t split = 0; split <= output.size(); ++split) {
      const TemporaryFolder folder;
      BuildLog log(folder.path + "/log");
      log.add(before + output.substr(0, split));
      log.add(output.substr(split));
      EXPECT_EQ(log.last_line(), "and ?key=***");
      const std::string kept = log.finish();
      EXPECT_EQ(kept.substr(before.size()), "get https://ann:***@host/x\nand ?key=***") << split;
      EXPECT_TRUE(whole_file(folder.path + "/log") == kept);
    }
  }
}

}  // namespace
}  // namespace harness
